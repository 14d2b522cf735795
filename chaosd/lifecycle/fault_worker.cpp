#include "chaosd/lifecycle/fault_worker.hpp"

#include <algorithm>
#include <utility>

#include "chaosd/faults/fault.hpp"
#include "chaosd/lifecycle/reconcile.hpp"
#include "chaosd/runtime/fault_point.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

using namespace std::chrono_literals;

constexpr milliseconds kInspectLimit = 5s;
constexpr milliseconds kActLimit = 15s;  ///< Beside the grace of a stop.
constexpr milliseconds kProofLimit = 5s;
constexpr milliseconds kProofEvery = 50ms;
constexpr milliseconds kSettleEvery = 250ms;
constexpr milliseconds kRetryFirst = 500ms;
constexpr milliseconds kRetryMost = 5s;
constexpr milliseconds kSweepEvery = 10s;
constexpr milliseconds kSweepWaitEvery = 250ms;
constexpr milliseconds kListedLimit = 5s;  ///< The watch lists the targets twice in this time.
constexpr milliseconds kListedEvery = 20ms;

/// After these errors the request may still take effect.
bool effect_is_unclear(ErrorCode code) {
  return code == ErrorCode::timeout || code == ErrorCode::unavailable ||
         code == ErrorCode::upstream || code == ErrorCode::internal;
}

constexpr milliseconds kMarksLimit = 15s;
constexpr milliseconds kConfirmLimit = 60s;  ///< For a node to start and be called live.
constexpr milliseconds kConfirmEvery = 250ms;
constexpr milliseconds kCannotTellAfter = 5s;  ///< If the database is in no state to confirm it.

constexpr milliseconds kMarkLimit{5000};

constexpr milliseconds kWatchLeast = 1s;
constexpr milliseconds kWatchMost = 5s;  ///< CockroachDB looks for a stalled disk every 2 s.

/// Whether chaosd has just woken the target. A clock that is set back does not prolong that.
bool is_just_woken(const FaultRecord& record, WallTime now) {
  return record.watched_until && now < *record.watched_until &&
         *record.watched_until - now <= kWatchMost;
}

void add_reason(FaultView& view, const std::string& reason) {
  if (!view.reason.contains(reason)) add_item(view.reason, "; ", reason);
}

/// CockroachDB exits with a code of its own after a drain. A signal's means that it was killed: by
/// the runtime after the grace period, or by the kernel when a script in front of it had ended.
void note_how_it_stopped(FaultRecord& record, const TargetInfo& target) {
  const bool has_script = target.script != StartScript::none;
  const std::string remedy =
      target.script == StartScript::of_image
          ? "the image's script does that only in its first run, so restart the container once"
          : "start it with exec";
  if (target.exit_code >= 128) {
    record.view.killed = true;
    record.view.degraded = has_script ? "it was killed without a drain, as the script that starts "
                                        "it did not pass SIGTERM on and wait; " +
                                            remedy
                                      : "it was killed, as it had not drained within " +
                                            std::to_string(record.grace.count()) + " s";
  } else if (has_script) {
    record.view.degraded =
        "cannot tell whether it drained or was killed, as a script gets its SIGTERM; " + remedy;
  }
}

/// Whether a paused target was seen to run or to have exited, after chaosd began to wake it.
bool has_woken(const FaultRecord& record, const TargetInfo& target) {
  return record.watched_until && target.state != ContainerState::paused &&
         target.state != ContainerState::unknown;
}

/// Returns the cause if a target that this fault took down runs again, or else an empty text.
std::string started_by_others(const Fault& fault, const FaultRecord& record,
                              const TargetInfo& target) {
  if (fault.row.share != Share::run || fault.traits.is_undone_by_others ||
      target.state != ContainerState::running || target.instance == record.instance) {
    return "";
  }
  const bool is_local_process = target.simulated.has_value();
  return "something else started " + target.name + " again" +
         (is_local_process ? " (for a service, use the runtime systemd)" : "");
}

}  // namespace

