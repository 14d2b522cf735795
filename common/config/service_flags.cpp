#include "common/config/service_flags.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <set>

#include "common/base/text.hpp"
#include "common/input/text.hpp"
#include "common/net/address_book.hpp"

namespace faultline::config {

namespace {

bool is_from_variable(const std::string& flag, const std::string& value) {
  const char* variable = std::getenv(Options::environment_name(flag).c_str());
  return variable != nullptr && value == variable;
}

using Headers = net::HttpService::Headers;

/// Reads lines of the form "Name: value". `taken` has the names, in lower case, that are sent
/// anyway. An error is meant to follow the file's name, and never quotes the file.
Result<Headers> read_headers(const std::string& path, std::set<std::string> taken) {
  const auto text = input::read_text_file(path);
  if (!text) return text.error();
  const auto fits_name = [](unsigned char one) {
    return std::isalnum(one) != 0 || one == '-' || one == '_' || one == '.';
  };
  const auto fits_value = [](unsigned char one) { return one >= ' ' && one <= '~'; };
  Headers headers;
  int number = 0;
  for (const auto written : split(*text, '\n')) {
    const auto place = " in line " + std::to_string(++number);
    const auto line = input::without_blanks_around(written);
    if (line.empty() || line.starts_with('#')) continue;
    const auto colon = std::min(line.find(':'), line.size() - 1);
    const auto name = input::without_blanks_after(line.substr(0, colon));
    const auto value = input::without_blanks_around(line.substr(colon + 1));
    if (name.empty() || value.empty() || !std::ranges::all_of(name, fits_name) ||
        !std::ranges::all_of(value, fits_value)) {
      return Error{ErrorCode::invalid,
                   "has no header" + place + "; write it in ASCII, as X-Scope-OrgID: tenant"};
    }
    if (!taken.insert(lower(name)).second)
      return Error{ErrorCode::invalid, "has a header" + place + " that is set already; remove it"};
    headers.emplace_back(name, Secret{std::string{value}});
  }
  if (!headers.empty()) return headers;
  return Error{ErrorCode::invalid, "is empty; write a header in each line, as Name: value"};
}

}  // namespace

void ServiceFlags::add_to(Options& options, const std::string& address_help) {
  options.add(flag("address"), address_, address_help);
  options.add(flag("user"), user_, "User for basic authentication at --" + flag("address"));
  options.add(flag("password-file"), password_file_, "File with that user's password");
  options.add(flag("ca-file"), tls_.authority, "CA certificates for verifying an https URL");
  options.add(flag("cert-file"), tls_.certificate, "Client certificate for an https URL");
  options.add(flag("key-file"), tls_.key, "Key of that certificate");
}

void ServiceFlags::add_header_flags_to(Options& options) {
  options.add(flag("token-file"), token_file_, "File with a bearer token for --" + flag("address"));
  options.add(flag("headers-file"), headers_file_,
              "File with additional headers, one per line, such as X-Scope-OrgID: tenant");
}

std::string ServiceFlags::read_headers_into(net::HttpService& service) const {
  if (!token_file_.empty()) {
    if (service.has_login()) return "give either --" + flag("token-file") + " or a login, not both";
    auto token = RenewedSecret::from_file(flag("token-file"), token_file_);
    if (!token) return token.error().message;
    service.token = std::move(token).value();
  }
  if (headers_file_.empty()) return "";
  std::set<std::string> taken{"host",       "accept",         "user-agent",
                              "connection", "content-length", "transfer-encoding"};
  if (service.has_login() || !token_file_.empty()) taken.insert("authorization");
  auto headers = Renewed<Headers>::create(
      {headers_file_},
      [name = flag("headers-file"), path = headers_file_, taken]() -> Result<Headers> {
        auto read = read_headers(path, taken);
        if (read) return read;
        return Error{ErrorCode::invalid, "--" + name + ": " + path + " " + read.error().message};
      });
  if (!headers) return headers.error().message;
  service.headers = std::move(headers).value();
  return "";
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
  if (auto wrong = read_headers_into(*service); !wrong.empty()) return wrong;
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
