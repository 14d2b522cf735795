#include "chaosd/lifecycle/ledger.hpp"

#include <algorithm>
#include <utility>

#include "chaosd/lifecycle/outcome.hpp"
#include "chaosd/runtime/fault_point.hpp"
#include "chaosd/store/drop_ended.hpp"
#include "common/metrics/registry.hpp"

namespace faultline::chaos {

namespace {

// Undoing takes a moment; an alarm for each would be a false one.
constexpr milliseconds kOverdueAfter{2000};
constexpr milliseconds kOutcomeEvery{10'000};
constexpr std::size_t kOpenMax = 256;

constexpr std::size_t kStartsMax = 256;

bool takes(Lane lane, Job::Work work) {
  return lane == Lane::any || work == Job::Work::undo || work == Job::Work::check;
}

}  // namespace

Ledger::Ledger(Journal journal, const ChaosClock& clock, EventFeed& feed, Logger log,
               milliseconds disk_wait)
    : clock_(clock),
      feed_(feed),
      log_(std::move(log)),
      folder_lock_(std::move(journal.lock)),
      journal_(std::move(journal.file), log_, disk_wait,
               metrics::counter("faultline_chaosd_journal_failures_total"),
               &metrics::counter("faultline_chaosd_journal_lines_total")) {}

void Ledger::adopt(std::vector<Recovered> recovered) {
  const std::lock_guard lock(mutex_);
  for (auto& [record, progress, changed] : recovered) {
    entries_.push_back({record, progress, false});
    if (!is_open(record.view.state) && !changed) continue;
    log_.warn("fault of an earlier run", {{"fault", record.view.id.value},
                                          {"state", to_string(record.view.state)},
                                          {"target", record.view.target},
                                          {"reason", record.view.reason}});
    if (changed) (void)write(entries_.back(), record);  // Logged there; healing goes on.
  }
}

bool Ledger::adopt_found(const Recovered& found) {
  const std::lock_guard lock(mutex_);
  Entry* entry = entry_of(found.record.view.id);
  if (entry != nullptr && !entry->progress.never_begun) return false;
  if (entry == nullptr) entry = &entries_.emplace_back();
  *entry = {found.record, found.progress, false};
  const auto& view = found.record.view;
  log_.warn("found a fault by its mark that is missing in the journal",
            {{"fault", view.id.value}, {"kind", to_string(view.kind)}, {"target", view.target}});
  (void)write(*entry, found.record);  // Logged there; healing goes on.
  wake_workers();
  return true;
}

void Ledger::wake_workers() {
  version_ += 1;
  changed_.notify_all();
}

Status Ledger::conflict_with_open(const FaultRecord& record) const {
  for (const auto& entry : entries_) {
    if (!is_open(entry.record.view.state)) continue;
    if (auto together = overlap(entry.record, record); !together) return together;
  }
  return kDone;
}

Status Ledger::open(const std::vector<FaultRecord>& records,
                    const std::optional<GuardTicket>& ticket) {
  const std::lock_guard opening(opening_);
  std::unique_lock lock(mutex_);
  for (const auto& record : records) {
    if (auto free = conflict_with_open(record); !free) return free;
  }
  const auto open = static_cast<std::size_t>(std::ranges::count_if(
      entries_, [](const Entry& entry) { return is_open(entry.record.view.state); }));
  if (open + records.size() > kOpenMax) {
    return Error{ErrorCode::conflict,
                 std::to_string(open) + " faults are active; revert some first"};
  }
  std::string lines;
  for (const auto& record : records) lines += journal_line(record);
  fault_point("before:queued");
  const auto written = journal_.append_first(std::move(lines), lock);
  fault_point("after:queued");
  if (!written) {
    return Error{ErrorCode::unavailable,
                 "nothing was done, because the fault could not be recorded first: " +
                     written.error().message};
  }
  for (const auto& record : records) {
    entries_.push_back({record, {}, false});
    entries_.back().progress.ticket = ticket;
    publish(record.view);
  }
  drop_ended(entries_, kEndedKept, [](const Entry& entry) {
    return !is_open(entry.record.view.state) && !entry.claimed;
  });
  compact_journal();
  wake_workers();
  return kDone;
}

void Ledger::compact_journal() {
  if (!journal_.wants_compaction()) return;
  std::string lines;
  for (const auto& entry : entries_) lines += journal_line(entry.record);
  journal_.replace(std::move(lines));
}

Ledger::Entry* Ledger::entry_of(const FaultId& id) {
  const auto entry =
      std::ranges::find_if(entries_, [&](const Entry& one) { return one.record.view.id == id; });
  return entry == entries_.end() ? nullptr : &*entry;
}

FaultView Ledger::undo_entry(Entry& entry, const std::string& reason) {
  if (!is_open(entry.record.view.state)) return entry.record.view;
  if (!entry.progress.undo_requested) entry.progress.undo_reason = reason;
  entry.progress.undo_requested = true;
  entry.progress.not_before = {};
  if (entry.claimed) return entry.record.view;  // release() passes the request on.
  FaultRecord record = entry.record;
  if (record.view.state == FaultState::queued) {
    record.view.state = FaultState::failed;
    record.view.reason = reason + ", before it was injected";
    record.view.ended_at = clock_.now().wall;
    (void)write(entry, record);
  } else if (record.view.state == FaultState::active) {
    record.view.state = FaultState::reverting;
    record.view.reason = reason;
    (void)write(entry, record);
  }
  return entry.record.view;
}

std::vector<FaultView> Ledger::request_undo_if(const Wanted& wanted, const std::string& reason) {
  const std::lock_guard lock(mutex_);
  std::vector<FaultView> views;
  for (auto& entry : entries_) {
    if (!is_open(entry.record.view.state) || !wanted(entry.record)) continue;
    views.push_back(undo_entry(entry, reason));
  }
  wake_workers();
  return views;
}

Result<FaultView> Ledger::request_undo(const FaultId& id, const std::string& reason) {
  const std::lock_guard lock(mutex_);
  Entry* entry = entry_of(id);
  if (entry == nullptr) return Error{ErrorCode::not_found, "unknown fault " + id.value};
  FaultView view = undo_entry(*entry, reason);
  wake_workers();
  return view;
}

std::vector<FaultView> Ledger::request_undo_of(const std::string& experiment,
                                               const std::string& reason) {
  return request_undo_if(
      [&](const FaultRecord& record) {
        return record.view.experiment && record.view.experiment->id == experiment;
      },
      reason);
}

void Ledger::request_sweep() {
  const std::lock_guard lock(mutex_);
  sweep_asked_ = true;
  wake_workers();
}

bool Ledger::take_sweep_request() {
  const std::lock_guard lock(mutex_);
  return std::exchange(sweep_asked_, false);
}

void Ledger::note_outcome(const FaultId& id, const Outcome& outcome) {
  const std::lock_guard lock(mutex_);
  Entry* entry = entry_of(id);
  if (entry == nullptr) return;  // Dropped meanwhile.
  auto& kept = entry->record.outcome;
  const bool news = !kept || !same_facts(*kept, outcome);
  kept = outcome;
  if (!news && outcome.watched - entry->outcome_on_disk < kOutcomeEvery) return;
  entry->outcome_on_disk = outcome.watched;
  (void)journal_.append(journal_line(entry->record));
  compact_journal();
}

void Ledger::target_changed(const std::string& target_id) {
  const std::lock_guard lock(mutex_);
  for (auto& entry : entries_) {
    if (!is_open(entry.record.view.state) || !concerns(entry.record, target_id)) continue;
    entry.progress.suspect = true;
    wake_workers();
  }
}

Status Ledger::write(Entry& entry, const FaultRecord& record, bool is_news) {
  const std::string state{to_string(record.view.state)};
  fault_point("before:" + state);
  auto written = journal_.append(journal_line(record));
  fault_point("after:" + state);
  entry.record = record;
  if (is_news) publish(record.view);
  return written;
}

Status Ledger::commit(const FaultRecord& record) {
  std::unique_lock lock(mutex_);
  Entry* entry = entry_of(record.view.id);
  FAULTLINE_ENSURE(entry != nullptr && entry->claimed, "a fault is changed by its worker only");
  FaultRecord merged = record;
  merged.outcome = entry->record.outcome;  // Written by the Vigil, which does not claim faults.
  merged.view.overdue = entry->record.view.overdue && is_open(record.view.state);
  if (merged.view.state != FaultState::injecting)
    return write(*entry, merged, merged.view != entry->record.view);
  // The entry changes first, because note_outcome may write it while the lock is released.
  const FaultView before = std::exchange(entry->record, merged).view;
  fault_point("before:injecting");
  auto written = journal_.append_first(journal_line(merged), lock);
  fault_point("after:injecting");
  if (written) publish(merged.view);
  if (!written) entry_of(before.id)->record.view = before;
  return written;
}

void Ledger::mark_overdue(const Now& now) {
  for (auto& entry : entries_) {
    auto& view = entry.record.view;
    if (view.overdue || !is_open(view.state) || entry.progress.ending) continue;
    if (time_left(entry.record, now) > -kOverdueAfter) continue;
    if (now.steady < entry.progress.confirm_until.value_or(now.steady)) continue;
    // It has been removed, and is only watched for a late effect.
    if (entry.progress.undone && now.steady < entry.progress.settle_until + kOverdueAfter) continue;
    view.overdue = true;
    log_.error(
        "fault is overdue",
        {{"fault", view.id.value}, {"target", view.target}, {"state", to_string(view.state)}});
    publish(view);
  }
}

void Ledger::publish(const FaultView& fault) {
  log_.info("fault", {{"fault", fault.id.value},
                      {"kind", to_string(fault.kind)},
                      {"target", fault.target},
                      {"state", to_string(fault.state)},
                      {"reason", fault.reason}});
  feed_.publish({0, clock_.now().wall, ChaosEvent::Kind::fault_state, fault.target, fault.node_id,
                 fault.id, std::string{to_string(fault.state)}, describe(fault),
                 fault.experiment ? std::optional{fault.experiment->id} : std::nullopt});
}

std::vector<FaultRecord> Ledger::records(const Wanted& wanted) const {
  const std::lock_guard lock(mutex_);
  std::vector<FaultRecord> records;
  for (const auto& entry : entries_) {
    if (wanted(entry.record)) records.push_back(entry.record);
  }
  return records;
}

std::vector<FaultView> Ledger::faults(bool open_only) const {
  const std::lock_guard lock(mutex_);
  std::vector<FaultView> views;
  for (const auto& entry : entries_) {
    if (!open_only || is_open(entry.record.view.state)) views.push_back(entry.record.view);
  }
  return views;
}

std::vector<FaultRecord> Ledger::records_since(WallTime since) const {
  return records([&](const FaultRecord& record) {
    const FaultView& view = record.view;
    return is_open(view.state) || view.ended_at.value_or(view.created_at) >= since;
  });
}

std::vector<FaultRecord> Ledger::records_of_run(const std::string& experiment,
                                                std::int64_t run) const {
  return records([&](const FaultRecord& record) {
    const auto& mark = record.view.experiment;
    return mark && mark->id == experiment && mark->run == run;
  });
}

std::optional<FaultRecord> Ledger::record_of(const FaultId& id) const {
  auto found = records([&](const FaultRecord& record) { return record.view.id == id; });
  if (found.empty()) return std::nullopt;
  return std::move(found.front());
}

Status Ledger::check_conflicts(const FaultRecord& record) const {
  const std::lock_guard lock(mutex_);
  return conflict_with_open(record);
}

LedgerStats Ledger::stats() const {
  const std::lock_guard lock(mutex_);
  LedgerStats stats;
  for (const auto& entry : entries_) {
    stats.by_state[entry.record.view.state] += 1;
    stats.overdue += entry.record.view.overdue ? 1 : 0;
  }
  stats.targets_worked_on = static_cast<std::int64_t>(busy_targets_.size());
  stats.journal_problem = journal_.problem();
  return stats;
}

// Which work is due, and which worker gets it.

/// What a fault left beside the target is removed even while another worker is at the target, which
/// may be a drain of minutes.
bool Ledger::may_pass(const Entry& entry, Job::Work work) {
  return work == Job::Work::undo && row_of(entry.record.view.kind).family != FaultFamily::process;
}

Status Ledger::request_start(const std::string& target_id, const std::string& name) {
  const std::lock_guard lock(mutex_);
  for (const auto& job : starts_) {
    if (job.record.target_id == target_id) return kDone;
  }
  if (starts_.size() >= kStartsMax) {
    return Error{ErrorCode::unavailable,
                 "too many targets are waiting to be started; try again later"};
  }
  Job job{Job::Work::start, {}, {}};
  job.record.target_id = target_id;
  job.record.view.target = name;
  starts_.push_back(std::move(job));
  wake_workers();
  return kDone;
}

std::optional<Job::Work> Ledger::due(const Entry& entry, const Now& now) const {
  if (entry.claimed || now.steady < entry.progress.not_before) return std::nullopt;
  const auto work = due_by_itself(entry, now);
  if (work && busy_targets_.contains(entry.record.target_id) && !may_pass(entry, *work))
    return std::nullopt;
  return work;
}

std::optional<Job::Work> Ledger::due_by_itself(const Entry& entry, const Now& now) {
  using Work = Job::Work;
  switch (entry.record.view.state) {
    case FaultState::queued: return Work::inject;
    case FaultState::injecting:
      return entry.progress.applied && !entry.progress.undo_requested ? Work::verify : Work::undo;
    case FaultState::active:
      if (entry.progress.undo_requested || deadline_passed(entry.record, now) ||
          row_of(entry.record.view.kind).ends_at_once) {
        return Work::undo;
      }
      if (entry.progress.suspect || now.steady >= entry.progress.check_at) return Work::check;
      return std::nullopt;
    case FaultState::reverting:
    case FaultState::revert_failed: return Work::undo;
    case FaultState::reverted:
    case FaultState::failed: return std::nullopt;
  }
  FAULTLINE_ENSURE(false, "every fault state is handled");
}

std::optional<Job> Ledger::take_start() {
  const auto start = std::find_if(starts_.begin(), starts_.end(), [&](const Job& job) {
    return !busy_targets_.contains(job.record.target_id);
  });
  if (start == starts_.end()) return std::nullopt;
  Job job = std::move(*start);
  starts_.erase(start);
  busy_targets_[job.record.target_id] += 1;
  return job;
}

std::optional<Job> Ledger::claim(Lane lane) {
  const std::lock_guard lock(mutex_);
  const Now now = clock_.now();
  mark_overdue(now);
  if (takes(lane, Job::Work::start)) {
    if (auto job = take_start()) return job;
  }
  Entry* chosen = nullptr;
  Job::Work work = Job::Work::inject;
  for (auto& entry : entries_) {
    const auto next = due(entry, now);
    if (!next || !takes(lane, *next)) continue;
    if (chosen != nullptr && *next != Job::Work::undo) continue;
    chosen = &entry;
    work = *next;
    if (work == Job::Work::undo) break;  // Healing goes first.
  }
  if (chosen == nullptr) return std::nullopt;
  chosen->claimed = true;
  busy_targets_[chosen->record.target_id] += 1;
  Job job{work, chosen->record, chosen->progress};
  chosen->progress.suspect = false;
  return job;
}

void Ledger::release(const Job& job) {
  const std::lock_guard lock(mutex_);
  const auto busy = busy_targets_.find(job.record.target_id);
  FAULTLINE_ENSURE(busy != busy_targets_.end(), "only what was claimed is released");
  if (--busy->second == 0) busy_targets_.erase(busy);
  if (Entry* entry = entry_of(job.record.view.id)) {
    const Progress asked = entry->progress;  // May have new requests.
    entry->claimed = false;
    entry->progress = job.progress;
    entry->progress.suspect = asked.suspect || job.progress.suspect;
    if (asked.undo_requested && !job.progress.undo_requested) {
      entry->progress.undo_requested = true;
      entry->progress.undo_reason = asked.undo_reason;
      entry->progress.not_before = {};
    }
  }
  wake_workers();
}

milliseconds Ledger::idle_for(Lane lane) const {
  const std::lock_guard lock(mutex_);
  return until_due(lane);
}

milliseconds Ledger::until_due(Lane lane) const {
  const auto is_free = [&](const Job& job) {
    return !busy_targets_.contains(job.record.target_id);
  };
  if (takes(lane, Job::Work::start) && std::any_of(starts_.begin(), starts_.end(), is_free)) {
    return milliseconds{0};
  }
  const Now now = clock_.now();
  const auto until = [&](SteadyTime time) {
    return std::chrono::ceil<milliseconds>(time - now.steady);
  };
  milliseconds left{1000};
  for (const auto& entry : entries_) {
    if (entry.claimed || !is_open(entry.record.view.state)) continue;
    if (entry.progress.not_before > now.steady) {
      left = std::min(left, until(entry.progress.not_before));
      continue;
    }
    if (const auto work = due(entry, now)) {
      if (takes(lane, *work)) return milliseconds{0};
      continue;
    }
    // release() wakes us when the target is free.
    const bool busy = busy_targets_.contains(entry.record.target_id);
    if (entry.record.view.state != FaultState::active) continue;
    if (!busy || may_pass(entry, Job::Work::undo)) {
      left = std::min(left, time_left(entry.record, now));
    }
    if (!busy && entry.progress.check_at != SteadyTime::max()) {
      left = std::min(left, until(entry.progress.check_at));
    }
  }
  return std::max(left, milliseconds{1});
}

void Ledger::wait_for_work(Lane lane, const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  const milliseconds left = until_due(lane);
  if (left == milliseconds{0}) return;
  const auto version = version_;
  changed_.wait_for(lock, stop, left, [&] { return version_ != version; });
}

}  // namespace faultline::chaos
