#pragma once

#include <string>
#include <vector>

namespace faultline::exporter {

/// Holds the values of the --gate.* flags.
struct GateOptions {
  std::string mode = "off";
  std::string listen_address = ":10250";
  std::string cert_file;
  std::string key_file;
  std::string client_ca_file;
  std::string token_file;
  std::string space;  ///< The namespace of the nodes.
  std::vector<std::string> pod_labels{"app.kubernetes.io/name=cockroachdb"};
  std::vector<std::string> pod_names{"cockroachdb"};  ///< Without the ordinal or the random suffix.
  std::string domain;
  std::string own_pod;     ///< NAMESPACE/NAME.
  std::string config_map;  ///< Holds the replicas' notes. Empty: this is the only replica.

  [[nodiscard]] bool is_on() const { return mode != "off"; }
  [[nodiscard]] bool enforces() const { return mode == "enforce"; }
  [[nodiscard]] int replicas() const { return config_map.empty() ? 1 : 2; }
  [[nodiscard]] std::string replica_name() const { return own_pod.substr(own_pod.find('/') + 1); }
};

}  // namespace faultline::exporter
