#include "cli/proxy/variables.hpp"

#include "common/base/text.hpp"
#include "common/base/url.hpp"

namespace faultline::cli::proxy {

namespace {

/// Writes the proxy's URL in the form that the user's had. It has no parameter that theirs lacked,
/// because applications rewrite their URL, and hand its parameters to drivers that know few.
std::string url_text(const sql::ConnectionUrl& url) {
  const auto [host, port] = sql::host_and_port(url.addresses.front());
  const auto& password = url.password.reveal();
  const sql::Parameters ours{{"dbname", url.database},
                             {"host", host},
                             {"options", url.options},
                             {"password", password},
                             {"port", port},
                             {"ssl", url.named.contains("ssl=true") ? "false" : "disable"},
                             {"sslmode", url.tls.at("sslmode")},
                             {"sslrootcert", url.tls.at("sslrootcert")},
                             {"user", url.user}};
  auto query = url.for_driver;
  for (const auto& [name, value] : ours) {
    if (url.named.contains(name)) query[name] = value;
  }
  auto text = url.scheme + "://";
  if (url.scheme.starts_with("jdbc:")) {
    query.insert({{"user", url.user}, {"password", password}});
  } else {
    text += percent_encoded(url.user) + (password.empty() ? "" : ":" + password) + "@";
  }
  text += url.addresses.front() + "/" + percent_encoded(url.database);
  for (const char* joint = "?"; const auto& [name, value] : query)
    text += std::exchange(joint, "&") + percent_encoded(name) + "=" + percent_encoded(value);
  return text;
}

Variables variables_for(const sql::ConnectionUrl& url, const std::string& text) {
  const auto [host, port] = sql::host_and_port(url.addresses.front());
  Variables all{{"DATABASE_URL", text}, {"FAULTLINE_SQL_URL", text}, {"PGHOST", host},
                {"PGPORT", port},       {"PGUSER", url.user},        {"PGDATABASE", url.database}};
  if (!url.password.empty()) all["PGPASSWORD"] = url.password.reveal();
  for (const std::string name :
       {"PASSFILE", "SSLCERT", "SSLCRL", "SSLKEY", "SSLMODE", "SSLROOTCERT"}) {
    if (url.tls.contains(lower(name))) all["PG" + name] = url.tls.at(lower(name));
  }
  return all;
}

}  // namespace

Variables proxy_variables(const Proxy& proxy) {
  const auto url = proxy.entrance();
  auto all = variables_for(url, url_text(url));
  all["NODE_EXTRA_CA_CERTS"] = proxy.tls().node_file();
  all["SSL_CERT_FILE"] = proxy.tls().system_file();
  all["FAULTLINE_FAULT_URL"] = "http://" + url.addresses.front() + proxy.control_path();
  return all;
}

Variables server_variables(const Proxy& proxy, const std::string& url) {
  auto all = variables_for(proxy.server(), url);
  if (!proxy.server().options.empty()) all["PGOPTIONS"] = proxy.server().options;
  return all;
}

}  // namespace faultline::cli::proxy
