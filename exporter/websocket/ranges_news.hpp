#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "common/wire/frame_json.hpp"
#include "exporter/observe/basis/ranges.hpp"
#include "exporter/websocket/frame.hpp"

namespace faultline::stream {

/// The ranges as frames: all of them, and what has changed last. Each frame is encoded once,
/// whatever the number of clients. The server's thread.
class RangesNews {
 public:
  static constexpr milliseconds kAgesEvery{30'000};  ///< If only the times of reading have changed.

  /// At most one frame in `every`.
  explicit RangesNews(milliseconds every) : every_(every) {}

  /// What the ranges are listed from; each may be null.
  struct Basis {
    std::shared_ptr<const observe::ImpactBasis> cluster;
    sources::RangeLeasesPtr leases;
  };
  /// True if there is a new `change` for clients. `head` is for the frames.
  [[nodiscard]] bool update(Basis basis, wire::FrameHead head, WallTime at, SteadyTime now);

  /// More than times has changed in the last update.
  [[nodiscard]] bool moved() const { return moved_; }
  /// The number of ranges is known, and small enough to ask for their leaseholders.
  [[nodiscard]] bool may_read_leases() const { return may_read_leases_; }
  /// As of the last update; empty unless `may_read_leases`.
  [[nodiscard]] const std::vector<RangeView>& listed() const { return listed_; }

  /// Whether the ranges were ever listed.
  [[nodiscard]] bool known() const { return !ranges_.is_null(); }
  [[nodiscard]] const Frame& whole() const;
  /// Turns what `whole` was before the last update into what it is now.
  [[nodiscard]] const Frame& change() const { return change_; }

 private:
  const milliseconds every_;
  Basis basis_;
  wire::FrameHead head_;
  std::optional<observe::Fact> doubt_;  ///< What makes the basis uncertain; depends on the time.
  nlohmann::json ranges_;
  std::vector<RangeView> listed_;
  std::optional<SteadyTime> updated_at_;
  bool moved_ = false;
  bool may_read_leases_ = false;
  Frame change_;
  mutable Frame whole_;  ///< Made on first use.
};

}  // namespace faultline::stream
