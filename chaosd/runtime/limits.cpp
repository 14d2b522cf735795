#include "chaosd/runtime/limits.hpp"

#include <cerrno>
#include <cstring>
#include <limits>

#include "chaosd/runtime/text.hpp"

#include <sys/stat.h>
#include <sys/sysmacros.h>

namespace faultline::chaos {

std::string to_text(const Limits& limits) {
  return joined<5>({limits.cpu_period_us, limits.cpu_quota_us, limits.nano_cpus, limits.memory,
                    limits.memory_swap});
}

Result<Limits> read_limits(const std::string& text) {
  // -1 has a meaning.
  if (const auto values = read_numbers<5>(text, '/', std::numeric_limits<std::int64_t>::min())) {
    const auto& [cpu_period_us, cpu_quota_us, nano_cpus, memory, memory_swap] = *values;
    return Limits{cpu_period_us, cpu_quota_us, nano_cpus, memory, memory_swap};
  }
  return Error{ErrorCode::malformed, "\"" + text + "\" cannot be read as limits"};
}

std::string to_text(const DiskThrottle& throttle) {
  return throttle.device + "," + joined(throttle.before.per_second) + "," +
         joined(throttle.ours.per_second);
}

Result<DiskThrottle> read_throttle(std::string_view text) {
  const auto parts = split(text, ',');
  if (parts.size() == 3 && read_numbers<2>(parts[0], ':')) {
    const auto before = read_numbers<kIoLimits.size()>(parts[1]);
    const auto ours = read_numbers<kIoLimits.size()>(parts[2]);
    if (before && ours) return DiskThrottle{std::string{parts[0]}, {*before}, {*ours}};
  }
  return Error{ErrorCode::malformed,
               "\"" + std::string{text} + "\" cannot be read as limits of a disk"};
}

Result<std::string> device_of(const std::string& path) {
  struct stat found {};
  if (::stat(path.c_str(), &found) != 0)
    return Error{ErrorCode::upstream, path + " cannot be read: " + std::strerror(errno)};
  return std::to_string(major(found.st_dev)) + ":" + std::to_string(minor(found.st_dev));
}

Error could_block_undo(const std::string& what) {
  return {ErrorCode::unsupported,
          "its store shares a disk with " + what +
              ", so the fault could hang the machine and block its own undo; give the store a disk "
              "of its own, such as a file that you format with mkfs.ext4 and mount with -o loop"};
}

}  // namespace faultline::chaos
