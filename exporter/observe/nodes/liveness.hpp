#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/facts/fact.hpp"
#include "exporter/observe/nodes/inventory.hpp"

namespace faultline::observe {

/// What a node reports about itself, as far as it is known now.
struct SelfReport {
  std::optional<bool> ready;               ///< GET /health?ready=1.
  std::optional<std::int64_t> live_nodes;  ///< 0 when the node does not count itself as live.
  bool leaving = false;                    ///< Draining or decommissioning: not ready, but live.
  bool answers = false;                    ///< Its process is reachable.
  bool silent = false;                     ///< Its process is known not to answer.
  bool was_in_reach = false;  ///< It has answered us, and is not known to live out of our reach.

  [[nodiscard]] bool not_live() const { return (ready == false && !leaving) || live_nodes == 0; }
  /// A node is ready only while its own liveness record holds, and nobody has a newer one.
  [[nodiscard]] bool live() const { return answers && ready == true; }
};

/// The gossip of one node, and whether it can be trusted.
struct Witness {
  const sources::GossipView* view = nullptr;
  WallTime read_at;
  bool valid = false;
  Fact flaw;  ///< Why it is not valid.
};

/// The row of a node, if the view has one.
[[nodiscard]] const sources::GossipRow* row_of(const sources::GossipView& view, NodeId id);

/// Holds a node's row, and the reading of gossip that has it.
struct Gossiped {
  const sources::GossipRow& row;
  const poll::Reading<sources::GossipView>& reading;
};
/// Returns the node's rows in the last good readings of any age, the first gateway's first.
[[nodiscard]] std::vector<Gossiped> rows_of(NodeId id, const Readings& readings);

/// Returns the offset of the cluster's clock; empty if gossip was not read.
[[nodiscard]] std::optional<ClusterOffset> clock_offset(const Readings& readings);

/// The furthest that any gossip has it: there is no way back from decommissioned.
[[nodiscard]] sources::Membership membership_of(NodeId id, const Readings& readings);

/// The views that are recent enough, the first gateway's first. A node that is not live itself is
/// no valid witness: cut off from the others, it takes them all for dead.
[[nodiscard]] std::vector<Witness> judge_witnesses(const Readings& readings,
                                                   const std::map<NodeId, SelfReport>& reports,
                                                   ObserverTime now);

[[nodiscard]] bool any_valid(const std::vector<Witness>& witnesses);

/// DB Console's state of one record, as CockroachDB computes it (LivenessStatus), except that a
/// node that gossip_nodes calls not live is suspect before its record expires: that is seconds
/// earlier. A dead node whose decommissioning is not finished is dead. Pure. `since` is left empty.
[[nodiscard]] NodeLiveness liveness_of(const sources::GossipRow& row, const Witness& witness,
                                       milliseconds time_until_store_dead);

/// Sets `liveness` and `is_live` of the node to what the cluster says of it. A witness that was
/// just cut off is wrong about the others, so a change that nothing else confirms is not believed
/// at once. `is_settling` says that a valid witness was there a moment ago.
void fill_liveness(NodeView& node, const NodeView& before, const SelfReport& report,
                   const std::vector<Witness>& witnesses, bool is_settling,
                   const Inventory& inventory, const Readings& readings, ObserverTime now);

/// How long a liveness record of that release holds.
[[nodiscard]] milliseconds record_holds(const std::string& build_tag);

/// From v23.1 on a node that comes back gets no leases for a while, and DB Console calls it suspect
/// for as long: `suspect_for`, server.time_after_store_suspect. SQL does not show that, so it is
/// derived from the state before. Pure.
[[nodiscard]] NodeLiveness with_return(NodeLiveness liveness, const NodeLiveness& before,
                                       const std::string& build_tag, milliseconds suspect_for,
                                       WallTime now);

/// Suspect only because it has just come back: it serves all the same.
[[nodiscard]] bool is_back(const NodeLiveness& liveness);

/// Returns whether the node is suspect or dead, whoever says so.
[[nodiscard]] inline bool is_given_up(const NodeView& node) {
  return node.liveness.state == Liveness::suspect || node.liveness.state == Liveness::dead;
}

/// A valid witness calls it not live.
[[nodiscard]] bool is_lost(const NodeLiveness& liveness);

/// A valid witness has a record of it that holds.
[[nodiscard]] bool is_counted_on(const NodeLiveness& liveness);

/// Returns whether any witness, trusted or not, has a record of the node that has yet to expire.
[[nodiscard]] bool has_current_record(NodeId id, const std::vector<Witness>& witnesses,
                                      WallTime now);

/// Returns whether the node is being decommissioned, even if its record has expired.
[[nodiscard]] bool is_being_decommissioned(const NodeView& node, const Readings& readings);

}  // namespace faultline::observe
