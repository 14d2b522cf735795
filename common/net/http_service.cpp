#include "common/net/http_service.hpp"

#include <array>
#include <filesystem>
#include <system_error>

#include "common/base/encodings.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"

namespace faultline::net {

Result<HttpService> HttpService::from_url(std::string_view text, const std::string& example) {
  const auto url = parse_http_url(text);
  // What looks like the host may be the first part of a password.
  if (text.starts_with("http") && (url ? std::string_view{url->rest} : text).contains("@")) {
    return Error{ErrorCode::invalid,
                 "in a user or a password write / as %2F, ? as %3F, # as %23 and % as %25"};
  }
  if (!url || !parse_endpoint(url->endpoint) ||
      (url->host + url->rest).find_first_of("?# \t\r\n") != std::string::npos) {
    return Error{ErrorCode::invalid, "use a URL, such as " + example};
  }
  return HttpService{
      url->endpoint, url->rest.substr(0, url->rest.find_last_not_of('/') + 1),
      url->is_https, (url->is_https ? "https://" : "http://") + url->host + url->rest,
      url->user,     Secret{url->password}};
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
