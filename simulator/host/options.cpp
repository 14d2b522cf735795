#include "simulator/host/options.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <string_view>

#include <unistd.h>

#include "common/base/text.hpp"
#include "simulator/cluster/profile.hpp"

namespace faultline::sim::host {
namespace {

struct Flag {
  std::string name, value;
  bool has_value = false;
};

// The documented flags of `cockroach start` that have no effect here. A flag that would change who
// can connect, or where, is refused instead.
constexpr std::string_view kIgnoredFlags =
    "--attrs --cache --clock-device --cluster-name --enterprise-encryption --external-io-dir "
    "--locality-advertise-addr --log --log-config-file --log-config-vars --log-dir "
    "--log-dir-max-size --log-file-max-size --log-file-verbosity --log-group-max-size "
    "--max-disk-temp-storage --max-go-memory --max-offset --max-sql-memory --max-tsdb-memory "
    "--spatial-libs --sql-audit-dir --storage-engine --temp-dir --vmodule";
constexpr std::string_view kIgnoredSwitches =
    "--disable-cluster-name-verification --disable-max-offset-check --external-io-disable-http "
    "--external-io-disable-implicit-credentials --external-io-disabled "
    "--external-io-enable-non-admin-implicit-access --logtostderr --no-color --redactable-logs";
constexpr std::pair<std::string_view, const char*> kRefusedFlags[] = {
    {"--background", "it does not detach from its parent"},
    {"--experimental-dns-srv", "it looks up no SRV records"},
    {"--socket-dir", "it listens on no Unix socket"},
    {"--tls-cipher-suites", "it cannot limit the cipher suites"},
    {"--accept-sql-without-tls --unencrypted-localhost-http",
     "with --certs-dir it serves only TLS"},
    {"--cert-principal-map --node-cert-distinguished-name --root-cert-distinguished-name",
     "it takes the user from a certificate's common name"}};

bool is_among(std::string_view flags, const std::string& name) {
  return std::ranges::count(split(flags, ' '), name) > 0;
}

Error wrong(const std::string& flag, const std::string& what) {
  return {ErrorCode::invalid, what, flag};
}

Result<Address> parse_address(const std::string& flag, const std::string& text,
                              std::uint16_t default_port) {
  Address address{text, default_port};
  const auto colon = text.rfind(':');
  if (colon == std::string::npos) return address;
  address.host = text.substr(0, colon);
  const std::string digits = text.substr(colon + 1);
  if (digits.empty()) return address;
  address.port = parse_integer<std::uint16_t>(digits).value_or(0);
  if (address.port == 0) {
    return wrong(flag, "\"" + text + "\" must be HOST:PORT with a port from 1 to 65535");
  }
  return address;
}

std::string host_name() {
  char name[256] = {};
  return ::gethostname(name, sizeof name - 1) == 0 && name[0] != '\0' ? name : "localhost";
}

// The address for other nodes: the given one, completed from the one that is listened on. Only an
// empty host becomes the name of this machine; 0.0.0.0 stays, and other nodes then dial themselves.
std::string advertised(const std::string& asked, const Address& listen) {
  const auto colon = asked.rfind(':');
  std::string host = asked.substr(0, colon);
  if (host.empty()) host = listen.host.empty() ? host_name() : listen.host;
  return host + ":" +
         (colon == std::string::npos ? std::to_string(listen.port) : asked.substr(colon + 1));
}

std::string with_port(std::string_view address) {
  return std::string(address) + (address.contains(":") ? "" : ":26257");
}

/// The flags of `start` before they are combined.
struct Draft {
  std::string listen = ":26257", sql, http;
  std::string advertise, advertise_sql, advertise_http;
  std::string port, advertise_port, http_port;  ///< Of the deprecated flags.
};

void set_port(std::string& address, const std::string& port) {
  if (!port.empty()) address = address.substr(0, address.rfind(':')) + ":" + port;
}

std::optional<Error> take_store(const std::string& text, std::vector<StoreSpec>& stores) {
  auto spec = parse_store(text);
  if (!spec) return spec.error();
  const bool twice = !spec->path.empty() &&
                     std::ranges::find(stores, spec->path, &StoreSpec::path) != stores.end();
  if (twice) return wrong("--store", spec->path + " is given twice; each store needs its own");
  stores.push_back(std::move(*spec));
  return std::nullopt;
}

std::optional<Error> take_profile(const std::string& source, const std::string& name,
                                  StartOptions& start) {
  const auto* found = cluster::find_profile(name);
  if (found == nullptr) {
    return wrong(source, "\"" + name + "\" is unknown; use one of " + cluster::profile_names());
  }
  start.profile = found->name;
  return std::nullopt;
}

std::optional<Error> take_start_flag(const Flag& flag, Draft& draft, StartOptions& start) {
  const bool is_own =
      flag.name == "--profile" || flag.name == "--time-scale" || flag.name == "--log-level";
  if (is_own && cluster::poses_as_real()) return wrong(flag.name, "unknown flag");
  const std::pair<const char*, std::string*> texts[] = {
      {"--listen-addr", &draft.listen},
      {"--sql-addr", &draft.sql},
      {"--http-addr", &draft.http},
      {"--advertise-addr", &draft.advertise},
      {"--advertise-sql-addr", &draft.advertise_sql},
      {"--advertise-http-addr", &draft.advertise_http},
      {"--host", &draft.listen},
      {"--port", &draft.port},
      {"-p", &draft.port},
      {"--advertise-host", &draft.advertise},
      {"--advertise-port", &draft.advertise_port},
      {"--http-host", &draft.http},
      {"--http-port", &draft.http_port},
      {"--locality", &start.locality},
      {"--listening-url-file", &start.url_file},
      {"--pid-file", &start.pid_file},
      {"--log-level", &start.log_level}};
  for (const auto& [name, target] : texts) {
    if (flag.name == name) {
      *target = flag.value;
      return std::nullopt;
    }
  }
  if (flag.name == "--join" || flag.name == "-j") {
    for (const std::string_view each : split(flag.value, ',')) {
      if (!each.empty()) start.join.push_back(with_port(each));
    }
    return std::nullopt;
  }
  if (flag.name == "--locality-file") {
    std::ifstream file(flag.value);
    if (file >> start.locality) return std::nullopt;
    return wrong(flag.name, "cannot read a locality from \"" + flag.value + '"');
  }
  if (flag.name == "--wal-failover") {
    start.wal_failover = flag.value != "disabled";
    return std::nullopt;
  }
  if (flag.name == "--store" || flag.name == "-s") {
    return take_store(flag.value, start.stores);
  }
  if (flag.name == "--profile") return take_profile(flag.name, flag.value, start);
  if (flag.name == "--time-scale") {
    char* end = nullptr;
    start.time_scale = std::strtod(flag.value.c_str(), &end);
    if (end == flag.value.c_str() || *end != '\0' || !std::isfinite(start.time_scale) ||
        start.time_scale < 0.1 || start.time_scale > 50) {
      return wrong("--time-scale", "must be a number from 0.1 to 50; 10 is ten times faster");
    }
    return std::nullopt;
  }
  return wrong(flag.name, "unknown flag; see crdbsim help");
}

// For compose files and tests, which set it for all nodes.
std::optional<Error> profile_from_environment(StartOptions& start) {
  const char* named = std::getenv("CRDBSIM_PROFILE");
  if (!start.profile.empty()) return std::nullopt;
  if (named == nullptr || *named == '\0') named = cluster::profile(cluster::kDefaultRelease).name;
  return take_profile("CRDBSIM_PROFILE", named, start);
}

std::optional<Error> finish_start(Draft draft, StartOptions& start) {
  set_port(draft.listen, draft.port);
  set_port(draft.advertise, draft.advertise_port);
  if (const auto error = profile_from_environment(start)) return error;
  if (start.stores.empty()) start.stores.push_back({"cockroach-data", {}, {}});
  const auto listen = parse_address("--listen-addr", draft.listen, 26257);
  if (!listen) return listen.error();
  const bool has_http_host = !draft.http.empty();
  set_port(draft.http, draft.http_port);
  const auto http = parse_address("--http-addr", draft.http, 8080);
  if (!http) return http.error();
  start.listen = *listen;
  start.http = *http;
  if (!has_http_host) start.http.host = listen->host;
  start.sql = *listen;
  if (!draft.sql.empty()) {
    const auto sql = parse_address("--sql-addr", draft.sql, 26257);
    if (!sql) return sql.error();
    start.sql = *sql;
    start.sql_separate = sql->host != listen->host || sql->port != listen->port;
  }
  start.advertise_address = advertised(draft.advertise, start.listen);
  const std::string sql_asked = draft.advertise_sql.empty() && !start.sql_separate
                                    ? start.advertise_address
                                    : draft.advertise_sql;
  start.advertise_sql_address = advertised(sql_asked, start.sql);
  const std::string host = start.advertise_address.substr(0, start.advertise_address.rfind(':'));
  const bool every = start.http.host.empty() || start.http.host == "0.0.0.0";
  start.advertise_http_address =
      !draft.advertise_http.empty()
          ? advertised(draft.advertise_http, start.http)
          : (every ? host : start.http.host) + ":" + std::to_string(start.http.port);
  return std::nullopt;
}

/// Arguments that are not flags are node ids, for the commands that take them.
Result<std::vector<Flag>> flags_of(const std::vector<std::string>& arguments, std::size_t from,
                                   std::vector<std::int64_t>* nodes) {
  std::vector<Flag> flags;
  for (std::size_t i = from; i < arguments.size(); ++i) {
    const std::string& each = arguments[i];
    const std::int64_t node = parse_integer(each).value_or(0);
    if (nodes != nullptr && node > 0) {
      nodes->push_back(node);
      continue;
    }
    if (!each.starts_with("-") || each == "-" || each == "--") {
      return wrong(each, "unexpected argument; see crdbsim help");
    }
    Flag flag;
    const auto equals = each.find('=');
    flag.name = each.substr(0, equals);
    if (equals != std::string::npos) {
      flag.value = each.substr(equals + 1);
      flag.has_value = true;
    } else if (flag.name != "--insecure" && !is_among(kIgnoredSwitches, flag.name) &&
               i + 1 < arguments.size() && !arguments[i + 1].starts_with("-")) {
      flag.value = arguments[++i];
      flag.has_value = true;
    }
    flags.push_back(std::move(flag));
  }
  return flags;
}

/// cockroach also takes flags before the command: --host=roach1 init.
std::vector<std::string> with_command_first(std::vector<std::string> arguments) {
  const auto command =
      std::ranges::find_if(arguments, [](const auto& each) { return !each.starts_with("--"); });
  std::rotate(arguments.begin(), command, arguments.end());
  return arguments;
}

Result<Verb> verb_of(const std::vector<std::string>& arguments, std::size_t& used) {
  used = 1;
  if (arguments.empty()) return Verb::help;
  const std::string& verb = arguments.front();
  if (verb == "help" || verb == "--help" || verb == "-h") return Verb::help;
  if (verb == "version" || verb == "--version") return Verb::version;
  if (verb == "start" || verb == "start-single-node") return Verb::start;
  if (verb == "init") return Verb::init;
  for (const auto& [word, found] : {std::pair("status", Verb::node_status),
                                    {"decommission", Verb::decommission},
                                    {"recommission", Verb::recommission},
                                    {"drain", Verb::drain}}) {
    if (verb != "node" || arguments.size() < 2 || arguments[1] != word) continue;
    used = 2;
    return found;
  }
  return wrong(verb, "unknown command; see crdbsim help");
}

std::optional<Error> refusal_of(const Flag& flag) {
  for (const auto& [names, why] : kRefusedFlags) {
    if (!is_among(names, flag.name)) continue;
    return wrong(flag.name, std::string("not supported by the simulated node, because ") + why +
                                "; remove it");
  }
  return std::nullopt;
}

}  // namespace

Result<Options> parse(const std::vector<std::string>& given) {
  const auto arguments = with_command_first(given);
  std::size_t used = 0;
  const auto verb = verb_of(arguments, used);
  if (!verb) return verb.error();
  Options options;
  options.verb = *verb;
  if (options.verb == Verb::help) return options;
  if (options.verb == Verb::version) {
    if (const auto error = profile_from_environment(options.start)) return *error;
    return options;
  }
  const bool about_nodes = options.verb == Verb::decommission ||
                           options.verb == Verb::recommission || options.verb == Verb::drain;
  const auto flags = flags_of(arguments, used, about_nodes ? &options.nodes : nullptr);
  if (!flags) return flags.error();
  Draft draft;
  options.host = "localhost:26257";
  bool insecure = false;
  for (const Flag& flag : *flags) {
    if (flag.name == "--insecure") {
      insecure = flag.value.empty() || flag.value == "true";
      continue;
    }
    if (const auto error = refusal_of(flag)) return *error;
    if (flag.name == "--certs-dir") {
      if (flag.value.empty())
        return wrong(flag.name, "must be the directory of ca.crt and node.crt");
      options.start.certs_dir = flag.value;
      continue;
    }
    if (is_among(kIgnoredFlags, flag.name) || is_among(kIgnoredSwitches, flag.name)) continue;
    if (options.verb == Verb::start) {
      if (!flag.has_value && flag.name.starts_with("-")) {
        const auto known = take_start_flag(flag, draft, options.start);
        return known && known->field == flag.name ? *known : wrong(flag.name, "needs a value");
      }
      if (const auto error = take_start_flag(flag, draft, options.start)) return *error;
      continue;
    }
    if (flag.name == "--wait" && options.verb == Verb::decommission) {
      if (flag.value != "all" && flag.value != "none")
        return wrong("--wait", "must be all or none");
      options.wait = flag.value == "all";
      continue;
    }
    if (flag.name == "--dry-run" && options.verb == Verb::decommission) {
      return wrong(flag.name,
                   "not supported by the simulated node, which checks nothing in advance");
    }
    if (flag.name != "--host") return wrong(flag.name, "unknown flag; see crdbsim help");
    options.host = with_port(flag.value);
  }
  if (insecure == !options.start.certs_dir.empty()) {
    return wrong("--insecure", "give either --insecure or --certs-dir=DIR");
  }
  if (about_nodes &&
      (options.nodes.empty() || (options.verb == Verb::drain && options.nodes.size() > 1))) {
    return wrong("node " + arguments[1], "must be the id of a node, such as 3");
  }
  if (options.verb == Verb::start) {
    options.start.is_single_node = arguments.front() == "start-single-node";
    if (options.start.is_single_node && !options.start.join.empty())
      return wrong("--join", "is not for start-single-node; use start");
    if (const auto error = finish_start(draft, options.start)) return *error;
  }
  return options;
}

std::string usage() {
  return R"(crdbsim: a simulated CockroachDB node. It keeps nothing safe.

  crdbsim start {--insecure|--certs-dir=DIR} --store=DIR [--store=DIR ...]
                --listen-addr=HOST:PORT
                --http-addr=HOST:PORT --join=HOST:PORT,... [--advertise-addr=] [--sql-addr=] [--locality=]
                [--pid-file=] [--time-scale=1] [--log-level=info] [--profile=25.4]
  crdbsim start-single-node, with the flags of start except --join; it needs no init, and keeps
                one replica of every range
  crdbsim init --insecure --host=HOST:PORT
  crdbsim node status --insecure --host=HOST:PORT
  crdbsim node decommission ID... [--wait=all|none] --insecure --host=HOST:PORT
  crdbsim node recommission ID... --insecure --host=HOST:PORT
  crdbsim node drain ID --insecure --host=HOST:PORT
  crdbsim version

--profile (or CRDBSIM_PROFILE) says which release it looks and behaves like: )" +
         cluster::profile_names() + R"(.
--certs-dir has ca.crt, node.crt and node.key: TLS for SQL and HTTP clients, logins by
certificate or password. The nodes' own links, init and node status stay in the clear.
COCKROACH_LICENSE_GRACE_PERIOD_DURATION=0s makes a node of 24.3 or later throttle its clients.
--time-scale=10 makes everything that takes time ten times faster.
--store, once for each store, takes DIR[,attrs=ssd][,size=20GiB] or type=mem,size=1GiB.
--cache, --max-sql-memory, --log-dir, --wal-failover and the like are accepted and mean nothing.
)";
}

}  // namespace faultline::sim::host
