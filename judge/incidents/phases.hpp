#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "judge/incidents/effect.hpp"

namespace faultline::judge {

/// Times the phases of a recovery from the start of the incident: when the cluster first noticed,
/// and when clients, nodes, replicas and the cluster's trust were back for the last time.
class Phases {
 public:
  /// Notes the nodes that were away before the incident, so that no phase waits for them.
  void begin_after(const Sample& before);
  void add(const Sample& sample);
  void add(const ClientRow& row);

  [[nodiscard]] std::optional<WallTime> noticed_at() const { return noticed_at_; }
  /// Returns all five phases. Needs the `state`, `clients` and `unseen` of `report`.
  [[nodiscard]] std::vector<RecoveryPhase> of(const report::Report& report,
                                              const Effect& effect) const;

 private:
  /// Tracks something that is wrong for a while, perhaps several times.
  struct Condition {
    std::optional<WallTime> wrong_at;    ///< When it was last wrong; empty if never.
    std::optional<WallTime> fine_since;  ///< Since when it has been fine again.
    std::int64_t times = 0;

    /// Records one observation. If neither `wrong` nor `fine` is set, the condition is unknown.
    void add(WallTime at, bool wrong, bool fine);
    /// Returns `phase` with its state and time. It must come with the text for "not needed".
    [[nodiscard]] RecoveryPhase date(RecoveryPhase phase, const report::Report& report) const;
  };

  [[nodiscard]] RecoveryPhase noticed(const report::Report& report) const;
  [[nodiscard]] RecoveryPhase clients_back(const report::Report& report,
                                           const Effect& effect) const;
  [[nodiscard]] RecoveryPhase caught_up(const report::Report& report) const;

  std::set<NodeId> away_before_;
  std::set<NodeId> away_;
  std::optional<WallTime> noticed_at_;
  Condition clients_;
  Condition nodes_;
  Condition replicas_;
  bool catch_up_seen_ = false;  ///< Raft metrics have shown the latest catch-up to be complete.
  Condition trust_;
};

}  // namespace faultline::judge
