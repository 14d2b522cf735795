#pragma once

#include <string>

#include "common/cluster/snapshot.hpp"
#include "common/cluster/timings.hpp"

namespace faultline::observe {

struct NodeCounts;
struct Opinions;

/// Alarms wait this long for what the cluster may sort out by itself: after one death the survivors
/// may count no live node for 8 s, after a split the majority may report every range unavailable
/// for one metrics tick of 10 s.
inline constexpr milliseconds kHold = timings::kGaugesCountedEvery * 3 / 2;

/// Stage 4: the headline. `cuts`: which nodes cannot see each other; `remarks`: what is worth
/// saying although nothing is wrong with the cluster; both may be empty. `since` is kept from
/// `previous`, which may be null, while the state lasts. Pure.
[[nodiscard]] Verdict judge(const NodeCounts& nodes, const Opinions& opinions,
                            const std::string& cuts, const std::string& remarks,
                            const Verdict* previous, WallTime now);

}  // namespace faultline::observe
