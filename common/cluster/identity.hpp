#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/node_names.hpp"

namespace faultline {

// These pure functions decide which node has an address now, and which node a chaosd target runs.

/// Describes a node that may be at an address. The strings are borrowed.
struct AddressClaim {
  std::optional<NodeId> id;
  std::string_view address = {};  ///< A "host:port" that only one node can have at a time.
  std::optional<ClusterTime> started_at = {};
  bool decommissioned = false;
  std::string_view sql_address = {};  ///< Several nodes may advertise one load balancer.
  /// Leave it false where a stale answer would do harm: a node that was replaced counts as up until
  /// its liveness record expires.
  bool up = false;
};

[[nodiscard]] AddressClaim claim_of(const NamedNode& node, std::string_view address = {});

/// Returns whether `node`, not `other`, now has the address or container that both claim. The
/// winner is the one that is still a member, else is up, else started last, else joined last.
[[nodiscard]] bool supersedes(const AddressClaim& node, const AddressClaim& other);

/// Returns whether `node` has taken over the address of `other`. This happens when a host that has
/// lost its store joins again.
[[nodiscard]] bool has_replaced(const AddressClaim& node, const AddressClaim& other);
[[nodiscard]] bool is_replaced(const AddressClaim& node, const std::vector<AddressClaim>& all);

/// Returns the node of each target, in the order of `targets`. A target that has an id keeps it. A
/// node that has not been replaced is matched by its address, else its SQL address, else its host.
/// The last two count only if no other node and no other target has them. A target that is down
/// loses its node to a target that supersedes it.
[[nodiscard]] std::vector<std::optional<NodeId>> match_targets(
    const std::vector<NamedNode>& targets, const std::vector<AddressClaim>& nodes);

/// Returns the host of `address`, without the port and without the brackets of an IPv6 address.
[[nodiscard]] std::string_view host_in(std::string_view address);

}  // namespace faultline
