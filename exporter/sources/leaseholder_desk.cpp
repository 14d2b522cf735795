#include "exporter/sources/leaseholder_desk.hpp"

#include <algorithm>
#include <format>
#include <utility>
#include <variant>

namespace faultline::sources {

std::optional<LeaseholderDesk::Answer> LeaseholderDesk::ask(const LeaseSubject& subject) {
  const std::lock_guard lock(mutex_);
  const auto now = clock_.steady();
  if (!entries_.contains(subject) && entries_.size() >= kTablesMax) {
    // An answer that is not asked for now makes room.
    const auto idle =
        std::ranges::find_if(entries_, [](const auto& one) { return !one.second.asked_at; });
    if (idle == entries_.end()) {
      const auto why =
          std::format("as many as {} tables are being read; try again in a second", kTablesMax);
      return Answer{Error{ErrorCode::unavailable, why}, clock_.wall()};
    }
    entries_.erase(idle);
  }
  Entry& entry = entries_[subject];
  if (entry.read_at && now - *entry.read_at < kFresh) {
    if (std::holds_alternative<RangeIds>(subject)) entry.read_at.reset();
    return entry.answer;
  }
  if (!entry.asked_at) {
    entry.asked_at = now;
    if (is_started_ && !thread_.joinable()) {
      thread_ = std::jthread{[this](const std::stop_token& stop) { run(stop); }};
    }
    asked_.notify_one();
  }
  return std::nullopt;
}

LeaseholderDesk::Entries::iterator LeaseholderDesk::next() {
  const auto longest = std::ranges::min_element(entries_, {}, [](const auto& one) {
    return one.second.asked_at.value_or(SteadyTime::max());
  });
  return longest != entries_.end() && longest->second.asked_at ? longest : entries_.end();
}

bool LeaseholderDesk::step() {
  std::unique_lock lock(mutex_);
  const auto entry = next();
  if (entry == entries_.end()) return false;
  lock.unlock();  // The entry stays meanwhile, because it is asked for.
  auto part = read_(entry->first, clock_.steady() + kBudget);
  lock.lock();
  entry->second = {.read_at = clock_.steady(), .answer = Answer{std::move(part), clock_.wall()}};
  return true;
}

void LeaseholderDesk::start() {
  const std::lock_guard lock(mutex_);
  is_started_ = true;
}

void LeaseholderDesk::request_stop() {
  const std::lock_guard lock(mutex_);
  is_started_ = false;
  thread_.request_stop();
}

void LeaseholderDesk::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    if (step()) continue;
    std::unique_lock lock(mutex_);
    asked_.wait(lock, stop, [this] { return next() != entries_.end(); });
  }
}

}  // namespace faultline::sources
