#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <vector>

#include "common/cluster/advice.hpp"
#include "common/cluster/impact.hpp"

namespace faultline::cli {

/// A set of nodes that are restarted together.
using Batch = std::vector<NodeId>;

/// Chooses the batch to ask about next, so that every node which can get a yes gets its question.
/// It only proposes: nothing is restarted without a yes for exactly that batch.
///
/// A node in doubt comes first, because the yes for the others often depends on it, and a restart
/// is the usual remedy. The plan's batches follow, and then each node that the plan has no batch
/// for. A batch that was refused is split, and goes to the end.
class BatchChoice {
 public:
  /// `size_max` is the most nodes that may restart together.
  explicit BatchChoice(std::size_t size_max) : size_max_(size_max) {}

  /// Returns batches that hold each of `candidates` once. The first is the one to ask about.
  /// `doubted` has the nodes that are known to be in trouble.
  [[nodiscard]] std::vector<Batch> propose(const RestartPlan& plan,
                                           const std::vector<NodeId>& candidates,
                                           const std::vector<NodeId>& doubted) const;

  /// Records an answer that was no yes. The other nodes that it names count as in doubt.
  void note_refusal(const Batch& batch, const Impact& answer);

  /// Returns whether each of `nodes` was last refused for a reason that waiting does not change.
  [[nodiscard]] bool are_refused_for_good(const std::vector<NodeId>& nodes) const;

 private:
  [[nodiscard]] int refusals_of(const Batch& batch) const;

  std::size_t size_max_;
  std::map<Batch, int> refusals_;
  int refusals_total_ = 0;
  std::vector<NodeId> blamed_;  ///< The nodes that the last refusal has named.
  std::set<NodeId> refused_for_good_;
};

/// Returns the nodes outside `batch` that a refusal of it names.
[[nodiscard]] std::vector<NodeId> nodes_blamed(const Impact& refusal, const Batch& batch);

/// Returns whether the plan lets all nodes of `batch` be down together.
[[nodiscard]] bool is_in_plan(const Batch& batch, const RestartPlan& plan);

}  // namespace faultline::cli
