#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "judge/incidents/effect.hpp"
#include "judge/incidents/incident.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Writes the lines that say what happened in an incident. Lines are only appended: bad news at
/// once, and good news when it has held. `nodes` are all nodes of the cluster, for their names.
class Story {
 public:
  /// Notes what was wrong before the incident, so that the story does not report it as new.
  void begin_after(const Sample& before);
  /// Adds lines for the faults that have begun, ended, failed or become overdue by `now`.
  void add_faults(const Incident& incident, WallTime now, const std::vector<NodeView>& nodes);
  /// Adds a line for each node whose process has ended under a fault that does not stop it.
  void add_shutdowns(const Incident& incident, WallTime now, const std::vector<NodeView>& nodes);
  /// Adds the lines for one sample. `clients` is the last period, or null if there are no figures.
  /// Good news gets the same times as in `effect`.
  void add(const Sample& sample, const Effect& effect, const ClientRow* clients,
           const std::vector<NodeView>& nodes);
  /// Adds a line when clients are much slower than `before` while a fault delays a link.
  void add_slowness(const ClientRow& clients, const Baseline& before, const Incident& incident);
  /// Adds a line if the total of `lost` writes has risen, and one for the first `stale` reads.
  void add_findings(WallTime at, std::int64_t lost, std::int64_t stale);
  /// Adds a line for each period in `unseen` that the story does not have yet.
  void add_unseen(const std::vector<UnseenPeriod>& unseen);
  void append(StoryLine line);

  [[nodiscard]] const std::vector<StoryLine>& lines() const { return lines_; }

 private:
  /// Tracks one thing that is wrong for a while, such as a node or quorum.
  struct Topic {
    std::int64_t severity = 0;  ///< How bad the story last said it was; 0 if nothing is wrong.
    std::optional<WallTime> fine_since;

    /// Once the topic has been fine for long enough, resets it and returns since when it was fine.
    std::optional<WallTime> has_mended(bool fine, WallTime now);
  };

  void add_nodes(const Sample& sample, const std::vector<NodeView>& nodes);
  void add_ranges(const Sample& sample, const Effect& effect);
  void add_tables(const Sample& sample);
  void add_clients(const Sample& sample, const Effect& effect, const ClientRow* clients);
  /// Marks this line about the fault as told, and returns whether it is new.
  bool tells(const FaultView& fault, LineCode code) {
    return told_.emplace(fault.id.value, code).second;
  }

  WallTime started_;
  std::vector<StoryLine> lines_;
  std::set<std::pair<std::string, LineCode>> told_;
  std::map<NodeId, Topic> nodes_;
  Topic cuts_;
  Topic quorum_;
  Topic replicas_;
  Topic tables_;  ///< Its severity is the worst `TableState` since all tables last answered.
  std::set<std::string> waiting_;  ///< The tables that have not answered in that time.
  Topic clients_;
  WallTime clients_failed_at_;
  double slowest_ms_ = 0;        ///< The p99 in the last line about slow clients.
  std::vector<StoryLine> news_;  ///< The lines of one sample, until they are sorted by time.
  std::int64_t lost_ = 0;
  std::int64_t stale_ = 0;
  std::size_t unseen_ = 0;
};

}  // namespace faultline::judge
