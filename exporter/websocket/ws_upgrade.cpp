#include "exporter/websocket/ws_upgrade.hpp"

#include "common/base/text.hpp"

namespace faultline::stream {

namespace {

constexpr std::size_t kKeySize = 24;  // 16 random bytes in base64.

}  // namespace

Result<Protocol> judge_upgrade(const UpgradeRequest& request) {
  if (request.version != "13") {
    return Error{ErrorCode::unsupported, "only version 13 is supported", "Sec-WebSocket-Version"};
  }
  if (request.key.size() != kKeySize || !request.key.ends_with("==")) {
    return Error{ErrorCode::malformed, "must be 16 bytes in base64", "Sec-WebSocket-Key"};
  }
  if (request.subprotocols.empty()) return Protocol::bare;
  for (const auto offered : split(request.subprotocols, ',')) {
    if (trimmed(offered) == kSubprotocolV1) return Protocol::faultline_v1;
  }
  return Error{ErrorCode::invalid, "use faultline.v1, or no subprotocol", "Sec-WebSocket-Protocol"};
}

}  // namespace faultline::stream
