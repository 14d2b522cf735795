#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "common/cluster/advice.hpp"
#include "exporter/safety/evidence.hpp"
#include "exporter/safety/remedy.hpp"
#include "exporter/safety/replica_moves.hpp"

namespace faultline::questions {

// Every yes comes from here: it needs each condition of the list in conditions.cpp to be seen to
// hold, or to be assumed for a stated reason. All functions are pure.

inline constexpr auto kNotReserved = "not_reserved";

/// Says what an answer relies on. By default that is every node, and none of them stops.
struct Reliance {
  /// Counts the ranges that have no quorum afterwards, if only these nodes are relied on.
  std::function<std::int64_t(const std::set<NodeId>&)> ranges_lost = {};
  std::vector<std::vector<NodeId>> batches = {};  ///< The nodes that stop together.
  std::shared_ptr<ReplicaMoves> moves = {};       ///< May be given, to share it among many answers.
  const std::vector<Problem>* problems = nullptr;  ///< The same for those of `find_problems`.
  bool wants_steps = true;  ///< False if only the obstacle matters, and not what to do about it.
  bool removes = false;     ///< The nodes that are asked about leave for good.
};

/// Holds the result of checking all conditions.
struct Checklist {
  NodesByEvidence nodes;
  std::vector<SafetyCondition> conditions = {};
  /// Why the first condition that fails or is unknown prevents a yes; empty if there is none.
  std::optional<ImpactReason> obstacle = {};
  bool is_no = false;     ///< The obstacle is sure, and so refuses a stop.
  bool allows_no = true;  ///< Enough is known for a no, whatever prevents a yes.
  Fact remedy = {};
  bool pending = false;            ///< Evidence is on its way that may change the result.
  std::vector<Fact> assumed = {};  ///< The assumptions that every yes must mention.
};

[[nodiscard]] Checklist check_conditions(const ImpactBasis& basis, const ImpactQuestion& question,
                                         const Reliance& reliance, WallTime now);

/// Checks a stop by the evidence at hand, without saying what to do about an obstacle.
[[nodiscard]] Checklist check_stop(const ImpactBasis& basis, const std::vector<NodeId>& nodes,
                                   WallTime now);

/// Starts an answer that relies on all nodes. Returns nothing if no answer is possible, and
/// `advice` says why. Otherwise each node is proven, gone or asked about.
[[nodiscard]] std::optional<Checklist> begin_advice(Advice& advice, const ImpactBasis& basis,
                                                    const ImpactQuestion& question, WallTime now,
                                                    const Reliance& reliance = {});

/// Ends an answer that promises something. If a condition prevents that, the answer becomes unknown
/// and the result is false.
bool confirm_advice(Advice& advice, const Checklist& list);

}  // namespace faultline::questions
