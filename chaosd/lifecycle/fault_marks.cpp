// How a worker handles faults that create something beside the target: see Fault::leaves_marks.
#include <algorithm>

#include "chaosd/lifecycle/fault_worker.hpp"

namespace faultline::chaos {

namespace {

using namespace std::chrono_literals;

constexpr milliseconds kMarksLimit = 15s;
constexpr milliseconds kConfirmLimit = 60s;  ///< For a node to start and be called live.
constexpr milliseconds kConfirmEvery = 1s;

}  // namespace

void FaultWorker::undo_marks(Job& job) {
  const Fault& fault = fault_of(job.record.view.kind);
  const Status found = route(job);
  const Status done = found ? fault.undo(*runtime_, order(job), clock_.now().steady + kMarksLimit)
                            : unless_gone(found.error());
  if (!done) {
    const ErrorCode code = done.error().code;
    const bool silent = code == ErrorCode::timeout || code == ErrorCode::unavailable;
    return silent ? retry_unseen(job, done.error()) : retry_later(job, done.error().message);
  }
  note_answer(job);
  if (!job.progress.undone) {
    job.progress.undone = true;
    job.progress.settle_until =
        std::max(job.progress.settle_until, clock_.now().steady + fault.settles_for());
  }
  // An earlier request to the runtime may still take effect, so undo once more.
  if (clock_.now().steady < job.progress.settle_until) {
    job.progress.not_before = job.progress.settle_until;
    return;
  }
  if (fault.is_undone_by_others()) return end_when_back(job);
  end(job, FaultState::reverted, "");
}

/// Waits for the target first: the database calls a node live until some seconds after its end.
void FaultWorker::end_when_back(Job& job) {
  const Fault& fault = fault_of(job.record.view.kind);
  const auto target = inspect(job);
  const Now now = clock_.now();
  std::string awaited;
  if (target) {
    awaited = fault.awaited(*target, order(job), job.record.view.active_at.has_value());
  } else if (target.error().code != ErrorCode::not_found &&
             target.error().code != ErrorCode::forbidden) {  // Else it is no target any more.
    awaited = target.error().message;
  }
  if (awaited.empty()) {
    return guard_ != nullptr ? end_when_confirmed(job) : end(job, FaultState::reverted, "");
  }
  // A restart may take all of its duration.
  if (!job.progress.confirm_until || (fault.ends_at_once() && !deadline_passed(job.record, now))) {
    job.progress.confirm_until = now.steady + kConfirmLimit;
  }
  if (now.steady >= *job.progress.confirm_until) {
    return retry_later(job, "it was removed, but " + awaited);
  }
  job.progress.not_before = now.steady + kConfirmEvery;
}

/// Waits for the database, as long as it says that the effect is still there.
void FaultWorker::end_when_confirmed(Job& job) {
  const SteadyTime now = clock_.now().steady;
  if (!job.progress.confirm_until) job.progress.confirm_until = now + kConfirmLimit;
  const bool late = now >= *job.progress.confirm_until;
  const auto over = guard_->confirm_over(job.record.view.node_id, late);
  if (over) return end(job, FaultState::reverted, "");
  const ErrorCode code = over.error().code;
  const std::string& message = over.error().message;
  if (code == ErrorCode::unsupported || (code != ErrorCode::conflict && late)) {
    return end(job, FaultState::reverted, "not confirmed by the database: " + message);
  }
  if (late) return retry_later(job, "it was removed, but " + message);
  job.progress.not_before = now + kConfirmEvery;
}

void FaultWorker::check_marks(Job& job, const Result<TargetInfo>& target) {
  const Fault& fault = fault_of(job.record.view.kind);
  job.progress.check_at = clock_.now().steady + kKeepEvery;
  if (!target) return lose_marks(job, "the target is gone", false);
  if (!fault.ends_with_the_run()) return keep_marks(job);
  const bool other_run = !runtime_->is_same_run(job.record.touched_instance, target->instance);
  const bool down = is_down(target->state);
  if (!other_run && !down) return keep_marks(job);
  if (!other_run && fault.may_end_the_run()) return;  // undo() starts it, if it gave up.
  switch (job.record.params.on_restart) {
    case OnRestart::end:
      return lose_marks(job,
                        target->name + (down ? " went down" : " was restarted") +
                            ", which ended it (on_restart: end)",
                        false);
    case OnRestart::reapply:
      if (target->state != ContainerState::running) return;  // Once it runs again.
      return lose_marks(job, target->name + " was restarted", true);
    case OnRestart::ignore:
      if (!other_run) return;
      job.record.touched_instance = target->instance;
      job.record.view.reason =
          target->name + " was restarted; its new run is not affected (on_restart: ignore)";
      (void)ledger_.commit(job.record);  // Logged there; it ends at its deadline all the same.
      return;
  }
}

void FaultWorker::keep_marks(Job& job) {
  const auto kept =
      fault_of(job.record.view.kind).keep(*runtime_, order(job), clock_.now().steady + kMarksLimit);
  if (kept && kept->empty()) return;
  if (kept) {
    job.record.view.reason = *kept;
    (void)ledger_.commit(job.record);  // Logged there; what holds it knows what it holds.
    return;
  }
  if (kept.error().code == ErrorCode::conflict) return lose_marks(job, kept.error().message, true);
  // It ended at its deadline, which is also ours, or someone else removed it.
  if (kept.error().code == ErrorCode::not_found && !deadline_passed(job.record, clock_.now())) {
    return lose_marks(job, "what held it ended", true);
  }
  log_->warn("fault could not be kept up fault={} error={}", job.record.view.id.value,
             kept.error().message);
}

void FaultWorker::lose_marks(Job& job, const std::string& reason, bool can_reapply) {
  if (can_reapply && job.record.params.on_restart == OnRestart::reapply) {
    return reapply(job, reason);
  }
  job.progress.undo_reason = reason;
  job.progress.undo_requested = true;
  undo(job);
}

void FaultWorker::reapply(Job& job, const std::string& reason) {
  const Fault& fault = fault_of(job.record.view.kind);
  const Deadline until = clock_.now().steady + kMarksLimit;
  const auto cleared = fault.undo(*runtime_, order(job), until);
  auto saved = cleared ? fault.save(*runtime_, order(job), until) : cleared.error();
  if (!saved) {
    job.progress.suspect = true;  // Tried again.
    return;
  }
  job.record.saved = std::move(saved).value();  // Of the new run.
  job.record.view.state = FaultState::injecting;
  job.record.view.reason = reason + "; applied again (on_restart: reapply)";
  if (!ledger_.commit(job.record)) {
    job.progress.suspect = true;  // Nothing is begun that is not on disk.
    job.record.view.state = FaultState::active;
    return;
  }
  apply(job);
}

void FaultWorker::sweep() {
  const auto all =
      hosts_.ask_all(clock_.now().steady + kMarksLimit, [this](Runtime& runtime, Deadline until) {
        auto unreadable = sweep_marks(runtime.marks(), until);
        sweep_holds(runtime.holds(), until);
        return unreadable;
      });
  for (const auto& [runtime, unreadable] : all) {
    for (const auto& why : unreadable) {
      if (!unreadable_marks_.insert(why).second) continue;
      log_->error("cannot read an ownership mark, check for targets that are down mark={}", why);
    }
  }
}

void FaultWorker::sweep_holds(Holds* holds, Deadline until) {
  if (holds == nullptr) return;
  const auto found = holds->all(until);
  if (!found) return;  // Reported by the watch, and asked again in the next sweep.
  for (const auto& hold : *found) {
    const auto fault = ledger_.record_of(hold.fault);
    if (fault && is_open(fault->view.state)) continue;
    const auto released = holds->release(hold, clock_.now().steady + kMarksLimit);
    if (released) {
      log_->warn("removing orphaned fault helper fault={} target={}", hold.fault.value,
                 hold.target_id);
    } else {
      log_->error("cannot remove orphaned fault helper fault={} error={}", hold.fault.value,
                  released.error().message);
    }
  }
}

}  // namespace faultline::chaos
