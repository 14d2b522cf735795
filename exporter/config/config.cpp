#include "exporter/config/config.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "common/base/printable.hpp"
#include "common/base/result.hpp"
#include "common/config/options.hpp"
#include "common/kubernetes/api_server.hpp"
#include "common/net/address_book.hpp"

namespace faultline::exporter {

namespace {

int complain(const Error& error) {
  std::fprintf(stderr, "faultline-exporter: %s\n", printable(error.message).c_str());
  return 2;
}

/// host:port, or :port for every address; port 0 is a free one.
std::string listen_complaint(const std::string& text) {
  const bool everywhere = text.starts_with(':');
  if (text.ends_with(":0")) return "";
  const auto address = net::parse_endpoint(everywhere ? "0.0.0.0" + text : text);
  return address ? "" : "use host:port, such as 127.0.0.1:8095, or :8095 for all addresses";
}

void add_web_flags(config::Options& options, Config& to) {
  using namespace config;
  options.add_list("web.listen-address", to.web.listen_addresses,
                   "Where to listen; :8095 is all addresses, port 0 a free port", listen_complaint);
  options.add("web.telemetry-path", to.web.telemetry_path, "Path of the metrics", is_http_path());
  options.add_list("web.allow-origin", to.web.allowed_origins,
                   "Origin of a web UI that may use the stream, such as https://faultline.example",
                   is_origin());
  options.add_list("web.allow-host", to.web.allowed_hosts,
                   "Host name, with or without port, that clients may use; "
                   "localhost, IP addresses and the hosts of --web.allow-origin are always allowed",
                   is_host("exporter:8095"));
  options.add("web.page-url", to.web.page_url,
              "Address of the web UI, to which / links; default: the first --web.allow-origin",
              [](const std::string& url) -> std::string {
                if (url.starts_with("http://") || url.starts_with("https://")) return "";
                return "use a URL, such as http://localhost:8088";
              });
  options.add("web.config.file", to.web.web_config_file,
              "YAML file with tls_server_config, http_server_config and basic_auth_users, as "
              "in exporter-toolkit's format",
              is_readable_file());
  options.add("web.token-file", to.token_file,
              "File with lines \"operator TOKEN\", for changes such as reserving a node; without "
              "it, only the exporter's own user and root can make them, on loopback");
  options.add_switch("web.allow-owner", to.web.allows_owner, kAllowOwnerHelp);
  options.add_switch("web.enable-lifecycle", to.web.enable_lifecycle,
                     "Enable POST /-/reload; SIGHUP always reloads");
  options.add_switch("web.enable-counter", to.collect.has_counter,
                     "Let the web UI increment and read a counter in the probe's database through "
                     "any node, to try both sides of a partition; needs --collector.probe");
}

void add_collector_flags(config::Options& options, CollectorConfig& to) {
  for (auto& [name, help, on] : to.switches) {
    options.add_switch("collector." + std::string{name}, on, std::string{help});
  }
  options.add_number("probe.rate", to.probe_rate, "Test writes per node per second", 1, 100);
  options.add_duration("probe.timeout", to.probe_timeout, "Timeout of each test write or read",
                       milliseconds{200}, milliseconds{8'000});
}

void add_recorder_flags(config::Options& options, recorder::RecorderOptions& to) {
  options.add("recorder.dir", to.dir,
              "Directory for the recording of the stream; without it the recording is kept only in "
              "memory");
  options.add_bytes("recorder.memory", to.memory_max, "Memory for the last 15 minutes, compressed",
                    256U << 10U, 1U << 30U);
  options.add_bytes("recorder.retention-size", to.disk.bytes, "Size of the files to keep",
                    std::size_t{1} << 20U, std::size_t{1} << 40U);
  options.add_duration("recorder.retention-time", to.disk.age, "How long to keep the files",
                       milliseconds{60'000}, std::chrono::hours{24 * 366});
}

std::string object_name_complaint(const std::string& name) {
  return kube::is_object_name(name) ? "" : "use lower-case letters, digits, dashes and dots";
}

void add_kubernetes_flags(config::Options& options, Config& to) {
  options.add(
      "reservations.configmap", to.reservations_config_map,
      "ConfigMap in which several exporters share their reservations, instead of a directory",
      object_name_complaint);
  options.add("kubernetes.config", to.kubernetes_config,
              "Kubeconfig; default: the pod's service account");
}

void add_gate_flags(config::Options& options, GateOptions& to) {
  using namespace config;
  options.add_choice(
      "gate.mode", to.mode,
      "Block evictions and rollouts until the node is safe to stop: off, warn or enforce",
      {"off", "warn", "enforce"});
  options.add("gate.listen-address", to.listen_address, "Where the gate listens", listen_complaint);
  options.add("gate.cert-file", to.cert_file, "The gate's certificate", is_readable_file());
  options.add("gate.key-file", to.key_file, "The key of the gate's certificate",
              [](const std::string& path) {
                std::error_code ignored;
                return std::filesystem::is_fifo(path, ignored) ? "" : is_readable_file()(path);
              });
  options.add("gate.client-ca-file", to.client_ca_file,
              "Accept only callers with a certificate from this CA", is_readable_file());
  options.add("gate.token-file", to.token_file,
              "File with a token; only reviews at /review/TOKEN reserve nodes");
  options.add("gate.namespace", to.space,
              "Namespace of the nodes; default: that of the service account or the kubeconfig",
              object_name_complaint);
  options.add_list("gate.pod-label", to.pod_labels, "Label of the nodes' pods",
                   [](const std::string& label) -> std::string {
                     return std::ranges::count(label, '=') == 1 ? "" : "use KEY=VALUE";
                   });
  options.add_list("gate.pod-name", to.pod_names, "Name of the nodes' pods, without its last part",
                   object_name_complaint);
  options.add("gate.domain", to.domain, "Domain of this region's nodes, if pods' names repeat",
              object_name_complaint);
  options.add("gate.own-pod", to.own_pod, "The exporter's pod, as NAMESPACE/NAME");
  options.add("gate.configmap", to.config_map,
              "ConfigMap that this replica of the gate shares with a second one",
              object_name_complaint);
}

/// Empty: nothing.
std::string what_the_gate_lacks(const Config& config) {
  const auto& gate = config.gate;
  if (!config.watch_main) return "a main cluster, such as that of --cockroach.sql";
  if (gate.cert_file.empty() || gate.key_file.empty() || gate.token_file.empty())
    return "--gate.cert-file, --gate.key-file and --gate.token-file";
  if (gate.replicas() > 1 && !kube::is_object_name(gate.replica_name()))
    return "--gate.own-pod beside --gate.configmap";
  if (!gate.enforces()) return {};
  if (config.reservations_config_map.empty()) return "--reservations.configmap";
  return config.web.tokens ? "" : "--web.token-file, so that not every pod can release a node";
}

Status complete_kubernetes(Config& to) {
  if (const auto lacks = to.gate.is_on() ? what_the_gate_lacks(to) : ""; !lacks.empty())
    return Error{ErrorCode::invalid, "--gate.mode=" + to.gate.mode + " needs " + lacks};
  if (to.reservations_config_map.empty() && !to.gate.is_on()) return kDone;
  if (to.gate.is_on()) to.collect.watchers = to.gate.replicas();
  auto login = kube::watch_login(to.kubernetes_config);
  if (!login) return login.error();
  to.kubernetes = std::move(login).value();
  if (to.gate.space.empty()) to.gate.space = kube::namespace_of(*to.kubernetes.current());
  return kDone;
}

/// With a targets file there is a main cluster only if a flag is about it. COCKROACH_URL may be
/// set for other programs.
bool wants_main(const config::Options& options, const Config& parsed) {
  const auto& flags = cluster_flags();
  return parsed.targets_file.empty() ||
         std::any_of(flags.begin(), flags.end(), [&](const ClusterFlag& flag) {
           return flag.name == "url" ? options.given_as_flag(flag.name) : options.given(flag.name);
         });
}

}  // namespace

bool CollectorConfig::is_on(std::string source) const {
  std::replace(source.begin(), source.end(), '_', '-');
  const auto found = std::ranges::find(switches, source, &CollectorSwitch::name);
  FAULTLINE_ENSURE(found != switches.end(), "every collector has a switch");
  return found->on;
}

std::optional<int> parse_config(int argc, const char* const* argv, Config& to) {
  using namespace config;
  Options options{"faultline-exporter",
                  "Shows the state of a CockroachDB cluster to Prometheus and browsers."};
  add_cluster_flags(options, to.main);
  options.add("targets.file", to.targets_file,
              "YAML file with more clusters by name, for /probe?target=NAME; without a cockroach.* "
              "or chaosd.* flag, only these clusters are monitored",
              is_readable_file());
  options.add("names.file", to.names_file,
              "File with lines \"NAME ADDRESS\" for hosts that DNS does not know, such as "
              "containers; read again when it changes",
              is_readable_file());
  add_web_flags(options, to);
  add_collector_flags(options, to.collect);
  add_recorder_flags(options, to.recorder);
  options.add("reservations.dir", to.reservations_dir,
              "Directory for the cluster's reservations; default: faultline/reservations in "
              "$XDG_STATE_HOME or ~/.local/state, as for `faultline`");
  add_kubernetes_flags(options, to);
  add_gate_flags(options, to.gate);
  options.add_choice("log.level", to.log.level, "Log only messages of this severity or higher",
                     {"debug", "info", "warn", "error"});
  options.add_choice("log.format", to.log.format, "Format of the log", {"logfmt", "json"});
  if (const auto code = options.parse(argc, argv)) return *code;
  if (to.web.listen_addresses.empty())
    return complain({ErrorCode::invalid, "--web.listen-address is empty; " + listen_complaint("")});
  if (!to.token_file.empty()) {
    auto tokens = TokenBook::from_file(to.token_file);
    if (!tokens) return complain(tokens.error());
    to.web.tokens = std::move(tokens).value();
  }

  to.watch_main = wants_main(options, to);
  if (const auto status = to.watch_main ? complete(to.main, options) : Status{kDone}; !status) {
    return complain(status.error());
  }
  if (to.collect.has_counter && !(to.watch_main && to.main.collect_probe)) {
    std::fputs("--web.enable-counter has no effect without --collector.probe\n", stderr);
    to.collect.has_counter = false;
  }
  if (const auto status = complete_kubernetes(to); !status) return complain(status.error());
  if (to.targets_file.empty()) return std::nullopt;
  auto targets = read_targets_file(to.targets_file);
  if (!targets) return complain(targets.error());
  to.targets = std::move(targets).value();
  return std::nullopt;
}

}  // namespace faultline::exporter
