#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/result.hpp"

namespace faultline::stream {

inline constexpr std::string_view kSubprotocolV1 = "faultline.v1";

/// What a WebSocket client is sent.
enum class Protocol : std::uint8_t {
  bare,          ///< No subprotocol: whole snapshots, for a few lines of JavaScript.
  faultline_v1,  ///< Frames of schema/stream.schema.json.
};

/// The headers of an upgrade that decide; empty when absent.
struct UpgradeRequest {
  std::string_view key;
  std::string_view version;
  std::string_view subprotocols;  ///< Comma-separated, all headers joined.
};

/// Fails with `malformed` (key), `unsupported` (version) or
/// `invalid` (only subprotocols that we do not speak).
[[nodiscard]] Result<Protocol> judge_upgrade(const UpgradeRequest& request);

}  // namespace faultline::stream
