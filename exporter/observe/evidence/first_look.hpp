#pragma once

#include "common/base/clock.hpp"
#include "exporter/observe/evidence/raft_backlog.hpp"

namespace faultline::observe {

/// Says whether the Raft gauges can be believed yet, after Faultline has begun to watch.
///
/// A node may have returned a moment earlier, and gauges from before that do not show what it
/// lacks. Nothing is guessed about that time. The first look is over at once if every node's own
/// metrics are clean, and otherwise when all gauges were counted after we began.
struct FirstLook {
  bool is_over = false;
  bool saw_signs = false;   ///< Some reading was not clean.
  const char* reason = "";  ///< What it waits for, until it is over.
};

/// Returns the first look one run later. A node that is down (`any_down`) explains ranges that lack
/// a replica, and followers that are probed. A long send queue (`has_long_queue`) may have been
/// long before we began, so it must first be decided. Pure.
[[nodiscard]] FirstLook follow_first_look(FirstLook look, const RaftBacklog& backlog, bool any_down,
                                          bool has_long_queue, ObserverTime watched_since,
                                          ObserverTime now);

}  // namespace faultline::observe
