#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "chaosd/experiments/metric_query.hpp"
#include "chaosd/planning/exporter_client.hpp"
#include "common/base/clock.hpp"
#include "common/cluster/states.hpp"
#include "common/cluster/steady_state.hpp"
#include "common/cluster/yes_no.hpp"

namespace faultline::chaos {

/// Empty: it holds. Unknown does not hold. Pure.
[[nodiscard]] std::string why_not_steady(const SteadyState& wanted,
                                         const Result<ClusterState>& state);

/// Empty: the exporter says that the cluster has healed. Pure.
[[nodiscard]] std::string why_not_healed(const Result<ClusterState>& state);

/// The exporter's verdict is this or worse: degraded < unavailable < unreachable.
struct VerdictCondition {
  VerdictState verdict = VerdictState::unavailable;
};
/// At least this many ranges have no quorum, by the exporter's worst valid opinion.
struct RangesCondition {
  std::int64_t least = 1;
};
/// The query returns a vector that is not empty, as in an alert rule of Prometheus.
struct QueryCondition {
  std::string query;
};

/// Ends a run of an experiment once it has been met for `hold`.
struct AbortCondition {
  std::variant<VerdictCondition, RangesCondition, QueryCondition> of;
  std::chrono::seconds hold{0};
};

/// Whether a condition is met now.
struct Finding {
  YesNo truth = YesNo::cannot_tell;
  std::string sentence;  ///< What was found, or why it is unknown.
};

/// Pure. `query` is the answer to the query of a QueryCondition; the others do not use it.
[[nodiscard]] Finding evaluate(const AbortCondition& condition, const Result<ClusterState>& state,
                               const Result<QueryAnswer>& query);

/// Judges the conditions of one run, look after look. Unknown is not fine: a condition that is
/// unknown for `kBlindLooks` looks in a row ends the run too.
class AbortWatch {
 public:
  explicit AbortWatch(std::vector<AbortCondition> conditions)
      : conditions_(std::move(conditions)), seen_(conditions_.size()) {}

  /// One finding for each condition. Returns why the run must end; empty: it goes on.
  [[nodiscard]] std::string judge(const std::vector<Finding>& findings, SteadyTime now);
  /// Why a run must not begin: a condition is met already, for however long, or is unknown.
  [[nodiscard]] static std::string why_not_begin(const std::vector<Finding>& findings);

  static constexpr int kBlindLooks = 10;

 private:
  struct Seen {
    std::optional<SteadyTime> since;  ///< Met since then, without a break.
    int unknown = 0;                  ///< Looks in a row.
  };

  const std::vector<AbortCondition> conditions_;
  std::vector<Seen> seen_;
};

}  // namespace faultline::chaos
