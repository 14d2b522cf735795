#pragma once

#include <string>

#include "chaosd/nethold/holder.hpp"
#include "common/base/result.hpp"

namespace faultline::nethold {

/// Returns the number of the whole disk under the store, such as "8:0". Limits of I/O cannot be set
/// for a partition. Fails with `unsupported` if the store is on no block device.
[[nodiscard]] Result<std::string> disk_of_store(const Places& places);

/// Returns which part that an undo needs has its data on the store's file system. If `disk` is
/// given, every other file system on that disk counts too.
[[nodiscard]] chaos::DiskUser needed_by_undo(const Places& places, const std::string& disk = {});

}  // namespace faultline::nethold
