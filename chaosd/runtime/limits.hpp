#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

/// A limit of memory from here on is none: a runtime may have no other way to lift one.
inline constexpr std::int64_t kBoundlessMemory = std::int64_t{1} << 62;

/// The limits of a target, as its runtime stores them, in bytes and microseconds. 0: no limit.
struct Limits {
  std::int64_t cpu_period_us = 0;
  std::int64_t cpu_quota_us = 0;
  std::int64_t nano_cpus = 0;  ///< The other form of the same limit; never both.
  std::int64_t memory = 0;
  std::int64_t memory_swap = 0;  ///< Memory and swap together; -1: no limit.
  bool operator==(const Limits&) const = default;
};

/// What the machine of a target has. 0: not known.
struct Machine {
  std::int64_t cpus = 0;
  std::int64_t memory = 0;  ///< Bytes.
};

/// As one word for the journal, and back: "100000/20000/0/67108864/-1".
[[nodiscard]] std::string to_text(const Limits& limits);
[[nodiscard]] Result<Limits> read_limits(const std::string& text);

/// Reads and changes the limits of running targets. One caller at a time.
/// Errors as of Runtime.
class LimitsControl {
 public:
  virtual ~LimitsControl() = default;
  [[nodiscard]] virtual Result<Limits> read(const std::string& id, Deadline deadline) = 0;
  /// Bytes of memory that the target uses now.
  [[nodiscard]] virtual Result<std::int64_t> memory_used(const std::string& id,
                                                         Deadline deadline) = 0;
  [[nodiscard]] virtual Result<Machine> machine_of(const std::string& id, Deadline deadline) = 0;
  // These set the CPU fields or the memory fields of `limits`; 0 lifts a limit.
  virtual Status set_cpu(const std::string& id, const Limits& limits, Deadline deadline) = 0;
  virtual Status set_memory(const std::string& id, const Limits& limits, Deadline deadline) = 0;
};

/// A file without a name that fills the disk of a target's store.
struct DiskFill {
  /// What the node can still write, in units of 1024 * 1024 bytes.
  std::int64_t leave_mb = 0;
  bool for_root = true;  ///< The node runs as root, for whom ext4 keeps a reserve.
  bool operator==(const DiskFill&) const = default;
};

/// What stays free on a disk that others use too, such as the Engine's own.
inline constexpr std::int64_t kSharedDiskFloorMb = 10 * 1024;

/// Returns the number of the device that a path is on, such as "8:1".
[[nodiscard]] Result<std::string> device_of(const std::string& path);

enum class IoLimit : std::uint8_t { read_bytes, write_bytes, read_ops, write_ops };
inline constexpr std::array kIoLimits{IoLimit::read_bytes, IoLimit::write_bytes, IoLimit::read_ops,
                                      IoLimit::write_ops};

/// What a container may do on one disk, per second: bytes and operations. 0 means no limit.
struct IoLimits {
  std::array<std::int64_t, kIoLimits.size()> per_second{};

  [[nodiscard]] std::int64_t operator[](IoLimit which) const {
    return per_second[static_cast<std::size_t>(which)];
  }
  std::int64_t& operator[](IoLimit which) { return per_second[static_cast<std::size_t>(which)]; }
  bool operator==(const IoLimits&) const = default;
};

/// The lowest limit: cgroup v2 refuses 0 and 1.
inline constexpr std::int64_t kLeastIo = 2;

/// Says which part that an undo needs keeps its data on the disk of a store.
enum class DiskUser : std::uint8_t { nobody, engine, journal };
/// Returns "the Engine's data" or "chaosd's journal".
[[nodiscard]] std::string data_of(DiskUser user);

/// Lower limits of a target on one disk, and those before.
struct DiskThrottle {
  std::string device;  ///< "8:0", the whole disk.
  IoLimits before;
  IoLimits ours;
  DiskUser shared_with = DiskUser::nobody;
  bool operator==(const DiskThrottle&) const = default;
};

/// As one word for the journal, labels and arguments, and back: "8:0,0/0/0/0,0/2/0/0". On a shared
/// disk, ",engine" or ",journal" follows.
[[nodiscard]] std::string to_text(const DiskThrottle& throttle);
[[nodiscard]] Result<DiskThrottle> read_throttle(std::string_view text);

}  // namespace faultline::chaos
