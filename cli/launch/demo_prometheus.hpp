#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/launch/demo_cluster.hpp"
#include "cli/launch/wiring.hpp"
#include "common/input/yaml.hpp"

namespace faultline::cli::launch {

/// Holds a file of Prometheus rules that the user has given.
struct RuleFile {
  std::string path;
  std::string text;  ///< In UTF-8, however it was saved.
  input::Yaml root;
};

/// The Prometheus of `faultline demo --alert-rules`. It scrapes the simulated nodes and the
/// exporter, and evaluates a copy of the user's rules.
struct DemoPrometheus {
  std::string program;
  std::vector<RuleFile> files;
  int port = 0;

  /// Finds Prometheus and reads the files. The word "demo" stands for the shipped rules.
  [[nodiscard]] static Result<DemoPrometheus> create(const Installation& installation,
                                                     const std::vector<std::string>& paths);

  /// Starts it and waits until it has loaded the rules. An error has Prometheus' own reason.
  [[nodiscard]] Status start(Supervisor& supervisor, const DemoCluster& cluster,
                             const Wiring& wiring) const;
  /// Returns a line for each rule over metrics that never change on `node_page`, the /_status/vars
  /// of a simulated node. Pure.
  [[nodiscard]] std::string warnings(std::string_view node_page) const;
};

}  // namespace faultline::cli::launch
