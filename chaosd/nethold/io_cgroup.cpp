#include "chaosd/nethold/io_cgroup.hpp"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <sstream>

#include <fcntl.h>
#include <unistd.h>

#include "common/base/descriptor.hpp"
#include "common/base/files.hpp"

namespace faultline::nethold {

using chaos::IoLimit;
using chaos::IoLimits;

namespace {

constexpr const char* kMax = "io.max";
constexpr const char* kFirstOfV1 = "blkio.throttle.read_bps_device";

/// A cgroup that was removed keeps its folder where it is mounted, with nothing in it.
Error cgroup_error(const std::string& what, int error) {
  const bool gone = error == ENOENT || error == ENODEV;
  return {gone ? ErrorCode::not_found : ErrorCode::upstream, what + ": " + std::strerror(error)};
}

/// 0 for "max", and for what is not there.
std::int64_t number_in(const std::string& text, const std::string& device, const std::string& key) {
  std::istringstream lines{text};
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(device + " ")) continue;
    const auto at = line.find(key, device.size());
    if (at != std::string::npos) return std::atoll(line.c_str() + at + key.size());
  }
  return 0;
}

}  // namespace

Result<IoCgroup> IoCgroup::open(std::string folder) {
  const auto has = [&](const char* file) {
    return ::access((folder + "/" + file).c_str(), F_OK) == 0;
  };
  if (has(kMax)) return IoCgroup{std::move(folder), true};
  if (has(kFirstOfV1)) return IoCgroup{std::move(folder), false};
  if (!has("cgroup.procs")) return cgroup_error("its cgroup cannot be found", errno);
  return Error{ErrorCode::unsupported,
               "its cgroup has no limits of I/O: the io controller is not enabled for containers "
               "(a rootless Engine needs it in Delegate= of user@.service), "
               "or this kernel has none (CONFIG_BLK_DEV_THROTTLING)"};
}

IoCgroup::Entry IoCgroup::entry_of(IoLimit which) const {
  static const std::array<Entry, 4> kV2{
      {{kMax, " rbps="}, {kMax, " wbps="}, {kMax, " riops="}, {kMax, " wiops="}}};
  static const std::array<Entry, 4> kV1{{{kFirstOfV1, " "},
                                         {"blkio.throttle.write_bps_device", " "},
                                         {"blkio.throttle.read_iops_device", " "},
                                         {"blkio.throttle.write_iops_device", " "}}};
  return (is_v2_ ? kV2 : kV1)[static_cast<std::size_t>(which)];
}

Result<IoLimits> IoCgroup::read(const std::string& device) const {
  IoLimits limits;
  for (const auto which : chaos::kIoLimits) {
    const auto [file, key] = entry_of(which);
    const auto text = read_file(folder_ + "/" + file);
    if (!text) return text.error();
    limits[which] = number_in(*text, device, key);
  }
  return limits;
}

Status IoCgroup::write(const std::string& device, IoLimit which, std::int64_t per_second) const {
  const auto [file, key] = entry_of(which);
  return put(file, device + key + (is_v2_ && per_second == 0 ? "max" : std::to_string(per_second)));
}

Status IoCgroup::put(const std::string& file, const std::string& text) const {
  const Descriptor opened{::open((folder_ + "/" + file).c_str(), O_WRONLY | O_CLOEXEC)};
  if (!opened) return cgroup_error(file + " of its cgroup cannot be written", errno);
  if (::write(opened.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size())) {
    return kDone;
  }
  return cgroup_error("\"" + text + "\" cannot be written to " + file + " of its cgroup", errno);
}

Status IoCgroup::change(const std::string& device, const IoLimits& from, const IoLimits& to) const {
  const auto now = read(device);
  if (!now) return now.error().code == ErrorCode::not_found ? Status{kDone} : now.error();
  for (const auto which : chaos::kIoLimits) {
    if (from[which] == to[which] || (*now)[which] != from[which]) continue;
    const auto written = write(device, which, to[which]);
    if (!written && written.error().code != ErrorCode::not_found) return written;
  }
  return kDone;
}

}  // namespace faultline::nethold
