#pragma once

#include <string_view>

#include "common/cluster/names.hpp"

namespace faultline::api {

/// The cookie that carries the exporter's token when a login uses the Authorization header. Proxies
/// keep cookies out of their logs, whereas Caddy would log a header of our own with every 502.
inline constexpr std::string_view kTokenCookie = "faultline_token";

/// Says who can reserve and release nodes at this exporter.
struct ExporterAccess {
  static constexpr std::string_view kPath = "/api/v1/access";
  bool has_tokens = false;
  bool listens_beyond_loopback = false;
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(has_tokens, listens_beyond_loopback);
};

}  // namespace faultline::api
