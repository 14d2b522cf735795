#pragma once

#include <map>
#include <memory>
#include <string>

#include "common/base/renewed.hpp"
#include "common/net/server_tls.hpp"
#include "exporter/http/gate.hpp"

namespace faultline::stream {

/// Holds the server's settings that come from the web config file.
struct Web {
  net::TlsContext tls;  ///< Null if the server does not use TLS.
  std::shared_ptr<Gate> gate;
  std::map<std::string, std::string> headers;  ///< Added to every response except a 101.
};

/// Reads the web config file, if there is one, and reloads it when it or its certificate, key or
/// client CA changes. A change that turns TLS on or off, or drops the logins or the need for client
/// certificates, is not applied: a half-written file looks the same, and must not let everybody in.
/// Fails with `invalid`.
[[nodiscard]] Result<Renewed<Web>> watch_web(const std::string& file);

}  // namespace faultline::stream
