#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/launch/demo_cluster.hpp"
#include "cli/launch/rule_files.hpp"
#include "cli/launch/wiring.hpp"

namespace faultline::cli::launch {

/// Says how the user's own Prometheus names the series of the nodes.
struct ScrapeNames {
  std::string job = "cockroachdb";
  std::vector<std::string> labels = {};  ///< Each as NAME=VALUE. The exporter gets them too.
  std::string metric_prefix = {};
};

/// The Prometheus of `faultline demo --alert-rules`. It scrapes the simulated nodes and the
/// exporter, and evaluates a copy of the user's rules.
struct DemoPrometheus {
  std::string program;
  std::vector<RuleFile> files;
  int port = 0;
  ScrapeNames names = {};

  /// Finds Prometheus and reads the files. The word "demo" stands for the shipped rules.
  [[nodiscard]] static Result<DemoPrometheus> create(const Installation& installation,
                                                     const std::vector<std::string>& paths);

  /// Starts it and waits until it has loaded the rules. An error has Prometheus' own reason.
  [[nodiscard]] Status start(Supervisor& supervisor, const DemoCluster& cluster,
                             const Wiring& wiring) const;
  /// Returns the longest `query_offset` of a group, which the API of Prometheus does not show.
  [[nodiscard]] milliseconds query_offset() const;
  /// Returns a line for each rule over metrics that never change on `node_page`, the /_status/vars
  /// of a simulated node. Pure.
  [[nodiscard]] std::string warnings(std::string_view node_page) const;
};

}  // namespace faultline::cli::launch
