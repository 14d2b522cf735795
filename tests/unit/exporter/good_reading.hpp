#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/poll/poller.hpp"

namespace faultline::test {

/// Returns the observer's time on a machine whose clock has never been set.
inline ObserverTime observed(WallTime at) { return MachineOffset{}.to_observer(at); }

/// A reading that has just succeeded, for the first time.
template <class Part>
poll::Reading<Part> good(Part part, WallTime now, const std::string& gateway = {}) {
  poll::Reading<Part> reading;
  reading.part = std::make_shared<const Part>(std::move(part));
  reading.health = {true, "", gateway.empty() ? std::nullopt : std::optional{gateway},
                    observed(now), 1.0};
  reading.reads = 1;
  return reading;
}

}  // namespace faultline::test
