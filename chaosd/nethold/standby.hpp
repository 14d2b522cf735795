#pragma once

// Limits of I/O stay when their helper is killed. On the Engine's own disk they can then hold up
// the new container that would lift them. So a second helper, the standby, runs from before they
// are set. Each of the two lifts the limits when the other one is gone.

#include <chrono>
#include <cstdint>
#include <string>

#include "chaosd/runtime/limits.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline::nethold {

/// Shows to the other helper of a cgroup that this one is alive, without the Engine or a disk. It
/// is a lock on one byte of a file of the cgroup, which the kernel frees when the process ends.
class Presence {
 public:
  enum class Role : std::uint8_t { holder, standby };

  [[nodiscard]] static Result<Presence> create(const std::string& cgroup, Role role);
  /// Returns whether a helper with the other role is there.
  [[nodiscard]] bool sees_other() const;

 private:
  Presence(Descriptor file, Role role) : file_(std::move(file)), role_(role) {}

  Descriptor file_;
  Role role_;
};

/// Lifts the limits that a holder leaves behind. One thread calls it.
class Standby {
 public:
  /// A holder that has not come after this time is no longer awaited.
  static constexpr std::chrono::seconds kHolderComesWithin{30};

  [[nodiscard]] static Result<Standby> create(chaos::DiskThrottle throttle, std::string cgroup);

  /// Lifts the limits if no holder is there. Returns whether the standby is still needed, `age`
  /// after its start.
  [[nodiscard]] bool step(std::chrono::milliseconds age);
  /// Calls step() until the standby is no longer needed, SIGTERM or SIGINT comes, or the holder has
  /// outlived the fault's `deadline`. Then it lifts the limits. The signals must be blocked.
  [[nodiscard]] Status run(std::chrono::milliseconds deadline);

 private:
  Standby(chaos::DiskThrottle throttle, std::string cgroup, Presence presence)
      : throttle_(std::move(throttle)),
        cgroup_(std::move(cgroup)),
        presence_(std::move(presence)) {}

  chaos::DiskThrottle throttle_;
  std::string cgroup_;
  Presence presence_;
  bool holder_came_ = false;
};

}  // namespace faultline::nethold
