#pragma once

#include <map>
#include <optional>
#include <string>

#include "common/base/result.hpp"
#include "common/net/server_tls.hpp"

namespace faultline::stream {

/// The file of --web.config.file, as exporter-toolkit has it; what of that is not supported is
/// refused by name. Its `http2` has no meaning here: HTTP/1.1 alone is spoken.
struct WebConfig {
  using Tls = net::TlsSettings;
  std::optional<Tls> tls;                      ///< Empty: plain HTTP.
  std::map<std::string, std::string> users;    ///< Name to bcrypt hash; empty: no login.
  std::map<std::string, std::string> headers;  ///< Of every answer.
};

/// Files are relative to the folder of `path`. Fails with `invalid` and a sentence that
/// names the field, never a hash.
[[nodiscard]] Result<WebConfig> read_web_config(const std::string& path);

}  // namespace faultline::stream
