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

/// A node, or a target of chaosd, with everything that a user may call it. Texts may be empty.
struct NamedNode {
  std::optional<NodeId> id;
  std::string container = {};     ///< Or pod, or process; may end with "@" and its Docker host.
  std::string container_id = {};  ///< As TargetView has it.
  std::vector<std::string> addresses = {};  ///< "host" or "host:port".
  bool decommissioned = false;
  bool up = false;
  std::optional<WallTime> started_at = {};
};

/// In the order of `snapshot.nodes`, each with the addresses of its target too.
[[nodiscard]] std::vector<NamedNode> named_nodes(const ClusterSnapshot& snapshot);
/// In the order of `targets`.
[[nodiscard]] std::vector<NamedNode> named_nodes(const std::vector<TargetView>& targets);

/// The id in "n3" or "3".
[[nodiscard]] std::optional<NodeId> node_id_in(std::string_view text);

/// The index of the node that `name` means. The first of these that fits any node decides:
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
