#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/lifecycle/ledger.hpp"
#include "chaosd/lifecycle/lever.hpp"
#include "chaosd/planning/fault_check.hpp"
#include "chaosd/planning/rehearsal.hpp"
#include "chaosd/targets/target_board.hpp"

namespace faultline::chaos {

struct FaultRequest {
  FaultKind kind = FaultKind::stop;
  std::optional<std::string> target;  ///< Exactly one of target, node_id and select.
  std::optional<NodeId> node_id;
  std::int64_t duration_s = 0;
  std::optional<std::int64_t> grace_s;  ///< Stop and restart only.
  std::optional<Selector> select = {};
  ParamRequest params = {};
  std::int64_t after_s = 0;  ///< In a step: the time from its start until this fault begins.

  [[nodiscard]] bool ends_before(const FaultRequest& other) const {
    return after_s + duration_s <= other.after_s;
  }
};

/// Fails once the sender of an order has given up. Any thread.
using SenderCheck = std::function<Status()>;
inline Status never_gives_up() { return kDone; }

/// Faults that are injected together, or not at all.
struct InjectOrder {
  std::vector<FaultRequest> faults;
  bool as_list = false;  ///< From a list "faults": the pointers in errors have an index.
  std::optional<std::string> accept_plan = {};    ///< Hash of the plan whose risks are accepted.
  std::optional<ExperimentMark> experiment = {};  ///< The experiment that they belong to.
  /// The accepted plan of a step whose faults begin at different times, if these are some of them.
  std::optional<api::Plan> part_of = {};
  std::optional<std::string> reserved_by = {};  ///< This holder's reservations do not refuse it.
  SenderCheck sender = never_gives_up;
};

/// One fault on one target that is not recorded yet and has no id.
struct Draft {
  FaultRecord record;
  TargetInfo target;    ///< As it was found.
  std::string field;    ///< Pointer to the field that selected the target.
  std::string at = {};  ///< Pointer to the fault in its order.
  // The guard adds these. A fault with an obstacle is not rehearsed.
  Status free = kDone;
  Rehearsal rehearsal = {};
  bool is_of_quorum = false;  ///< The role quorum has selected the target.
};

struct StartOutcome {
  TargetView target;
  std::optional<FaultView> fault;  ///< The first open fault that is undone instead.
};

/// Which calls chaosd accepts (--heal-only, --read-only). Faults are undone at their deadlines in
/// every mode.
enum class ServiceMode { normal, heal_only, read_only };

[[nodiscard]] std::string_view to_string(ServiceMode mode);

struct ServiceLimits {
  std::chrono::seconds max_duration{1800};
  std::chrono::seconds default_duration{300};  ///< Only for the original calls.
  ServiceMode mode = ServiceMode::normal;
  std::string how_to_add = {};  ///< Ends the error for an unknown target.
};

/// The use cases of chaosd. Checks and records requests; never waits for a runtime, so that the
/// HTTP server's threads can call it. Any thread.
class ChaosService {
 public:
  /// All outlive this. `run` makes the ids of this run's faults unique.
  ChaosService(std::string run, ServiceLimits limits, Ledger& ledger, const TargetBoard& board,
               const ChaosClock& clock, Lever& lever)
      : run_(std::move(run)),
        limits_(limits),
        ledger_(ledger),
        board_(board),
        clock_(clock),
        lever_(lever) {}

  /// Leaves `guard` and `lever_engaged` for the caller to set.
  [[nodiscard]] api::Capabilities capabilities() const;
  [[nodiscard]] Result<std::vector<TargetView>> targets() const;
  [[nodiscard]] std::vector<FaultView> faults(bool open_only) const {
    return ledger_.faults(open_only);
  }
  /// With its plan and its outcome.
  [[nodiscard]] Result<FaultRecord> fault(const FaultId& id) const;
  // For readers of the event feed: all targets, also with an unknown state, and the faults that are
  // open or ended within the last minute.
  [[nodiscard]] std::vector<TargetView> known_targets() const { return board_.targets(); }
  [[nodiscard]] std::vector<FaultRecord> recent_faults() const;

  /// Checks the order and finds the target of each fault. Changes nothing.
  [[nodiscard]] Result<std::vector<Draft>> resolve(const InjectOrder& order) const;
  /// `conflict` if the target does not run, or has an open fault that excludes this one.
  [[nodiscard]] Status check_obstacle(const Draft& draft) const;
  /// Opens all of them with the plan that the guard allowed, or none.
  Result<std::vector<FaultView>> open(std::vector<Draft> drafts,
                                      const std::optional<PlanNote>& plan,
                                      const std::optional<GuardTicket>& ticket,
                                      const SenderCheck& sender = never_gives_up);
  [[nodiscard]] WallTime now() const { return clock_.now().wall; }
  [[nodiscard]] SteadyTime steady_now() const { return clock_.now().steady; }
  /// An error if chaosd accepts no new faults at all now.
  [[nodiscard]] Status may_begin() const;
  Result<FaultView> undo(const FaultId& id);
  std::vector<FaultView> heal(const std::string& reason);
  [[nodiscard]] LeverState lever() const { return lever_.state(); }
  /// Engaging it undoes everything, even if its state cannot be written.
  Status set_lever(bool engaged, const std::string& reason);
  [[nodiscard]] ServiceMode mode() const { return limits_.mode; }
  [[nodiscard]] const std::string& run() const { return run_; }
  [[nodiscard]] LedgerStats ledger_stats() const { return ledger_.stats(); }
  /// The original call: undoes the open faults of the target, and starts it if that does not.
  Result<StartOutcome> start(const std::string& target);

  [[nodiscard]] std::chrono::seconds default_duration() const { return limits_.default_duration; }
  /// chaosd shuts down: no new faults from now on.
  void close() { closed_ = true; }
  [[nodiscard]] bool closed() const { return closed_; }

 private:
  [[nodiscard]] Result<std::vector<TargetInfo>> select(const FaultRequest& request) const;
  [[nodiscard]] Result<Draft> draft(const FaultRequest& request, const TargetInfo& target) const;
  [[nodiscard]] Result<TargetInfo> find_target(const std::string& name) const;
  [[nodiscard]] Status check_times(const FaultRequest& request) const;

  const std::string run_;
  const ServiceLimits limits_;
  Ledger& ledger_;
  const TargetBoard& board_;
  const ChaosClock& clock_;
  Lever& lever_;
  std::atomic<std::int64_t> next_ = 1;
  std::atomic<bool> closed_ = false;
};

}  // namespace faultline::chaos
