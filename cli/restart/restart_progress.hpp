#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "cli/restart/restart_process.hpp"
#include "cli/restart/restart_tracker.hpp"

namespace faultline::cli {

/// Prints the progress of a rolling restart, without repeating a message.
class RestartProgress {
 public:
  /// `host` and `tracker` must outlive this object.
  RestartProgress(RestartHost& host, const RestartTracker& tracker)
      : host_(host), tracker_(tracker) {}

  /// Prints `news` with how far the run is, at most once per batch. An empty text prints nothing.
  void say(const std::string& news);
  /// Prints why the run waits, as say() does. Changes after a colon are printed only every 30 s.
  void wait_for(const std::string& reason);
  /// Prints a warning, at most once per run.
  void warn(const std::string& warning);
  /// Starts a batch and estimates the remaining time. `left` counts batches, including this one.
  void begin_batch(std::int64_t left);

 private:
  RestartHost& host_;
  const RestartTracker& tracker_;
  SteadyTime began_ = host_.now();
  std::optional<SteadyTime> first_batch_at_;
  std::optional<SteadyTime> expected_end_;
  std::set<std::string> said_;
  std::map<std::string, SteadyTime> quiet_until_;  ///< The key is a reason without its details.
  std::set<std::string> warned_;
};

}  // namespace faultline::cli
