#include "judge/incidents/incidents.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace faultline::judge {

namespace {

bool has_new_trouble(const Sample& before, const Sample& sample) {
  const auto is_new = [&](const auto& node) { return !before.gone.contains(node.first); };
  return std::ranges::any_of(sample.gone, is_new) || has_more_ranges_hit(before, sample);
}

}  // namespace

void Incidents::join(IncidentTracker& current, Incident news, const Recent& recent,
                     const std::vector<NodeView>& nodes) {
  Incident& incident = current.incident();
  const Sample& last = recent.back();
  for (auto& fault : news.faults) {
    // No fault begins before its run, unless chaosd's clock was set back meanwhile.
    if (!fault.experiment || incident.runs.empty()) continue;
    if (fault.created_at >= incident.runs.front().started_at) continue;
    news.started_at = last.at;
    fault = starting_at(fault, last.at);
    if (fault.ended_at) fault.ended_at = news.started_at;
  }
  // The report counts from the first fault, unless that would hide earlier trouble in the run.
  const bool was_blind =
      last.ledger && news.started_at - std::max(last.at, incident.started_at) >= kStoodStill;
  const bool begins_anew =
      incident.faults.empty() && !news.faults.empty() && !was_blind && !current.has_findings();
  incident.faults.append_range(news.faults);
  incident.runs.append_range(news.runs);
  if (!begins_anew) return;
  incident.started_at = news.started_at;
  current = IncidentTracker{incident, recent, nodes};
}

void Incidents::take(Incident news, const Recent& recent, const std::vector<NodeView>& nodes) {
  const WallTime now = recent.back().at;
  auto* current = open();
  if (current != nullptr && current->incident().is_planned()) {
    const auto ended = current->incident().ended_at();
    if (!ended || news.started_at <= *ended) {
      before_trouble_.clear();
      return join(*current, std::move(news), recent, nodes);
    }
  } else if (current != nullptr && news.faults.empty() && news.runs.front().state == "refused") {
    // A failure is often why a scheduled run is refused, so that must not end its report.
    trackers.emplace(trackers.end() - 1, std::move(news), recent, nodes)
        ->interrupt(now, Ending::failure_went_on);
    return;
  }
  if (current != nullptr) {
    const Incident& incident = current->incident();
    const bool is_its_effect = !incident.is_planned() && !news.faults.empty() &&
                               news.started_at <= incident.started_at &&
                               incident.started_at >= recent.front().at;
    const WallTime at = news.faults.empty() ? now : news.started_at;
    // What was seen since the next fault began is no figure of this incident.
    const auto before = std::ranges::lower_bound(before_trouble_, at, {}, &Copy::at);
    if (before != before_trouble_.end()) *current = std::move(before->tracker);
    current->interrupt(at, Ending::next_fault);
    if (is_its_effect) trackers.pop_back();
  }
  before_trouble_.clear();
  may_recur_.reset();
  trackers.emplace_back(std::move(news), recent, nodes);
}

void Incidents::take_failure(WallTime since, const Recent& recent,
                             const std::vector<NodeView>& nodes) {
  const Sample& now = recent.back();
  const auto is_gone = [&](const auto& node) { return now.gone.contains(node.first); };
  // An isolation can show before its node does, so only other nodes prove another incident.
  if (!now.missed.empty() && std::ranges::none_of(failed_, is_gone)) may_recur_.reset();
  if (!may_recur_) {
    trackers.emplace_back(Incident{{}, {}, since}, recent, nodes);
    return;
  }
  // Its own tracker may still wait for the probe.
  const auto id = may_recur_->tracker.incident().id();
  std::erase_if(trackers, [&](const IncidentTracker& one) { return one.incident().id() == id; });
  trackers.emplace_back(may_recur_->tracker).keep_open(false);
}

void Incidents::add(const Sample& before, const Sample& sample,
                    const std::vector<NodeView>& nodes) {
  const auto* current = open();
  std::erase_if(before_trouble_, [&](const Copy& one) {
    return current == nullptr || sample.at - one.at > kHeardLate;
  });
  if (current != nullptr && current->incident().ended_at() && has_new_trouble(before, sample))
    before_trouble_.push_back({*current, sample.at});
  if (current != nullptr && !current->incident().is_planned()) {
    if (!may_recur_ && current->has_healed())
      may_recur_.emplace(*current, sample.at).tracker.keep_open(true);
    if (may_recur_) may_recur_->at = sample.at;
    failed_ = current->failed_nodes();
  }
  for (auto& tracker : trackers) tracker.add(sample, nodes);
  if (!may_recur_) return;
  may_recur_->tracker.add(sample, nodes);
  if (sample.at - may_recur_->at > kFlapsWithin || !may_recur_->tracker.is_open())
    may_recur_.reset();
}

void Incidents::add(const report::Event& event) {
  if (auto* current = open()) current->add(event);
  if (may_recur_) may_recur_->tracker.add(event);
}

void Incidents::leave_cluster() {
  for (auto& tracker : trackers) {
    if (!tracker.incident().is_planned()) tracker.abandon(Ending::other_cluster);
  }
  before_trouble_.clear();
  may_recur_.reset();
}

std::optional<WallTime> Incidents::oldest_start() const {
  std::optional<WallTime> oldest;
  if (may_recur_) oldest = may_recur_->tracker.incident().started_at;
  for (const auto& one : trackers)
    oldest = std::min(oldest.value_or(WallTime::max()), one.incident().started_at);
  return oldest;
}

std::vector<report::Report> Incidents::take_closed() {
  std::vector<report::Report> closed;
  // Reports stay in order: a tracker that has closed waits for the trackers before it.
  for (; !trackers.empty() && trackers.front().is_closed(); trackers.pop_front())
    closed.append_range(trackers.front().reports() | std::views::as_rvalue);
  return closed;
}

}  // namespace faultline::judge
