#pragma once

#include "common/client/received.hpp"
#include "judge/judge.hpp"

namespace faultline::cli {

/// An exporter of an earlier release sends a Snapshot without its judgement and its nodes' status:
/// `judge` adds them. Any other is returned as it is.
[[nodiscard]] client::Received<ClusterSnapshot> with_judgement(
    client::Received<ClusterSnapshot> state, judge::Judge& judge);

}  // namespace faultline::cli
