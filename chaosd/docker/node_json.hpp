#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "chaosd/runtime/node_command.hpp"
#include "chaosd/runtime/runtime.hpp"

namespace faultline::chaos {

// These functions describe the node in a container from the Engine's answers. They are pure.

/// The CockroachDB process of a container.
struct ContainerNode {
  NodeCommand command;
  std::int64_t pid = 0;  ///< Podman may give that within the container.
  StartScript script = StartScript::none;
  bool runs_as_root = true;
};

/// Finds the node among the processes of GET /containers/{id}/top. Fails with `not_found` if the
/// container runs none, or several, and with `upstream` if the list does not show that.
[[nodiscard]] Result<ContainerNode> read_node(const nlohmann::json& top,
                                              const nlohmann::json& inspected);

/// Adds the stores to `target`, and the containers that depend on it. `places` is the answer of
/// places_of_process(), or why there is none. `running` has all running containers, inspected.
void add_surroundings(TargetInfo& target, const nlohmann::json& inspected,
                      const NodeCommand& command, const Result<std::vector<std::string>>& places,
                      const std::vector<nlohmann::json>& running);

}  // namespace faultline::chaos
