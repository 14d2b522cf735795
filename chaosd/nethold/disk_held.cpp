#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <limits>
#include <sstream>

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

#include "chaosd/nethold/disks.hpp"
#include "chaosd/nethold/holder.hpp"
#include "common/base/descriptor.hpp"

namespace faultline::nethold {

namespace {

constexpr std::int64_t kMb = 1024 * 1024;
constexpr std::int64_t kStep = 256 * kMb;  // So that room which others take meanwhile is seen.

Error failed(const std::string& what) {
  return {ErrorCode::upstream, what + ": " + std::strerror(errno)};
}

/// Returns whether this process is root on the machine, and not only in a user namespace.
bool is_real_root() {
  std::int64_t inside = 0;
  std::int64_t outside = 0;
  std::ifstream{"/proc/self/uid_map"} >> inside >> outside;
  return outside == 0;
}

/// Returns how many blocks a writer can still fill. The count of free blocks includes room that no
/// file gets. Only ext4 lets root have more than others, and keeps 2 % or 4,096 blocks even then.
std::uint64_t usable_blocks(const struct statfs& room, bool by_root) {
  if (room.f_type != EXT4_SUPER_MAGIC || !by_root) return room.f_bavail;
  const auto kept = std::min<std::uint64_t>({room.f_blocks / 50, 4096, room.f_bfree});
  return room.f_bfree - kept;
}

/// Whether the file system at `folder` is mounted there from its root on. Of a folder of one
/// that is bound there the rest is not seen from here, whoever's it is.
bool is_whole(const std::string& folder, const std::string& mounts) {
  std::ifstream lines{mounts};
  bool whole = false;
  for (std::string line; std::getline(lines, line);) {  // The last one lies on top.
    std::istringstream words{line};
    std::string id, parent, device, root, at;
    if (words >> id >> parent >> device >> root >> at && at == folder) whole = root == "/";
  }
  return whole;
}

/// None, and errno, when it cannot be.
Descriptor open_unnamed(const std::string& folder) {
  Descriptor file{::open(folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600)};
  if (file || (errno != EOPNOTSUPP && errno != EISDIR)) return file;
  // A file system without unnamed files: it has a name for an instant.
  std::string name = folder + "/.faultline-XXXXXX";
  file = Descriptor{::mkostemp(name.data(), O_CLOEXEC)};
  if (file) ::unlink(name.c_str());
  return file;
}

class DiskHeld final : public Held {
 public:
  DiskHeld(chaos::DiskFill fill, Places places)
      : leave_mb_(fill.leave_mb),
        for_root_(fill.for_root && is_real_root()),
        places_(std::move(places)) {}

  [[nodiscard]] Status install() override {
    if (auto possible = check(); !possible) return possible;
    file_ = open_unnamed(places_.volume);
    return file_ ? take() : failed("no file can be made on the volume");
  }

  [[nodiscard]] Status check() const {
    struct statfs found {};
    // A file in memory counts as memory of this helper, which the kernel would kill.
    if (::statfs(places_.volume.c_str(), &found) == 0 && found.f_type == TMPFS_MAGIC) {
      return Error{ErrorCode::upstream, "its volume is in memory (tmpfs); give the store a disk"};
    }
    if (auto spared = spare_others(); !spared) return spared;
    const auto room = room_to_take();
    if (!room) return room.error();
    if (*room >= kMb) return kDone;
    return Error{ErrorCode::conflict, "only " + std::to_string(*room / kMb + leave_mb_) +
                                          " MB are free on its volume; leave_mb must be less"};
  }

  [[nodiscard]] Status remove() override {
    file_.reset();
    return kDone;
  }

  [[nodiscard]] Result<std::int64_t> met(bool /*first*/) override {
    struct stat file {};
    if (::fstat(file_.get(), &file) != 0) return Error{ErrorCode::not_found, "no file"};
    constexpr std::int64_t kBlock = 512;  // As stat counts, whatever the file system's are.
    return static_cast<std::int64_t>(file.st_blocks) * kBlock / kMb;
  }

  [[nodiscard]] int parts() const override { return 1; }
  [[nodiscard]] bool owned() const override { return true; }

 private:
  [[nodiscard]] Status spare_others() const {
    if (const auto ours = chaos::device_of(places_.volume); !ours) return ours.error();
    const auto needed = needed_by_undo(places_);
    const bool apart = needed == chaos::DiskUser::nobody;
    const bool alone = apart && is_whole(places_.volume, places_.mounts);
    if (alone || leave_mb_ >= chaos::kSharedDiskFloorMb) return kDone;
    return Error{
        ErrorCode::conflict,
        std::string{"its volume is "} +
            (apart ? "a folder of a disk, which others may use as well; mount a disk of "
                     "its own there as a whole"
                   : "on the disk of " + data_of(needed) + "; give the store its own disk") +
            ", or set leave_mb to " + std::to_string(chaos::kSharedDiskFloorMb) + " or more"};
  }

  /// Free bytes beyond those that stay.
  [[nodiscard]] Result<std::int64_t> room_to_take() const {
    struct statfs room {};
    if (::statfs(places_.volume.c_str(), &room) != 0) {
      return failed("the free space of the volume cannot be read");
    }
    return static_cast<std::int64_t>(usable_blocks(room, for_root_)) * room.f_frsize -
           leave_mb_ * kMb;
  }

  [[nodiscard]] Status take() const {
    std::int64_t taken = 0;
    std::int64_t step = kStep;
    std::int64_t goal = std::numeric_limits<std::int64_t>::max();
    while (step >= kMb) {
      const auto room = room_to_take();
      if (!room) return room.error();
      goal = std::min(goal, taken + *room);  // btrfs counts what was taken only later.
      if (goal - taken < kMb) return kDone;
      const std::int64_t more = std::min(step, goal - taken);
      if (::fallocate(file_.get(), 0, taken, more) == 0) {
        taken += more;
      } else if (errno == ENOSPC) {
        step = more / 2;  // A file system needs some of its room for itself.
      } else {
        return failed("the volume's file system cannot reserve space for a file");
      }
    }
    return kDone;
  }

  const std::int64_t leave_mb_;
  const bool for_root_;
  const Places places_;
  Descriptor file_;
};

}  // namespace

Status check_room(chaos::DiskFill fill, Places places) {
  return DiskHeld{fill, std::move(places)}.check();
}

std::unique_ptr<Held> hold_disk(chaos::DiskFill fill, Places places) {
  return std::make_unique<DiskHeld>(fill, std::move(places));
}

}  // namespace faultline::nethold
