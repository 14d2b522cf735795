#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "chaosd/lifecycle/fault_record.hpp"
#include "chaosd/lifecycle/journal.hpp"
#include "chaosd/planning/plan.hpp"
#include "chaosd/runtime/chaos_clock.hpp"
#include "chaosd/store/event_feed.hpp"
#include "chaosd/store/queued_file.hpp"
#include "common/base/log.hpp"

namespace faultline::chaos {

/// What the guard allowed, so that it can be checked again just before the injection.
struct GuardTicket {
  SteadyTime planned_at;
  std::set<Risk> accepted;
  std::optional<std::string> reserved_by = {};  ///< As in the order.
};

/// An undone fault whose target runs, but is not yet listed so.
struct Ending {
  std::string reason;
  WallTime at;
  std::string instance;  ///< The run of the target that was seen.
  SteadyTime until;      ///< Then it ends whatever is listed.
};

/// How far this run of chaosd has come with one fault. Not journaled: after a crash it follows
/// from the record and the state of the target.
struct Progress {
  bool applied = false;  ///< The runtime was called; the effect is not proven yet.
  bool marked = false;   ///< By this run; an earlier version of chaosd may not have used marks.
  bool undo_requested = false;
  bool undone = false;       ///< Once; it may have to be checked again.
  bool never_begun = false;  ///< According to the journal alone, which a mark may refute.
  bool suspect = false;      ///< The watch saw a change that the fault does not explain.
  std::string undo_reason;
  std::string reason_before;                ///< Why it was undone, before the first failed attempt.
  SteadyTime not_before{};                  ///< Next attempt.
  SteadyTime check_at = SteadyTime::max();  ///< When the effect must be renewed.
  SteadyTime verify_until{};
  SteadyTime settle_until{};                     ///< Until then the effect may still appear late.
  std::optional<SteadyTime> confirm_until = {};  ///< The database has so long to say it is over.
  std::optional<Now> removed_at = {};            ///< Since when its node has been awaited.
  bool unanswered = false;                       ///< The runtime did not answer the last call.
  int attempts = 0;
  std::optional<GuardTicket> ticket = {};  ///< Empty: the guard does not check it again.
  std::optional<Ending> ending = {};
};

/// For the metrics.
struct LedgerStats {
  std::map<FaultState, std::int64_t> by_state;
  std::int64_t overdue = 0;
  std::int64_t targets_worked_on = 0;
  std::string journal_problem = {};  ///< Why the last line could not be written; empty if it could.
};

/// A fault of an earlier run, and how to continue with it.
struct Recovered {
  FaultRecord record;
  Progress progress;
  bool changed = false;  ///< The record differs from the journal's.
};

/// One thing to do to one target, by the worker that claimed it.
struct Job {
  enum class Work { inject, verify, undo, check, start };
  Work work = Work::inject;
  FaultRecord record;  ///< For `start` only the target is set.
  Progress progress;
};

/// Which work a worker takes. One of them only undoes and renews, so that long drains and starts
/// on request cannot delay a deadline.
enum class Lane { any, undo_only };

/// All faults and their states: the only writer of faults and of the journal. One mutex; slow work
/// happens elsewhere. A fault begins only when it is on disk, but it ends without the disk. Any
/// thread.
class Ledger {
 public:
  using Wanted = std::function<bool(const FaultRecord&)>;
  static constexpr std::size_t kEndedKept = 200;  ///< In memory and in the journal.

  /// `clock`, `feed` outlive this. `disk_wait` is as in QueuedFile.
  Ledger(Journal journal, const ChaosClock& clock, EventFeed& feed, Logger log,
         milliseconds disk_wait = kIoWaitOfRevert);

