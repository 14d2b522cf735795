#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "judge/incidents/incident.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Finds trouble that no fault of an incident explains: a node that somebody else has stopped,
/// frozen, drained or cut off, or a broken link. Without it a report would blame its own faults.
class OtherCauses {
 public:
  /// Returns story lines for the new causes in `sample`. `before` is the previous sample, or null.
  [[nodiscard]] std::vector<StoryLine> add(const Sample* before, const Sample& sample,
                                           const Incident& incident);

  /// Describes the causes, such as "n1 was paused". Returns an empty string if there are none.
  [[nodiscard]] std::string words() const;
  [[nodiscard]] bool includes(NodeId node) const { return nodes_.contains(node); }
  [[nodiscard]] const std::map<NodeId, NodeCode>& nodes() const { return nodes_; }
  /// Returns when the first cause began.
  [[nodiscard]] std::optional<WallTime> since() const { return since_; }

 private:
  /// Tracks a node that is not in service.
  struct Absence {
    WallTime well_at;  ///< The absence began between this time and `since`.
    WallTime since;
    WallTime alone_since;  ///< Since when other nodes have been up.
    NodeCode code = NodeCode::unknown;
    Symptom symptom = Symptom::not_live;
    bool is_own = false;      ///< The absence does not just follow from the loss of other nodes.
    bool is_settled = false;  ///< The absence is in the story, or does not belong there.
  };

  void follow_nodes(const Sample* before, const Sample& sample, WallTime started);
  [[nodiscard]] bool finds_broken_link(const Sample& sample, const Incident& incident);
  [[nodiscard]] static bool is_due_to(const FaultView& fault, NodeId node, const Absence& absence);

  std::map<NodeId, Absence> absent_;
  std::map<NodeId, NodeCode> nodes_;
  std::optional<WallTime> link_broken_since_;
  bool has_broken_link_ = false;
  std::optional<WallTime> since_;
};

}  // namespace faultline::judge
