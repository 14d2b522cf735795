#include "chaosd/runtime/engine_disk.hpp"

#include <array>
#include <cstdint>
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

/// A limit of writes, and the unfinished writes of a busy node in the unit of that limit.
struct WriteLimit {
  IoLimit which;
  const char* parameter;
  std::int64_t unit;     ///< What one of the parameter is in the cgroup.
  std::int64_t backlog;  ///< In units.
};

/// CockroachDB's storage engine leaves up to about 2 MB of each file unwritten, and a busy node
/// writes a flush and a compaction at once. We count 16 kB for one write.
constexpr std::array kWriteLimits{WriteLimit{IoLimit::write_bytes, "write_kb_s", 1024, 4096},
                                  WriteLimit{IoLimit::write_ops, "iops", 1, 256}};
constexpr std::int64_t kUnnoticedWaitS = 1;  // Starting a container takes about as long anyway.
constexpr std::int64_t kUndoWaitMaxS = 64;

/// Returns what to use instead of the limits under which the backlog takes longer than `wait_s`,
/// such as "write_kb_s of 64 or more". Returns "" if there is no such limit.
std::string limits_within(std::int64_t wait_s, const DiskThrottle& throttle) {
  std::string advice;
  if (throttle.shared_with == DiskUser::nobody) return advice;
  for (const auto& limit : kWriteLimits) {
    const auto ours = throttle.ours[limit.which];
    const auto least = limit.backlog / wait_s;
    if (ours == throttle.before[limit.which] || ours >= least * limit.unit) continue;
    add_item(advice, " and ", limit.parameter);
    advice.append(" of ").append(std::to_string(least)).append(" or more");
  }
  return advice;
}

Error could_block_undo(const std::string& what, const std::string& instead) {
  return {ErrorCode::unsupported,
          "its store shares a disk with " + what +
              ", so the fault could hang the machine and block its own undo; use " + instead +
              ", or give the store a disk of its own, such as a file that you format with "
              "mkfs.ext4 and mount with -o loop"};
}

}  // namespace

std::string harm_to_engine(const DiskThrottle& throttle) {
  const auto harmless = limits_within(kUnnoticedWaitS, throttle);
  if (harmless.empty()) return {};
  const char* const waits = throttle.shared_with == DiskUser::engine
                                ? "starting or removing any container"
                                : "recording other faults";
  return "shares a disk with " + data_of(throttle.shared_with) + ", so " + waits +
         " may have to wait for its writes until the fault ends; " + harmless + " would avoid that";
}

Status check_undo_is_possible(const DiskThrottle& throttle) {
  const auto allowed = limits_within(kUndoWaitMaxS, throttle);
  if (allowed.empty()) return kDone;
  const auto what = data_of(throttle.shared_with);
  const bool stalls = throttle.ours[IoLimit::write_bytes] == kLeastIo;
  return stalls ? stall_could_block_undo(what) : could_block_undo(what, allowed);
}

Status check_shared_disk(const IoLimits& limits, const std::string& what) {
  const auto allowed = limits_within(kUndoWaitMaxS, {"", {}, limits, DiskUser::engine});
  return allowed.empty() ? Status{kDone} : could_block_undo(what, allowed);
}

Error stall_could_block_undo(const std::string& what) {
  const DiskThrottle stall{"", {}, {{0, kLeastIo, 0, 0}}, DiskUser::engine};
  return could_block_undo(what, "disk.slow with " + limits_within(kUndoWaitMaxS, stall));
}

}  // namespace faultline::chaos
