#include "exporter/websocket/ws_upgrade.hpp"

#include <algorithm>
#include <array>

#include <openssl/sha.h>

#include "common/base/encodings.hpp"
#include "common/base/text.hpp"
#include "common/net/allowed_host.hpp"

namespace faultline::stream {

namespace {

constexpr std::string_view kV1 = "faultline.v1";
constexpr std::size_t kKeySize = 24;  // 16 random bytes in base64.

std::string accept_key(std::string_view key) {
  const std::string salted = std::string{key} + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
  SHA1(reinterpret_cast<const unsigned char*>(salted.data()), salted.size(), digest.data());
  return base64({reinterpret_cast<const char*>(digest.data()), digest.size()});
}

}  // namespace

Result<Protocol> judge_upgrade(const UpgradeRequest& request,
                               const std::vector<std::string>& allowed_origins) {
  if (!net::origin_allowed(request.origin, request.host, allowed_origins)) {
    return Error{ErrorCode::forbidden, "this Origin is not allowed; add it with --web.allow-origin",
                 "Origin"};
  }
  if (request.version != "13") {
    return Error{ErrorCode::unsupported, "only version 13 is supported", "Sec-WebSocket-Version"};
  }
  if (request.key.size() != kKeySize || !request.key.ends_with("==")) {
    return Error{ErrorCode::malformed, "must be 16 bytes in base64", "Sec-WebSocket-Key"};
  }
  if (request.subprotocols.empty()) return Protocol::bare;
  for (const auto offered : split(request.subprotocols, ',')) {
    if (trimmed(offered) == kV1) return Protocol::faultline_v1;
  }
  return Error{ErrorCode::invalid, "use faultline.v1, or no subprotocol", "Sec-WebSocket-Protocol"};
}

std::string switching_protocols(std::string_view key, Protocol protocol) {
  std::string answer =
      "HTTP/1.1 101 Switching Protocols\r\n"
      "Upgrade: websocket\r\n"
      "Connection: Upgrade\r\n"
      "Sec-WebSocket-Accept: " +
      accept_key(key) + "\r\n";
  if (protocol == Protocol::faultline_v1) {
    answer.append("Sec-WebSocket-Protocol: ").append(kV1).append("\r\n");
  }
  return answer + "\r\n";
}

}  // namespace faultline::stream
