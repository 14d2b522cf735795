#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/cluster/fault.hpp"

namespace faultline {

struct ClusterSnapshot;

/// Holds every name by which a user may refer to a node or a chaosd target. Strings may be empty.
struct NamedNode {
  std::optional<NodeId> id;
  std::string container = {};     ///< Or a pod or process name; may end with "@" and a Docker host.
  std::string container_id = {};  ///< The same as in TargetView.
  std::vector<std::string> addresses = {};  ///< "host" or "host:port".
  bool decommissioned = false;
  bool up = false;
  std::optional<WallTime> started_at = {};
};

/// Returns the names of each of `snapshot.nodes`, in order, including the addresses of its target.
[[nodiscard]] std::vector<NamedNode> named_nodes(const ClusterSnapshot& snapshot);
/// Returns the names of each of `targets`, in order.
[[nodiscard]] std::vector<NamedNode> named_nodes(const std::vector<TargetView>& targets);

/// Parses a node id such as "n3" or "3".
[[nodiscard]] std::optional<NodeId> node_id_in(std::string_view text);

/// Returns the index of the node that `name` means. The first rule that matches any node decides:
///
///  1. The whole name of a container.
///  2. An id. "n3" is ambiguous if it is also the host of another node; "3" never is.
///  3. A container without its Docker host, its id (12 digits or more), pod/NAME, NAMESPACE/NAME.
///  4. A host or host:port as the node has it, in any case and any spelling of an IP address.
///  5. The same with a shorter or longer domain, or with another name for loopback.
///
/// An address or a container means the node that runs there now, not one that it has replaced. No
/// name is looked up in DNS. Fails with `not_found`, or with `conflict` and the candidates. Pure.
[[nodiscard]] Result<std::size_t> find_named(const std::vector<NamedNode>& nodes,
                                             std::string_view name);

}  // namespace faultline
