#pragma once

#include <mutex>
#include <string>

#include "chaosd/runtime/chaos_clock.hpp"
#include "common/api/chaos_status.hpp"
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
  /// same, until chaosd ends, but not released.
  Status set(bool engaged, const std::string& reason);

 private:
  [[nodiscard]] static LeverState read(const std::string& path, WallTime now);

  const std::string path_;
  const ChaosClock& clock_;
  mutable std::mutex mutex_;  // Guards state_; held while it is written, which is rare.
  LeverState state_;
};

}  // namespace faultline::chaos
