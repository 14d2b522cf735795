#include "chaosd/nethold/disks.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include <sys/statvfs.h>

namespace faultline::nethold {

namespace {

namespace fs = std::filesystem;

/// Returns the folder in sysfs of a device or, for a partition, of its disk. Empty: there is none.
fs::path whole_disk(const fs::path& device) {
  std::error_code error;
  const auto found = fs::canonical(device, error);
  return !error && fs::exists(found / "partition", error) ? found.parent_path() : found;
}

/// Returns whether a device is a part of `disk`, or is built on it, as one of LVM or RAID is.
bool lies_on(const fs::path& device, const fs::path& disk) {
  const auto whole = whole_disk(device);
  if (whole.empty()) return false;
  std::error_code none;
  return whole == disk || std::any_of(fs::directory_iterator{whole / "slaves", none}, {},
                                      [&](const auto& below) { return lies_on(below, disk); });
}

/// Returns whether two paths seem to be on one file system. An overlay and a subvolume have device
/// numbers of their own, but report the size and the free space of what lies below them.
bool share_their_room(const std::string& one, const std::string& other) {
  struct statvfs first {};
  struct statvfs second {};
  if (::statvfs(one.c_str(), &first) != 0 || ::statvfs(other.c_str(), &second) != 0) return false;
  const auto [less, more] = std::minmax(first.f_bfree, second.f_bfree);
  return first.f_blocks == second.f_blocks && more - less < first.f_blocks / 100;
}

}  // namespace

Result<std::string> disk_of_store(const Places& places) {
  const auto number = chaos::device_of(places.volume);
  if (!number) return number.error();
  const auto device = whole_disk(places.devices + "/" + *number);
  if (device.empty()) {
    return Error{ErrorCode::unsupported,
                 "its store is on a file system without a disk of its own (tmpfs, overlay, btrfs, "
                 "zfs, or of the network); put it on a volume on a block device"};
  }
  std::string whole;
  std::ifstream{device / "dev"} >> whole;
  std::error_code error;
  if (!whole.empty() && fs::exists(device / "queue", error)) return whole;
  return Error{ErrorCode::unsupported,
               "the device " + *number + " that its store is on has no queue of its own"};
}

chaos::DiskUser needed_by_undo(const Places& places, const std::string& disk) {
  const auto store = chaos::device_of(places.volume);
  const auto is_shared = [&](const std::string& device) {
    const fs::path all = places.devices;
    return !store || device == *store ||
           (!disk.empty() && lies_on(all / device, whole_disk(all / disk)));
  };
  const auto engines = chaos::device_of(places.shared);
  if (!engines || is_shared(*engines) || share_their_room(places.volume, places.layers))
    return chaos::DiskUser::engine;
  return !places.journal.empty() && is_shared(places.journal) ? chaos::DiskUser::journal
                                                              : chaos::DiskUser::nobody;
}

}  // namespace faultline::nethold
