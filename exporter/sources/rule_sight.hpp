#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/client/prometheus_client.hpp"
#include "exporter/sources/promql.hpp"

namespace faultline::sources {

/// Answers questions about the series of a Prometheus. An empty optional means unknown.
struct SeriesIndex {
  using Texts = std::optional<std::vector<std::string>>;
  /// Returns the values of a label among the series of a selector.
  std::function<Texts(const std::string& label, const std::string& selector)> values;
  /// Returns the queries of the recording rules of a metric.
  std::function<Texts(const std::string& metric)> definitions;
};

/// Says whether the query of a rule has the series that it needs.
[[nodiscard]] Sight sight_of_rule(const std::string& query, const SeriesIndex& index);

/// Asks Prometheus which rules have series, with a few requests in each call, and remembers the
/// answers. One thread.
class SightChecker {
 public:
  /// Both outlive this.
  SightChecker(const client::PrometheusClient& prometheus, const Clock& clock)
      : prometheus_(prometheus), clock_(clock) {}

  /// Returns the sight of each query, and asks for the first ones first. `now` is Prometheus' time.
  [[nodiscard]] std::map<std::string, Sight> check(const std::vector<std::string>& queries,
                                                   WallTime now, Deadline deadline);

 private:
  struct Answer {
    SeriesIndex::Texts values;
    SteadyTime due;             ///< When to ask again.
    milliseconds pause{5'000};  ///< It doubles with each answer that has no series.
  };

  const client::PrometheusClient& prometheus_;
  const Clock& clock_;
  std::map<std::pair<std::string, std::string>, Answer> answers_;  ///< By label and selector.
  std::optional<std::multimap<std::string, std::string>> recorded_;
  SteadyTime recorded_due_;
};

}  // namespace faultline::sources