bool FaultWorker::step() {
  auto job = ledger_.claim(lane_);
  if (!job) return false;
  runtime_ = nullptr;
  seen_running_.reset();
  switch (job->work) {
    case Job::Work::inject: inject(*job); break;
    case Job::Work::verify: verify(*job); break;
    case Job::Work::undo: undo(*job); break;
    case Job::Work::check: check(*job); break;
    case Job::Work::start: start(*job); break;
  }
  ledger_.release(*job);
  return true;
}

void FaultWorker::run(const std::stop_token& stop) {
  SteadyTime next_sweep{};
  while (!stop.stop_requested()) {
    if (step()) continue;
    if (lane_ == Lane::undo_only &&
        (ledger_.take_sweep_request() || clock_.now().steady >= next_sweep)) {
      sweep();
      next_sweep = clock_.now().steady + kSweepEvery;
    }
    ledger_.wait_for_work(lane_, stop);
  }
}

Status FaultWorker::route(const Job& job) {
  const auto found = hosts_.of(job.record.target_id, clock_.now().steady + kInspectLimit);
  runtime_ = found ? *found : nullptr;
  if (!found) return found.error();
  const auto& record = job.record;
  runtime_->recall(record.target_id,
                   record.touched_instance.empty() ? record.instance : record.touched_instance);
  return kDone;
}

Result<TargetInfo> FaultWorker::inspect(const Job& job) {
  seen_running_.reset();
  if (auto found = route(job); !found) return found.error();
  auto target = runtime_->inspect(job.record.target_id, clock_.now().steady + kInspectLimit);
  if (target && target->state == ContainerState::running) seen_running_ = target->instance;
  return target;
}

FaultOrder FaultWorker::order(const Job& job) const {
  FaultOrder order = order_of(job.record, clock_.now());
  order.hosts = &hosts_;
  return order;
}

/// The run that was touched; when a crash kept us from writing it down, the one that was found,
/// in the spelling of now. Empty: unknown.
std::string FaultWorker::run_of_ours(const FaultRecord& record, const TargetInfo& target) const {
  if (!record.touched_instance.empty()) return record.touched_instance;
  if (target.instance.empty()) return "";
  return runtime_->is_same_run(record.instance, target.instance) ? target.instance
                                                                 : record.instance;
}

void FaultWorker::inject(Job& job) {
  if (deadline_passed(job.record, clock_.now())) {
    return end(job, FaultState::failed, "its deadline passed before it could start");
  }
  const auto target = inspect(job);
  if (!target) {
    return end(job, FaultState::failed, "nothing was done: " + target.error().message);
  }
  if (target->state != ContainerState::running) {
    return end(job, FaultState::failed, "nothing was done: " + describe(*target));
  }
  if (guard_ != nullptr && job.progress.ticket) {
    if (const auto still = guard_->recheck(job.record, *job.progress.ticket); !still) {
      return end(job, FaultState::failed, "nothing was done: " + still.error().message);
    }
  }
  const Fault& fault = fault_of(job.record.view.kind);
  const auto marked = is_already_limited_by_us(job);
  if (!marked) return end(job, FaultState::failed, "nothing was done: " + marked.error().message);
  if (*marked) {
    ledger_.request_sweep();  // Which makes a fault of it that is undone, or takes it away.
    job.progress.not_before = clock_.now().steady + kSweepWaitEvery;
    return;
  }
  // Like applying, this may start a helper.
  auto saved = fault.save(*runtime_, order(job), clock_.now().steady + kActLimit);
  if (!saved) return end(job, FaultState::failed, "nothing was done: " + saved.error().message);
  job.record.saved = std::move(saved).value();
  job.record.instance = target->instance;
  job.record.view.state = FaultState::injecting;
  if (const auto written = ledger_.commit(job.record); !written) {
    return end(
        job, FaultState::failed,
        "nothing was done, because it could not be recorded first: " + written.error().message);
  }
  apply(job);
}

