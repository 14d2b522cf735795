#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/result.hpp"
#include "common/cluster/alerts.hpp"
#include "common/net/http_service.hpp"

namespace faultline::client {

/// Holds an alert of a rule, with the labels that Prometheus has given it.
struct RuleAlert {
  AlertLabels labels;
  std::string summary;
  AlertState state = AlertState::pending;
  WallTime active_at;
};

/// Holds an alerting rule as Prometheus lists it. Its times are by Prometheus' clock.
struct AlertRule {
  std::string name;
  std::string query = {};
  AlertLabels labels = {};  ///< As they are written, so a value may be a template.
  milliseconds hold{0};
  milliseconds interval{0};
  std::optional<WallTime> evaluated_at = {};  ///< Empty until its first evaluation.
  std::string error = {};                     ///< Of the last evaluation; empty if it worked.
  std::vector<RuleAlert> alerts = {};
  milliseconds keep_firing_for{0};
};

/// Holds all alerting rules of a Prometheus, and what its answer says of its clock.
struct AlertRules {
  std::vector<AlertRule> rules = {};
  std::size_t alerts_count = 0;
  std::optional<WallTime> date = {};  ///< The header Date, which has whole seconds.
  /// The start and the end of the evaluation of a group that began last.
  std::optional<TimeSpan> last_evaluation = {};
  milliseconds delay{0};  ///< The longest `eval_delay` of a group, which vmalert shows.
  std::multimap<std::string, std::string> recorded = {};  ///< Recording rules' queries, by metric.
};

/// Holds the times in the configuration of a server, as far as it shows them.
struct PrometheusTimes {
  std::optional<milliseconds> scrape_interval = {};  ///< The longest one.
  std::optional<milliseconds> query_offset = {};
};

/// Returns the number of series in an answer of GET /api/v1/query. The error is `invalid`, with
/// Prometheus' own sentence, if the query is wrong or does not return a vector. Pure.
[[nodiscard]] Result<std::int64_t> read_series_count(int status, std::string_view body);
/// Adds an answer of GET /api/v1/rules to `to`, and returns the token of the next page, or an empty
/// string after the last one. Pure.
[[nodiscard]] Result<std::string> read_rules_page(int status, std::string_view body,
                                                  AlertRules& to);

/// Reads from the HTTP API of Prometheus 2 or 3. It only sends GET requests, and each call ends by
/// its deadline. Any thread.
class PrometheusClient {
 public:
  static constexpr std::size_t kRulesMegabytesMax = 64;  ///< Of all pages together.
  static constexpr std::size_t kRulesMax = 50'000;
  static constexpr std::size_t kAlertsMax = 50'000;

  /// `http` outlives this.
  PrometheusClient(net::HttpService service, net::HttpClient& http)
      : service_(std::move(service)), http_(http) {}

  /// Evaluates the queries at the same time, and returns the number of series of each.
  [[nodiscard]] std::vector<Result<std::int64_t>> count_series(
      const std::vector<std::string>& queries, Deadline deadline) const;
  /// Returns the rules of one type, which is "alert" or "record".
  [[nodiscard]] Result<AlertRules> rules(const std::string& type, Deadline deadline) const;
  [[nodiscard]] PrometheusTimes times(Deadline deadline) const;
  /// Returns the values of a label among the series of `selector`. The server reads only its index
  /// for that, and may include series that ended some hours before `since`.
  [[nodiscard]] Result<std::vector<std::string>> label_values(const std::string& label,
                                                              const std::string& selector,
                                                              WallTime since,
                                                              Deadline deadline) const;

  [[nodiscard]] const std::string& endpoint() const { return service_.endpoint; }

 private:
  const net::HttpService service_;
  net::HttpClient& http_;
};

}  // namespace faultline::client
