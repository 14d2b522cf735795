#pragma once

#include <map>
#include <string>

#include "cli/proxy/proxy.hpp"

namespace faultline::cli::proxy {

using Variables = std::map<std::string, std::string>;

/// Leads a command through the proxy, by each of its variables that names the proxy's database.
/// Those of libpq apply to the command's other connections too,
/// so they add to the user's passwords and CAs, and change none of the user's rules for TLS.
class ProxyEnvironment {
 public:
  /// `url` is as the user gave it. A client that `gets_only_url` lacks the variables that make it
  /// trust the proxy's certificate.
  ProxyEnvironment(const Proxy& proxy, const std::string& url, bool gets_only_url = false);
  /// The files that they name are in memory, and end with this object.
  [[nodiscard]] const Variables& variables() const { return variables_; }

 private:
  /// Returns the path of a new file with `text`, followed by the file `others` if there is one.
  [[nodiscard]] std::string file_with(const std::string& text, const std::string& others);

  Variables variables_;
  std::vector<Descriptor> files_;
};

/// Returns the variables that lead a command past the proxy.
[[nodiscard]] Variables server_variables(const Proxy& proxy, const std::string& url);

}  // namespace faultline::cli::proxy
