#include "chaosd/runtime/limits.hpp"

#include <cerrno>
#include <cstring>
#include <limits>

#include "chaosd/runtime/text.hpp"

#include <sys/stat.h>
#include <sys/sysmacros.h>

namespace faultline::chaos {

namespace {

const char* suffix_of(DiskUser user) {
  if (user == DiskUser::nobody) return "";
  return user == DiskUser::engine ? ",engine" : ",journal";
}

}  // namespace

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

std::string data_of(DiskUser user) {
  return user == DiskUser::engine ? "the Engine's data" : "chaosd's journal";
}

std::string to_text(const DiskThrottle& throttle) {
  return throttle.device + "," + joined(throttle.before.per_second) + "," +
         joined(throttle.ours.per_second) + suffix_of(throttle.shared_with);
}

Result<DiskThrottle> read_throttle(std::string_view text) {
  const auto parts = split(text, ',');
  auto user = DiskUser::nobody;
  for (const auto one : {DiskUser::engine, DiskUser::journal}) {
    if (text.ends_with(suffix_of(one))) user = one;
  }
  if (parts.size() == (user == DiskUser::nobody ? 3U : 4U) && read_numbers<2>(parts[0], ':')) {
    const auto before = read_numbers<kIoLimits.size()>(parts[1]);
    const auto ours = read_numbers<kIoLimits.size()>(parts[2]);
    if (before && ours) return DiskThrottle{std::string{parts[0]}, {*before}, {*ours}, user};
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

}  // namespace faultline::chaos
