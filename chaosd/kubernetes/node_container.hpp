#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"

namespace faultline::chaos::kubernetes {

/// Describes what one container runs, according to the spec of its pod.
struct ContainerSpec {
  std::string image;
  std::vector<std::string> command = {};  ///< Empty: the image's entry point.
  std::vector<std::string> args = {};
  bool has_node_port = false;  ///< The container declares CockroachDB's port.
};

/// Says what shows that a container is a CockroachDB node. Later values are stronger evidence.
enum class NodeEvidence : std::uint8_t { none, image, command };

/// Returns the evidence that the container is a node. The command counts if it runs `cockroach
/// start`, also through shells and wrappers. CockroachDB's image counts only if the container uses
/// the default entry point or has a node's port, because clients and sidecars use the same image. A
/// mere mention of the name, as in a connection string or a registry, does not count.
[[nodiscard]] NodeEvidence node_evidence(const ContainerSpec& container);

/// Returns the paths of the node's stores, as `NodeCommand::stores` does. Fails if the spec
/// does not show them, as with a start script in a file or with flags in a variable.
[[nodiscard]] Result<std::vector<std::string>> stores_of(const ContainerSpec& container);

/// Returns whether the container runs one of Faultline's own programs.
[[nodiscard]] bool runs_faultline(const ContainerSpec& container);

}  // namespace faultline::chaos::kubernetes
