#pragma once

#include "common/client/received.hpp"
#include "judge/judge.hpp"

namespace faultline::cli {

/// Returns the snapshot with a judgement and each node's status. An exporter of an earlier release
/// does not send them, so `judge` adds them. Any other snapshot is returned unchanged.
[[nodiscard]] client::Received<ClusterSnapshot> with_judgement(
    client::Received<ClusterSnapshot> state, judge::Judge& judge);

}  // namespace faultline::cli
