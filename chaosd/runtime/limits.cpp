#include "chaosd/runtime/limits.hpp"

#include <limits>

#include "chaosd/runtime/text.hpp"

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

}  // namespace faultline::chaos
