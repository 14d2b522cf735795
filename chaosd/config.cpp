#include "chaosd/config.hpp"

#include <cstdio>
#include <filesystem>
#include <utility>

#include "chaosd/store/digest.hpp"
#include "common/base/printable.hpp"
#include "common/base/state_home.hpp"
#include "common/base/url_secrets.hpp"
#include "common/config/options.hpp"
#include "common/config/service_flags.hpp"
#include "common/net/address_book.hpp"

namespace faultline::chaos {

namespace {

namespace check = faultline::config;
using namespace std::chrono_literals;

/// Flags that are converted before they are stored in ChaosdConfig.
struct RawFlags {
  std::string runtime = "docker";
  std::string token_file;
  std::string guard = "enforce";
  std::vector<std::string> containers;
  std::vector<std::string> units;
  bool read_only = false;
  bool heal_only = false;
  milliseconds max_duration{};
  milliseconds default_duration{};
  check::ServiceFlags exporter{"exporter", "http://127.0.0.1:8095"};
  check::ServiceFlags prometheus{"prometheus", "http://127.0.0.1:9090"};
};

void add_access_flags(check::Options& options, ChaosdConfig& config, RawFlags& raw) {
  options.add("web.listen-address", config.listen_address,
              "Address to listen on; other than loopback only with --web.token-file",
              check::is_endpoint("127.0.0.1:8096"));
  options.add("web.token-file", raw.token_file,
              "File with lines \"viewer|operator|admin TOKEN\"; read again when it changes");
  options.add_switch("web.allow-owner", config.access.allows_owner, kAllowOwnerHelp);
  options.add_list("web.allow-origin", config.access.origins,
                   "Origin of a web UI that may call chaosd, for example http://localhost:5173",
                   check::is_origin());
  options.add_list("web.allow-host", config.access.hosts,
                   "Host name of chaosd, with or without port, that callers may use, besides "
                   "those of --web.allow-origin",
                   check::is_host("chaosd:8096"));
}

void add_runtime_flags(check::Options& options, ChaosdConfig& config, RawFlags& raw) {
  options.add_choice("runtime", raw.runtime,
                     "What runs the nodes: docker, process, kubernetes or systemd",
                     {"docker", "process", "kubernetes", "systemd"});
  options.add_list("docker.host", config.docker.hosts,
                   "Address of a Docker Engine, unix:///path or tcp://host:port; with NAME= before "
                   "it its targets are called container@NAME");
  options.add_list("docker.tls-dir", config.docker.tls_folders,
                   "Folder with ca.pem, and cert.pem with key.pem, for TLS with the tcp:// hosts; "
                   "with NAME= before it for that host");
  options.add_switch("docker.plain-tcp", config.docker.plain_tcp,
                     "Allow unencrypted connections to a tcp:// host on another machine");
  options.add("docker.label", config.docker_label,
              "Containers with this label and the value \"true\" are targets");
  options.add_list("docker.containers", raw.containers,
                   "Full ids of the only containers that are targets, whatever their labels",
                   [](const std::string& id) -> std::string {
                     if (is_full_id(id)) return "";
                     return "use the 64 digits that `docker ps --no-trunc` shows";
                   });
  options.add("docker.helper-image", config.docker_helper_image,
              "Image of faultline-nethold, the helper for network, disk and client faults");
  options.add("process.file", config.process_file,
              "YAML file with the local processes, for --runtime process",
              check::is_readable_file());
  options.add_list("systemd.target", raw.units,
                   "A node's service as ops@db1:cockroach, or without the machine if it is this "
                   "one; NAME= before it names the target");
  options.add("kubernetes.config", config.kubernetes.config,
              "Kubeconfig with a token or a client certificate; default: the service account of "
              "chaosd's own pod");
  options.add("kubernetes.namespace", config.kubernetes.space,
              "Namespace of the nodes; default: that of the service account or the kubeconfig");
  options.add("kubernetes.label", config.kubernetes.label,
              "Pods are targets if their StatefulSet or namespace has this label with the value "
              "\"true\"");
  options.add("kubernetes.owner-role", config.kubernetes.owner_role,
              "Role in the nodes' namespace whose deletion ends all faults");
  options.add("state-dir", config.state_dir,
              "Folder of the journal and the audit log; default: faultline/chaosd/PORT in "
              "$XDG_STATE_HOME or ~/.local/state");
  options.add_switch("watchdog", config.is_watchdog,
                     "Only revert the faults in --state-dir when their chaosd has ended or is "
                     "frozen; for a second container beside chaosd's");
}

void add_fault_flags(check::Options& options, RawFlags& raw) {
  options.add_duration("fault.max-duration", raw.max_duration, "Longest duration of a fault", 1s,
                       24h);
  options.add_duration("fault.default-duration", raw.default_duration,
                       "Duration of /api/chaos/node/stop without duration_s", 1s, 24h);
  raw.exporter.add_to(options,
                      "host:port or URL of faultline-exporter, for node ids and plans; default: "
                      "127.0.0.1:8095 if that watches the targets");
  raw.prometheus.add_to(options,
                        "URL of Prometheus, for abort conditions of experiments in PromQL");
  raw.prometheus.add_header_flags_to(options);
  options.add_choice(
      "guard", raw.guard,
      "For faults that would lose quorum or have an unknown impact: off, warn or enforce "
      "(refused until the plan is accepted)",
      {"off", "warn", "enforce"});
  options.add_switch("read-only", raw.read_only,
                     "Refuse all changes; faults of an earlier run are still reverted");
  options.add_switch("heal-only", raw.heal_only,
                     "Accept calls that revert or start, but no new faults");
}

/// Converts `raw`. Returns what is wrong with the combination of flags; empty: nothing.
std::string convert(ChaosdConfig& config, RawFlags& raw) {
  using std::chrono::duration_cast;
  using std::chrono::seconds;
  config.runtime = parse_enum<RuntimeKind>(raw.runtime).value_or(RuntimeKind::docker);
  config.guard = parse_enum<GuardMode>(raw.guard).value_or(GuardMode::enforce);
  config.limits.max_duration = duration_cast<seconds>(raw.max_duration);
  config.limits.default_duration = duration_cast<seconds>(raw.default_duration);
  if (raw.read_only) config.limits.mode = ServiceMode::read_only;
  if (raw.heal_only) config.limits.mode = ServiceMode::heal_only;
  if (raw.read_only && raw.heal_only) return "--read-only and --heal-only cannot be combined";
  if (config.limits.default_duration > config.limits.max_duration) {
    return "--fault.default-duration is longer than --fault.max-duration; shorten it";
  }
  if (config.runtime == RuntimeKind::kubernetes) {
    config.limits.how_to_add =
        "; to add a pod, label its StatefulSet or namespace, or its CrdbCluster "
        "(--kubernetes.label)";
  }
  if (config.runtime == RuntimeKind::process && config.process_file.empty()) {
    return "--runtime process needs --process.file";
  }
  if ((config.runtime == RuntimeKind::systemd) == raw.units.empty())
    return "--runtime systemd and --systemd.target need each other";
  const auto units = systemd::read_unit_addresses(raw.units);
  if (!units) return "--systemd.target: " + units.error().message;
  config.units = *units;
  return "";
}

/// Returns what is wrong. The port tells the chaosds of one user apart, wherever they are started.
std::string choose_state_dir(ChaosdConfig& config) {
  config.is_state_dir_default = config.state_dir.empty();
  if (!config.is_state_dir_default) return "";
  const auto home = state_home();
  config.state_dir =
      home / "chaosd" / config.listen_address.substr(config.listen_address.rfind(':') + 1);
  return home.empty() ? "this user has no home for chaosd's journal; set --state-dir" : "";
}

/// Returns what is wrong. Two chaosds with one label remove each other's helpers, so one with a
/// list is named after its journal, which is also the same at its next start.
std::string read_closed_list(ChaosdConfig& config, const RawFlags& raw,
                             const check::Options& options) {
  if (!options.given("docker.containers")) return "";
  if (raw.containers.empty()) return "--docker.containers is empty; give ids, or leave it out";
  if (config.runtime != RuntimeKind::docker) return "--docker.containers needs --runtime docker";
  config.docker_containers.ids = {raw.containers.begin(), raw.containers.end()};
  if (options.given("docker.label")) return "";
  config.docker_label = "io.faultline.list-" + sha256_hex(journal_name(config)).substr(0, 12);
  return "";
}

/// Reads the addresses and logins of the exporter and Prometheus. Returns what is wrong.
std::string read_services(ChaosdConfig& config, const RawFlags& raw,
                          const check::Options& options) {
  config.is_exporter_guessed = !options.given("exporter.address");
  if (config.is_exporter_guessed) config.exporter = net::HttpService{"127.0.0.1:8095"};
  const auto wrong = raw.exporter.read_into(config.exporter);
  return wrong.empty() ? raw.prometheus.read_into(config.prometheus) : wrong;
}

/// Reads the token file, which is required where other machines can connect. Returns what is wrong.
std::string read_access(ChaosdConfig& config, const std::string& token_file) {
  const auto listen = net::parse_endpoint(config.listen_address);
  if (!listen || listen->is_unix()) {
    return "--web.listen-address is \"" + config.listen_address +
           "\"; use host:port, for example 127.0.0.1:8096";
  }
  config.access.hosts.push_back(config.listen_address);
  if (token_file.empty()) {
    if (listen->is_loopback()) return "";
    return "--web.listen-address " + config.listen_address +
           " is not a loopback address; set --web.token-file, or listen on 127.0.0.1";
  }
  auto tokens = TokenBook::from_file(token_file);
  if (!tokens) return tokens.error().message;
  config.access.tokens = std::move(tokens).value();
  return "";
}

}  // namespace

std::string journal_name(const ChaosdConfig& config) {
  std::error_code ignored;
  return (std::filesystem::absolute(config.state_dir, ignored) / "journal").lexically_normal();
}

std::variant<ChaosdConfig, int> read_config(int argc, const char* const* argv) {
  ChaosdConfig config;
  config.docker_helper_image = "faultline-nethold:" + std::string{check::program_version()};
  RawFlags raw;
  raw.max_duration = config.limits.max_duration;
  raw.default_duration = config.limits.default_duration;

  check::Options options{"faultline-chaosd",
                         "Injects faults into CockroachDB nodes and reverts them."};
  add_access_flags(options, config, raw);
  add_runtime_flags(options, config, raw);
  add_fault_flags(options, raw);
  options.add_choice("log.level", config.log.level, "debug, info, warn or error",
                     {"debug", "info", "warn", "error"});
  options.add_choice("log.format", config.log.format, "logfmt or json", {"logfmt", "json"});
  if (const auto code = options.parse(argc, argv)) return *code;

  std::string wrong = convert(config, raw);
  if (wrong.empty()) wrong = choose_state_dir(config);
  if (wrong.empty()) wrong = read_closed_list(config, raw, options);
  // The watchdog needs no secret, and would find a pipe empty after chaosd has read it.
  if (wrong.empty() && !config.is_watchdog) wrong = read_services(config, raw, options);
  if (wrong.empty() && !config.is_watchdog) wrong = read_access(config, raw.token_file);
  if (wrong.empty()) return config;
  std::fprintf(stderr, "faultline-chaosd: %s\n", printable(without_secrets(wrong)).c_str());
  return 2;
}

}  // namespace faultline::chaos
