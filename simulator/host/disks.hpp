#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "simulator/cluster/node.hpp"
#include "simulator/host/file_store.hpp"
#include "simulator/host/store_spec.hpp"

namespace faultline::sim::host {

/// A node's stores, open. Lives as long as the node.
struct Disks {
  std::vector<std::unique_ptr<cluster::NodeStore>> keepers;
  std::vector<cluster::Disk> disks;     ///< Moved into the node.
  std::vector<const FileStore*> files;  ///< Those of `keepers` that are on a disk.
  std::chrono::steady_clock::time_point sync_due = {};

  /// Bytes since the start.
  [[nodiscard]] std::uint64_t written() const;
  /// Syncs the files once a second, so that a disk which really stalls holds the node up.
  void sync_if_due();
};

/// Opens all stores. An Error if one is in use, not writable, or belongs to another node or
/// cluster.
[[nodiscard]] Result<Disks> open_disks(const std::vector<StoreSpec>& specs);

}  // namespace faultline::sim::host
