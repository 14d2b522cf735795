#include "exporter/websocket/publication.hpp"

#include <utility>

#include "common/wire/frame_json.hpp"
#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_diff.hpp"

namespace faultline::stream {

Publication::Publication(SnapshotPtr snapshot, const std::vector<ClusterEvent>& events,
                         const Publication* before)
    : snapshot_(std::move(snapshot)) {
  const wire::FrameHead head{snapshot_->boot, seq()};
  for (const ClusterEvent& event : events) {
    events_.push_back(frame_of(wire::event_frame(head, event)));
  }
  if (before == nullptr || before->snapshot_->boot != snapshot_->boot) return;
  static_cast<void>(before->json());
  json_ = std::exchange(before->json_, std::nullopt);  // It can make it again.
  const std::string delta = wire::delta_frame(
      head, before->seq(), wire::update_snapshot(*json_, *before->snapshot_, *snapshot_));
  earlier_size_ = before->text_.empty() ? before->earlier_size_ : before->text_.size();
  const bool saves_half = delta.size() <= earlier_size_ / 2 || delta.size() <= text().size() / 2;
  if (saves_half) delta_ = frame_of(delta);
}

const Frame& Publication::whole() const {
  if (!whole_) {
    whole_ = frame_of(wire::snapshot_frame({snapshot_->boot, seq()}, text()));
  }
  return whole_;
}

const Frame& Publication::bare() const {
  if (!bare_) bare_ = frame_of(text());
  return bare_;
}

const nlohmann::json& Publication::json() const {
  if (!json_) json_ = wire::to_json(*snapshot_);
  return *json_;
}

const std::string& Publication::text() const {
  if (text_.empty()) text_ = wire::dump(json());
  return text_;
}

}  // namespace faultline::stream
