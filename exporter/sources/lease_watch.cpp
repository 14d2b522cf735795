#include "exporter/sources/lease_watch.hpp"

#include <algorithm>
#include <utility>

namespace faultline::sources {

RangeLeasesPtr LeaseWatch::latest(bool read) {
  const auto now = clock_.steady();
  const bool is_due = read && now >= due_ && now >= search_until_;
  // No answer means that the read is under way. A later call gets the result.
  if (auto answer = is_due ? desk_.ask(kEveryTable) : std::nullopt) {
    due_ = now + kAfterFailure;
    if (answer->part) {
      auto& part = *answer->part;
      due_ = now + std::max(kPauseLeast, part.ranges * kPerRange);
      follow_due_ = now + kFollowEvery;
      all_ = Reading{{std::move(part.holders), answer->at}, now};
      if (followed_ && followed_->leases.read_at < answer->at) followed_.reset();
      combine();
    }
  }
  for (auto* reading : {&all_, &followed_}) {
    if (!*reading || now - (*reading)->taken_at < kAgeMax) continue;
    reading->reset();
    combine();
  }
  return combined_;
}

void LeaseWatch::follow(const FollowedRanges& ranges) {
  const auto now = clock_.steady();
  if (ranges.unled.empty()) search_until_ = SteadyTime::min();
  if (!std::ranges::includes(unled_, ranges.unled)) {
    search_until_ = now + kSearchFor;
    follow_due_ = std::min(follow_due_, now + kSearchEvery);
  }
  unled_ = ranges.unled;
  if (ranges.all.empty() || now < follow_due_) return;
  if (!asked_at_) asked_at_ = now;
  auto answer = desk_.ask(ranges.all);
  if (!answer) return;
  if (answer->part) {
    followed_ = Reading{{std::move(answer->part->holders), answer->at}, now};
    combine();
  } else if (const auto code = answer->part.error().code;
             code == ErrorCode::forbidden || code == ErrorCode::unauthorized) {
    search_until_ = SteadyTime::min();
  }
  const auto pause = answer->part ? kFollowEvery : kAfterFailure;
  follow_due_ = now < search_until_ ? *asked_at_ + kSearchEvery : now + pause;
  asked_at_.reset();
}

void LeaseWatch::combine() {
  auto leases = all_ ? all_->leases : RangeLeases{};
  if (followed_) {
    for (const auto& [range, store] : followed_->leases.holders) leases.holders[range] = store;
  }
  combined_ = all_ || followed_ ? std::make_shared<const RangeLeases>(std::move(leases)) : nullptr;
}

}  // namespace faultline::sources
