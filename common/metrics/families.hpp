#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <prometheus/metric_family.h>

#include "common/cluster/names.hpp"
#include "common/metrics/catalogue.hpp"

namespace faultline::metrics {

using Labels = std::vector<prometheus::ClientMetric::Label>;

/// Collects the samples of a scrape, and formats them in the catalogue's order. Each scrape adds
/// all its samples anew, over those of the one before. Only a family that then differs is formatted
/// again, because building and formatting are nearly all of a scrape's work. One thread at a time.
class Families {
 public:
  /// Begins a scrape. `collect` names the collectors whose metrics are wanted; none: all.
  void begin(std::vector<std::string> collect = {});

  template <class Number>
  void add(MetricName name, const Labels& labels, Number value) {
    put(name.position, labels, static_cast<double>(value), {});
  }
  /// Unknown is absent.
  template <class Number>
  void add(MetricName name, const Labels& labels, const std::optional<Number>& value) {
    if (value) add(name, labels, *value);
  }

  /// `counts` are of each bucket alone, the last one without limit.
  template <class Limits, class Counts>
  void add_histogram(MetricName name, const Labels& labels, const Limits& limits,
                     const Counts& counts, double sum) {
    Buckets buckets;
    std::uint64_t below = 0;
    for (std::size_t i = 0; i < counts.size(); ++i) {
      below += static_cast<std::uint64_t>(counts[i]);
      const auto limit = i < limits.size() ? limits[i] : std::numeric_limits<double>::infinity();
      buckets.push_back({below, limit});
    }
    put(name.position, labels, sum, buckets);
  }

  /// Adds one series for each state of `Enum`, with the value 1 for the current one.
  template <class Enum>
  void add_states(MetricName name, Labels labels, Enum current) {
    labels.push_back({"state", ""});
    for (const auto state : kNames<Enum>) {
      labels.back().value = state;
      add(name, labels, state == to_string(current));
    }
  }

  /// Adds one series for each state of `Enum`, with its count, or 0 if it has none.
  template <class Enum>
  void add_by_state(MetricName name, const std::map<Enum, std::int64_t>& counts) {
    for (const auto state : kNames<Enum>) {
      const auto count = counts.find(*parse_enum<Enum>(state));
      add(name, {{"state", std::string{state}}}, count == counts.end() ? 0 : count->second);
    }
  }

  /// Adds every series of `registry()`.
  void add_registry();

  /// Returns what was added since `begin`, in format 0.0.4.
  [[nodiscard]] std::string text();

 private:
  using Buckets = std::vector<prometheus::ClientMetric::Bucket>;

  struct Family {
    std::vector<prometheus::ClientMetric> samples;
    std::size_t added = 0;  ///< The samples after these are left from the scrape before.
    std::string text;       ///< Empty if it has to be formatted again.
  };

  /// `value` is the sum of a histogram.
  void put(std::size_t position, const Labels& labels, double value, const Buckets& buckets);
  [[nodiscard]] bool is_wanted(const Metric& metric, const Labels& labels) const;

  std::vector<std::string> collect_;
  std::map<std::size_t, Family> families_;  ///< By their position in the catalogue.
};

}  // namespace faultline::metrics
