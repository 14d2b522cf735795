#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "judge/effect.hpp"
#include "judge/incident.hpp"

namespace faultline::judge {

/// Dates the steps of a recovery, all from the start of the incident: when the cluster first
/// noticed, and when clients, nodes, replicas and the cluster's trust were back for the last time.
class Phases {
 public:
  /// Nodes that were away already are not waited for.
  void begin_after(const Sample& before);
  void add(const Sample& sample);
  void add(const ClientRow& row, const Incident& incident);

  /// Always five. Needs the state, the clients and `unseen` of `report`.
  [[nodiscard]] std::vector<RecoveryPhase> of(const report::Report& report,
                                              const Effect& effect) const;

 private:
  /// Something that is wrong for a while, perhaps several times.
  struct Condition {
    std::optional<WallTime> wrong_at;    ///< The last time. Empty: never.
    std::optional<WallTime> fine_since;  ///< After that.
    std::int64_t times = 0;

    /// Neither `wrong` nor `fine`: it is not known.
    void add(WallTime at, bool wrong, bool fine);
    /// Sets state and time. `phase` comes with the text for "not needed".
    [[nodiscard]] RecoveryPhase date(RecoveryPhase phase, const report::Report& report) const;
  };

  [[nodiscard]] RecoveryPhase noticed(const report::Report& report) const;
  [[nodiscard]] RecoveryPhase clients_back(const report::Report& report,
                                           const Effect& effect) const;
  [[nodiscard]] RecoveryPhase caught_up(const report::Report& report) const;

  std::set<NodeId> away_before_;
  std::set<NodeId> away_;
  std::set<NodeId> ever_away_;
  std::optional<WallTime> noticed_at_;
  Condition clients_;
  std::optional<WallTime> failing_since_;  ///< Of the last failures without a long break.
  WallTime failing_until_;
  Condition nodes_;
  Condition replicas_;
  bool catch_up_seen_ = false;  ///< The Raft metrics have shown it since replicas were last behind.
  Condition trust_;
};

/// When that phase was reached; empty: it was not, or the report has no phases.
[[nodiscard]] std::optional<milliseconds> time_of(PhaseCode code, const report::Report& report);

}  // namespace faultline::judge
