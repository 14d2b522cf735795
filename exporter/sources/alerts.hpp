#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/client/prometheus_client.hpp"
#include "common/poll/poller.hpp"
#include "exporter/sources/label_matcher.hpp"
#include "exporter/sources/rule_sight.hpp"

namespace faultline::sources {

/// Holds the alerting rules that may concern this cluster, each with this cluster's alerts only.
struct AlertsPart {
  std::vector<client::AlertRule> rules = {};
  ObserverTime asked_at = {};
  ClockOffset<WallTime> prometheus = {};  ///< The offset of Prometheus' clock.
  std::optional<milliseconds> scrape_interval = {};
  std::vector<std::string> matched_labels = {};  ///< The labels of --prometheus.match.
  milliseconds evaluation_delay{0};
  std::map<std::string, Sight> sights = {};  ///< By query. It is empty outside of incidents.
};

/// Returns the value that all alerts of the rule have for the label. It is empty if the value comes
/// from a template or from the series. Pure.
[[nodiscard]] std::optional<std::string> fixed_label(const client::AlertRule& rule,
                                                     const std::string& label);

/// Estimates how far Prometheus' clock is ahead of ours.
///
/// An evaluation began before the answer that shows it arrived, and ended after the previous
/// request, which did not show it, was sent. That bounds the difference from both sides. The header
/// Date narrows the bounds if it agrees with them; it may be that of a proxy. The estimate stays 0
/// for as long as the bounds allow. Else it is the lower one, so that no alert seems to be early.
class ClockDifference {
 public:
  struct Request {
    ObserverTime from;
    ObserverTime to;
  };
  /// Takes an answer and the time of its request, and returns the new estimate.
  milliseconds add(const client::AlertRules& answer, Request request);

 private:
  milliseconds least_ = milliseconds::min();
  milliseconds most_ = milliseconds::max();
  milliseconds estimate_{0};
  std::optional<WallTime> evaluated_at_;  ///< The last evaluation in the previous answer.
  ObserverTime asked_at_;
};

/// Reads the alerting rules and their alerts from the user's Prometheus.
class AlertsSource final : public poll::Source<AlertsPart> {
 public:
  /// `clock` outlives this.
  AlertsSource(client::PrometheusClient prometheus, std::vector<LabelMatcher> matchers,
               milliseconds evaluation_delay, const ObserverClock& clock)
      : prometheus_(std::move(prometheus)),
        matchers_(std::move(matchers)),
        evaluation_delay_(evaluation_delay),
        clock_(clock) {}

  [[nodiscard]] Result<AlertsPart> read(Deadline deadline) override;
  [[nodiscard]] std::optional<std::string> gateway() const override {
    return prometheus_.endpoint();
  }
  /// Notes the queries of the rules that a run is about to depend on. Their series are looked up
  /// first, and also in a Prometheus that has too many rules to look up all. Any thread.
  void expect(const std::vector<std::string>& queries);

 private:
  [[nodiscard]] std::vector<std::string> queries_to_check(
      const std::vector<client::AlertRule>& rules);
  [[nodiscard]] Status check_matchers(const std::vector<client::AlertRule>& rules,
                                      Deadline deadline);

  const client::PrometheusClient prometheus_;
  const std::vector<LabelMatcher> matchers_;
  const milliseconds evaluation_delay_;
  const ObserverClock& clock_;
  bool are_matchers_checked_ = false;
  ClockDifference difference_;
  std::optional<ObserverTime> asked_at_;
  ObserverTime configuration_due_;
  client::PrometheusTimes times_;
  std::optional<SightChecker> checker_;  ///< It lasts as long as an incident.
  ObserverTime checks_until_;
  std::mutex expected_mutex_;          ///< It guards `expected_`.
  std::vector<std::string> expected_;  ///< The newest first.
};

}  // namespace faultline::sources
