#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/cluster/explanations.hpp"
#include "common/cluster/impact.hpp"
#include "common/cluster/problems.hpp"
#include "common/cluster/states.hpp"

namespace faultline::observe {

/// Stands in a reason for the names of all nodes that have this reason.
inline constexpr auto kTheseNodes = "{nodes}";

/// Holds one thing that was seen of a node. A reason against a yes can only be given together with
/// its problem, and so with a step that mends it.
struct Observation {
  Observation(YesNo found = YesNo::cannot_tell, std::optional<ObserverTime> when = {})
      : state(found), at(when) {}
  Observation(YesNo found, std::optional<ObserverTime> when, std::string why, ProblemCode problem,
              bool of_cluster = false, std::optional<ObserverTime> since = {})
      : state(found),
        at(when),
        reason(std::move(why)),
        problems{problem},
        is_of_cluster(of_cluster),
        fails_since(since) {}
  /// Returns an observation that allows a yes, which then names `assumption`.
  [[nodiscard]] static Observation assuming(std::optional<ObserverTime> when,
                                            std::string assumption) {
    Observation seen{YesNo::assumed, when};
    seen.reason = std::move(assumption);
    return seen;
  }

  YesNo state;
  std::optional<ObserverTime> at;     ///< The evidence is no older. Empty: there is none to date.
  std::string reason;                 ///< Why it does not hold, or what is assumed in its place.
  std::vector<ProblemCode> problems;  ///< One for each part of a reason against a yes.
  std::string wait_for;        ///< When to ask again, if the detector knows more than the steps.
  bool is_of_cluster = false;  ///< The evidence does not say which node is at fault.
  std::optional<ObserverTime> fails_since;  ///< The `at` of the first evidence against it.
  bool stays_unknown = false;  ///< The evidence cannot be read, so no answer waits for it.

  [[nodiscard]] bool allows_yes() const { return state == YesNo::yes || state == YesNo::assumed; }
  /// Returns whether evidence that is so much newer than the first still speaks against it.
  [[nodiscard]] bool has_failed_for(milliseconds time) const {
    return state == YesNo::no && at && fails_since && *at - *fails_since >= time;
  }
};

/// Holds all evidence about one node. Answers, plans and reservations read nothing else of a node.
///
/// A yes relies on a node that is up, has shown life since the question, and whose observations all
/// allow it. None of the last four allows it with evidence from before `disturbed_at`.
struct NodeRecord {
  NodeId id;
  bool is_member = true;
  bool up = false;  ///< The node counts as up in the cluster's verdict.
  std::optional<std::int64_t> leases = {};
  bool in_doubt = false;     ///< The node may be up, but `ready` or `stores` allows no yes.
  SteadyTime alive_at = {};  ///< The node was surely alive at this time or later.
  bool is_mute = false;  ///< It accepts connections, but does not answer and is not known to be up.
  SteadyTime renewed_at = {};    ///< It renewed its liveness record then or later.
  bool is_dead = false;          ///< The cluster calls it dead, and so replaces its replicas.
  bool is_out_of_reach = false;  ///< It is up, and only its liveness record shows that.
  std::string address = {};
  std::string locality = {};
  std::optional<ClusterTime> started_at = {};
  bool is_surely_down = false;  ///< It is known to be down, not just unreachable.
  NodeMembership membership = NodeMembership::member;
  std::optional<ProblemCode> away = {};   ///< Why it is gone or cut off, if it is.
  Symptom symptom = Symptom::stopped;     ///< How that shows.
  std::map<Symptom, Fit> explained = {};  ///< The symptoms that injected faults can cause on it.
  std::string version = {};
  bool lacks_a_store =
      false;             ///< It is known to run without a store, whose replicas count as lost.
  bool has_cut = false;  ///< One of its links has been cut for a while.
  bool counts_no_links = false;  ///< Its release has no gauge of failed connections.
  bool gives_metrics = false;    ///< Its metrics page answers, so it has finished starting.
  bool may_have_moved = false;   ///< It may have had another address.
  bool has_no_store = false;     ///< The process at its address has loaded no store.
  bool is_banned = false;        ///< It is marked as decommissioned, so it cannot return.

  /// When the node last started or returned, or a cut of it ended. While Faultline may have missed
  /// one of these before it began to watch, this is the present.
  std::optional<ObserverTime> disturbed_at = {};
  Observation ready = {};      ///< It is up, serves clients, and still has its address.
  Observation stores = {};     ///< It runs with every store that holds replicas.
  Observation caught_up = {};  ///< It lacks no writes.
  Observation writes = {};     ///< Its replicas take requests.
  Observation links = {};      ///< It reaches the nodes with which it may form a quorum.
  /// Nothing shows that it is overloaded, or about to fail. A node that is down keeps its last one.
  Observation health = {};

  /// Returns whether the node is up, but the cluster keeps failing to say whether its links work.
  [[nodiscard]] bool has_unseen_links() const {
    return up && !links.problems.empty() && links.problems.front() == ProblemCode::links_unseen;
  }
  /// Returns whether the node does its part in a quorum now, whatever its `health` says.
  [[nodiscard]] bool is_working() const {
    return up && !in_doubt && caught_up.allows_yes() && writes.allows_yes() && links.allows_yes();
  }
};

/// Returns the reasons of one observation of these nodes, each once, and with the names filled in.
[[nodiscard]] std::vector<std::string> reasons_of(const std::vector<NodeRecord>& records,
                                                  const std::vector<NodeId>& nodes,
                                                  Observation NodeRecord::*observation);

/// Returns "n1 and n2", or "12 nodes" if they are too many to name.
[[nodiscard]] std::string few_node_names(const std::vector<NodeId>& nodes);

}  // namespace faultline::observe
