#pragma once

#include <set>
#include <stop_token>

#include "chaosd/lifecycle/guard.hpp"
#include "chaosd/lifecycle/ledger.hpp"
#include "chaosd/runtime/hosts.hpp"
#include "chaosd/store/event_feed.hpp"
#include "chaosd/targets/target_board.hpp"

namespace faultline::chaos {

/// Does what the ledger says is due: injects faults, proves their effect and undoes them. Nothing
/// else acts on targets. Several run at the same time. The ledger lets only one of them act on a
/// target, except to remove what a fault created beside it. `step` is the whole logic.
class FaultWorker {
 public:
  /// The references outlive this. Without a guard a fault is not checked again before it begins.
  /// Without a board it ends at once, whatever is listed of its target.
  FaultWorker(Lane lane, Hosts hosts, Ledger& ledger, EventFeed& feed, const ChaosClock& clock,
              Logger log, const Guard* guard = nullptr, const TargetBoard* board = nullptr)
      : lane_(lane),
        hosts_(std::move(hosts)),
        ledger_(ledger),
        feed_(feed),
        clock_(clock),
        log_(std::move(log)),
        guard_(guard),
        board_(board) {}

  /// How often a fault's helper is renewed: several times within its lease.
  static constexpr milliseconds kKeepEvery{5000};

  /// Does one thing, if one is due. Blocks until the runtime's deadline at most.
  bool step();
  void run(const std::stop_token& stop);
  /// Removes helpers and marks that belong to no open fault, on all hosts. A fault that is missing
  /// in the journal and found by its ownership mark is recorded again and undone.
  void sweep();

 private:
  void inject(Job& job);
  void apply(Job& job);
  void verify(Job& job);
  void undo(Job& job);
  void finish_undo(Job& job, const Status& done);
  void wake(Job& job, const TargetInfo& target);
  [[nodiscard]] bool starts_again(Job& job, const TargetInfo& target);
  void undo_marks(Job& job);
  void conclude(Job& job, const std::string& reason);
  void await_node(Job& job);
  [[nodiscard]] Status node_is_back(Job& job, const TargetInfo& target);
  void check(Job& job);
  void check_marks(Job& job, const Result<TargetInfo>& target);
  void keep_marks(Job& job);
  bool count_hits(Job& job, bool ends);
  void lose_marks(Job& job, const std::string& reason, bool can_reapply);
  void reapply(Job& job, const std::string& reason);
  // Of one host; null: it has none. Called for all hosts at the same time.
  void sweep_holds(Holds* holds, Deadline until);
  /// Returns the marks that cannot be read.
  std::vector<std::string> sweep_marks(OwnershipMarks* marks, Deadline until);
  Status put_mark(Job& job);
  [[nodiscard]] Result<bool> is_already_limited_by_us(const Job& job);
  void take_mark(const FaultId& fault, const std::string& target_id, OwnershipMarks& marks);
  void start(const Job& job);

  /// As the runtime of the targets does it.
  [[nodiscard]] const Fault& fault_of(FaultKind kind) const { return hosts_.fault(kind); }
  /// Finds the runtime of the target's host.
  [[nodiscard]] Status route(const Job& job);
  [[nodiscard]] Result<TargetInfo> inspect(const Job& job);
  [[nodiscard]] FaultOrder order(const Job& job) const;
  [[nodiscard]] OwnershipMarks* marks() const {
    return runtime_ == nullptr ? nullptr : runtime_->marks();
  }
  [[nodiscard]] std::string run_of_ours(const FaultRecord& record, const TargetInfo& target) const;
  void end(Job& job, FaultState state, const std::string& reason);
  [[nodiscard]] bool waits_for_listing(Job& job, const std::string& reason);
  void give_up_injection(Job& job, const std::string& reason, milliseconds settle);
  void retry_later(Job& job, const std::string& reason);
  void retry_unseen(Job& job, const Error& error);
  void note_answer(Job& job);

  const Lane lane_;
  const Hosts hosts_;
  Runtime* runtime_ = nullptr;  ///< Of the present job; null until route() has found it.
  std::optional<std::string> seen_running_;  ///< The instance, if the job's last look found one.
  Ledger& ledger_;
  EventFeed& feed_;
  const ChaosClock& clock_;
  const Logger log_;
  std::set<std::string> unreadable_marks_;  ///< Already logged.
  const Guard* const guard_;
  const TargetBoard* const board_;
};

}  // namespace faultline::chaos
