#pragma once

#include <string>

#include "chaosd/runtime/limits.hpp"

namespace faultline::nethold {

/// The I/O limits of one cgroup, from its files: `io.max` of version 2, the four
/// `blkio.throttle.*_device` of version 1. Only changes the line of the named disk. `not_found`:
/// the cgroup is gone, because its container has ended.
class IoCgroup {
 public:
  /// `unsupported` if `folder` has neither, `not_found` if it is not a cgroup.
  [[nodiscard]] static Result<IoCgroup> open(std::string folder);

  [[nodiscard]] Result<chaos::IoLimits> read(const std::string& device) const;
  [[nodiscard]] Status write(const std::string& device, chaos::IoLimit which,
                             std::int64_t per_second) const;
  /// Writes those of `to` that differ from `from`. A limit that is no longer `from` was changed by
  /// someone else and stays. Also success if the cgroup is gone.
  [[nodiscard]] Status change(const std::string& device, const chaos::IoLimits& from,
                              const chaos::IoLimits& to) const;
  /// Moves this process into it.
  [[nodiscard]] Status enter() const { return put("cgroup.procs", "0"); }

 private:
  /// Where a limit stands: in the line "8:0" + `key` + number of a file.
  struct Entry {
    std::string file;
    std::string key;
  };
  IoCgroup(std::string folder, bool is_v2) : folder_(std::move(folder)), is_v2_(is_v2) {}
  [[nodiscard]] Entry entry_of(chaos::IoLimit which) const;
  [[nodiscard]] Status put(const std::string& file, const std::string& text) const;

  std::string folder_;
  bool is_v2_;
};

}  // namespace faultline::nethold
