#include "exporter/websocket/ranges_news.hpp"

#include <utility>

#include <nlohmann/json.hpp>

#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_diff.hpp"

namespace faultline::stream {

using nlohmann::json;

bool RangesNews::update(Basis basis, wire::FrameHead head, WallTime at, SteadyTime now) {
  moved_ = false;
  if (!basis.cluster || (updated_at_ && now - *updated_at_ < every_)) return false;
  auto doubt = observe::doubt_of_all(*basis.cluster, at);
  const bool is_same = basis_.cluster && basis_.leases == basis.leases && doubt_ == doubt &&
                       observe::same_ranges(*basis_.cluster, *basis.cluster);
  if (is_same) return false;
  auto listed = observe::list_ranges(basis.cluster.get(), basis.leases.get(), at);
  may_read_leases_ = listed.total && *listed.total <= sources::LeaseholdersPart::kRangesMax;
  json ranges = wire::to_json(listed);
  listed_ = may_read_leases_ ? std::move(listed.ranges) : std::vector<RangeView>{};
  basis_ = std::move(basis);
  doubt_ = std::move(doubt);
  moved_ = !wire::same_but_times(ranges_, ranges);
  if (!moved_ && updated_at_ && now - *updated_at_ < kAgesEvery) return false;
  head_ = std::move(head);
  updated_at_ = now;
  change_ = frame_of(wire::ranges_frame(head_, wire::diff_ranges(ranges_, ranges)));
  ranges_ = std::move(ranges);
  whole_.reset();
  return true;
}

const Frame& RangesNews::whole() const {
  if (!whole_) {
    whole_ = frame_of(wire::ranges_frame(head_, wire::diff_ranges(nullptr, ranges_)));
  }
  return whole_;
}

}  // namespace faultline::stream
