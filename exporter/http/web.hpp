#pragma once

#include <map>
#include <memory>
#include <string>

#include "common/base/renewed.hpp"
#include "exporter/http/gate.hpp"
#include "exporter/http/tls_pump.hpp"

namespace faultline::stream {

/// What the web config's file makes of the server.
struct Web {
  TlsContext tls;  ///< Null: in clear.
  std::shared_ptr<Gate> gate;
  std::map<std::string, std::string> headers;  ///< Of every answer but the 101.
};

/// Reads the file, if there is one, and follows it and its certificate, key and client CA. A change
/// that switches TLS, or drops the logins or the need for client certificates, is not followed: a
/// file that is still being written looks the same, and must not let everybody in. Fails with
/// `invalid`.
[[nodiscard]] Result<Renewed<Web>> watch_web(const std::string& file);

}  // namespace faultline::stream
