#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string_view>
#include <vector>

#include "common/cluster/event.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/report/formats.hpp"

namespace faultline::judge {

/// Says what snapshots mean. The same snapshots and events give the same judgements and reports,
/// live or from a recording. Any thread; no call waits for anything but another call.
class Judge {
 public:
  Judge();
  ~Judge();
  Judge(const Judge&) = delete;
  Judge& operator=(const Judge&) = delete;
  Judge(Judge&&) = delete;
  Judge& operator=(Judge&&) = delete;

  /// The next snapshot. Writes its `judgement` and the `status` of its nodes.
  void see(ClusterSnapshot& snapshot);
  /// An event, after its snapshot.
  void hear(const ClusterEvent& event);
  /// A line of the recording could not be read.
  void miss();

  /// The reports that go on or have not been taken, oldest first.
  [[nodiscard]] std::vector<report::Entry> entries() const;
  /// The one of those that has this fault ("f-17") or run ("e-3.1").
  [[nodiscard]] std::optional<report::Report> report(std::string_view id) const;
  /// Hands over those that will not change any more.
  [[nodiscard]] std::vector<report::Report> take_closed();

 private:
  class State;
  mutable std::mutex mutex_;
  std::unique_ptr<State> state_;
};

}  // namespace faultline::judge
