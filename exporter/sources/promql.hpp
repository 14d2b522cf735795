#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"

namespace faultline::sources {

/// Holds a selector of a PromQL expression, such as up{job="db"}[5m].
struct SeriesSelector {
  std::string metric;                      ///< It is empty if only a matcher names the metric.
  std::vector<std::string> matchers = {};  ///< Each as it is written, such as job="db".
  milliseconds window{0};

  /// Returns it in PromQL, without the window.
  [[nodiscard]] std::string text() const;
};

/// Says whether an expression has the series that it needs.
struct Sight {
  /// `needs_none`: it has no selector that must have series. `mislabelled`: a metric exists, but
  /// not with the labels or the prefix of its selector. `missing`: a metric does not exist.
  enum class State : unsigned char { needs_none, sees, unknown, missing, mislabelled };
  State state = State::needs_none;
  std::string reason = {};      ///< Names the selector that has no series, and what exists instead.
  milliseconds window{0};       ///< Of that selector.
  bool is_partial = false;      ///< Another operand of `or` has series.
  bool compares_nodes = false;  ///< See `compares_node_count`.

  [[nodiscard]] bool is_blind() const { return state >= State::missing; }
};

using LookAtSelector = std::function<Sight(const SeriesSelector&, bool is_needed)>;

/// Combines what `look` says of each selector of the expression. None is needed inside of
/// absent() or after `unless`. Of the operands of `or`, some may use metrics that do not exist.
/// The expression must be one that Prometheus has accepted; any other text has some result.
[[nodiscard]] Sight sight_of(std::string_view expression, const LookAtSelector& look);

/// Returns the query of a metric's recording rule, or an empty string.
using DefinitionOf = std::function<std::string(const std::string& metric)>;

/// Returns whether the expression compares a count of nodes with a number, as `sum(up) < 3` does.
/// Its meaning then depends on the cluster's size, unlike that of a share, or of "any" and "none".
[[nodiscard]] bool compares_node_count(std::string_view expression, const DefinitionOf& definition);

/// Returns every selector of the expression. Pure.
[[nodiscard]] std::vector<SeriesSelector> selectors_in(std::string_view expression);

}  // namespace faultline::sources