void FaultWorker::apply(Job& job) {
  // A drain takes its time. What is laid beside the target is found by its mark alone.
  const bool beside = fault_of(job.record.view.kind).traits.leaves_marks;
  if (beside) job.record.touched_instance = job.record.instance;
  if (job.record.grace > 0s || beside) {
    if (const auto put = put_mark(job); !put) {
      return end(job, FaultState::failed,
                 "nothing was done, because its ownership mark could not be written: " +
                     put.error().message);
    }
  }
  const Now before = clock_.now();
  const auto done = fault_of(job.record.view.kind)
                        .apply(*runtime_, order(job), before.steady + job.record.grace + kActLimit);
  job.progress.applied = true;
  job.progress.verify_until = clock_.now().steady + kProofLimit;
  job.progress.settle_until = job.progress.verify_until;  // Until it is proven either way.
  if (done) return verify(job);
  if (done.error().code == ErrorCode::unsupported) {
    return end(job, FaultState::failed, "nothing was done: " + done.error().message);
  }
  const bool unclear = effect_is_unclear(done.error().code);
  give_up_injection(job, "could not be injected: " + done.error().message,
                    unclear ? late_effect_limit(job.record) : 0ms);
}

void FaultWorker::verify(Job& job) {
  const auto target = inspect(job);
  const Fault& fault = fault_of(job.record.view.kind);
  const Result<Proof> proof =
      target ? fault.prove(*runtime_, order(job), *target, clock_.now().steady + kInspectLimit)
             : Result<Proof>{target.error()};
  const Now now = clock_.now();
  if (proof && proof->shown) {
    job.progress.settle_until = {};
    if (fault.traits.leaves_marks) job.progress.check_at = now.steady + kKeepEvery;
    job.record.touched_instance = target->instance;
    if (fault.row.drains) note_how_it_stopped(job.record, *target);
    // Beside the target there is no run of ours that the mark would have to name.
    const bool complete = fault.traits.leaves_marks && job.progress.marked;
    if (const auto put = complete ? Status{kDone} : put_mark(job); !put) {
      return give_up_injection(
          job, "reverted, because its ownership mark could not be written: " + put.error().message,
          0ms);
    }
    job.record.view.state = FaultState::active;
    job.record.view.active_at = now.wall;
    (void)ledger_.commit(job.record);  // Logged there; it is undone at its deadline all the same.
    return;
  }
  if (!target && target.error().code == ErrorCode::not_found) {
    return end(job, FaultState::failed, "the target disappeared: " + target.error().message);
  }
  if (now.steady < job.progress.verify_until) {
    job.progress.not_before = now.steady + kProofEvery;
    return;
  }
  if (const auto cause = target ? started_by_others(fault, job.record, *target) : "";
      !cause.empty())
    return give_up_injection(job, cause, late_effect_limit(job.record));
  const std::string seen = proof
                               ? (proof->partly ? "partly injected: " : "no effect: ") + proof->note
                               : "its effect could not be proven: " + proof.error().message;
  give_up_injection(job, "injected_unverified: " + seen, late_effect_limit(job.record));
}

void FaultWorker::give_up_injection(Job& job, const std::string& reason, milliseconds settle) {
  job.record.view.state = FaultState::reverting;
  job.record.view.reason = reason;
  job.progress.undo_requested = true;
  job.progress.settle_until = clock_.now().steady + settle;
  if (settle > 0ms) (void)put_mark(job);  // Its effect may yet come. Logged there.
  (void)ledger_.commit(job.record);       // Logged there; healing goes on.
  undo(job);
}