  /// Takes over the faults of an earlier run, as reconcile() judged them. Once, at the start.
  void adopt(std::vector<Recovered> recovered);
  /// Takes over a fault that is missing in the journal and was found by its mark, to undo it;
  /// false if the journal has it.
  bool adopt_found(const Recovered& found);
  /// Records new faults: all of them, or none if one cannot be recorded. `conflict`: one cannot be
  /// combined with an open fault of its target (faults/overlap). The records do not conflict with
  /// each other.
  Status open(const std::vector<FaultRecord>& records, const std::optional<GuardTicket>& ticket);
  /// A fault that has ended stays as it is.
  Result<FaultView> request_undo(const FaultId& id, const std::string& reason);
  // The same for the open faults that are `wanted`, and for those of one experiment; the answer is
  // the faults that are being undone.
  std::vector<FaultView> request_undo_if(const Wanted& wanted, const std::string& reason);
  std::vector<FaultView> request_undo_of(const std::string& experiment, const std::string& reason);
  /// Asks for a search for effects and marks that belong to no open fault.
  void request_sweep();
  /// Whether a sweep was requested since the last call.
  [[nodiscard]] bool take_sweep_request();
  /// Asks for a target without an open fault to be started or unpaused.
  Status request_start(const std::string& target_id, const std::string& name);
  /// Keeps what was seen of the cluster during a fault; on disk if it is new, or every 10 s.
  void note_outcome(const FaultId& id, const Outcome& outcome);
  /// The watch saw a target change: faults that concern it are checked.
  void target_changed(const std::string& target_id);

  [[nodiscard]] std::vector<FaultView> faults(bool open_only) const;
  /// The open ones, and those that ended after `since`.
  [[nodiscard]] std::vector<FaultRecord> records_since(WallTime since) const;
  /// Of one run of an experiment; the oldest may have been dropped.
  [[nodiscard]] std::vector<FaultRecord> records_of_run(const std::string& experiment,
                                                        std::int64_t run) const;
  [[nodiscard]] std::optional<FaultRecord> record_of(const FaultId& id) const;
  /// `conflict` if it cannot be combined with an open fault of its target.
  [[nodiscard]] Status check_conflicts(const FaultRecord& record) const;
  [[nodiscard]] LedgerStats stats() const;

  /// The next thing to do, if any is due, for this worker alone until it releases it.
  std::optional<Job> claim(Lane lane);
  /// Records and publishes a new state of a claimed fault.
  Status commit(const FaultRecord& record);
  void release(const Job& job);
  /// How long nothing becomes due for this lane unless something happens; 0: something is due.
  [[nodiscard]] milliseconds idle_for(Lane lane) const;
  /// Returns when something may be due for this lane, at the latest after a second.
  void wait_for_work(Lane lane, const std::stop_token& stop);

 private:
  struct Entry {
    FaultRecord record;
    Progress progress;
    bool claimed = false;
    milliseconds outcome_on_disk{0};  ///< Outcome::watched when it was last written.
  };

  [[nodiscard]] std::vector<FaultRecord> records(const Wanted& wanted) const;
  [[nodiscard]] std::optional<Job::Work> due(const Entry& entry, const Now& now) const;
  [[nodiscard]] static std::optional<Job::Work> due_by_itself(const Entry& entry, const Now& now);
  [[nodiscard]] static bool may_pass(const Entry& entry, Job::Work work);
  [[nodiscard]] std::optional<Job> take_start();
  [[nodiscard]] milliseconds until_due(Lane lane) const;
  [[nodiscard]] Status conflict_with_open(const FaultRecord& record) const;
  [[nodiscard]] Entry* entry_of(const FaultId& id);
  FaultView undo_entry(Entry& entry, const std::string& reason);
  Status write(Entry& entry, const FaultRecord& record, bool is_news = true);
  void wake_workers();
  void mark_overdue(const Now& now);
  void publish(const FaultView& fault);
  void compact_journal();

  const ChaosClock& clock_;
  EventFeed& feed_;
  const Logger log_;
  const Descriptor folder_lock_;
  std::mutex opening_;        // Held from the check for conflicts until the new faults are entries.
  mutable std::mutex mutex_;  // Guards what follows.
  std::condition_variable_any changed_;
  QueuedFile journal_;
  std::deque<Entry> entries_;  ///< In order of creation.
  std::deque<Job> starts_;
  std::map<std::string, int> busy_targets_;  ///< And how many workers are at each.
  std::uint64_t version_ = 0;                ///< Grows when there may be new work.
  bool sweep_asked_ = false;
};

}  // namespace faultline::chaos
