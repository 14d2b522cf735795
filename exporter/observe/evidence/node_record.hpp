#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/explanations.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/cluster/yes_no.hpp"
#include "exporter/observe/facts/fact.hpp"
#include "exporter/observe/nodes/node_state.hpp"

namespace faultline::observe {

/// Holds one thing that was seen of a node.
struct Observation {
  YesNo state = YesNo::cannot_tell;
  std::optional<ObserverTime> at = {};  ///< The evidence is no older. Empty: there is none to date.
  std::vector<Fact> facts = {};         ///< Why it does not hold, or what is assumed in its place.
  std::optional<ObserverTime> fails_since = {};  ///< The `at` of the first evidence against it.

  [[nodiscard]] bool allows_yes() const { return state == YesNo::yes || state == YesNo::assumed; }
  [[nodiscard]] bool has(FactCode code) const {
    return std::ranges::any_of(facts, [&](const Fact& fact) {
      return fact.code == code || std::ranges::contains(fact.parts, code, &Fact::code);
    });
  }
  /// Returns whether evidence that is so much newer than the first still speaks against it.
  [[nodiscard]] bool has_failed_for(milliseconds time) const {
    return state == YesNo::no && at && fails_since && *at - *fails_since >= time;
  }
};

using Observations = std::map<NodeId, Observation>;

/// Holds all evidence about one node. Answers, plans and reservations read nothing else of a node.
///
/// A yes relies on a node that is not down, has shown life since the question, and whose
/// observations all allow it. None of the last four allows it with evidence from before the node's
/// last disturbance.
struct NodeRecord {
  NodeId id;
  NodeState state = NodeState::unseen;
  NodeMembership membership = NodeMembership::member;
  Liveness liveness = Liveness::unknown;
  ProcessState process = ProcessState::unknown;
  std::optional<std::int64_t> leases = {};
  SteadyTime alive_at = {};    ///< The node was surely alive at this time or later.
  SteadyTime renewed_at = {};  ///< It renewed its liveness record then or later.
  std::string address = {};
  std::string locality = {};
  std::string version = {};
  std::optional<ClusterTime> started_at = {};
  std::optional<ProblemCode> away = {};   ///< Why it is gone or cut off, if it is.
  Symptom symptom = Symptom::stopped;     ///< How that shows.
  std::map<Symptom, Fit> explained = {};  ///< The symptoms that injected faults can cause on it.
  bool lacks_a_store = false;   ///< It runs without a store, whose replicas count as lost.
  bool has_cut = false;         ///< One of its links has been cut for a while.
  bool gives_metrics = false;   ///< Its metrics page answers, so it has finished starting.
  bool may_have_moved = false;  ///< It may have had another address.
  bool has_no_store = false;    ///< The process at its address has loaded no store.
  bool is_banned = false;       ///< It is marked as decommissioned, so it cannot return.

  Observation ready = {};      ///< It is up, serves clients, and still has its address.
  Observation stores = {};     ///< It runs with every store that holds replicas.
  Observation caught_up = {};  ///< It lacks no writes.
  Observation writes = {};     ///< Its replicas take requests.
  Observation links = {};      ///< It reaches the nodes with which it may form a quorum.
  /// Nothing shows that it is overloaded, or about to fail. A node that is down keeps its last one.
  Observation health = {};

  [[nodiscard]] bool is_member() const { return membership == NodeMembership::member; }
  [[nodiscard]] bool is_dead() const { return liveness == Liveness::dead; }
  [[nodiscard]] bool may_be_up() const { return !is_down(state); }
  /// Returns whether the node is live, or responds and is not proven to take no part.
  [[nodiscard]] bool runs() const {
    return is_live(state) || (may_be_up() && process == ProcessState::reachable);
  }
  /// Returns whether the node is ready, and has all its stores.
  [[nodiscard]] bool is_sound() const {
    return is_live(state) && ready.allows_yes() && stores.allows_yes();
  }
  /// Returns whether the node does its part in a quorum now, whatever its `health` says.
  [[nodiscard]] bool is_working() const {
    return is_sound() && caught_up.allows_yes() && writes.allows_yes() && links.allows_yes();
  }
};

/// Returns the nodes that are not proven down, which the rule's better count takes for up.
[[nodiscard]] std::set<NodeId> possible_nodes(const std::vector<NodeRecord>& records);

/// Returns the facts of one observation of these nodes. Facts that differ only in their nodes
/// become one.
[[nodiscard]] std::vector<Fact> facts_of(const std::vector<NodeRecord>& records,
                                         const std::vector<NodeId>& nodes,
                                         Observation NodeRecord::*observation);

}  // namespace faultline::observe