void FaultWorker::undo(Job& job) {
  if (job.progress.ending) return end(job, FaultState::reverted, job.progress.ending->reason);
  auto& view = job.record.view;
  if (job.progress.removed_at || !view.unconfirmed.empty()) return await_node(job);
  if (view.state == FaultState::active || view.state == FaultState::injecting) {
    if (job.progress.undo_requested) {
      view.reason = job.progress.undo_reason;
    } else if (deadline_passed(job.record, clock_.now())) {
      view.reason = "its deadline passed";
    }
    view.state = FaultState::reverting;
    (void)ledger_.commit(job.record);  // Logged there; healing goes on.
  }
  const Fault& fault = fault_of(view.kind);
  if (fault.traits.leaves_marks) return undo_marks(job);
  const auto asked = clock_.now().steady;
  const auto target = inspect(job);
  if (!target) {
    if (target.error().code != ErrorCode::not_found) return retry_unseen(job, target.error());
    return end(job, FaultState::reverted, target.error().message);
  }
  note_answer(job);
  // chaosd was restarted, or got no answer, after it had woken the target.
  if (has_woken(job.record, *target)) return conclude(job, "");
  const std::string ours = run_of_ours(job.record, *target);
  const UndoPlan plan = fault.plan_undo(*target, ours);
  switch (plan.action) {
    case UndoPlan::Action::wait: return retry_later(job, plan.note);
    case UndoPlan::Action::nothing: {
      // An answer that came late does not tell of the time in which it was waited for.
      if (asked >= job.progress.settle_until) return conclude(job, plan.note);
      job.progress.not_before = clock_.now().steady + kSettleEvery;
      return;
    }
    case UndoPlan::Action::act:
      if (target->state == ContainerState::paused) return wake(job, *target);
      return finish_undo(job, fault.undo(*runtime_, order(job), clock_.now().steady + kActLimit));
  }
}

/// A node that wakes may take the pause for a stalled disk, and exit. So the fault stays open for a
/// moment, which is shorter after a short pause. The journal says so first, in case chaosd crashes.
void FaultWorker::wake(Job& job, const TargetInfo& target) {
  auto& record = job.record;
  const WallTime now = clock_.now().wall;
  const auto watch =
      std::clamp((now - record.view.active_at.value_or(now)) / 2, kWatchLeast, kWatchMost);
  record.watched_until.reset();
  if (runtime_->may_exit_on_waking() && record.view.active_at && !target.is_told_to_stop) {
    record.watched_until = now + watch;
    (void)ledger_.commit(record);  // Logged there; healing goes on.
  }
  const auto done =
      fault_of(record.view.kind).undo(*runtime_, order(job), clock_.now().steady + kActLimit);
  if (record.watched_until) record.watched_until = clock_.now().wall + watch;
  finish_undo(job, done);
}

/// Starts a target that has exited because of its fault, and returns whether it may yet come back.
/// One that keeps exiting has not come back. After a pause, only the run that chaosd woke is
/// started. A local process has no exit code, so only the time of its end speaks for that cause.
bool FaultWorker::starts_again(Job& job, const TargetInfo& target) {
  auto& record = job.record;
  const Now now = clock_.now();
  if (fault_of(record.view.kind).row.share != Share::freeze) {
    return exited_by_itself(target) && runtime_->start(target.id, now.steady + kActLimit) &&
           job.progress.attempts++ == 0;
  }
  const bool is_woken_run =
      record.watched_until &&
      (target.instance.empty() || runtime_->is_same_run(record.touched_instance, target.instance));
  const bool hides_its_code =
      target.state == ContainerState::exited && target.simulated == false && !target.exit_code;
  const bool is_due =
      exited_by_itself(target) || (hides_its_code && is_just_woken(record, now.wall));
  if (!is_woken_run || !is_due) return false;
  const auto started = runtime_->start(target.id, now.steady + kActLimit);
  if (started || started.error().code == ErrorCode::upstream) record.watched_until.reset();
  if (started) add_reason(record.view, target.name + " exited when it woke, and was started again");
  return started.has_value();
}

void FaultWorker::finish_undo(Job& job, const Status& done) {
  const auto target = inspect(job);
  if (!target) {
    if (target.error().code != ErrorCode::not_found) return retry_unseen(job, target.error());
    return end(job, FaultState::reverted, target.error().message);
  }
  if (target->state == ContainerState::running || has_woken(job.record, *target))
    return conclude(job, "");
  // It came up and went down at once; that run is one of ours, so we try again.
  if (target->instance != job.record.touched_instance) {
    job.record.touched_instance = target->instance;
    (void)put_mark(job);  // Logged there; healing goes on.
  }
  if (!done) return retry_later(job, done.error().message);
  retry_later(job, describe(*target) + "; it should be running again");
}

