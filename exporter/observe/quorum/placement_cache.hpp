#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include "exporter/observe/quorum/quorum.hpp"
#include "exporter/sources/placement.hpp"

namespace faultline::observe {

/// Keeps the last results of a pass over all ranges, until the descriptors or the stores change.
/// Any thread may call, and none waits while another computes.
template <class Key, class Value, std::size_t kKeptMax = 1>
class PlacementCache {
 public:
  /// The result of `compute` must depend only on the other arguments.
  [[nodiscard]] Value get(const std::shared_ptr<const sources::PlacementPart>& placement,
                          const StoreOwners& stores, Key key, const auto& compute) {
    const auto is_current = [&] { return placement_.lock() == placement && stores_ == stores; };
    std::unique_lock lock{mutex_};
    if (is_current() && values_.contains(key)) return values_.at(key);
    lock.unlock();
    Value value = compute();
    lock.lock();
    if (!is_current() || values_.size() == kKeptMax) values_.clear();
    placement_ = placement;
    stores_ = stores;
    return values_[std::move(key)] = std::move(value);
  }

 private:
  std::mutex mutex_;  // Guards the rest.
  std::weak_ptr<const sources::PlacementPart> placement_;
  StoreOwners stores_;
  std::map<Key, Value> values_;
};

}  // namespace faultline::observe
