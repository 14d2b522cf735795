#include "exporter/websocket/outbox.hpp"

#include <algorithm>
#include <utility>

#include "common/base/result.hpp"

namespace faultline::stream {

bool Outbox::offer(const Publication& publication) {
  if (closing_) return true;
  if (protocol_ == Protocol::bare) {
    if (publication.seq() != seq_) offer_whole(publication);
    return true;
  }
  for (const Frame& event : publication.events()) {
    if (!offer_news(event)) return false;
  }
  if (publication.seq() == seq_) return true;  // It asked again while this was going round.
  const bool delta_fits = publication.delta() && !is_waiting(Kind::picture);
  put(Kind::picture, delta_fits ? publication.delta() : publication.whole());
  seq_ = publication.seq();
  return true;
}

void Outbox::offer_whole(const Publication& publication) {
  if (closing_) return;
  const bool bare = protocol_ == Protocol::bare;
  put(Kind::picture, bare ? publication.bare() : publication.whole());
  seq_ = publication.seq();
}

void Outbox::offer_change(const RangesNews& ranges) {
  if (closing_) return;
  put(Kind::ranges, is_waiting(Kind::ranges) ? ranges.whole() : ranges.change());
}

void Outbox::offer_whole(const RangesNews& ranges) {
  if (!closing_) put(Kind::ranges, ranges.whole());
}

bool Outbox::offer_news(Frame frame) {
  if (closing_) return true;
  const auto news = std::count_if(items_.begin(), items_.end(),
                                  [](const Item& item) { return item.kind == Kind::news; });
  if (static_cast<std::size_t>(news) >= events_max_) return false;
  items_.push_back({std::move(frame), Kind::news});
  return true;
}

void Outbox::close_with(Frame last) {
  const std::size_t begun = offset_ > 0 ? 1 : 0;
  items_.resize(std::min(items_.size(), begun));
  items_.push_back({std::move(last), Kind::news});
  closing_ = true;
}

std::string_view Outbox::unsent() const {
  FAULTLINE_ENSURE(!items_.empty(), "the caller asks empty() first");
  return std::string_view{*items_.front().frame}.substr(offset_);
}

bool Outbox::sent(std::size_t bytes) {
  FAULTLINE_ENSURE(bytes <= unsent().size(), "the kernel takes no more than it was given");
  offset_ += bytes;
  if (offset_ < items_.front().frame->size()) return false;
  items_.erase(items_.begin());
  offset_ = 0;
  stalled_since_.reset();
  return true;
}

void Outbox::stalled(SteadyTime now) {
  if (!stalled_since_) stalled_since_ = now;
}

bool Outbox::is_waiting(Kind kind) const {
  const auto begun = static_cast<std::ptrdiff_t>(offset_ > 0 ? 1 : 0);
  return std::any_of(items_.begin() + begun, items_.end(),
                     [&](const Item& item) { return item.kind == kind; });
}

void Outbox::put(Kind kind, const Frame& frame) {
  const auto begun = static_cast<std::ptrdiff_t>(offset_ > 0 ? 1 : 0);
  const auto stale = std::remove_if(items_.begin() + begun, items_.end(),
                                    [&](const Item& item) { return item.kind == kind; });
  items_.erase(stale, items_.end());
  items_.push_back({frame, kind});
}

}  // namespace faultline::stream
