#include "exporter/websocket/outbox.hpp"

#include <algorithm>
#include <utility>

#include "common/base/result.hpp"

namespace faultline::stream {

bool Outbox::offer(const Publication& publication) {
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
  const bool bare = protocol_ == Protocol::bare;
  put(Kind::picture, bare ? publication.bare() : publication.whole());
  seq_ = publication.seq();
}

void Outbox::offer_change(const RangesNews& ranges) {
  put(Kind::ranges, is_waiting(Kind::ranges) ? ranges.whole() : ranges.change());
}

void Outbox::offer_whole(const RangesNews& ranges) { put(Kind::ranges, ranges.whole()); }

bool Outbox::offer_news(Frame frame) {
  const auto news = std::count_if(items_.begin(), items_.end(),
                                  [](const Item& item) { return item.kind == Kind::news; });
  if (static_cast<std::size_t>(news) >= events_max_) return false;
  items_.push_back({std::move(frame), Kind::news});
  return true;
}

Frame Outbox::take() {
  FAULTLINE_ENSURE(!items_.empty(), "the caller asks empty() first");
  Frame first = std::move(items_.front().frame);
  items_.erase(items_.begin());
  return first;
}

bool Outbox::is_waiting(Kind kind) const {
  return std::ranges::count(items_, kind, &Item::kind) > 0;
}

void Outbox::put(Kind kind, const Frame& frame) {
  std::erase_if(items_, [&](const Item& item) { return item.kind == kind; });
  items_.push_back({frame, kind});
}

}  // namespace faultline::stream
