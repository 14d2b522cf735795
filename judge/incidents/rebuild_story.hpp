#pragma once

#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "judge/incidents/incident.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Says whether the replicas of the nodes that an incident's faults took down were rebuilt.
struct RebuildResult {
  std::optional<WallTime> done_at;        ///< When the last one was; empty if some were not.
  std::optional<WallTime> unfinished_at;  ///< When some were last seen not to be rebuilt.
};

/// Follows the rebuilding of replicas within one incident, for its story and expectations.
class RebuildStory {
 public:
  /// Notes what had happened before the incident, so that the story does not report it as new.
  void begin_after(const Sample& before);
  /// Takes the next sample of the incident, and returns the new lines for its story.
  [[nodiscard]] std::vector<StoryLine> add(const Sample& sample,
                                           const std::vector<NodeView>& nodes);

  /// Returns the result for the nodes of `run`, or of all faults if that is null. A node that
  /// returned before it was declared dead needs no rebuilding, but at least one must be rebuilt.
  [[nodiscard]] RebuildResult result_for(const Incident& incident, const ExperimentView* run) const;

 private:
  /// Holds what became of the replicas of one node.
  struct NodeRecord {
    bool is_needed = false;  ///< It was declared dead, or some of its replicas were replaced.
    RebuildResult result;
  };

  [[nodiscard]] std::vector<StoryLine> lines_for(const Sample& sample,
                                                 const std::vector<NodeView>& nodes);

  std::map<NodeId, NodeRecord> records_;
  std::set<NodeId> dead_;
  std::set<NodeId> dead_before_;  ///< The nodes that were dead before the incident.
  /// The lines since a node was last declared dead, each by its code and the values in it.
  std::set<std::tuple<LineCode, std::vector<std::int64_t>, std::vector<NodeId>>> written_;
  bool is_running_ = false;  ///< Replicas were being replaced, so that this can stop.
};

}  // namespace faultline::judge
