#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "chaosd/docker/docker_host.hpp"
#include "chaosd/docker/docker_runtime.hpp"
#include "chaosd/http/request.hpp"
#include "chaosd/kubernetes/kubernetes_runtime.hpp"
#include "chaosd/lifecycle/chaos_service.hpp"
#include "chaosd/planning/plan.hpp"
#include "chaosd/systemd/unit_address.hpp"
#include "common/base/log.hpp"
#include "common/cluster/states.hpp"
#include "common/net/http_service.hpp"

namespace faultline::chaos {

/// The flags of faultline-chaosd, checked.
struct ChaosdConfig {
  std::string listen_address = "127.0.0.1:8096";
  AccessRules access;
  RuntimeKind runtime = RuntimeKind::docker;
  DockerHostFlags docker{{"unix:///var/run/docker.sock"}, {}, false};
  /// Of the targets. With a closed list it only tells this chaosd's helpers and marks from others.
  std::string docker_label = "io.faultline.target";
  ClosedList docker_containers;
  std::string docker_helper_image;  ///< Default: faultline-nethold of this version.
  std::string process_file;
  KubernetesOptions kubernetes;
  std::vector<systemd::UnitAddress> units;
  std::string state_dir;
  bool is_state_dir_default = false;
  bool is_watchdog = false;  ///< Serves nothing, so it has neither tokens nor an exporter.
  ServiceLimits limits;
  GuardMode guard = GuardMode::enforce;
  std::optional<net::HttpService> exporter;    ///< Empty: node ids stay unknown.
  bool is_exporter_guessed = false;            ///< It may watch another cluster.
  std::optional<net::HttpService> prometheus;  ///< Empty: no PromQL in abort conditions.
  LogOptions log;
};

/// Returns the path of the state folder in one spelling, by which a chaosd knows its own marks.
[[nodiscard]] std::string journal_name(const ChaosdConfig& config);

/// The configuration, or the exit code of main: 0 after --help or --version, 2 after an error on
/// stderr.
[[nodiscard]] std::variant<ChaosdConfig, int> read_config(int argc, const char* const* argv);

}  // namespace faultline::chaos
