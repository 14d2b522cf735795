#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/node_names.hpp"

namespace faultline {

// Which node is at an address now, and which target of chaosd is which node. All pure.

/// A node that may be at an address. It borrows its texts.
struct AddressClaim {
  std::optional<NodeId> id;
  std::string_view address = {};  ///< A "host:port" that only one node can have at a time.
  std::optional<WallTime> started_at = {};
  bool decommissioned = false;
  std::string_view sql_address = {};  ///< Several nodes may advertise one load balancer.
  /// Leave it false where a stale answer would do harm: a node that was replaced counts as up until
  /// its liveness record expires.
  bool up = false;
};

[[nodiscard]] AddressClaim claim_of(const NamedNode& node, std::string_view address = {});

/// Of two that claim one address or container, whether `node` has it now: the one that is still a
/// member, else the one that is up, else the one that started last, else the one that joined last.
[[nodiscard]] bool supersedes(const AddressClaim& node, const AddressClaim& other);

/// Whether `node` has taken over the address of `other`, as a host that has lost its store does
/// when it joins again.
[[nodiscard]] bool has_replaced(const AddressClaim& node, const AddressClaim& other);
[[nodiscard]] bool is_replaced(const AddressClaim& node, const std::vector<AddressClaim>& all);

/// The node of each target, in their order. A target that has an id keeps it. A node that has not
/// been replaced belongs to the target that has its address; else its SQL address; else its host.
/// The last two count only if no other node and no other target has them. A target that is down
/// loses its node to one that supersedes it.
[[nodiscard]] std::vector<std::optional<NodeId>> match_targets(
    const std::vector<NamedNode>& targets, const std::vector<AddressClaim>& nodes);

/// Without the port and the brackets of an IPv6 address.
[[nodiscard]] std::string_view host_in(std::string_view address);

}  // namespace faultline
