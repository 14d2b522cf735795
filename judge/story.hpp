#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "judge/effect.hpp"
#include "judge/incident.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// What happened in an incident. Lines are only appended: bad news at once, and good news when it
/// has held. `nodes` are those of the cluster, for their names.
class Story {
 public:
  /// What was wrong already is not told as if it began.
  void begin_after(const Sample& before);
  void add_faults(const Incident& incident, WallTime now, const std::vector<NodeView>& nodes);
  /// `clients`: of the last period; null if there are no figures. Good news is dated as the figures
  /// of `effect` are.
  void add(const Sample& sample, const Effect& effect, const ClientRow* clients,
           const std::vector<NodeView>& nodes);
  void add_losses(WallTime at, std::int64_t lost);
  void add_unseen(const std::vector<UnseenPeriod>& unseen);
  void append(StoryLine line);

  [[nodiscard]] const std::vector<StoryLine>& lines() const { return lines_; }

 private:
  /// Something that is wrong for a while.
  struct Topic {
    std::int64_t severity = 0;  ///< How bad it was said to be; 0: it is not wrong.
    std::optional<WallTime> fine_since;

    /// Since when it has been fine, at the moment when that has held; it is forgotten then.
    std::optional<WallTime> has_mended(bool fine, WallTime now);
  };

  void add_nodes(const Sample& sample, const std::vector<NodeView>& nodes);
  void add_ranges(const Sample& sample, const Effect& effect);
  void add_clients(const Sample& sample, const Effect& effect, const ClientRow* clients);
  /// True the first time.
  bool tells(const FaultView& fault, LineCode code) {
    return told_.emplace(fault.id.value, code).second;
  }

  WallTime started_;
  std::vector<StoryLine> lines_;
  std::set<std::pair<std::string, LineCode>> told_;
  std::map<NodeId, Topic> nodes_;
  std::set<NodeId> away_;  ///< Of those, the ones that were more than suspect.
  Topic cuts_;
  Topic quorum_;
  Topic replicas_;
  std::size_t gone_when_counted_ = 0;  ///< Nodes, when missing replicas were last told.
  Topic clients_;
  WallTime clients_failed_at_;
  Topic majority_;  ///< Clients of the nodes that are not cut off.
  WallTime majority_failed_at_;
  bool told_of_one_side_ = false;
  std::vector<StoryLine> news_;  ///< Of one sample, until they are put in the order of their times.
  std::int64_t lost_ = 0;
  std::size_t unseen_ = 0;
};

}  // namespace faultline::judge
