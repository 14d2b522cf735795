#include "exporter/sources/alerts.hpp"

#include <algorithm>

#include "common/base/text.hpp"

namespace faultline::sources {

namespace {

using client::AlertRule;

bool accepts(const LabelMatcher& matcher, const client::RuleAlert& alert) {
  const auto found = alert.labels.find(matcher.label);
  return matcher.accepts(found == alert.labels.end() ? "" : found->second);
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
  const auto found = rule.labels.find(label);
  if (found == rule.labels.end() || contains(found->second, "{{")) return std::nullopt;
  return found->second;
}

milliseconds ClockDifference::add(const client::AlertRules& answer, TimeSpan request) {
  constexpr milliseconds kSlack{100};  // Prometheus shows an evaluation a moment after its end.
  if (const auto& last = answer.last_evaluation) {
    const bool is_new = evaluated_at_ && last->from != *evaluated_at_;
    const auto least = last->from - request.to;
    const auto most = is_new ? last->to + kSlack - asked_at_ : milliseconds::max();
    const bool was_set = least > most_ || most < least_;
    least_ = was_set ? least : std::max(least_, least);
    most_ = std::max(least_, was_set ? most : std::min(most_, most));
    evaluated_at_ = last->from;
    asked_at_ = request.from;
  }
  auto least = least_;
  auto most = most_;
  if (answer.date) {
    const auto by_date =
        std::pair{std::max(least, *answer.date - request.to),
                  std::min(most, *answer.date + std::chrono::seconds{1} - request.from)};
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
    if (std::ranges::none_of(rules, shows_it))
      unseen += (unseen.empty() ? "" : ",") + matcher.promql;
  }
  if (unseen.empty()) return kDone;
  const auto targets = prometheus_.count_series({"count(up{" + unseen + "})"}, deadline).front();
  if (!targets) return targets.error();
  if (*targets > 0) return kDone;
  pause_ = std::chrono::seconds{21};  // Each attempt takes two requests.
  return Error{ErrorCode::invalid, "no rule, alert or target of Prometheus has " + unseen +
                                       "; check --prometheus.match, which sees no external labels"};
}

Result<AlertsPart> AlertsSource::read(Deadline deadline) {
  constexpr int kTimesTheRead = 3;
  constexpr milliseconds kPauseMax{3'000};
  constexpr std::chrono::seconds kQuickly{5};
  const WallTime now = clock_.wall();
  const auto asked_before = std::exchange(asked_at_, now);
  pause_ = {};
  auto answer = prometheus_.alert_rules(deadline);
  if (!answer) return answer.error();
  const WallTime answered_at = clock_.wall();
  pause_ = std::min(kTimesTheRead * (answered_at - now), kPauseMax);
  const auto ahead = difference_.add(*answer, {now, answered_at});
  if (!are_matchers_checked_) {
    if (auto checked = check_matchers(answer->rules, deadline); !checked) return checked.error();
    are_matchers_checked_ = true;
  }
  // Reads follow each other quickly only in an incident, and only that needs the interval.
  if (asked_before > now - kQuickly && now >= configuration_due_) {
    scrape_interval_ =
        prometheus_.scrape_interval(std::min(deadline, clock_.steady() + std::chrono::seconds{1}));
    configuration_due_ = now + std::chrono::seconds{scrape_interval_ ? 300 : 30};
  }
  AlertsPart part{std::move(answer->rules), now, ahead, scrape_interval_};
  for (const auto& matcher : matchers_) {
    keep_matching(part.rules, matcher);
    part.matched_labels.push_back(matcher.label);
  }
  return part;
}

}  // namespace faultline::sources