void FaultWorker::retry_later(Job& job, const std::string& reason) {
  auto& view = job.record.view;
  const int doublings = std::min(job.progress.attempts, 8);
  job.progress.attempts += 1;
  job.progress.not_before =
      clock_.now().steady + std::min(kRetryFirst * (1 << doublings), kRetryMost);
  if (view.state == FaultState::revert_failed && view.reason == reason) return;
  if (view.state != FaultState::revert_failed) job.progress.reason_before = view.reason;
  view.state = FaultState::revert_failed;
  view.reason = reason;
  (void)ledger_.commit(job.record);  // Logged there; it is retried all the same.
}

void FaultWorker::retry_unseen(Job& job, const Error& error) {
  job.progress.unanswered = true;
  retry_later(job, error.message);
}

/// While the runtime does not answer, nothing settles: what was never proven may wait in the same
/// place as our questions, so that the time for it counts from the first answer on.
void FaultWorker::note_answer(Job& job) {
  if (!std::exchange(job.progress.unanswered, false) || job.record.view.active_at) return;
  job.progress.settle_until =
      std::max(job.progress.settle_until, clock_.now().steady + late_effect_limit(job.record));
}

/// Requests are checked against the board, which lags behind the runtime. Who learns that a fault
/// has ended must find its target running there, or the next fault would be refused.
bool FaultWorker::waits_for_listing(Job& job, const std::string& reason) {
  const Now now = clock_.now();
  auto& ending = job.progress.ending;
  if (!ending) {
    if (board_ == nullptr || !seen_running_) return false;
    ending = Ending{reason, now.wall, *seen_running_, now.steady + kListedLimit};
  }
  const bool lags = std::ranges::any_of(board_->infos(), [&](const TargetInfo& listed) {
    return listed.id == job.record.target_id &&
           (listed.state != ContainerState::running || listed.instance != ending->instance);
  });
  job.progress.not_before = now.steady + kListedEvery;
  return lags && now.steady < ending->until;
}

void FaultWorker::end(Job& job, FaultState state, const std::string& reason) {
  auto& view = job.record.view;
  // First the mark, so that one which is found later is of a fault that was not undone. One that
  // cannot be taken now is left to the sweep.
  const bool was_begun = view.state != FaultState::queued;
  if (marks() != nullptr && was_begun && fault_of(view.kind).traits.needs_mark) {
    take_mark(view.id, job.record.target_id, *marks());
  }
  if (state == FaultState::reverted && waits_for_listing(job, reason)) return;
  // What was never proven to be active ends as failed, with the reason of the failure.
  const bool was_active = view.active_at.has_value();
  // That undoing it failed at first is over as well; an earlier run's reason is not known any more.
  const bool had_failed = view.state == FaultState::revert_failed;
  if (had_failed) view.reason = job.progress.reason_before;
  view.state = was_active ? state : FaultState::failed;
  add_reason(view, reason);
  view.ended_at = job.progress.ending ? job.progress.ending->at : clock_.now().wall;
  // The time that a node takes to start is part of the recovery, and not of the fault.
  if (job.progress.removed_at && !had_failed && !fault_of(view.kind).traits.is_undone_by_others) {
    view.ended_at = job.progress.removed_at->wall;
  }
  (void)ledger_.commit(job.record);  // Logged there; after a crash undoing it again does no harm.
}

void FaultWorker::check(Job& job) {
  job.progress.suspect = false;
  const auto target = inspect(job);
  if (!target && target.error().code != ErrorCode::not_found) {
    job.progress.suspect = true;
    job.progress.not_before = clock_.now().steady + kRetryFirst;
    return;
  }
  const Fault& fault = fault_of(job.record.view.kind);
  if (fault.traits.leaves_marks) {
    if (target && !job.progress.marked) (void)put_mark(job);  // Logged there; tried again.
    return check_marks(job, target);
  }
  if (target) {
    const UndoPlan plan = fault.plan_undo(*target, job.record.touched_instance);
    if (plan.action != UndoPlan::Action::nothing) {   // Still as we left it.
      if (!job.progress.marked) (void)put_mark(job);  // Logged there.
      return;
    }
  }
  job.progress.undo_reason = target ? "it ended early" : "the target no longer exists";
  if (const auto cause = target ? started_by_others(fault, job.record, *target) : "";
      !cause.empty())
    job.progress.undo_reason += ", because " + cause;
  job.progress.undo_requested = true;
  undo(job);
}

