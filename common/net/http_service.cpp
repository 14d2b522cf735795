#include "common/net/http_service.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <system_error>

#include "common/base/encodings.hpp"

namespace faultline::net {

Result<HttpService> HttpService::from_url(std::string_view text, const std::string& example) {
  const Error wrong{ErrorCode::invalid, "use a URL, such as " + example};
  const Error unescaped{ErrorCode::invalid,
                        "in a user or a password write / as %2F, ? as %3F, # as %23 and % as %25"};
  HttpService service;
  service.is_https = text.starts_with("https://");
  if (!service.is_https && !text.starts_with("http://")) return wrong;
  service.shown = service.is_https ? "https://" : "http://";
  text.remove_prefix(service.shown.size());
  if (const auto at = text.rfind('@'); at != std::string_view::npos) {
    const auto login = text.substr(0, at);
    const auto colon = std::min(login.find(':'), login.size());
    const auto user = percent_decoded(login.substr(0, colon));
    const auto password = percent_decoded(login.substr(std::min(colon + 1, login.size())));
    if (!user || !password || login.find_first_of("/?#") != std::string_view::npos) {
      return unescaped;
    }
    service.user = *user;
    service.password = Secret{*password};
    text.remove_prefix(at + 1);
  }
  service.shown += text;
  const auto slash = std::min(text.find('/'), text.size());
  service.endpoint = text.substr(0, slash);
  service.path = text.substr(slash);
  while (service.path.ends_with('/')) service.path.pop_back();
  if (service.endpoint.empty() || text.find_first_of("?# \t\r\n") != std::string_view::npos) {
    return wrong;
  }
  if (service.endpoint.find(':', service.endpoint.rfind(']') + 1) == std::string::npos) {
    service.endpoint += service.is_https ? ":443" : ":80";
  }
  if (!parse_endpoint(service.endpoint)) return wrong;
  return service;
}

HttpRequest HttpService::request(const std::string& target) const {
  FAULTLINE_ENSURE(!is_https || trust != nullptr, "a login for https is never sent unencrypted");
  HttpRequest made{endpoint, "GET", path + target, {{"Accept", "application/json"}}};
  made.tls = trust;
  if (has_login()) {
    made.headers.emplace_back("Authorization",
                              "Basic " + base64(user + ":" + password.current().reveal()));
  }
  if (!token.empty())
    made.headers.emplace_back("Authorization", "Bearer " + token.current().reveal());
  const auto more = headers.current();
  for (const auto& [name, value] : *more) made.headers.emplace_back(name, value.reveal());
  return made;
}

Error HttpService::redacted(Error error) const {
  constexpr std::size_t kSecretBytesMin = 4;  // A tenant "1" must not garble a status code.
  constexpr std::string_view kMask = "***";
  auto& text = error.message;
  for (const auto& [name, value] : request("/").headers) {
    const auto secret = value.substr(value.rfind(' ') + 1);  // It may follow a scheme.
    if (name == "Accept" || secret.size() < kSecretBytesMin) continue;
    for (auto at = text.find(secret); at != std::string::npos; at = text.find(secret, at))
      text.replace(at, secret.size(), kMask);
  }
  return error;
}

std::string find_system_ca_file(const std::string& root) {
  constexpr std::array kPlaces{
      kSystemCaFile,                                        // Also Arch, Alpine and NixOS
      "/etc/pki/tls/certs/ca-bundle.crt",                   // Red Hat, Amazon Linux
      "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora
      "/etc/ssl/ca-bundle.pem",                             // SUSE
      "/etc/ssl/cert.pem",                                  // OpenSSL's own name
  };
  for (const char* const place : kPlaces) {
    std::error_code ignored;
    if (std::filesystem::is_regular_file(root + place, ignored)) return root + place;
  }
  return root + kSystemCaFile;
}

}  // namespace faultline::net
