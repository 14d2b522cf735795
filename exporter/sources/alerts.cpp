#include "exporter/sources/alerts.hpp"

#include <algorithm>
#include <set>

#include "common/base/maps.hpp"
#include "common/base/text.hpp"

namespace faultline::sources {

namespace {

using client::AlertRule;

bool accepts(const LabelMatcher& matcher, const client::RuleAlert& alert) {
  return matcher.accepts(value_at(alert.labels, matcher.label).value_or(""));
}

void keep_matching(std::vector<AlertRule>& rules, const LabelMatcher& matcher) {
  std::erase_if(rules, [&](const AlertRule& rule) {
    const auto value = fixed_label(rule, matcher.label);
    return value && !matcher.accepts(*value);
  });
  for (auto& rule : rules)
    std::erase_if(rule.alerts, [&](const auto& alert) { return !accepts(matcher, alert); });
}

}  // namespace

std::optional<std::string> fixed_label(const AlertRule& rule, const std::string& label) {
  if (label == "alertname") return rule.name;
  const auto value = value_at(rule.labels, label);
  return value && !value->contains("{{") ? value : std::nullopt;
}

milliseconds ClockDifference::add(const client::AlertRules& answer, Request request) {
  constexpr milliseconds kSlack{100};  // Prometheus shows an evaluation a moment after its end.
  if (const auto& last = answer.last_evaluation) {
    const bool is_new = evaluated_at_ && last->from != *evaluated_at_;
    const auto least = offset_of(last->from, request.to).ahead;
    const auto most = is_new ? offset_of(last->to + kSlack, asked_at_).ahead : milliseconds::max();
    const bool was_set = least > most_ || most < least_;
    least_ = was_set ? least : std::max(least_, least);
    most_ = std::max(least_, was_set ? most : std::min(most_, most));
    evaluated_at_ = last->from;
    asked_at_ = request.from;
  }
  auto least = least_;
  auto most = most_;
  if (answer.date) {
    const auto by_date = std::pair{
        std::max(least, offset_of(*answer.date, request.to).ahead),
        std::min(most, offset_of(*answer.date, request.from).ahead + std::chrono::seconds{1})};
    if (by_date.first <= by_date.second) std::tie(least, most) = by_date;
  }
  if (estimate_ < least || estimate_ > most) estimate_ = least;
  return estimate_;
}

/// A matcher with a typing error would hide every alert, and each outage would be reported as
/// missed. So its labels must once have been seen on a rule, on an alert or on a target.
Status AlertsSource::check_matchers(const std::vector<AlertRule>& rules, Deadline deadline) {
  std::string unseen;
  for (const auto& matcher : matchers_) {
    const auto shows_it = [&](const AlertRule& rule) {
      const auto value = fixed_label(rule, matcher.label);
      return (value && matcher.accepts(*value)) ||
             std::ranges::any_of(rule.alerts, [&](auto& alert) { return accepts(matcher, alert); });
    };
    if (std::ranges::none_of(rules, shows_it)) add_item(unseen, ",", matcher.promql);
  }
  if (unseen.empty()) return kDone;
  const auto targets = prometheus_.count_series({"count(up{" + unseen + "})"}, deadline).front();
  if (!targets) return targets.error();
  if (*targets > 0) return kDone;
  pause_ = std::chrono::seconds{21};  // Each attempt takes two requests.
  return Error{ErrorCode::invalid, "no rule, alert or target of Prometheus has " + unseen +
                                       "; check --prometheus.match, which sees no external labels"};
}

void AlertsSource::expect(const std::vector<std::string>& queries) {
  constexpr std::size_t kExpectedMax = 1'000;
  const std::set<std::string> added{queries.begin(), queries.end()};
  const std::lock_guard lock(expected_mutex_);
  std::erase_if(expected_, [&](const std::string& one) { return added.contains(one); });
  expected_.insert(expected_.begin(), added.begin(), added.end());
  expected_.resize(std::min(expected_.size(), kExpectedMax));
}

std::vector<std::string> AlertsSource::queries_to_check(const std::vector<AlertRule>& rules) {
  constexpr std::size_t kFewRules = 200;
  const std::lock_guard lock(expected_mutex_);
  auto queries = expected_;
  if (rules.size() > kFewRules) return queries;
  for (const auto& rule : rules) queries.push_back(rule.query);
  return queries;
}

Result<AlertsPart> AlertsSource::read(Deadline deadline) {
  constexpr int kTimesTheRead = 3;
  constexpr milliseconds kPauseMax{3'000};
  constexpr std::chrono::seconds kQuickly{5};
  const ObserverTime now = clock_.now();
  const auto asked_before = std::exchange(asked_at_, now);
  pause_ = {};
  auto answer = prometheus_.rules("alert", deadline);
  if (!answer) return answer.error();
  const ObserverTime answered_at = clock_.now();
  pause_ = std::min(kTimesTheRead * (answered_at - now), kPauseMax);
  const auto ahead = difference_.add(*answer, {now, answered_at});
  if (!are_matchers_checked_) {
    if (auto checked = check_matchers(answer->rules, deadline); !checked) return checked.error();
    are_matchers_checked_ = true;
  }
  // Reads follow each other quickly only in an incident, and only that needs more than the rules.
  const bool is_in_incident = asked_before > now - kQuickly;
  if (is_in_incident && now >= configuration_due_) {
    const auto times =
        prometheus_.times(std::min(deadline, clock_.steady() + std::chrono::seconds{1}));
    if (times.scrape_interval) times_ = times;
    configuration_due_ = now + std::chrono::seconds{times.scrape_interval ? 300 : 30};
  }
  AlertsPart part{std::move(answer->rules), now, {ahead}, times_.scrape_interval};
  for (const auto& matcher : matchers_) {
    keep_matching(part.rules, matcher);
    part.matched_labels.push_back(matcher.label);
  }
  part.evaluation_delay =
      std::max({evaluation_delay_, answer->delay, times_.query_offset.value_or(milliseconds{0})});
  if (is_in_incident) checks_until_ = now + 3 * kQuickly;  // One slow read does not end it.
  if (now >= checks_until_) {
    checker_.reset();
    return part;
  }
  if (!checker_) checker_.emplace(prometheus_, clock_.machine());
  part.sights =
      checker_->check(queries_to_check(part.rules), part.prometheus.time_at(now), deadline);
  return part;
}

}  // namespace faultline::sources
