#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "judge/incident.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Finds trouble that no fault of an incident explains: a node that somebody else has stopped,
/// frozen, drained or cut off, or a broken link. Without it a report would blame its own faults.
class OtherCauses {
 public:
  /// `before`: the sample before, or null. Returns the story's lines for what is new.
  [[nodiscard]] std::vector<StoryLine> add(const Sample* before, const Sample& sample,
                                           const Incident& incident);

  /// "n1 was paused"; empty: there is none.
  [[nodiscard]] std::string words() const;
  /// When the first one began.
  [[nodiscard]] std::optional<WallTime> since() const { return since_; }

 private:
  /// A node that is not in service.
  struct Absence {
    WallTime well_at;  ///< It began between this and `since`.
    WallTime since;
    WallTime alone_since;  ///< Since when other nodes have been up.
    NodeCode code = NodeCode::unknown;
    bool is_own = false;      ///< It does not just follow from the loss of other nodes.
    bool is_settled = false;  ///< It was told, or is nothing to tell.
  };

  void follow_nodes(const Sample* before, const Sample& sample, WallTime started);
  [[nodiscard]] bool finds_broken_link(const Sample& sample, const Incident& incident);
  [[nodiscard]] static bool explains(const FaultView& fault, NodeId node, const Absence& absence);

  std::map<NodeId, Absence> absent_;
  std::map<NodeId, NodeCode> nodes_;
  std::optional<WallTime> link_broken_since_;
  bool has_broken_link_ = false;
  std::optional<WallTime> since_;
};

}  // namespace faultline::judge