void FaultWorker::start(const Job& job) {
  const auto target = inspect(job);
  Status done = kDone;
  if (!target) {
    done = target.error();
  } else if (target->state == ContainerState::paused) {
    done = runtime_->unpause(job.record.target_id, clock_.now().steady + kActLimit);
  } else if (target->state != ContainerState::running) {
    done = runtime_->start(job.record.target_id, clock_.now().steady + kActLimit);
  }
  const std::string& name = job.record.view.target;
  if (done) return log_.info("target started on request", {{"target", name}});
  log_.warn("target could not be started", {{"target", name}, {"error", done.error().message}});
  const auto state = target ? target->state : ContainerState::unknown;
  feed_.publish({0, clock_.now().wall, ChaosEvent::Kind::target_state, name, std::nullopt,
                 std::nullopt, std::string{to_string(state)},
                 name + " could not be started: " + done.error().message});
}

// How a worker handles faults that create something beside the target: see
// FaultTraits::leaves_marks.

void FaultWorker::undo_marks(Job& job) {
  const Fault& fault = fault_of(job.record.view.kind);
  const Status found = route(job);
  if (found && job.record.view.active_at && !job.progress.undone) (void)count_hits(job, true);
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
        std::max(job.progress.settle_until, clock_.now().steady + fault.traits.settles_for);
  }
  // An earlier request to the runtime may still take effect, so undo once more.
  if (clock_.now().steady < job.progress.settle_until) {
    job.progress.not_before = job.progress.settle_until;
    return;
  }
  if (fault.row.may_end_process || fault.row.effect == NodeEffect::stops) (void)inspect(job);
  conclude(job, "");
}

// How a fault ends once it is removed: the database must confirm that the same node runs again.

/// A target that someone else has stopped or paused is not waited for.
void FaultWorker::conclude(Job& job, const std::string& reason) {
  auto& view = job.record.view;
  const Fault& fault = fault_of(view.kind);
  const bool may_be_gone = fault.row.may_end_process || fault.row.effect == NodeEffect::stops;
  const bool awaits = job.record.watched_until ||
                      (guard_ != nullptr && may_be_gone && view.active_at && seen_running_);
  if (!awaits && !fault.traits.is_undone_by_others) return end(job, FaultState::reverted, reason);
  if (view.state == FaultState::revert_failed) view.reason = job.progress.reason_before;
  view.state = FaultState::reverting;
  add_reason(view, reason);
  job.progress.attempts = 0;
  await_node(job);
}

/// Errors as of Guard::confirm_back. The target comes first, as the database calls a node live
/// until some seconds after its end.
Status FaultWorker::node_is_back(Job& job, const TargetInfo& target) {
  const FaultView& view = job.record.view;
  const Fault& fault = fault_of(view.kind);
  const bool by_others = fault.traits.is_undone_by_others;
  if (const auto awaited = fault.awaited(target, order(job), view.active_at.has_value());
      !awaited.empty()) {
    if (by_others) return Error{ErrorCode::conflict, awaited};
    const bool may_come = starts_again(job, target) || is_up(target);
    return Error{may_come ? ErrorCode::conflict : ErrorCode::not_found, awaited};
  }
  if (guard_ == nullptr) return kDone;
  // The target's own clock is that of the node, but may note a start somewhat later than it does.
  std::optional<WallTime> since;
  if (target.state_since && !runtime_->is_same_run(job.record.instance, target.instance)) {
    since = std::min(view.created_at, *target.state_since - 2s);
  }
  return guard_->confirm_back(view, since, by_others);
}

