#include "chaosd/nethold/standby.hpp"

#include <cerrno>
#include <csignal>
#include <cstring>

#include <fcntl.h>

#include "chaosd/nethold/holder.hpp"
#include "chaosd/runtime/chaos_clock.hpp"

namespace faultline::nethold {

namespace {

constexpr std::chrono::milliseconds kStandbyStep{100};

struct flock byte_of(Presence::Role role, short type) {
  struct flock lock {};
  lock.l_type = type;
  lock.l_whence = SEEK_SET;
  lock.l_start = static_cast<off_t>(role);
  lock.l_len = 1;
  return lock;
}

}  // namespace

Result<Presence> Presence::create(const std::string& cgroup, Role role) {
  Descriptor file{::open((cgroup + "/cgroup.procs").c_str(), O_RDONLY | O_CLOEXEC)};
  auto lock = byte_of(role, F_RDLCK);
  if (file && ::fcntl(file.get(), F_OFD_SETLK, &lock) == 0) return Presence{std::move(file), role};
  return Error{ErrorCode::upstream,
               std::string{"cgroup.procs of its cgroup cannot be locked: "} + std::strerror(errno)};
}

bool Presence::sees_other() const {
  auto lock = byte_of(role_ == Role::holder ? Role::standby : Role::holder, F_WRLCK);
  return ::fcntl(file_.get(), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

Result<Standby> Standby::create(chaos::DiskThrottle throttle, std::string cgroup) {
  auto presence = Presence::create(cgroup, Presence::Role::standby);
  if (!presence) return presence.error();
  return Standby{std::move(throttle), std::move(cgroup), std::move(presence).value()};
}

bool Standby::step(std::chrono::milliseconds age) {
  if (presence_.sees_other()) {
    holder_came_ = true;
    return true;
  }
  // Also if no holder was seen, because one may have come and gone since the last step.
  if (!put_back(throttle_, {.cgroup = cgroup_})) return true;
  return !holder_came_ && age < kHolderComesWithin;
}

Status Standby::run(std::chrono::milliseconds deadline) {
  const auto began = chaos::since_boot();
  for (;;) {
    const auto age = chaos::since_boot() - began;
    if (age >= deadline + kHolderComesWithin || !step(age)) break;
    const int signal = await_signal(kStandbyStep);
    if (signal == SIGTERM || signal == SIGINT) break;
  }
  return put_back(throttle_, {.cgroup = cgroup_});
}

}  // namespace faultline::nethold
