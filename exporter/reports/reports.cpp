#include "exporter/reports/reports.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <ranges>
#include <utility>

#include "common/report/checks.hpp"
#include "common/report/formats.hpp"
#include "common/wire/frame_json.hpp"
#include "common/wire/snapshot_read.hpp"
#include "judge/incidents/window.hpp"
#include "judge/recorded.hpp"

namespace faultline::reports {

using std::chrono::seconds;

constexpr seconds kPastAwaitedMax{25};

namespace {

/// Returns the time of the first snapshot, or the latest possible time if there is none.
WallTime start_of(std::string_view lines) {
  const auto frame = wire::read_frame(lines.substr(0, lines.find('\n')));
  return frame ? frame->at.value_or(WallTime::max()) : WallTime::max();
}

}  // namespace

Reports::Reports(recorder::Recorder& recorder, judge::Judge& judge, const std::string& dir,
                 Logger log)
    : recorder_(recorder),
      judge_(judge),
      log_(log),
      shelf_(dir.empty() ? "" : dir + "/reports", std::move(log)) {}

Reports::Reports(recorder::Recorder& recorder, judge::Judge& judge, const std::string& dir,
                 WallTime now, Logger log)
    : Reports(recorder, judge, dir, std::move(log)) {
  if (dir.empty()) return;
  judge_.expect_past();
  std::packaged_task<void(std::stop_token)> task{[this, now](const std::stop_token& stop) {
    judge::Judge past;
    recall(past, recall_from(now), now, [&] { return stop.stop_requested(); });
    if (!stop.stop_requested()) judge_.continue_from(past);
  }};
  recalled_ = task.get_future().share();
  recalling_ = std::jthread{std::move(task)};
}

bool Reports::await_past(milliseconds longest) const {
  return !recalled_.valid() || recalled_.wait_for(longest) == std::future_status::ready;
}

std::optional<IncidentView> Reports::incident_at(WallTime now) {
  recording::Replay last;
  if (const auto lines = recorder_.read({now, now})) {
    recording::each_line(*lines,
                         [&](std::string_view line) { static_cast<void>(last.feed(line)); });
  }
  return wire::read_snapshot(last.snapshot()).judgement.incident;
}

bool Reports::is_shelved(const IncidentView& incident) {
  return !shelf_.lacks({.id = incident.id,
                        .title = incident.title,
                        .started_at = incident.started_at,
                        .ended_at = incident.healed_at ? incident.healed_at : incident.closed_at,
                        .unplanned = incident.unplanned});
}

WallTime Reports::recall_from(WallTime now) {
  const WallTime from = now - judge::kLimit;
  const auto incident = incident_at(now);
  const bool matters =
      incident && incident->has_report && (incident->closed_at > from || !is_shelved(*incident));
  return matters ? std::min(from, incident->started_at) : from;
}

void Reports::recall(judge::Judge& past, WallTime from, WallTime to,
                     const recording::IsAbandoned& is_abandoned) {
  // What is left out counts as not seen.
  const auto lines = read_thinned({from - judge::kBefore, to}, is_abandoned);
  judge::read_into(past, judge::lines_of(lines, is_abandoned));
}

std::string Reports::read_thinned(recording::Window window,
                                  const recording::IsAbandoned& is_abandoned) {
  for (const milliseconds step : {seconds{0}, seconds{1}, seconds{10}, seconds{60}}) {
    window.step = std::max(window.step, step);
    if (auto lines = recorder_.read(window, is_abandoned)) return std::move(lines).value();
  }
  return "";
}

void Reports::collect() {
  const std::lock_guard lock(mutex_);
  auto held = judge_.oldest_start();
  if (!finished_.empty()) held = finished_.front().started_at;
  recorder_.hold(held ? std::optional{*held - judge::kBefore} : std::nullopt);
  auto closed = judge_.take_closed();
  if (closed.empty()) return;
  std::move(closed.begin(), closed.end(), std::back_inserter(finished_));
  if (!thread_.joinable()) {
    thread_ = std::jthread{[this](const std::stop_token& stop) {
      constexpr seconds kTryAgain{5};
      for (bool last = false; !last;) {
        last = stop.stop_requested();
        shelve();
        wakeup_.wait(stop, shelf_.flush() ? SteadyTime::max()
                                          : std::chrono::steady_clock::now() + kTryAgain);
      }
    }};
  }
  wakeup_.ring();
}

void Reports::shelve() {
  std::unique_lock lock(mutex_);
  while (!finished_.empty()) {
    const auto report = finished_.front();
    lock.unlock();
    // The recorder gets a snapshot a moment after the judge.
    const auto deadline = std::chrono::steady_clock::now() + seconds{2};
    while (recorder_.newest() < report.closed_at && std::chrono::steady_clock::now() < deadline)
      wakeup_.wait({}, std::chrono::steady_clock::now() + milliseconds{10});
    if (const std::lock_guard shelving(shelving_); shelf_.lacks(entry_of(report))) {
      shelf_.add(report, recording_of(report));
      log_.info("report finished",
                {{"id", report.id}, {"state", to_string(report.state)}, {"title", report.title}});
    }
    lock.lock();
    finished_.erase(finished_.begin());
  }
}

std::vector<report::Entry> Reports::unshelved() const {
  const std::lock_guard lock(mutex_);
  std::vector all{std::from_range, finished_ | std::views::transform(report::entry_of)};
  all.append_range(judge_.entries());
  return all;
}

std::optional<report::Report> Reports::find_unshelved(std::string_view id) const {
  const std::lock_guard lock(mutex_);
  if (auto judged = judge_.report(id)) return judged;
  for (const auto& finished : finished_ | std::views::reverse) {
    if (report::is_about(finished, id)) return finished;
  }
  return std::nullopt;
}

std::vector<report::Entry> Reports::entries() {
  (void)await_past(kPastAwaitedMax);
  auto newer = unshelved();  // First: they may move to the shelf meanwhile.
  std::erase_if(newer, [&](const report::Entry& one) { return !shelf_.lacks(one); });
  auto all = shelf_.entries();
  for (const auto& one : newer) {
    std::erase_if(all, [&](const report::Entry& older) { return older.id == one.id; });
    all.push_back(one);
  }
  std::stable_sort(all.begin(), all.end(),
                   [](const auto& a, const auto& b) { return a.started_at > b.started_at; });
  return all;
}

Result<report::Report> Reports::find(std::string_view id) {
  if (!await_past(kPastAwaitedMax))
    return Error{ErrorCode::unavailable, "the exporter is still reading its recording; try again"};
  auto other = find_unshelved(id);  // First: it may move to the shelf meanwhile.
  if (other && shelf_.lacks(entry_of(*other))) return std::move(*other);
  if (auto shelved = shelf_.find(id)) return std::move(*shelved);
  if (other) return std::move(*other);
  return Error{ErrorCode::not_found,
               "there is no report " + std::string{id} + "; /api/v1/reports lists all", "id"};
}

Result<report::Entry> Reports::add_checks(std::string_view id, std::vector<report::Check> checks) {
  const std::lock_guard shelving(shelving_);
  auto report = find(id);
  if (!report) return report.error();
  if (!report->experiment || !report->closed_at)
    return Error{ErrorCode::conflict, "only the finished report of a run takes checks"};
  if (!report->checks) {
    report::add_checks(*report, std::move(checks));
    shelf_.add(*report, recording_of(*report));
    wakeup_.ring();  // If the disk has failed, the thread tries again.
  }
  return report::entry_of(*report);
}

std::string Reports::recording_of(const report::Report& report,
                                  const recording::IsAbandoned& is_abandoned) {
  auto stored = shelf_.replay(report.id);
  if (!stored.empty() && !shelf_.lacks(entry_of(report))) return stored;
  auto lines = read_thinned(report::replay_window(report), is_abandoned);
  // A replay without its beginning would show other figures than the report.
  return start_of(lines) <= report.from + seconds{1} ? std::move(lines) : std::move(stored);
}

Result<std::string> Reports::read_recording(const recording::Window& window,
                                            const recording::IsAbandoned& is_abandoned) {
  auto recent = recorder_.read(window, is_abandoned);
  if (!recent || start_of(*recent) <= window.from) return recent;
  recording::Window rest = window;
  rest.to = std::min(window.to, start_of(*recent) - milliseconds{1});
  std::string lines;
  const auto replays = shelf_.replays_in(rest.from, rest.to);
  for (auto one = replays.begin(); one != replays.end() && !is_abandoned(); ++one) {
    const auto& [whole, id] = *one;
    // Replays overlap, and the later one is preferred.
    const bool is_replaced = one + 1 != replays.end() && (one + 1)->first.from <= rest.from;
    if (is_replaced || (!lines.empty() && rest.from >= std::min(whole.to, rest.to))) continue;
    recording::Cutter cutter{rest};
    recording::each_line(shelf_.replay(id), [&](std::string_view line) { cutter.feed(line); });
    lines += cutter.finish();
    rest.from = whole.to;
    if (lines.size() + recent->size() > recorder::Recorder::kAnswerMax)
      return recorder::Recorder::too_large();
  }
  return lines.empty() ? std::move(recent).value() : lines + *recent;
}

Status Reports::close_folder(const std::string& dir, WallTime now, const Logger& log,
                             const recording::IsAbandoned& is_abandoned) {
  std::error_code error;
  if (!std::filesystem::exists(dir, error)) return kDone;
  const auto recorder = recorder::Recorder::create({.dir = dir}, log);
  if (!recorder) return recorder.error();
  judge::Judge judge;
  Reports reports{**recorder, judge, dir, log};
  if (const auto last = reports.incident_at(now); last && !reports.is_shelved(*last))
    reports.recall(judge, last->started_at, now, is_abandoned);
  if (is_abandoned()) return Error{ErrorCode::unavailable, "interrupted"};
  for (const auto& entry : judge.entries()) {
    auto report = judge.report(entry.id);
    if (!report || !reports.shelf_.lacks(entry)) continue;
    if (!report->closed_at) {
      report::mark_interrupted(*report);
      report->state = report::State::incomplete;
      report->reason = "Faultline was stopped before the report was complete";
      report->unseen.push_back({report->to, report->to, UnseenPart::everything, report->reason});
    }
    reports.shelf_.add(*report, reports.recording_of(*report));
  }
  for (const auto& file : std::filesystem::directory_iterator(dir, error)) {
    if (file.path().string().ends_with(".ndjson.gz")) std::filesystem::remove(file.path(), error);
  }
  return kDone;
}

}  // namespace faultline::reports
