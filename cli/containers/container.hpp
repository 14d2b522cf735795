#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "common/base/result.hpp"
#include "common/cluster/states.hpp"

namespace faultline::cli {

/// A port on which a node listens.
struct NodePort {
  std::string number;
  std::string published;  ///< "host:port" on the Engine's machine; empty if it is not published.
};

/// Describes a container, and the CockroachDB node that its command starts.
struct Container {
  std::string id;
  std::string name;
  ContainerState state = ContainerState::unknown;
  bool is_ours = false;  ///< The container is a part of Faultline.
  bool is_node = false;  ///< The fields below are only meaningful for a node.
  bool is_secure = false;
  bool removed_when_down = false;
  std::set<std::string> names;  ///< The names by which other containers reach it, in lower case.
  std::string host;             ///< The name that the node advertises, or else the container's.
  /// The address in each network, "" while the container is down. With host networking, no entries.
  std::map<std::string, std::string> addresses;
  NodePort sql;
  NodePort http;
};

/// Parses GET /containers/{id}/json. `machine` is the host where the Engine publishes ports. Pure.
[[nodiscard]] Result<Container> container_from(const nlohmann::json& inspected,
                                               const std::string& machine);

/// Returns `inspected` with the node's command from `processes` (GET /containers/{id}/top), for a
/// container whose own command is a script. Changes nothing if no process is a node. Pure.
[[nodiscard]] nlohmann::json with_command_of_node(nlohmann::json inspected,
                                                  const nlohmann::json& processes);

}  // namespace faultline::cli
