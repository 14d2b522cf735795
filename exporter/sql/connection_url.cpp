#include "exporter/sql/connection_url.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <format>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/config/options.hpp"
#include "common/input/secret.hpp"
#include "common/input/text.hpp"
#include "common/net/address_book.hpp"
#include "common/net/http_service.hpp"

#include <arpa/inet.h>
#include <libpq-fe.h>

// libpq reads a URL up to its query. It would refuse the parameters and keywords of other drivers
// and of its own later releases, so it does not get those.

namespace faultline::sql {

namespace {

using namespace std::string_view_literals;

constexpr std::array kUrlSchemes{"postgresql"sv, "postgres"sv, "cockroachdb"sv, "cockroach"sv,
                                 "jdbc:postgresql"sv};
/// Frameworks choose their own backend for PostgreSQL with these.
constexpr std::array kFrameworkSchemes{
    "postgis"sv, "pgsql"sv,   "psql"sv, "pg"sv,   "timescale"sv,        "timescaledb"sv,
    "asyncpg"sv, "psycopg"sv, "ecto"sv, "crdb"sv, "jdbc:cockroachdb"sv, "timescalegis"sv};
constexpr std::array kTlsFileParameters{"sslrootcert"sv, "sslcert"sv, "sslkey"sv, "sslcrl"sv,
                                        "passfile"sv};
constexpr std::array kOtherTlsParameters{"sslmode"sv,
                                         "sslcrldir"sv,
                                         "sslsni"sv,
                                         "sslcompression"sv,
                                         "sslcertmode"sv,
                                         "sslnegotiation"sv,
                                         "ssl_min_protocol_version"sv,
                                         "ssl_max_protocol_version"sv,
                                         "channel_binding"sv};
/// Faultline sets these itself, or has no use for them.
constexpr std::array kIgnoredParameters{
    "application_name"sv,  "fallback_application_name"sv, "database"sv,
    "connect_timeout"sv,   "client_encoding"sv,           "gssencmode"sv,
    "keepalives"sv,        "keepalives_idle"sv,           "keepalives_interval"sv,
    "keepalives_count"sv,  "tcp_user_timeout"sv,          "target_session_attrs"sv,
    "load_balance_hosts"sv};
constexpr std::array kPasswordNames{"password"sv, "passwd"sv, "pwd"sv};
constexpr auto kEscapeAdvice = "write / ? % and @ in a password as %2F %3F %25 and %40";

template <std::size_t kCount>
bool is_among(std::string_view word, const std::array<std::string_view, kCount>& words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

Error bad_url(const std::string& advice) { return {ErrorCode::invalid, advice}; }

/// Quotes stay in a value of `docker --env-file`, and a shell leaves those of a word processor.
bool begins_with_quote(std::string_view text) {
  constexpr std::array kQuotes{"\""sv, "'"sv, "`"sv, R"(\")"sv, "“"sv, "”"sv, "‘"sv, "’"sv, "„"sv};
  return std::ranges::any_of(kQuotes, [&](auto quote) { return trimmed(text).starts_with(quote); });
}

Error not_a_url(bool may_have_password) {
  // Messages are cleared of what looks like a password, so the example has none, and comes last.
  return bad_url((may_have_password ? std::string{kEscapeAdvice} + ", and " : "") +
                 "use postgresql://user@host:26257/defaultdb?sslmode=...");
}

/// Returns the error for a scheme that is not known, named only if it cannot be part of a password.
Error unknown_scheme(std::string_view scheme) {
  const auto name = scheme.substr(scheme.starts_with("jdbc:") ? "jdbc:"sv.size() : 0);
  auto error = not_a_url(false);
  if (!name.empty() && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz23+") == name.npos)
    error.message.insert(0, "its scheme " + std::string{scheme} + " is not PostgreSQL's; ");
  return error;
}

bool is_socket_folder(std::string_view host) { return host.starts_with('/'); }

/// Returns the host that psql takes if it is given none.
std::string usual_host(const std::string& port) {
  const char* const named = ::secure_getenv("PGHOST");
  if (named != nullptr && *named != 0) return named;
  const std::string folder = "/var/run/postgresql";
  std::error_code none;
  return std::filesystem::exists(folder + "/.s.PGSQL." + port, none) ? folder : "localhost";
}

/// Parses hosts such as "a,b:26258". `ports` has one default port, or one port for each host.
std::optional<std::vector<std::string>> addresses_in(std::string_view hosts, std::string_view ports,
                                                     std::string_view default_port) {
  const auto each_host = split(hosts, ',');
  const auto each_port = split(ports, ',');
  if (each_port.size() != 1 && each_port.size() != each_host.size()) return std::nullopt;
  std::vector<std::string> addresses;
  for (const auto host : each_host) {
    const auto port = trimmed(each_port[addresses.size() % each_port.size()]);
    std::string address{host.empty() ? "localhost" : host};
    in6_addr ignored{};
    if (::inet_pton(AF_INET6, address.c_str(), &ignored) == 1) address.insert(0, "[").append("]");
    if (!address.contains(":") || address.ends_with(']')) {
      address.append(":").append(port.empty() ? default_port : port);
    }
    const auto endpoint = net::parse_endpoint(
        is_socket_folder(address) ? "socket" + address.substr(address.find(':')) : address);
    if (!endpoint || endpoint->is_unix()) return std::nullopt;
    addresses.push_back(std::move(address));
  }
  return addresses;
}

/// Parses the part of a URL between :// and the query. libpq's error would quote the password.
std::optional<Parameters> parameters_in_front(std::string front) {
  // libpq ends the login at the first @, and most drivers at the last.
  while (front.find('@') < front.rfind('@', front.find('/')))
    front.replace(front.find('@'), 1, "%40");
  const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> options{
      ::PQconninfoParse(("postgresql://" + front).c_str(), nullptr), ::PQconninfoFree};
  if (!options) return std::nullopt;
  Parameters found;
  for (const auto* option = options.get(); option->keyword != nullptr; ++option) {
    if (option->val != nullptr) found[option->keyword] = option->val;
  }
  return found;
}

/// Parses a query string. If a name is repeated, its last value counts, as in libpq.
std::optional<Parameters> parameters_in(std::string_view query, bool allows_flags) {
  const auto items = parse_query(query, Plus::plus);
  if (!items || (!allows_flags && !std::ranges::all_of(*items, &QueryItem::has_value)))
    return std::nullopt;
  Parameters found;
  for (const auto& item : *items) found[item.name] = item.has_value ? item.value : "true";
  // `cockroach` prints the blanks of options as plus signs.
  const auto spaced = parse_query(query, Plus::space);
  for (const auto& item : *spaced) {
    if (item.name == "options") found[item.name] = item.value;
  }
  return found;
}

/// Removes the parameter and returns its value, which is empty if it is not there.
std::string take_parameter(Parameters& from, const std::string& name) {
  auto found = from.extract(name);
  return found ? std::move(found.mapped()) : "";
}

/// hostaddr is dialled in place of host, unless the certificate is checked against the name.
std::string take_hosts(Parameters& from) {
  const auto names = take_parameter(from, "host");
  const auto numbers = take_parameter(from, "hostaddr");
  const bool checks_name =
      from.contains("sslmode") ? from.at("sslmode") == "verify-full" : from.contains("sslrootcert");
  return numbers.empty() || (checks_name && !names.empty()) ? names : numbers;
}

/// Returns no address if a host or a port is not valid.
Result<std::vector<std::string>> take_addresses(Parameters& from, const std::string& drivers_port) {
  const auto default_port = drivers_port.empty() ? "26257" : drivers_port;
  const auto ports = take_parameter(from, "port");
  // The proxy gives libpq both, so an application's hostaddr stays among its written parameters.
  auto hosts = drivers_port.empty() ? take_hosts(from) : take_parameter(from, "host");
  if (hosts.empty() && from.contains("hostaddr")) hosts = from.at("hostaddr");
  if (!drivers_port.empty() && from.contains("service"))
    return bad_url("it names a service, whose file is not read; give the host, user and database");
  if (!drivers_port.empty() && hosts.empty())
    hosts = usual_host(ports.empty() ? default_port : ports);
  const auto addresses = addresses_in(hosts, ports, default_port);
  if (addresses && drivers_port.empty() && std::ranges::any_of(*addresses, is_socket_folder))
    return bad_url("its host is not valid; use a name or an IP address, not a Unix socket");
  return addresses.value_or(std::vector<std::string>{});
}

/// Returns the error for an unknown parameter, named only if it cannot be part of a password.
Error unknown_parameter(const std::string& name, std::string_view query, bool as_keywords) {
  if (!as_keywords && query.contains("@")) return not_a_url(true);
  if (as_keywords && query.find("password=") < query.rfind(name + "=")) {
    return bad_url(
        "a keyword after the password is unknown; check the spelling, and put a value with spaces "
        "in single quotes");
  }
  return bad_url("its parameter " + name + " is unknown; for a session setting use options=" +
                 (as_keywords ? "'-c NAME=VALUE'" : "-c%20NAME%3DVALUE"));
}

template <class Unknown>
Status take_tls(const Parameters& rest, const std::filesystem::path& folder, const Unknown& unknown,
                Parameters& tls) {
  for (const auto& [name, value] : rest) {
    if (is_among(name, kIgnoredParameters) || value.empty()) continue;
    if (name == "sslrootcert" && value == "system") {  // libpq knows the word from version 16 on.
      tls[name] = net::find_system_ca_file();
    } else if (is_among(name, kTlsFileParameters)) {
      const auto path = input::path_from(folder, value);
      const auto kept = input::keep_if_pipe(path);
      if (!kept) return bad_url(std::format("its {}, {}, {}", name, path, kept.error().message));
      tls[name] = *kept;
      if (config::is_readable_file()(tls[name]).empty()) continue;
      return bad_url("its " + name + ", " + tls[name] + ", does not exist or cannot be read");
    } else if (is_among(name, kOtherTlsParameters)) {
      tls[name] = value;
    } else if (name == "ssl" && value == "true") {  // This is JDBC's spelling.
      tls.try_emplace("sslmode", "require");
    } else {
      return unknown(name);
    }
  }
  if (tls.contains("sslkey") && !tls.contains("sslcert")) {
    return bad_url("it has an sslkey and no sslcert; add the client's certificate");
  }
  if (!tls.contains("sslmode")) return kDone;
  const auto wrong = config::is_one_of(
      {"disable", "allow", "prefer", "require", "verify-ca", "verify-full"})(tls["sslmode"]);
  return wrong.empty() ? Status{kDone} : bad_url("its sslmode is unknown; " + wrong);
}

constexpr std::string_view kWhiteSpace = " \t\n\r\f\v";

std::string_view take_any_of(std::string_view& text, std::string_view characters) {
  const auto taken = text.substr(0, text.find_first_not_of(characters));
  text.remove_prefix(taken.size());
  return taken;
}

/// Removes "keyword=" from the front of `text`, and returns the keyword; empty if there is none.
std::string_view take_keyword(std::string_view& text) {
  take_any_of(text, kWhiteSpace);
  const auto keyword =
      take_any_of(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.");
  take_any_of(text, kWhiteSpace);
  if (!text.starts_with('=')) return {};
  text.remove_prefix(1);
  take_any_of(text, kWhiteSpace);
  return keyword;
}

/// Removes a value from the front of `text`, and returns it; empty if its quote is not closed.
std::optional<std::string> take_value(std::string_view& text) {
  const bool is_quoted = text.starts_with('\'');
  const std::string_view ends = is_quoted ? "'" : kWhiteSpace;
  std::string value;
  std::size_t at = is_quoted ? 1 : 0;
  for (; at < text.size() && ends.find(text[at]) == std::string_view::npos; ++at) {
    if (text[at] == '\\') ++at;
    value += text.substr(at, 1);
  }
  if (is_quoted && at >= text.size()) return std::nullopt;
  text.remove_prefix(std::min(at + 1, text.size()));
  take_any_of(text, kWhiteSpace);
  return value;
}

/// Turns the ways in which drivers ask for TLS into libpq's, and drops the parameters that concern
/// only the driver. It refuses a setting that may ask for a check which libpq would not make.
Status take_driver_parameters(Parameters& rest, ConnectionUrl& url) {
  Parameters tls;
  for (const auto& [spelled, value] : std::exchange(rest, {})) {
    const auto name = lower(spelled);
    if (name == "host" || name == "server" || lower(value).contains(";password="))
      return bad_url(
          "its keywords are not libpq's; write host=NAME port=5432 user=NAME dbname=NAME");
    if (is_among(name, kPasswordNames)) url.password = Secret{value};
    url.written[name] = is_among(name, kPasswordNames) ? "" : value;
    if (name.starts_with("ssl") || name == "passfile") tls[name] = value;
    if (name == "channel_binding" || name == "channelbinding") tls["channel_binding"] = value;
  }
  if (!url.key_password.empty()) url.written["sslpassword"] = "";
  auto mode = lower(take_parameter(tls, "sslmode"));
  const auto ssl = lower(take_parameter(tls, "ssl"));
  if (mode.empty())
    mode = ssl == "true" || ssl == "1" ? "require" : ssl == "false" || ssl == "0" ? "disable" : ssl;
  const char* const variable = ::secure_getenv("PGSSLMODE");
  if (mode.empty() && variable != nullptr && variable == "no-verify"sv) mode = variable;
  const auto accepted = take_parameter(tls, "sslaccept");  // Prisma's.
  const auto factory = take_parameter(tls, "sslfactory");  // JDBC's.
  tls.erase("sslresponsetimeout");
  // To Prisma, sslcert is the CA.
  if (!accepted.empty() && tls.contains("sslcert") && !tls.contains("sslkey"))
    tls["sslrootcert"] = take_parameter(tls, "sslcert");
  url.skips_verification = mode == "no-verify" || accepted == "accept_invalid_certs" ||
                           factory.ends_with(".NonValidatingFactory");
  const bool is_on = mode == "no-verify" || mode == "require" || mode.starts_with("verify-");
  if (url.skips_verification) tls.erase("sslrootcert");
  if (url.skips_verification && is_on) mode = "require";
  const bool is_strict = accepted == "strict" || factory.ends_with(".DefaultJavaSSLFactory");
  if (is_strict && is_on) mode = "verify-full";
  if (!factory.empty() && !is_strict && !url.skips_verification &&
      !factory.ends_with(".LibPQFactory"))
    tls["sslfactory"] = factory;
  tls["sslmode"] = mode;
  for (const auto& [name, value] : tls) {
    if (is_among(name, kTlsFileParameters) || is_among(name, kOtherTlsParameters)) continue;
    return bad_url("its parameter " + name +
                   " cannot be honoured; write sslmode=require for TLS without verification, or "
                   "sslmode=verify-full with the files sslrootcert, sslcert and sslkey");
  }
  rest = std::move(tls);
  return kDone;
}

/// Describes one parameter of a URL or of keywords, by offsets into the text.
struct WrittenParameter {
  std::string name;       ///< In lower case.
  std::size_t begin = 0;  ///< That of the separator before it.
  std::size_t value = 0;
  std::size_t end = 0;
};

std::vector<WrittenParameter> written_parameters(std::string_view text) {
  std::vector<WrittenParameter> all;
  if (has_keywords(text)) {
    for (auto rest = text; !rest.empty();) {
      auto name = lower(take_keyword(rest));
      const auto value = text.size() - rest.size();
      if (name.empty() || !take_value(rest)) break;
      const auto end = text.find_last_not_of(kWhiteSpace, text.size() - rest.size() - 1) + 1;
      all.push_back(
          {std::move(name), all.empty() ? 0 : all.back().end, value, std::max(end, value)});
    }
    return all;
  }
  for (auto begin = text.find('?'); begin < text.size(); begin = all.back().end) {
    const auto end = std::min(text.find('&', begin + 1), text.size());
    const auto equals = std::min(text.find('=', begin), end);
    const auto name = percent_decoded(text.substr(begin + 1, equals - begin - 1));
    all.push_back({lower(name.value_or("")), begin, std::min(equals + 1, end), end});
  }
  return all;
}

std::string as_value(const std::string& value, bool is_keyword) {
  if (is_keyword && (value.empty() || value.find_first_of(" '\\") != value.npos))
    return std::string{trimmed(as_keywords({{"", value}})).substr(1)};
  return is_keyword || value.starts_with('/') ? value : percent_encoded(value);
}

/// Changes the parameters, and then adds those that are `needed` and missing.
std::string with_changes(std::string_view text, const UrlChanges& changes, Parameters needed) {
  const bool is_keywords = has_keywords(text);
  const auto all = written_parameters(text);
  const auto front = text.substr(0, all.empty() ? text.size() : all.front().begin);
  std::string rest;
  std::set<std::string> seen;
  for (const auto& [name, begin, value, end] : all) {
    needed.erase(is_among(name, kPasswordNames) ? "password" : name);
    const auto change = changes.find(name);
    if (change == changes.end()) {
      rest += text.substr(begin, end - begin);
    } else if (change->second && seen.insert(name).second) {
      rest += text.substr(begin, value - begin);
      if (!text.substr(begin, value - begin).contains("=")) rest += '=';
      rest += as_value(*change->second, is_keywords);
    }
  }
  for (const auto& [name, value] : needed)
    rest.append(is_keywords ? " " : "&")
        .append(name)
        .append("=")
        .append(as_value(value, is_keywords));
  if (!is_keywords && !rest.empty()) rest.front() = '?';
  return std::string{front}.append(trimmed(rest));
}

void take_database(const std::string& database, ConnectionUrl& url) {
  constexpr auto kVirtual = "cluster:"sv;
  url.database = database;
  if (!database.starts_with(kVirtual)) return;
  const auto name = database.substr(kVirtual.size());
  url.options += " -c cluster=" + name.substr(0, name.find('/'));
  url.database = name.contains("/") ? name.substr(name.find('/') + 1) : "";
}

/// `drivers_port` is empty unless it is the URL of an application.
Result<ConnectionUrl> parse_url(std::string_view text, const std::filesystem::path& folder,
                                const std::string& drivers_port) {
  if (begins_with_quote(text)) return bad_url("it still has quotes around it; remove them");
  const bool as_keywords = has_keywords(text);
  const auto as_url = as_keywords ? url_of_keywords(text) : Result<std::string>{std::string{text}};
  if (!as_url) return as_url.error();
  text = *as_url;
  text = trimmed(text.substr(0, text.find_last_not_of("\r\n") + 1));  // As read from a file.
  const auto scheme = text.substr(0, text.find("://"));
  const auto dialect = lower(drivers_port.empty() ? scheme : split(scheme, '+').front());
  if (!text.contains("://")) return not_a_url(false);
  if (!is_among(dialect, kUrlSchemes)) {
    if (drivers_port.empty()) return not_a_url(false);
    if (!is_among(dialect, kFrameworkSchemes)) return unknown_scheme(scheme);
  }
  text.remove_prefix(scheme.size() + "://"sv.size());
  const bool may_have_password =
      text.contains("password=") || (text.contains("@") && text.find(':') < text.rfind('@'));
  const auto front = text.substr(0, text.find('?'));
  const auto query = text.substr(std::min(front.size() + 1, text.size()));
  const auto authority = front.substr(0, front.find('/'));
  auto in_front = parameters_in_front(std::string{front});
  auto rest = parameters_in(query, !drivers_port.empty() && !query.contains("@"));
  // An @ in the path: a password with a slash, whose first part must not be taken for an address.
  // With a question mark in the password, the @ is in a query that comes before the path.
  const auto path =
      front == authority ? query.substr(0, query.rfind('/') + 1) : front.substr(authority.size());
  if (!in_front || !rest || path.contains("@")) return not_a_url(may_have_password);
  rest->merge(*in_front);
  const auto addresses = take_addresses(*rest, drivers_port);
  if (!addresses) return addresses.error();
  if (addresses->empty() && as_keywords) {
    return bad_url(
        "its host or port is not valid; use names or IP addresses, with one port or one for each, "
        "as host=n1,n2 port=26257");
  }
  if (addresses->empty()) return not_a_url(may_have_password);

  ConnectionUrl url{*addresses,
                    take_parameter(*rest, "user"),
                    Secret{take_parameter(*rest, "password")},
                    {},
                    Secret{take_parameter(*rest, "sslpassword")},
                    take_parameter(*rest, "options")};
  take_database(take_parameter(*rest, "dbname"), url);
  if (!drivers_port.empty()) {
    if (auto taken = take_driver_parameters(*rest, url); !taken) return taken.error();
  }
  const auto unknown = [&](const std::string& name) {
    return unknown_parameter(name, query, as_keywords);
  };
  if (auto taken = take_tls(*rest, folder, unknown, url.tls); !taken) {
    return taken.error();
  }
  return url;
}

}  // namespace

std::pair<std::string, std::string> host_and_port(const std::string& address) {
  const auto colon = address.rfind(':');
  return {address.starts_with('[') ? address.substr(1, colon - 2) : address.substr(0, colon),
          address.substr(colon + 1)};
}

bool is_url(std::string_view text) {
  return text.contains("://") || has_keywords(text) || begins_with_quote(text);
}

Result<ConnectionUrl> parse_connection_url(std::string_view text,
                                           const std::filesystem::path& folder) {
  return parse_url(text, folder, {});
}

std::string with_pipes_kept(std::string_view text) {
  const auto url = parse_connection_url(text);
  if (!url) return std::string{text};
  UrlChanges copies;
  for (const auto& [name, value] : url->tls) {
    if (value.starts_with("/proc/")) copies[name] = value;
  }
  return copies.empty() ? std::string{text} : with_changes(text, copies, {});
}

Result<ConnectionUrl> parse_application_url(std::string_view text,
                                            const std::string& default_port) {
  return parse_url(text, {}, default_port);
}

std::string redirected_url(std::string_view text, const ConnectionUrl& to, UrlChanges changes) {
  text = trimmed(text.substr(0, text.find_last_not_of("\r\n") + 1));
  const auto [host, port] = host_and_port(to.addresses.front());
  const auto& password = to.password.reveal();
  changes.insert({{"host", host}, {"hostaddr", host}, {"port", port}});
  for (const auto name : kPasswordNames) changes[std::string{name}] = password;
  Parameters needed;
  if (!password.empty()) needed = {{"user", to.user}, {"password", password}};
  if (has_keywords(text)) {
    needed.insert({{"host", host}, {"port", port}});
    return with_changes(text, changes, needed);
  }
  const auto begin = text.find("://") + "://"sv.size();
  const auto authority = text.substr(begin, text.find_first_of("/?", begin) - begin);
  std::string login{authority.substr(0, authority.rfind('@') + 1)};
  const auto in_query = written_parameters(text);
  const auto is_in_query = [&](std::string_view name) {
    return std::ranges::count(in_query, name, &WrittenParameter::name) > 0;
  };
  if (text.starts_with("jdbc:")) {  // JDBC takes a login only from the query.
    if (!std::exchange(login, {}).empty()) needed["user"] = to.user;
  } else if (!password.empty() && (!login.empty() || !is_in_query("user"))) {
    const auto user = login.empty() ? percent_encoded(to.user)
                                    : login.substr(0, std::min(login.find(':'), login.size() - 1));
    if (login.contains(":") || !is_in_query("password")) login = user + ":" + password + "@";
    needed.clear();
  }
  const auto moved = std::string{text.substr(0, begin)} + login + to.addresses.front();
  return with_changes(moved + std::string{text.substr(begin + authority.size())}, changes, needed);
}

bool has_keywords(std::string_view text) { return !take_keyword(text).empty(); }

Result<std::string> url_of_keywords(std::string_view text) {
  std::string url = "postgresql:///?";
  while (!text.empty()) {
    const auto keyword = take_keyword(text);
    if (keyword.empty()) {
      return bad_url(
          "one of its words is not keyword=value; put a value with spaces in single quotes");
    }
    const auto value = take_value(text);
    if (!value) return bad_url("one of its quotes is not closed; write ' in a value as \\'");
    url.append(keyword).append("=").append(percent_encoded(*value)).append(text.empty() ? "" : "&");
  }
  return url;
}

}  // namespace faultline::sql
