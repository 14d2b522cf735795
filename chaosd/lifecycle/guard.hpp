#pragma once

#include <cstdint>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "chaosd/lifecycle/chaos_service.hpp"
#include "chaosd/planning/plan.hpp"
#include "common/metrics/registry.hpp"

namespace faultline::chaos {

/// The result of an order that was planned first.
struct Injection {
  Plan plan;
  std::vector<FaultView> faults;  ///< Empty: the plan needs acceptance and nothing was done.
};

/// Plans every fault before it is injected, and decides whether it may be. Asks the runtime and the
/// exporter, so that a call may block for kRehearsalLimit a fault, HttpExporter::kImpactLimit and
/// twice kEvidenceLimit, and for kLeaseholdersLimit if a selection needs it: called from the
/// PlanDesk, the fault workers and the ExperimentRunner, never from a thread of the HTTP server.
/// Any of these threads.
class Guard {
 public:
  /// The references outlive this. Without an exporter (null) the impact of a fault is not known.
  Guard(GuardMode mode, ChaosService& service, TargetBoard& board, const Ledger& ledger,
        Hosts hosts, Exporter* exporter, const ChaosClock& clock)
      : mode_(mode),
        service_(service),
        board_(board),
        ledger_(ledger),
        hosts_(std::move(hosts)),
        exporter_(exporter),
        clock_(clock) {}

  [[nodiscard]] GuardMode mode() const { return mode_; }
  [[nodiscard]] bool has_exporter() const { return is_present(exporter_); }
  [[nodiscard]] std::optional<std::string> cluster_id() const { return board_.cluster_id(); }

  /// Which evidence a plan waits for. A yes needs liveness records that were renewed after the
  /// question, which takes seconds. So that a fault begins at once when it is confirmed, the same
  /// question continues the check that was begun for it, until `kYesServesFor` after its yes.
  enum class Forecast {
    with_evidence,      ///< Continues a check, or begins one, and waits for it.
    with_new_evidence,  ///< Begins a check, and waits for it.
    at_once,            ///< As `with_evidence`, but for `kCheckTakes` it returns `checking`.
    for_later,
    none  ///< Only whether it is possible: the exporter is not asked.
  };
  [[nodiscard]] Result<Plan> plan_order(const InjectOrder& order, Forecast forecast) const;
  /// What the order would do. Changes nothing. `before`: the plan, made just now, of a step that
  /// comes before this one; null if there is none.
  [[nodiscard]] Result<Plan> plan(const InjectOrder& order, const Plan* before = nullptr) const;
  /// Opens the faults, unless the plan needs acceptance and `accept_plan` is not its hash. With
  /// the guard off there is no plan.
  Result<Injection> inject(const InjectOrder& order);
  /// Plans again just before the injection if the plan is older than `kFresh`: an error names the
  /// risks that are new.
  [[nodiscard]] Status recheck(const FaultRecord& record, const GuardTicket& ticket) const;

  /// Whether the database says that the node of a removed fault runs again: a process of that node
  /// which began after `since`, if that is given, and with `connected` one that reaches all others.
  /// `conflict`: not yet. `not_found`: another node has taken its place. `unsupported`: it cannot
  /// be asked. Other errors: it cannot be asked now.
  [[nodiscard]] Status confirm_back(const FaultView& fault, std::optional<WallTime> since,
                                    bool connected) const;

  static constexpr milliseconds kRehearsalLimit{20'000};
  static constexpr milliseconds kFresh{500};
  static constexpr milliseconds kCheckTakes{4'000};
  static constexpr milliseconds kYesServesFor{6'000};

 private:
  /// Finds out anew what each machine can do, because a user may have removed a refusal's cause.
  void probe_again() const;

  struct Check {
    ImpactQuestion question;
    SteadyTime began;
    SteadyTime ends = began + kCheckTakes + kYesServesFor;
    bool has_passed = false;
  };
  /// Removes the question's check from `checks_`, or begins one.
  [[nodiscard]] Check take_check(const ImpactQuestion& question) const;
  struct Evidence {
    Result<Impact> impact;
    bool checking = false;  ///< As in the plan.
  };
  [[nodiscard]] Evidence evidence_for(const PlanInput& input, Forecast forecast) const;
  [[nodiscard]] Evidence checked_evidence(ImpactQuestion question, Forecast forecast) const;
  /// Resolves an order, and rehearses each fault whose target could have it now.
  [[nodiscard]] Result<std::vector<Draft>> drafts_of(const InjectOrder& order) const;
  /// Gives each selection what its role needs from the exporter.
  [[nodiscard]] Result<InjectOrder> with_roles(InjectOrder order) const;
  /// `itself`: the fault, if it is open already and only its plan is made again.
  [[nodiscard]] Plan plan_of(const std::vector<Draft>& drafts, const std::optional<FaultId>& itself,
                             const std::optional<std::string>& reserved_by,
                             Forecast forecast = Forecast::with_evidence) const;
  [[nodiscard]] PlanInput input_of(const std::vector<Draft>& drafts,
                                   const std::optional<FaultId>& itself) const;
  [[nodiscard]] Result<Impact> later_impact(ImpactQuestion question) const;

  prometheus::Counter& plans_to_accept_ =
      metrics::counter("faultline_chaosd_guard_plans_to_accept_total");
  /// One order at a time, so that each plan counts the faults of those before it. Held while the
  /// exporter is asked, which has a deadline; callers of inject() hold no mutex.
  std::mutex one_order_;
  mutable std::mutex checks_mutex_;  // Guards checks_.
  mutable std::vector<Check> checks_;
  const GuardMode mode_;
  ChaosService& service_;
  TargetBoard& board_;
  const Ledger& ledger_;
  mutable std::mutex hosts_mutex_;  // Held while hosts_ is asked, which has a deadline.
  const Hosts hosts_;
  Exporter* const exporter_;
  const ChaosClock& clock_;
};

}  // namespace faultline::chaos
