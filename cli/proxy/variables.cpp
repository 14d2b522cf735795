#include "cli/proxy/variables.hpp"

#include "common/base/encodings.hpp"
#include "common/base/text.hpp"
#include "common/net/address_book.hpp"

namespace faultline::cli::proxy {

namespace {

/// Writes the proxy's URL in the form that the user's had, with the parameters of their driver.
std::string url_text(const sql::ConnectionUrl& url) {
  auto query = url.for_driver;
  // SQLAlchemy would pass this parameter on to drivers that do not know it.
  if (!contains(url.scheme, "+")) query["sslmode"] = "disable";
  const auto& password = url.password.reveal();
  auto text = url.scheme + "://";
  if (url.scheme.starts_with("jdbc:")) {
    query.insert({{"user", url.user}, {"password", password}});
  } else {
    text += percent_encoded(url.user) + (password.empty() ? "" : ":" + password) + "@";
  }
  text += url.addresses.front() + "/" + percent_encoded(url.database);
  for (const char* joint = "?"; const auto& [name, value] : query)
    text += std::exchange(joint, "&") + name + "=" + percent_encoded(value);
  return text;
}

Variables variables_for(const sql::ConnectionUrl& url, const std::string& text) {
  const auto to = net::parse_endpoint(url.addresses.front()).value();
  Variables all{{"DATABASE_URL", text},      {"FAULTLINE_SQL_URL", text},
                {"PGHOST", to.host},         {"PGPORT", to.port},
                {"PGUSER", url.user},        {"PGPASSWORD", url.password.reveal()},
                {"PGDATABASE", url.database}};
  if (!url.options.empty()) all["PGOPTIONS"] = url.options;
  for (const std::string name : {"SSLMODE", "SSLROOTCERT", "SSLCERT", "SSLKEY"}) {
    if (url.tls.contains(lower(name))) all["PG" + name] = url.tls.at(lower(name));
  }
  return all;
}

}  // namespace

Variables proxy_variables(const Proxy& proxy) {
  const auto url = proxy.entrance();
  auto all = variables_for(url, url_text(url));
  all["FAULTLINE_FAULT_URL"] = "http://" + url.addresses.front() + proxy.control_path();
  return all;
}

Variables server_variables(const Proxy& proxy, const std::string& url) {
  return variables_for(proxy.server(), url);
}

}  // namespace faultline::cli::proxy
