#include "exporter/sources/leaseholder_desk.hpp"

#include <algorithm>
#include <format>
#include <utility>
#include <variant>

namespace faultline::sources {

namespace {

std::string subject_key(const LeaseSubject& subject) {
  return std::visit([](const auto& one) { return in_sql(one); }, subject);
}

}  // namespace

std::optional<LeaseholderDesk::Answer> LeaseholderDesk::ask(const LeaseSubject& subject) {
  const std::lock_guard lock(mutex_);
  const auto name = subject_key(subject);
  const auto now = clock_.steady();
  auto found = entries_.find(name);
  if (found == entries_.end()) {
    if (entries_.size() >= kTablesMax) {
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
    found = entries_.emplace(name, Entry{subject, {}, {}, {}}).first;
  }
  Entry& entry = found->second;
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

LeaseholderDesk::Entry* LeaseholderDesk::next() {
  const auto longest = std::ranges::min_element(entries_, {}, [](const auto& one) {
    return one.second.asked_at.value_or(SteadyTime::max());
  });
  return longest != entries_.end() && longest->second.asked_at ? &longest->second : nullptr;
}

bool LeaseholderDesk::step() {
  LeaseSubject subject;
  {
    const std::lock_guard lock(mutex_);
    const Entry* const entry = next();
    if (entry == nullptr) return false;
    subject = entry->subject;
  }
  auto part = read_(subject, clock_.steady() + kBudget);
  const std::lock_guard lock(mutex_);
  // It is there still: one that is asked for is not forgotten.
  Entry& entry = entries_.at(subject_key(subject));
  entry.asked_at.reset();
  entry.read_at = clock_.steady();
  entry.answer = Answer{std::move(part), clock_.wall()};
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
    asked_.wait(lock, stop, [this] { return next() != nullptr; });
  }
}

}  // namespace faultline::sources
