#include "exporter/reports/reports.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/report/formats.hpp"
#include "common/wire/snapshot_read.hpp"
#include "judge/incidents/window.hpp"
#include "judge/recorded.hpp"

namespace faultline::reports {

using std::chrono::seconds;

Reports::Reports(recorder::Recorder& recorder, judge::Judge& judge, const std::string& dir,
                 WallTime now, Logger log)
    : recorder_(recorder),
      judge_(judge),
      log_(log),
      shelf_(dir.empty() ? "" : dir + "/reports", std::move(log)) {
  if (!dir.empty()) recall(now);
}

void Reports::recall(WallTime now) {
  recording::Replay last;
  if (const auto lines = recorder_.read({now, now})) {
    recording::each_line(*lines,
                         [&](std::string_view line) { static_cast<void>(last.feed(line)); });
  }
  const auto incident = wire::read_snapshot(last.snapshot()).judgement.incident;
  WallTime from = now - judge::kLimit;
  if (incident && incident->has_report &&
      (incident->closed_at > from || !shelf_.find(incident->id))) {
    from = std::min(from, incident->started_at);
  }
  // Hours of a large cluster are too much to read whole. What is left out counts as not seen.
  for (const auto step : {seconds{0}, seconds{1}, seconds{10}, seconds{60}}) {
    const auto lines = recorder_.read({from - judge::kBefore, now, step});
    if (!lines) continue;
    judge::read_into(judge_, judge::lines_of(*lines));
    return;
  }
}

void Reports::collect() {
  const std::lock_guard lock(mutex_);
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
    // One that an earlier exporter has finished is never made again from less.
    if (!shelf_.find(report.id)) {
      shelf_.add(report);
      log_->info("report finished id={} state={} title='{}'", report.id, to_string(report.state),
                 report.title);
    }
    lock.lock();
    finished_.erase(finished_.begin());
  }
}

std::vector<report::Entry> Reports::unshelved() const {
  const std::lock_guard lock(mutex_);
  auto all = judge_.entries();
  for (const auto& finished : finished_) all.push_back(report::entry_of(finished));
  return all;
}

std::optional<report::Report> Reports::find_unshelved(std::string_view id) const {
  const std::lock_guard lock(mutex_);
  for (const auto& finished : finished_) {
    if (report::is_about(finished, id)) return finished;
  }
  return judge_.report(id);
}

std::vector<report::Entry> Reports::entries() {
  const auto others = unshelved();
  auto all = shelf_.entries();
  for (const auto& other : others) {
    if (std::ranges::find(all, other.id, &report::Entry::id) == all.end()) all.push_back(other);
  }
  std::stable_sort(all.begin(), all.end(),
                   [](const auto& a, const auto& b) { return a.started_at > b.started_at; });
  return all;
}

Result<report::Report> Reports::find(std::string_view id) {
  auto other = find_unshelved(id);  // First: it may move to the shelf meanwhile.
  if (auto shelved = shelf_.find(id)) return std::move(*shelved);
  if (other) return std::move(*other);
  return Error{ErrorCode::not_found,
               "there is no report " + std::string{id} + "; /api/v1/reports lists all", "id"};
}

std::string Reports::recording_of(const report::Report& report) {
  auto lines = recorder_.read(report::replay_window(report));
  return lines ? std::move(lines).value() : "";
}

}  // namespace faultline::reports
