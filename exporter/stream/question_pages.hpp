#pragma once

#include <string_view>

#include "exporter/observe/impact.hpp"
#include "exporter/stream/pages.hpp"

namespace faultline::stream {

// The pages that wait for evidence which is newer than the request. All of them take wait_ms= and
// chaosd=ignore. The command line asks them, also when there is no exporter.

/// ?nodes=1,2[&fault=kill|stop|pause|partition|isolate][&from=3,4]: what that would do to the
/// ranges, and whether it is safe.
inline constexpr std::string_view kImpactPath = "/api/v1/impact";
/// ?nodes=4: whether the other nodes can hold their replicas.
inline constexpr std::string_view kDecommissionPath = "/api/v1/decommission";
/// [?max_parallel=2]: batches of nodes that can be down together.
inline constexpr std::string_view kRestartPlanPath = "/api/v1/restart-plan";
/// [?require=node|zone|region][&database=bank]...: which losses each database survives.
inline constexpr std::string_view kSurvivalPath = "/api/v1/survival";

/// Null: the path is none of these.
[[nodiscard]] ClusterPage question_page(std::string_view path);

/// The question of `kImpactPath` alone. `from` without `fault` makes it a partition.
[[nodiscard]] Result<observe::ImpactQuestion> read_impact_question(
    Query& query, const ClusterSnapshot* snapshot = nullptr);

}  // namespace faultline::stream
