#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/quorum/quorum.hpp"
#include "exporter/sources/placement.hpp"

namespace faultline::observe {

/// Keeps the last result of a pass over all ranges. Any thread may call, and none waits while
/// another computes.
template <class Value>
class PlacementCache {
 public:
  using Localities = std::map<NodeId, std::string>;

  /// The result of `compute` must depend only on the other arguments.
  template <class Compute>
  [[nodiscard]] Value get(const std::shared_ptr<const sources::PlacementPart>& placement,
                          const StoreOwners& stores, Localities up, const Compute& compute) {
    std::unique_lock lock{mutex_};
    if (placement_.lock() == placement && stores_ == stores && up_ == up) return value_;
    lock.unlock();
    Value value = compute();
    lock.lock();
    placement_ = placement;
    stores_ = stores;
    up_ = std::move(up);
    return value_ = std::move(value);
  }

 private:
  std::mutex mutex_;  // Guards the rest.
  std::weak_ptr<const sources::PlacementPart> placement_;
  StoreOwners stores_;
  Localities up_;
  Value value_;
};

}  // namespace faultline::observe