void FaultWorker::await_node(Job& job) {
  auto& view = job.record.view;
  auto& progress = job.progress;
  const Fault& fault = fault_of(view.kind);
  const Now now = clock_.now();
  if (!progress.removed_at) progress.removed_at = now;
  // In Kubernetes, a restart may take all of its duration.
  const bool has_time = fault.traits.is_undone_by_others && fault.row.ends_at_once &&
                        !deadline_passed(job.record, now);
  if (!progress.confirm_until || has_time) progress.confirm_until = now.steady + kConfirmLimit;
  const bool late = now.steady >= *progress.confirm_until;
  const auto target = inspect(job);
  if (seen_running_ && is_just_woken(job.record, now.wall)) {
    progress.not_before = now.steady + kProofEvery;
    return;
  }
  const bool is_gone = !target && (target.error().code == ErrorCode::not_found ||
                                   target.error().code == ErrorCode::forbidden);
  const Status back = target ? node_is_back(job, *target)
                             : Error{is_gone ? ErrorCode::unsupported : ErrorCode::conflict,
                                     target.error().message};
  if (back) {
    view.unconfirmed.clear();
    return end(job, FaultState::reverted, "");
  }
  const ErrorCode code = back.error().code;
  std::string why = back.error().message;
  const bool was_lost = view.has_lost_node();
  if (was_lost && code == ErrorCode::unsupported)
    return end(job, FaultState::failed, view.unconfirmed);
  // Another fault may keep the node from joining, or the exporter from seeing it.
  const bool others_act = !fault.traits.is_undone_by_others &&
                          std::ranges::any_of(ledger_.faults(true), [](const FaultView& other) {
                            return other.state == FaultState::active && !spares_node(other.kind);
                          });
  const bool is_blind =
      code == ErrorCode::unavailable || (code == ErrorCode::conflict && others_act);
  if (code == ErrorCode::unsupported ||
      (is_blind && !was_lost && now.steady >= progress.removed_at->steady + kCannotTellAfter)) {
    view.unconfirmed = "cannot tell whether the same node runs again: " + why;
    if (code == ErrorCode::conflict) view.unconfirmed += " while other faults are active";
    return end(job, FaultState::reverted, "");
  }
  if (was_lost && code != ErrorCode::not_found) why = view.unconfirmed;
  const bool is_news = std::exchange(view.unconfirmed, why) != why;
  if (late || was_lost || code == ErrorCode::not_found)
    return retry_later(job, "it was removed, but " + why);
  if (is_news) (void)ledger_.commit(job.record);  // Logged there; it is awaited all the same.
  progress.not_before = now.steady + kConfirmEvery;
}

void FaultWorker::check_marks(Job& job, const Result<TargetInfo>& target) {
  const Fault& fault = fault_of(job.record.view.kind);
  job.progress.check_at = clock_.now().steady + kKeepEvery;
  if (!target) return lose_marks(job, "the target no longer exists", false);
  if (!fault.traits.ends_with_the_run) return keep_marks(job);
  const bool other_run = !runtime_->is_same_run(job.record.touched_instance, target->instance);
  const bool down = is_down(target->state);
  if (!other_run && !down) return keep_marks(job);
  if (!other_run && fault.row.may_end_process) return;  // undo() starts it, if it gave up.
  switch (job.record.params.on_restart) {
    case OnRestart::end:
      return lose_marks(job,
                        target->name + (down ? " went down" : " was restarted") +
                            ", which ended it (on_restart: end)",
                        false);
    case OnRestart::reapply:
      // Once its node runs again.
      if (target->state != ContainerState::running || !target->undescribed.empty()) return;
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

/// Returns whether the counts have changed.
bool FaultWorker::count_hits(Job& job, bool ends) {
  auto& view = job.record.view;
  if (!spares_node(view.kind)) return false;
  const auto hits = runtime_->holds()->hits({view.id, job.record.target_id}, ends,
                                            clock_.now().steady + kInspectLimit);
  if (hits) return std::exchange(view.hits, *hits).value_or(ClientHits{}) != *hits;
  if (ends) view.degraded = "its last counts could not be read, so it may have hit more";
  return false;
}

void FaultWorker::keep_marks(Job& job) {
  const auto kept =
      fault_of(job.record.view.kind).keep(*runtime_, order(job), clock_.now().steady + kMarksLimit);
  if (kept && !count_hits(job, false) && kept->empty()) return;
  if (kept) {
    if (!kept->empty()) job.record.view.reason = *kept;
    (void)ledger_.commit(job.record);  // Logged there; what holds it knows what it holds.
    return;
  }
  if (kept.error().code == ErrorCode::conflict) return lose_marks(job, kept.error().message, true);
  // It ended at its deadline, which is also ours, or someone else removed it.
  if (kept.error().code == ErrorCode::not_found && !deadline_passed(job.record, clock_.now())) {
    return lose_marks(job, "the helper that applied it exited", true);
  }
  log_.warn("fault could not be maintained",
            {{"fault", job.record.view.id.value}, {"error", kept.error().message}});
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
      log_.error("cannot read an ownership mark, check for targets that are down", {{"mark", why}});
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
      log_.warn("removing orphaned fault helper",
                {{"fault", hold.fault.value}, {"target", hold.target_id}});
    } else {
      log_.error("cannot remove orphaned fault helper",
                 {{"fault", hold.fault.value}, {"error", released.error().message}});
    }
  }
}

