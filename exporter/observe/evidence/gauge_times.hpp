#pragma once

#include <optional>

#include "exporter/observe/evidence/catch_up.hpp"

namespace faultline::observe {

/// Says when the nodes' gauges are worth reading again.
struct GaugeTimes {
  /// The two sources of gauges are good for questions that were asked up to these times.
  SteadyTime pages_until = SteadyTime::max();
  SteadyTime status_until = SteadyTime::max();
  bool first_pages_due = false;
  bool link_may_break = false;  ///< Some node has counted its first failed connection.
  /// Set while a doubt waits for the nodes' status. By this time, they will have written it.
  std::optional<ObserverTime> status_due = {};
  ObserverTime returned_at = {};  ///< The last return of any node.
};

/// Returns when the nodes' gauges are worth reading again. Pure.
[[nodiscard]] GaugeTimes gauge_times(const Presence& presence, const CatchUpWatch& catch_up,
                                     const Nodes& nodes, const Readings& readings,
                                     ObserverTime now);

}  // namespace faultline::observe
