#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/clock.hpp"
#include "common/base/log.hpp"
#include "common/kubernetes/login.hpp"
#include "exporter/admission/gate_options.hpp"
#include "exporter/config/cluster_config.hpp"
#include "exporter/config/targets_file.hpp"
#include "exporter/http/stream_server.hpp"
#include "exporter/recorder/recorder.hpp"

namespace faultline::exporter {

/// A collector that --[no-]collector.NAME switches, for every cluster alike.
struct CollectorSwitch {
  std::string_view name;  ///< That of the source, with dashes instead of underscores.
  std::string_view help;
  bool on = true;
};
inline constexpr std::array kCollectorSwitches{
    CollectorSwitch{"process", "Check whether each node's process responds"},
    CollectorSwitch{"metrics", "Read each node's own metrics"},
    CollectorSwitch{"gossip", "Read nodes and liveness from gossip"},
    CollectorSwitch{"placement", "Read which nodes hold the replicas of each range"},
    CollectorSwitch{"zones", "Read the zone configurations"},
    CollectorSwitch{"containers", "Read containers and faults from chaosd"},
    CollectorSwitch{"alerts", "Read the alerts of --prometheus.address"},
    CollectorSwitch{"kv-status", "Read what nodes and stores report about themselves"},
    CollectorSwitch{"cluster-log",
                    "Read what the cluster logs about its ranges and nodes; needs the privilege "
                    "VIEWSYSTEMTABLE, which grants access to every system table",
                    false}};

struct CollectorConfig {
  std::array<CollectorSwitch, kCollectorSwitches.size()> switches = kCollectorSwitches;
  std::int64_t probe_rate = 4;
  milliseconds probe_timeout{2000};
  bool has_counter = false;  ///< Only the main cluster gets one.
  /// For `doctor`: the descriptors are read only if they are known to be few, and the status
  /// always has the Raft gauges.
  bool is_examination = false;
  int watchers = 1;  ///< So many exporters share the limit on scans of the liveness range.

  [[nodiscard]] bool is_on(std::string source) const;
};

/// Flags and environment of faultline-exporter, checked; const after parsing.
struct Config {
  ClusterConfig main;      ///< What /metrics, /ws and the API show without a target.
  bool watch_main = true;  ///< False with a targets file and no flag about this cluster.
  std::string targets_file;
  TargetConfigs targets;   ///< From that file; read again on reload.
  std::string names_file;  ///< Empty: only DNS is asked.
  CollectorConfig collect;
  stream::StreamOptions web;
  std::string token_file;  ///< Holds `web.tokens`.
  recorder::RecorderOptions recorder;
  std::string reservations_dir;  ///< Empty: the user's state folder.
  std::string reservations_config_map;
  std::string kubernetes_config;
  Renewed<kube::Login> kubernetes = Renewed<kube::Login>{};  ///< Only if it is needed.
  GateOptions gate;
  LogOptions log;
};

/// Fills `config`. Returns an exit code when the program must end: help, version, or an invalid
/// value, which it has reported on stderr.
[[nodiscard]] std::optional<int> parse_config(int argc, const char* const* argv, Config& config);

}  // namespace faultline::exporter