// How a worker handles ownership marks: see FaultTraits::needs_mark.
//
// The journal is written before a fault begins. Its mark is written when the effect is proven,
// before the fault becomes active: earlier it would delay the fault. So a fault cannot be healed
// without its journal if chaosd died between the effect and the mark. A drain is marked before it
// begins, and again when it is proven.

Status FaultWorker::put_mark(Job& job) {
  if (marks() == nullptr || !fault_of(job.record.view.kind).traits.needs_mark) {
    job.progress.marked = true;  // It needs none.
    return kDone;
  }
  fault_point("before:mark");
  auto put = marks()->put_mark(mark_of(job.record), clock_.now().steady + kMarkLimit);
  fault_point("after:mark");
  if (put) {
    job.progress.marked = true;
  } else {
    log_.error("cannot write ownership mark", {{"fault", job.record.view.id.value},
                                               {"target", job.record.view.target},
                                               {"error", put.error().message}});
  }
  return put;
}

void FaultWorker::take_mark(const FaultId& fault, const std::string& target_id,
                            OwnershipMarks& marks) {
  fault_point("before:unmark");
  const auto taken = marks.take_mark(fault, target_id, clock_.now().steady + kMarkLimit);
  fault_point("after:unmark");
  if (taken) return;
  log_.warn("cannot remove ownership mark yet, will retry",
            {{"fault", fault.value}, {"error", taken.error().message}});
}

/// A limit that another fault of ours has set must not be saved as the one before. If the journal
/// was lost, only its mark shows that.
Result<bool> FaultWorker::is_already_limited_by_us(const Job& job) {
  const FaultView& view = job.record.view;
  const std::string& target_id = job.record.target_id;
  const Fault& fault = fault_of(view.kind);
  if (marks() == nullptr || !fault.traits.needs_mark || !fault.traits.leaves_marks) return false;
  const auto found = marks()->find_marks(clock_.now().steady + kMarkLimit);
  if (!found) return found.error();
  return std::ranges::any_of(found->marks, [&](const Mark& mark) {
    return mark.fault != view.id && mark.kind == view.kind && mark.target_id == target_id &&
           !mark.saved.empty();
  });
}

std::vector<std::string> FaultWorker::sweep_marks(OwnershipMarks* marks, Deadline until) {
  if (marks == nullptr) return {};
  auto found = marks->find_marks(until);
  if (!found) return {};  // Reported by the watch, and asked again in the next sweep.
  for (const auto& mark : found->marks) {
    const auto fault = ledger_.record_of(mark.fault);
    if (fault && is_open(fault->view.state)) continue;
    if (ledger_.adopt_found(reconcile(mark, clock_.now()))) continue;
    take_mark(mark.fault, mark.target_id, *marks);  // The fault was undone, and the mark stayed.
  }
  return std::move(found->unreadable);
}

}  // namespace faultline::chaos
