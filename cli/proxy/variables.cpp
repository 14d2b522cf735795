#include "cli/proxy/variables.hpp"

#include <format>

#include <pwd.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "cli/launch/folders.hpp"
#include "cli/proxy/same_database.hpp"
#include "cli/proxy/url_options.hpp"
#include "common/base/files.hpp"
#include "common/base/spawn.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/net/http_service.hpp"

namespace faultline::cli::proxy {

using launch::own_variable;

namespace {

/// Returns what must change in the user's URL. TLS stays on, unless the client would check the
/// proxy's certificate against CAs that do not include it.
sql::UrlChanges changes_for(const sql::ConnectionUrl& url, bool gets_only_url) {
  const auto has = [&](const char* name) { return url.written.contains(name); };
  const auto is = [&](const char* name, const char* value) {
    return has(name) && lower(url.written.at(name)).starts_with(value);
  };
  sql::UrlChanges changes{{"sslcrl", {}},
                          {"sslcrldir", {}},
                          {"require_auth", {}},
                          {"sslcertmode", {}},
                          {"sslnegotiation", {}}};
  if (is("channel_binding", "require")) changes["channel_binding"] = "disable";
  if (is("channelbinding", "require")) changes["channelbinding"] = "disable";
  if (has("sslpassword")) changes.insert({{"sslpassword", {}}, {"sslcert", {}}, {"sslkey", {}}});
  const bool has_roots = has("sslrootcert") || own_variable("PGSSLROOTCERT");
  if (url.skips_verification || (has_roots && !gets_only_url)) return changes;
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
  return {{"DATABASE_URL", text}, {"FAULTLINE_SQL_URL", text}, {"PGHOST", host},
          {"PGPORT", port},       {"PGUSER", url.user},        {"PGDATABASE", url.database}};
}

std::string own_user() {
  const passwd* const self = ::getpwuid(::geteuid());
  return own_variable("PGUSER").value_or(self != nullptr ? self->pw_name : "");
}

bool is_libpq_url(const std::string& text) {
  if (sql::has_keywords(text)) return text.contains("host=") && text.contains("dbname=");
  return text.starts_with("postgres") && text.contains("://");
}

/// Returns another database's URL with the parts that it would take from the variables above.
/// A URL that names neither a host nor another database is meant to follow them.
std::string with_own_defaults(std::string text, const std::string& our_database) {
  const auto url = sql::parse_application_url(text, own_variable("PGPORT").value_or("5432"));
  if (!url) return text;
  std::string hosts;
  for (const auto& one : url->addresses) {
    const auto [host, port] = sql::host_and_port(one);
    add_item(hosts, ",", host.starts_with('/') ? percent_encoded(host) + ":" + port : one);
  }
  const auto end = std::min(text.find_first_of("/?", text.find("://") + 3), text.size());
  const auto begin = text.find_last_of("@/", end - 1) + 1;
  const bool has_query_host = text.contains("host=");
  if (begin == end && !has_query_host && (url->database.empty() || url->database == our_database))
    return text;
  const auto add = [&](const char* name, const std::string& value) {
    text += sql::has_keywords(text) ? " " + sql::as_keywords({{name, value}})
                                    : std::format("{}{}={}", text.contains('?') ? '&' : '?', name,
                                                  percent_encoded(value));
    return value;
  };
  if (!has_query_host) text.replace(begin, end - begin, hosts);
  if (has_query_host && !text.contains("port=")) add("port", sql::host_and_port(hosts).second);
  if (const auto number = own_variable("PGHOSTADDR"); number && !text.contains("hostaddr="))
    add("hostaddr", *number);
  const auto user = url->user.empty() ? add("user", own_user()) : url->user;
  if (url->database.empty()) add("dbname", own_variable("PGDATABASE").value_or(user));
  return text;
}

/// Returns the parts of a variable's value, if that is a URL or keywords for our database.
std::optional<sql::ConnectionUrl> as_url_of(SameDatabase& ours, const std::string& text) {
  // Other programs' settings look like keywords too, as in "host=localhost" for a cache.
  const bool names_database =
      text.contains("dbname") || (text.contains("host") && text.contains("user"));
  if (sql::has_keywords(text) && !names_database) return std::nullopt;
  auto url = sql::parse_application_url(text, own_variable("PGPORT").value_or("5432"));
  if (!url) return std::nullopt;
  if (url->user.empty()) url->user = own_user();
  if (url->database.empty()) url->database = own_variable("PGDATABASE").value_or(url->user);
  return ours.is_named_by(*url) ? std::optional{*url} : std::nullopt;
}

/// Returns another URL of our database with the address of the proxy's `entrance`. Another role
/// keeps its own password, with which the proxy logs in for it.
std::string leading_to(sql::ConnectionUrl entrance, const std::string& text,
                       const sql::ConnectionUrl& url, const std::string& roots) {
  auto changes = changes_for(url, false);
  changes["sslrootcert"] = roots;
  if (url.user != entrance.user) {
    // A password in front of the host stays if there is no new one. One in a parameter would go.
    const bool is_parameter = lower(text).contains("password=") || lower(text).contains("pwd=");
    entrance.password = is_parameter ? url.password : Secret{};
    entrance.user = url.user;
  }
  return sql::redirected_url(text, entrance, changes);
}

/// Returns the name of a variable such as DB_HOST with another ending in place of HOST.
std::string sibling_of(const std::string& name, const char* ending) {
  return name.substr(0, name.rfind("HOST")) + ending;
}

/// Returns whether a variable such as DB_HOST names our server together with DB_PORT, and none such
/// as DB_NAME names another database.
bool names_our_host(SameDatabase& ours, const std::string& name, const std::string& database) {
  if (!name.ends_with("HOST") && !name.ends_with("HOSTNAME")) return false;
  const auto value_of = [&](const char* ending) {
    return own_variable(sibling_of(name, ending).c_str());
  };
  for (const char* const ending : {"DATABASE", "DB", "DBNAME", "NAME"}) {
    if (value_of(ending).value_or(database) != database) return false;
  }
  const auto host = own_variable(name.c_str());
  const auto port = value_of("PORT");
  return host && port && ours.is_at(*host + ":" + *port);
}

}  // namespace

ProxyEnvironment::ProxyEnvironment(const Proxy& proxy, const std::string& url, bool gets_only_url) {
  const auto entrance = proxy.entrance();
  const auto& address = entrance.addresses.front();
  const auto& certificate = proxy.tls().certificate();
  const auto roots = file_with(certificate, libpq_roots());
  auto shown = entrance;
  if (!gets_only_url && !proxy.needs_password()) shown.password = Secret{};
  auto changes = changes_for(shown, gets_only_url);
  changes["sslrootcert"] = roots;
  auto& all = variables_ = variables_for(entrance, sql::redirected_url(url, shown, changes));
  all["FAULTLINE_FAULT_URL"] = "http://" + address + proxy.control_path();
  all["NODE_EXTRA_CA_CERTS"] =
      file_with(certificate, own_variable("NODE_EXTRA_CA_CERTS").value_or(""));
  all["SSL_CERT_FILE"] =
      file_with(certificate, own_variable("SSL_CERT_FILE").value_or(net::find_system_ca_file()));
  // Once libpq has such a file, it verifies every server in every sslmode.
  if (read_file(libpq_roots())) all["PGSSLROOTCERT"] = roots;
  // Once libpq has a list of revoked certificates, it wants one from the issuer of each server's.
  const auto home = own_variable("HOME").value_or("");
  const auto revoked = own_variable("PGSSLCRL").value_or(home + "/.postgresql/root.crl");
  if (read_file(revoked) || own_variable("PGSSLCRLDIR"))
    all["PGSSLCRL"] = file_with(proxy.tls().revocation_list(), revoked);
  // PGPASSWORD would hide the user's password file. If the user has set it, the proxy accepts it.
  const auto passwords = own_variable("PGPASSFILE").value_or(home + "/.pgpass");
  if (const auto& password = entrance.password.reveal(); !password.empty() && read_file(passwords))
    all["PGPASSFILE"] = file_with(std::format("{}:*:*:{}\n", address, password), passwords);
  else if (!password.empty() && !own_variable("PGPASSWORD"))
    all["PGPASSWORD"] = password;
  SameDatabase ours{proxy.server(), proxy.has_equal_hosts()};
  for (const auto& entry : own_environment()) {
    const auto name = entry.substr(0, entry.find('='));
    if (all.contains(name)) continue;
    const auto value = own_variable(name.c_str()).value_or("");
    if (const auto same = as_url_of(ours, value)) {
      all[name] = leading_to(shown, value, *same, roots);
    } else if (names_our_host(ours, name, entrance.database)) {
      std::tie(all[name], all[sibling_of(name, "PORT")]) = sql::host_and_port(address);
    } else if (is_libpq_url(value) && !name.starts_with("COCKROACH_")) {
      // `cockroach` has its own defaults, and reads none of libpq's variables.
      all[name] = with_own_defaults(value, entrance.database);
    }
    if (name == "PGSERVICEFILE") all[name] = value;  // It would go with PGSERVICE.
  }
}

std::string ProxyEnvironment::file_with(const std::string& text, const std::string& others) {
  const auto& file = files_.emplace_back(::memfd_create("faultline", MFD_CLOEXEC));
  const auto more = read_file(others);
  ::fchmod(file.get(), S_IRUSR | S_IWUSR);
  (void)write_all(file, more ? text + *more : text);
  return std::format("/proc/{}/fd/{}", ::getpid(), file.get());
}

Variables server_variables(const Proxy& proxy, const std::string& text) {
  const auto& url = proxy.server();
  auto all = variables_for(url, text);
  if (!url.password.empty()) all["PGPASSWORD"] = url.password.reveal();
  if (const Host first = hosts_of(url).front(); !first.number.empty())
    all["PGHOSTADDR"] = first.number;
  if (!url.options.empty()) all["PGOPTIONS"] = url.options;
  for (const std::string name :
       {"PASSFILE", "SSLCERT", "SSLCRL", "SSLKEY", "SSLMODE", "SSLROOTCERT"}) {
    if (url.tls.contains(lower(name))) all["PG" + name] = url.tls.at(lower(name));
  }
  return all;
}

}  // namespace faultline::cli::proxy
