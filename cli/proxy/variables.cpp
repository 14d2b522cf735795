#include "cli/proxy/variables.hpp"

#include "common/base/text.hpp"

namespace faultline::cli::proxy {

namespace {

/// Returns what must change in the user's URL. TLS stays on, unless the client would check the
/// proxy's certificate against CAs that do not include it.
sql::UrlChanges changes_for(const sql::ConnectionUrl& url, bool gets_only_url) {
  const auto has = [&](const char* name) { return url.written.contains(name); };
  const auto is = [&](const char* name, const char* value) {
    return has(name) && lower(url.written.at(name)).starts_with(value);
  };
  sql::UrlChanges changes{{"sslrootcert", url.tls.at("sslrootcert")},
                          {"sslcrl", {}},
                          {"sslcrldir", {}},
                          {"require_auth", {}},
                          {"sslcertmode", {}},
                          {"sslnegotiation", {}}};
  if (is("channel_binding", "require")) changes["channel_binding"] = "disable";
  if (is("channelbinding", "require")) changes["channelbinding"] = "disable";
  if (has("sslpassword")) changes.insert({{"sslpassword", {}}, {"sslcert", {}}, {"sslkey", {}}});
  if (url.skips_verification || (has("sslrootcert") && !gets_only_url)) return changes;
  const auto verifies = [&](const char* name) {
    return is(name, "verify") || (gets_only_url && is(name, "require"));
  };
  if (verifies("sslmode")) changes["sslmode"] = "disable";
  if (verifies("ssl")) changes["ssl"] = "disable";
  if (is("ssl", "true") || is("ssl", "1")) changes["ssl"] = is("ssl", "1") ? "0" : "false";
  return changes;
}

Variables variables_for(const sql::ConnectionUrl& url, const std::string& text) {
  const auto [host, port] = sql::host_and_port(url.addresses.front());
  Variables all{{"DATABASE_URL", text}, {"FAULTLINE_SQL_URL", text}, {"PGHOST", host},
                {"PGPORT", port},       {"PGUSER", url.user},        {"PGDATABASE", url.database}};
  if (!url.password.empty()) all["PGPASSWORD"] = url.password.reveal();
  if (!url.options.empty()) all["PGOPTIONS"] = url.options;
  for (const std::string name :
       {"PASSFILE", "SSLCERT", "SSLCRL", "SSLKEY", "SSLMODE", "SSLROOTCERT"}) {
    if (url.tls.contains(lower(name))) all["PG" + name] = url.tls.at(lower(name));
  }
  return all;
}

}  // namespace

Variables proxy_variables(const Proxy& proxy, const std::string& url, bool gets_only_url) {
  const auto entrance = proxy.entrance();
  auto shown = entrance;
  if (!gets_only_url && !proxy.needs_password()) shown.password = Secret{};
  auto all =
      variables_for(entrance, sql::redirected_url(url, shown, changes_for(shown, gets_only_url)));
  all["NODE_EXTRA_CA_CERTS"] = proxy.tls().node_file();
  all["SSL_CERT_FILE"] = proxy.tls().system_file();
  all["FAULTLINE_FAULT_URL"] = "http://" + entrance.addresses.front() + proxy.control_path();
  return all;
}

Variables server_variables(const Proxy& proxy, const std::string& url) {
  return variables_for(proxy.server(), url);
}

}  // namespace faultline::cli::proxy
