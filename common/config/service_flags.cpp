#include "common/config/service_flags.hpp"

#include <cstdlib>

#include "common/net/address_book.hpp"

namespace faultline::config {

namespace {

bool is_from_variable(const std::string& flag, const std::string& value) {
  const char* variable = std::getenv(Options::environment_name(flag).c_str());
  return variable != nullptr && value == variable;
}

}  // namespace

void ServiceFlags::add_to(Options& options, const std::string& address_help) {
  options.add(flag("address"), address_, address_help);
  options.add(flag("user"), user_, "User for basic authentication at --" + flag("address"));
  options.add(flag("password-file"), password_file_, "File with that user's password");
  options.add(flag("ca-file"), tls_.authority, "Certificates that an https URL is checked with");
  options.add(flag("cert-file"), tls_.certificate, "Client certificate for an https URL");
  options.add(flag("key-file"), tls_.key, "Key of that certificate");
}

Result<net::HttpService> ServiceFlags::service_at(const std::string& address) const {
  if (address.starts_with("http://") || address.starts_with("https://")) {
    return net::HttpService::from_url(address, example_);
  }
  if (net::parse_endpoint(address)) return net::HttpService{address};
  return Error{ErrorCode::invalid, "use host:port or a URL, such as " + example_};
}

std::string ServiceFlags::read_into(std::optional<net::HttpService>& service) const {
  if (address_.empty()) return "";
  auto found = service_at(address_);
  if (!found) {
    // An address that is not a valid URL may hold a password that we cannot find, so hide it.
    const bool may_hold_login = address_.find('@') != std::string::npos;
    return "--" + flag("address") + " is " + (may_hold_login ? "not valid" : '"' + address_ + '"') +
           "; " + found.error().message;
  }
  service = std::move(found).value();
  // A separate setting overrides the URL's login, but an environment variable overrides no flag.
  const auto wins = [&](const char* part, const std::string& value, bool is_in_url) {
    return !value.empty() && (!is_in_url || is_from_variable(flag("address"), address_) ||
                              !is_from_variable(flag(part), value));
  };
  if (wins("user", user_, !service->user.empty())) service->user = user_;
  if (wins("password-file", password_file_, !service->password.empty())) {
    auto password = RenewedSecret::from_file(flag("password-file"), password_file_);
    if (!password) return password.error().message;
    service->password = std::move(password).value();
  }
  if (service->user.empty() != service->password.empty()) {
    return "a login needs both --" + flag("user") + " and --" + flag("password-file");
  }
  if (tls_.certificate.empty() != tls_.key.empty()) {
    return "--" + flag("cert-file") + " and --" + flag("key-file") + " belong together; give both";
  }
  if (!service->is_https) {
    const bool wants_tls = !tls_.key.empty() || tls_.authority != net::kSystemCaFile;
    return wants_tls ? "certificates are for TLS; begin --" + flag("address") + " with https://"
                     : "";
  }
  const auto trust = net::TlsTrust::from_files(tls_);
  if (!trust) return "TLS with --" + flag("address") + ": " + trust.error().message;
  service->trust = *trust;
  return "";
}

}  // namespace faultline::config
