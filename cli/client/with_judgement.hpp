#pragma once

#include <nlohmann/json_fwd.hpp>

#include "common/judge/judge.hpp"

namespace faultline::cli {

/// An exporter of an earlier release sends a Snapshot without its judgement and its nodes' status:
/// `judge` adds them. Any other is returned as it is.
[[nodiscard]] nlohmann::json with_judgement(nlohmann::json state, judge::Judge& judge);

}  // namespace faultline::cli
