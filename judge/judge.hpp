#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/cluster/states.hpp"
#include "common/report/formats.hpp"

namespace faultline::judge {

/// Turns snapshots and events into judgements and reports. The same input gives the same results,
/// live or from a recording. Any thread may call it, and a call waits only for other calls.
class Judge {
 public:
  Judge();
  ~Judge();
  Judge(const Judge&) = delete;
  Judge& operator=(const Judge&) = delete;
  Judge(Judge&&) = delete;
  Judge& operator=(Judge&&) = delete;

  /// Judges the next snapshot: writes its `judgement` and the `status` of its nodes.
  void see(ClusterSnapshot& snapshot);
  /// Records an event. Call it after `see` for the event's snapshot.
  void hear(const ClusterEvent& event);
  /// Notes that a line of the recording could not be read.
  void miss();
  /// Keeps what is seen from now on for `continue_from`. Until then, no report is final.
  void expect_past();
  /// Goes on as if it had seen first what `past` has seen, which is of no use afterwards.
  void continue_from(Judge& past);

  /// Lists the reports that are in progress or have not been taken yet, oldest first.
  [[nodiscard]] std::vector<report::Entry> entries() const;
  /// Returns the report among `entries()` of a fault ("f-17"), run ("e-3.1") or failure ("i-…").
  [[nodiscard]] std::optional<report::Report> report(std::string_view id) const;
  /// Returns when the oldest incident among `entries()` began, or nothing if there is none.
  [[nodiscard]] std::optional<WallTime> oldest_start() const;
  /// Removes and returns the reports that are final.
  [[nodiscard]] std::vector<report::Report> take_closed();

 private:
  class State;
  mutable std::mutex mutex_;
  std::unique_ptr<State> state_;
  using News = std::variant<ClusterSnapshot, ClusterEvent>;
  std::optional<std::vector<News>> since_start_;  ///< Only while the past is expected.
};

}  // namespace faultline::judge
