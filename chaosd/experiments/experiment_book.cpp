#include "chaosd/experiments/experiment_book.hpp"

#include <algorithm>
#include <utility>

#include "chaosd/runtime/fault_point.hpp"
#include "chaosd/store/drop_ended.hpp"
#include "common/metrics/registry.hpp"

namespace faultline::chaos {

namespace {

bool has_ended(const Experiment& experiment) { return !experiment.is_open(); }

std::string text_of(const std::vector<Experiment>& experiments) {
  std::string text;
  for (const auto& experiment : experiments) text += lines_of(experiment);
  return text;
}

/// The fault point (runtime/fault_point) at which a state is written: "run-2-running-1", or
/// "scheduled" before the first run.
std::string point_of(const Experiment& experiment) {
  const ExperimentRun* const run = experiment.last_run();
  if (run == nullptr) return std::string{to_string(experiment.state)};
  return "run-" + std::to_string(run->number) + "-" + std::string{to_string(run->state)} + "-" +
         std::to_string(run->step + 1);
}

prometheus::Counter& runs_with(std::string_view outcome) {
  return metrics::counter("faultline_chaosd_experiment_runs_total",
                          {{"outcome", std::string{outcome}}});
}

void count(const Experiment& before, const Experiment& after) {
  runs_with("missed").Increment(static_cast<double>(after.missed - before.missed));
  const ExperimentRun* const run = after.last_run();
  if (run == nullptr || !is_over(run->state)) return;
  const ExperimentRun* const last = before.last_run();
  const bool was_over = last != nullptr && last->number == run->number && is_over(last->state);
  if (!was_over) runs_with(to_string(run->state)).Increment();
}

}  // namespace

Result<ExperimentBook::Opened> ExperimentBook::open(const std::string& directory,
                                                    const ReadExperiment& read, WallTime now) {
  Opened opened{DurableFile{directory + "/experiments.jsonl"}};
  ExperimentFile& contents = opened.contents;
  const auto text = opened.file.load(contents);
  if (!text) return text.error();
  if (text->empty()) return opened;
  contents = read_experiment_file(*text, read);
  for (auto& experiment : contents.experiments)
    recover(experiment, contents.corrupt_lines > 0, now);
  drop_ended(contents.experiments, kEndedKept, has_ended);
  opened.file.renew(text_of(contents.experiments), contents);
  return opened;
}

ExperimentBook::ExperimentBook(Opened opened, const ChaosClock& clock, EventFeed& feed, Logger log,
                               milliseconds disk_wait)
    : clock_(clock),
      feed_(feed),
      log_(std::move(log)),
      file_(std::move(opened.file), log_, disk_wait,
            metrics::counter("faultline_chaosd_experiment_failures_total")),
      entries_(std::move(opened.contents.experiments)) {
  // Each outcome is served as 0 before its first run, so that an alert sees that run.
  runs_with("missed");
  for (const auto state : kNames<ExperimentState>) {
    if (is_over(*parse_enum<ExperimentState>(state))) runs_with(state);
  }
  log_damage(opened.contents, "experiments.jsonl", log_);
  for (const auto& experiment : entries_) {
    if (experiment.is_open() || !experiment.reason.empty()) publish(experiment);
  }
}

Experiment* ExperimentBook::entry_of(const std::string& id) {
  const auto entry = std::ranges::find(entries_, id, &Experiment::id);
  return entry == entries_.end() ? nullptr : &*entry;
}

Status ExperimentBook::append(const std::string& lines, const std::string& point,
                              std::unique_lock<std::mutex>* released) {
  fault_point("before:experiment:" + point);
  auto written = released != nullptr ? file_.append_first(lines, *released) : file_.append(lines);
  fault_point("after:experiment:" + point);
  return written;
}

Status ExperimentBook::add(const Experiment& experiment) {
  std::unique_lock lock(mutex_);
  const auto open = static_cast<std::size_t>(std::ranges::count_if(entries_, &Experiment::is_open));
  if (open >= kOpenMax) {
    return Error{ErrorCode::conflict,
                 std::to_string(open) + " experiments are active; stop some first"};
  }
  const auto lines = line_of_order(experiment) + line_of_state(experiment, nullptr);
  if (auto written = append(lines, point_of(experiment), &lock); !written) {
    return Error{ErrorCode::unavailable,
                 "nothing was done, because the experiment could not be recorded first: " +
                     written.error().message};
  }
  entries_.push_back(experiment);
  publish(experiment);
  clean_up();
  version_ += 1;
  changed_.notify_all();
  return kDone;
}

Status ExperimentBook::put(const Experiment& experiment) {
  std::unique_lock lock(mutex_);
  Experiment* entry = entry_of(experiment.id);
  if (entry == nullptr || !entry->is_open()) {
    return Error{ErrorCode::conflict, "the experiment has ended"};
  }
  Experiment next = experiment;
  next.wanted = entry->wanted;
  next.stop_reason = entry->stop_reason;
  const ExperimentRun* const run = next.last_run();
  const bool begins = next.current() != nullptr && entry->current() == nullptr;
  if (begins && !next.wanted) return Error{ErrorCode::conflict, next.stop_reason};
  const auto written = append(line_of_state(next, run), point_of(next), begins ? &lock : nullptr);
  if (begins && !written) return written;
  entry = entry_of(experiment.id);
  if (begins && (entry == nullptr || !entry->wanted)) {
    file_.replace(text_of(entries_));
    return Error{ErrorCode::conflict, "it was stopped while its run was being recorded"};
  }
  const bool news =
      next.state != entry->state || next.reason != entry->reason ||
      next.runs_total != entry->runs_total ||
      (run != nullptr && !entry->runs.empty() && run->step != entry->runs.back().step);
  count(*entry, next);
  next.client = entry->client;
  *entry = std::move(next);
  if (news) publish(*entry);
  clean_up();
  return kDone;
}

Result<Experiment> ExperimentBook::want_off(const std::string& id, const std::string& reason) {
  const std::lock_guard lock(mutex_);
  Experiment* const entry = entry_of(id);
  if (entry == nullptr) return Error{ErrorCode::not_found, "unknown experiment " + id};
  if (!entry->wanted || !entry->is_open()) return *entry;
  entry->wanted = false;
  entry->stop_reason = reason;
  if (entry->current() == nullptr) settle(*entry, clock_.now().wall);
  const auto written = append(line_of_state(*entry, entry->last_run()), "off");
  publish(*entry);
  version_ += 1;
  changed_.notify_all();
  if (written) return *entry;
  return Error{ErrorCode::unavailable,
               "it is stopped, but only until chaosd restarts: " + written.error().message};
}

Result<Experiment> ExperimentBook::hear(const std::string& id, const api::Heartbeat& heartbeat) {
  const std::lock_guard lock(mutex_);
  Experiment* const entry = entry_of(id);
  if (entry == nullptr) return Error{ErrorCode::not_found, "unknown experiment " + id};
  if (!entry->spec.client)
    return Error{ErrorCode::conflict, "the experiment " + id + " was created without a client"};
  const auto declared = entry->spec.client->checks.value_or(std::vector<RunCheck>{});
  if (heartbeat.checks &&
      !std::ranges::equal(*heartbeat.checks, declared, {}, &RunCheck::name, &RunCheck::name)) {
    return Error{ErrorCode::invalid, "checks must be those that the experiment has declared",
                 "/checks"};
  }
  entry->client.heard_at = clock_.now().steady;
  // The first results stay, so that a late or repeated call changes nothing.
  if (!heartbeat.checks || entry->client.checks) return *entry;
  entry->client.checks = heartbeat.checks;
  give_up_on(entry->client.checks);
  publish(*entry);
  return *entry;
}

std::optional<Experiment> ExperimentBook::find(const std::string& id) const {
  const std::lock_guard lock(mutex_);
  const auto entry = std::ranges::find(entries_, id, &Experiment::id);
  return entry == entries_.end() ? std::nullopt : std::optional{*entry};
}

std::vector<Experiment> ExperimentBook::all() const {
  const std::lock_guard lock(mutex_);
  return entries_;
}

std::vector<Experiment> ExperimentBook::open_ones() const {
  const std::lock_guard lock(mutex_);
  std::vector<Experiment> open;
  std::ranges::copy_if(entries_, std::back_inserter(open), &Experiment::is_open);
  return open;
}

ExperimentStats ExperimentBook::stats() const {
  const std::lock_guard lock(mutex_);
  ExperimentStats stats;
  for (const auto& entry : entries_) {
    stats.by_state[entry.state] += 1;
    const auto& next = entry.next_run_at;
    if (next && entry.spec.schedule && (!stats.next_run_at || *next < *stats.next_run_at)) {
      stats.next_run_at = next;
    }
  }
  return stats;
}

void ExperimentBook::wait(const std::stop_token& stop, milliseconds patience) {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, stop, patience, [&] { return version_ != seen_version_; });
  seen_version_ = version_;
}

void ExperimentBook::publish(const Experiment& experiment) {
  log_.info("experiment", {{"experiment", experiment.id},
                           {"name", cut_for_log(experiment.spec.name)},
                           {"state", to_string(experiment.state)},
                           {"reason", experiment.reason}});
  ChaosEvent event;
  event.at = clock_.now().wall;
  event.kind = ChaosEvent::Kind::experiment_state;
  event.state = to_string(experiment.state);
  event.sentence = describe(experiment);
  event.experiment_id = experiment.id;
  feed_.publish(std::move(event));
}

void ExperimentBook::clean_up() {
  drop_ended(entries_, kEndedKept, has_ended);
  if (file_.wants_compaction()) file_.replace(text_of(entries_));
}

}  // namespace faultline::chaos
