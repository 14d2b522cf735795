#pragma once

#include <mutex>
#include <string>

#include "chaosd/runtime/chaos_clock.hpp"
#include "common/api/chaos_status.hpp"
#include "common/base/io_queue.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

using LeverState = api::Lever;

/// The safety lever: while it is engaged, no new fault is accepted. Survives a restart, in
/// `state-dir/lever.json`; if that cannot be read, the lever counts as engaged. Any thread.
class Lever {
 public:
  /// `clock` outlives this.
  Lever(const std::string& directory, const ChaosClock& clock)
      : path_(directory + "/lever.json"), clock_(clock), state_(read(path_, clock.now().wall)) {}

  [[nodiscard]] LeverState state() const;
  /// On disk before it returns. `unavailable`: it cannot be written. Then it is engaged all the
  /// same, until chaosd ends, but not released. `on_engaged` is called before the disk is awaited.
  Status set(
      bool engaged, const std::string& reason, const std::function<void()>& on_engaged = [] {});

 private:
  [[nodiscard]] static LeverState read(const std::string& path, WallTime now);
  IoQueue::Pending save(const LeverState& state);

  const std::string path_;
  const ChaosClock& clock_;
  mutable std::mutex mutex_;  // Guards the next two, and the order of writes.
  LeverState state_;
  std::int64_t calls_ = 0;
  IoQueue disk_;
};

}  // namespace faultline::chaos
