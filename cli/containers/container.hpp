#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "chaosd/runtime/node_command.hpp"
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
  bool is_ours = false;         ///< The container is a part of Faultline.
  bool is_starting = false;     ///< Its processes were listed, and no node was among them.
  std::string launcher;         ///< The same for containers that are started alike.
  std::set<std::string> joins;  ///< The hosts that --join names.
  bool is_node = false;         ///< The fields below are only meaningful for a node.
  bool is_secure = false;
  bool removed_when_down = false;
  std::set<std::string> names;  ///< The names by which other containers reach it, in lower case.
  std::string host;             ///< The name that the node advertises, or else the container's.
  /// The address in each network, "" while the container is down. With host networking, no entries.
  std::map<std::string, std::string> addresses;
  NodePort sql;
  NodePort http;
};

/// Parses GET /containers/{id}/json. `machine` is the host where the Engine publishes ports.
/// `running` is the command of the node's process; if it is null, the configured one counts. Pure.
[[nodiscard]] Result<Container> container_from(const nlohmann::json& inspected,
                                               const std::string& machine,
                                               const chaos::NodeCommand* running = nullptr);

}  // namespace faultline::cli
