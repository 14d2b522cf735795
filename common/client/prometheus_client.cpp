#include "common/client/prometheus_client.hpp"

#include <algorithm>
#include <cmath>
#include <ctime>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/base/utf8.hpp"
#include "common/config/options.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::client {

namespace {

using nlohmann::json;

constexpr std::size_t kQueryBytesMax = 4U << 20U;

Error lacks(int status, const std::string& what) {
  return {ErrorCode::upstream,
          "Prometheus returned " + std::to_string(status) + " without " + what};
}

Error no_answer(const Error& error) {
  return {error.code, "Prometheus does not respond: " + error.message};
}

Error too_many(std::size_t most, const std::string& what) {
  return {ErrorCode::too_large, "Prometheus has more than " + std::to_string(most) + " " + what +
                                    ", which is the most that the exporter reads"};
}

/// Returns the document of a successful answer. `what` names what was asked for.
Result<json> document_of(int status, std::string_view body, const std::string& what,
                         const json::parser_callback_t& keeps = nullptr) {
  if (status == 401 || status == 403) {
    return Error{ErrorCode::upstream,
                 "Prometheus returned " + std::to_string(status) +
                     "; check --prometheus.user and --prometheus.password-file, or "
                     "--prometheus.token-file and --prometheus.headers-file"};
  }
  auto document = json::parse(body, keeps, false);
  const auto outcome = wire::text_at(document, "status");
  if (outcome == "error") {
    const auto said = wire::text_at(document, "error");
    // 400 and 422: the query is wrong. Otherwise Prometheus has a problem.
    return Error{status == 400 || status == 422 ? ErrorCode::invalid : ErrorCode::upstream,
                 "Prometheus says: " + (said.empty() ? "no reason given" : said)};
  }
  if (status != 200 || outcome != "success") return lacks(status, what);
  return document;
}

/// Returns the start of a user's text as one printable line.
std::string line_at(const json& object, std::string_view path) {
  constexpr std::size_t kBytesMax = 300;
  const auto text = wire::text_at(object, path);
  std::string_view rest = text;
  while (!rest.empty() && text.size() - rest.size() < kBytesMax) (void)take_code_point(rest);
  return printable(text.substr(0, text.size() - rest.size())) + (rest.empty() ? "" : "…");
}

milliseconds seconds_at(const json& object, std::string_view path) {
  constexpr double kSecondsMax = 1e9;
  const json& value = wire::at(object, path);
  const double seconds = value.is_number() ? value.get<double>() : 0;
  return milliseconds{std::llround(1'000 * std::clamp(seconds, 0.0, kSecondsMax))};
}

AlertLabels labels_of(const json& object) {
  return wire::read_leniently<AlertLabels>(wire::at(object, "labels"), wire::Texts::verbatim);
}

/// Takes each alert, rule and group of /api/v1/rules as soon as the parser has it. A whole document
/// would need ten times the memory of its text.
class RulesReader {
 public:
  explicit RulesReader(AlertRules& to) : to_(to), first_of_group_(to.rules.size()) {}

  /// Returns whether the parser must keep the object, which is at this depth of the document.
  bool take(int depth, const json& object) {
    constexpr int kGroup = 3;
    constexpr int kRule = 5;
    constexpr int kAlert = 7;
    if (depth == kAlert) take_alert(object);
    if (depth == kRule) take_rule(object);
    if (depth == kGroup) take_group(object);
    return depth != kGroup && depth != kRule && depth != kAlert;
  }
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }

 private:
  void take_alert(const json& alert) {
    const auto word = wire::text_at(alert, "state");
    if (word == "inactive" || error_) return;
    const auto state = parse_enum<AlertState>(word);
    const auto since = read_time(wire::text_at(alert, "activeAt"));
    if (!state || !since) {
      error_ = lacks(200, "the state or the start of an alert");  // It must not pass for silence.
    } else if (++to_.alerts_count > PrometheusClient::kAlertsMax) {
      error_ = too_many(PrometheusClient::kAlertsMax, "active alerts");
    } else {
      alerts_.push_back({labels_of(alert), line_at(alert, "annotations/summary"), *state, *since});
    }
  }

  void take_rule(const json& listed) {
    auto alerts = std::exchange(alerts_, {});
    if (wire::text_at(listed, "type") == "recording")
      to_.recorded.emplace(wire::text_at(listed, "name"), wire::text_at(listed, "query"));
    if (wire::text_at(listed, "type") != "alerting" || error_) return;
    AlertRule rule{line_at(listed, "name"), wire::text_at(listed, "query"), labels_of(listed),
                   seconds_at(listed, "duration")};
    const auto health = wire::text_at(listed, "health");
    if (health == "ok" || health == "err")
      rule.evaluated_at = read_time(wire::text_at(listed, "lastEvaluation"));
    if (health == "err") rule.error = line_at(listed, "lastError");
    if (health == "err" && rule.error.empty()) rule.error = "no reason given";
    rule.alerts = std::move(alerts);
    // The second spelling is vmalert's.
    rule.keep_firing_for =
        std::max(seconds_at(listed, "keepFiringFor"), seconds_at(listed, "keep_firing_for"));
    to_.rules.push_back(std::move(rule));
    if (to_.rules.size() > PrometheusClient::kRulesMax)
      error_ = too_many(PrometheusClient::kRulesMax, "alerting rules");
  }

  void take_group(const json& group) {
    const auto interval = seconds_at(group, "interval");
    for (; first_of_group_ < to_.rules.size(); ++first_of_group_)
      to_.rules[first_of_group_].interval = interval;
    to_.delay = std::max(to_.delay, seconds_at(group, "eval_delay"));
    const auto began = read_time(wire::text_at(group, "lastEvaluation"));
    if (began && (!to_.last_evaluation || *began > to_.last_evaluation->from))
      to_.last_evaluation = {*began, *began + seconds_at(group, "evaluationTime")};
  }

  AlertRules& to_;
  std::size_t first_of_group_;
  std::vector<RuleAlert> alerts_;  ///< Of the rule that is being parsed.
  std::optional<Error> error_;
};

std::optional<WallTime> date_of(const net::HttpResponse& response) {
  const auto date = response.headers.find("date");
  std::tm parts{};
  if (date == response.headers.end() ||
      ::strptime(date->second.c_str(), "%a, %d %b %Y %H:%M:%S", &parts) == nullptr)
    return std::nullopt;
  return WallTime{std::chrono::seconds{::timegm(&parts)}};
}

}  // namespace

Result<std::int64_t> read_series_count(int status, std::string_view body) {
  const std::string what = "the result of a query";
  const auto document = document_of(status, body, what);
  if (!document) return document.error();
  const auto type = wire::text_at(*document, "data/resultType");
  if (!type.empty() && type != "vector") {
    return Error{ErrorCode::invalid,
                 "the query returns a " + type +
                     "; write it like the expression of an alert rule, which returns a vector that "
                     "is empty while the cluster is healthy"};
  }
  const auto& result = wire::at(*document, "data/result");
  if (type.empty() || !result.is_array()) return lacks(status, what);
  return std::ssize(result);
}

Result<std::string> read_rules_page(int status, std::string_view body, AlertRules& to) {
  const std::string what = status >= 500 ? "its rules; it may be starting or stopping"
                                         : "its rules; check --prometheus.address, and its path";
  RulesReader reader{to};
  const auto document = document_of(
      status, body, what, [&](int depth, json::parse_event_t event, const json& parsed) {
        return event != json::parse_event_t::object_end || reader.take(depth, parsed);
      });
  if (!document) return document.error();
  if (!wire::at(*document, "data/groups").is_array()) return lacks(status, what);
  if (const auto& error = reader.error()) return *error;
  return wire::text_at(*document, "data/groupNextToken");
}

std::vector<Result<std::int64_t>> PrometheusClient::count_series(
    const std::vector<std::string>& queries, Deadline deadline) const {
  std::vector<net::HttpRequest> requests;
  for (const auto& query : queries) {
    requests.push_back(service_.request("/api/v1/query?query=" + percent_encoded(query)));
    requests.back().response_limit = kQueryBytesMax;
  }
  std::vector<Result<std::int64_t>> counts;
  for (const auto& answer : http_.call_all(requests, deadline)) {
    counts.push_back(answer ? read_series_count(answer->status, answer->body)
                            : no_answer(answer.error()));
    if (!counts.back()) counts.back() = service_.redacted(counts.back().error());
  }
  return counts;
}

/// Prometheus 3 answers in pages only if it is asked to. It is not asked to, because pages need not
/// be consistent with each other. A server that pages by itself is followed to its last page.
Result<AlertRules> PrometheusClient::rules(const std::string& type, Deadline deadline) const {
  const std::string target = "/api/v1/rules?type=" + type;
  AlertRules all;
  std::size_t bytes_left = kRulesMegabytesMax << 20U;
  for (std::string page;;) {
    auto request = service_.request(target + page);
    request.response_limit = bytes_left;
    const auto answer = http_.call(request, deadline);
    if (!answer && answer.error().code == ErrorCode::too_large)
      return too_many(kRulesMegabytesMax, "MiB of rules and alerts");
    if (!answer) return no_answer(answer.error());
    const auto token = read_rules_page(answer->status, answer->body, all);
    if (!token) return service_.redacted(token.error());
    all.date = date_of(*answer);
    if (token->empty()) return all;
    bytes_left -= std::min(bytes_left, answer->body.size());
    const auto next = "&group_limit=1000&group_next_token=" + percent_encoded(*token);
    if (std::exchange(page, next) == next) return lacks(200, "the next page of its rules");
  }
}

PrometheusTimes PrometheusClient::times(Deadline deadline) const {
  const auto answer = http_.call(service_.request("/api/v1/status/config"), deadline);
  const auto document = answer ? document_of(answer->status, answer->body, "") : answer.error();
  const auto text = document ? wire::text_at(*document, "data/yaml") : "";
  const auto longest_of = [&](std::string_view key) {
    std::optional<milliseconds> longest;
    for (const auto line : split(text, '\n')) {
      if (!trimmed(line).starts_with(key)) continue;
      if (const auto time = config::parse_duration(trimmed(line).substr(key.size())))
        longest = std::max(longest.value_or(*time), *time);
    }
    return longest;
  };
  return {longest_of("scrape_interval: "), longest_of("rule_query_offset: ")};
}

Result<std::vector<std::string>> PrometheusClient::label_values(const std::string& label,
                                                                const std::string& selector,
                                                                WallTime since,
                                                                Deadline deadline) const {
  auto request =
      service_.request("/api/v1/label/" + percent_encoded(label) +
                       "/values?limit=100&start=" + std::to_string(to_ms(since) / 1'000) +
                       "&match%5B%5D=" + percent_encoded(selector));
  request.response_limit = kQueryBytesMax;
  const auto answer = http_.call(request, deadline);
  if (!answer) return no_answer(answer.error());
  const std::string what = "the values of a label";
  const auto document = document_of(answer->status, answer->body, what);
  if (!document) return service_.redacted(document.error());
  const auto& values = wire::at(*document, "data");
  if (!values.is_array() && !values.is_null()) return lacks(answer->status, what);
  return wire::read_leniently<std::vector<std::string>>(values, wire::Texts::printable);
}

}  // namespace faultline::client
