#pragma once

#include <map>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "chaosd/lifecycle/ledger.hpp"
#include "chaosd/planning/exporter_client.hpp"
#include "chaosd/planning/plan.hpp"
#include "chaosd/targets/target_board.hpp"
#include "common/base/log.hpp"

namespace faultline::chaos {

/// Watches the cluster while faults are open. Copies the outcome of each fault from the exporter's
/// report, until that shows its end. Undoes a fault that was planned as safe when another
/// node dies and both together cost ranges their quorum. A fault whose risks were accepted stays,
/// and so does every fault while the exporter does not answer: it ends at its deadline. Each step
/// judges the situation from scratch. One thread; may block for the exporter.
class Vigil {
 public:
  /// All outlive this. Faults are undone only if the guard enforces its plans.
  Vigil(GuardMode mode, Ledger& ledger, const TargetBoard& board, Exporter& exporter,
        EventFeed& feed, const ChaosClock& clock, Logger log)
      : mode_(mode),
        ledger_(ledger),
        board_(board),
        exporter_(exporter),
        feed_(feed),
        clock_(clock),
        log_(std::move(log)) {}

  /// One look at the cluster, if a fault needs it.
  void step();
  void run(const std::stop_token& stop);

  static constexpr milliseconds kEvery{500};
  static constexpr milliseconds kReportEvery{1500};
  /// How long a node may take to come back after its fault before it counts as dead.
  static constexpr milliseconds kComingBack{30'000};
  /// How long after the end of a fault its outcome waits for the last look.
  static constexpr milliseconds kLastLook{15'000};

 private:
  void note_outcomes(const std::vector<FaultRecord>& records, const Result<ClusterState>& state);
  void protect(const std::vector<FaultRecord>& records, const Result<ClusterState>& state);
  [[nodiscard]] std::set<NodeId> others_down(const std::vector<FaultRecord>& records,
                                             const Result<ClusterState>& state) const;
  [[nodiscard]] ImpactQuestion question(const std::vector<FaultRecord>& records,
                                        const std::set<NodeId>& others) const;
  [[nodiscard]] std::string why_undo(const std::vector<FaultRecord>& records,
                                     const std::set<NodeId>& others,
                                     const Result<ClusterState>& state);
  void report_blind(const std::vector<FaultRecord>& records, const std::string& why);

  const GuardMode mode_;
  Ledger& ledger_;
  const TargetBoard& board_;
  Exporter& exporter_;
  EventFeed& feed_;
  const ChaosClock& clock_;
  const Logger log_;
  bool blind_ = false;                             ///< As last reported.
  std::map<std::string, SteadyTime> next_report_;  ///< By the fault's id.
};

}  // namespace faultline::chaos
