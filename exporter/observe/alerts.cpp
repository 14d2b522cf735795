#include "exporter/observe/alerts.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "common/base/maps.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/cluster/fields.hpp"
#include "exporter/observe/facts/fact.hpp"

namespace faultline::observe {

namespace {

using client::AlertRule;
using sources::AlertsPart;
using sources::fixed_label;
using Rules = std::vector<const AlertRule*>;

/// How many firing alerts a selection lists, and how many pending ones.
constexpr std::size_t kListedOfAll = 100;
constexpr std::size_t kListedOfMatch = 20;
constexpr std::size_t kSeverityBytesMax = 40;

std::string value_in(const AlertLabels& labels, const std::string& label) {
  return value_at(labels, label).value_or("");
}

/// `wanted` is a value, or several with | between them.
bool is_among(const std::string& value, const std::string& wanted) {
  return value == wanted || (!value.empty() && std::ranges::contains(split(wanted, '|'), value));
}

/// An empty match stands for every alert that is meant to reach somebody.
bool has_labels(const AlertLabels& labels, const AlertLabels& match) {
  if (match.empty()) return !is_informational(value_in(labels, "severity"));
  return std::ranges::all_of(
      match, [&](auto& one) { return is_among(value_in(labels, one.first), one.second); });
}

/// Returns a label of the match that the rule's alerts may never have, or an empty string. Labels
/// that a rule does not set come from its series, of which only the query gives a hint.
std::string unsure_label(const AlertRule& rule, const AlertLabels& match, const AlertsPart& part) {
  for (const auto& [label, value] : match) {
    const bool is_known = label == "alertname" || label == "job" || label == "instance" ||
                          rule.labels.contains(label) || rule.query.contains(label) ||
                          std::ranges::contains(part.matched_labels, label);
    if (!is_known) return label;
  }
  return "";
}

/// A rule belongs to a match if none of its fixed labels differs, and something speaks for it.
bool may_produce(const AlertRule& rule, const AlertLabels& match, const AlertsPart& part) {
  if (match.empty()) return has_labels(rule.labels, match);
  bool has_one = false;
  for (const auto& [label, value] : match) {
    const auto fixed = fixed_label(rule, label);
    if (fixed && !is_among(*fixed, value)) return false;
    has_one = has_one || fixed;
  }
  return has_one || unsure_label(rule, match, part).empty() ||
         std::ranges::any_of(rule.alerts, [&](auto& one) { return has_labels(one.labels, match); });
}

/// Says how likely alerts of a severity are to page somebody. `unstated` includes unknown words.
enum class Urgency : unsigned char { none, low, unstated, high };

Urgency urgency_of(const std::string& severity) {
  const auto word = lower(severity);
  if (is_among(word, "critical|crit|page|pager|paging|emergency|fatal|disaster|p0|p1|sev0|sev1"))
    return Urgency::high;
  if (is_among(word, "warning|warn|ticket|notice|minor|low|medium|p3|p4|p5|sev3|sev4|sev5"))
    return Urgency::low;
  return is_informational(word) ? Urgency::none : Urgency::unstated;
}

/// Holds the rules of a match, and says which of their alerts belong to it.
struct ChosenRules {
  Rules rules = {};
  std::optional<AlertLabels> labels = {};  ///< Empty for all alerts.
  Urgency urgency_min = Urgency::none;
  Fact pages = {};

  [[nodiscard]] bool has(const client::RuleAlert& alert) const {
    return !labels || (has_labels(alert.labels, *labels) &&
                       urgency_of(value_in(alert.labels, "severity")) >= urgency_min);
  }
};

std::string rule_names(const Rules& rules, std::size_t most) {
  std::set<std::string> names;
  for (const auto* rule : rules) names.insert(rule->name);
  return first_names({names.begin(), names.end()}, most);
}

/// Keeps the rules of the highest urgency, and describes their alerts. A rule whose severity is a
/// template stays, and each of its alerts is judged by the severity that it gets.
Fact keep_most_urgent(ChosenRules& chosen) {
  using enum FactCode;
  const auto severity_of = [](const AlertRule* rule) { return value_in(rule->labels, "severity"); };
  for (const auto* rule : chosen.rules) {
    const auto severity = severity_of(rule);
    const bool may_page = severity.contains("critical") || severity.contains("page");
    const auto of_template = may_page ? Urgency::high : Urgency::low;
    chosen.urgency_min =
        std::max(chosen.urgency_min, severity.contains("{{") ? of_template : urgency_of(severity));
  }
  std::erase_if(chosen.rules, [&](const AlertRule* rule) {
    return !severity_of(rule).contains("{{") && urgency_of(severity_of(rule)) < chosen.urgency_min;
  });
  std::set<std::string> kinds;
  for (const auto* rule : chosen.rules) {
    const auto severity = printable(severity_of(rule).substr(0, kSeverityBytesMax));
    const auto code = severity.contains("{{") ? severity_computed : severity_stated;
    kinds.insert(
        words_of({.code = severity.empty() ? severity_unstated : code, .quote = severity}));
  }
  return {.code = chosen.urgency_min == Urgency::high ? alerts_critical : alerts_not_critical,
          .quote = first_names({kinds.begin(), kinds.end()}, 4)};
}

/// A rule without any selector, such as vector(1), is a heartbeat, and no page.
ChosenRules choose_rules(const AlertsPart& part, AlertLabels match) {
  constexpr std::size_t kPagesNamedMax = 20;
  const bool wants_pages = match.erase(kPagesLabel) > 0;
  ChosenRules chosen{.labels = match};
  Rules heartbeats;
  for (const auto& rule : part.rules) {
    if (!may_produce(rule, match, part)) continue;
    const bool is_heartbeat = wants_pages && sources::selectors_in(rule.query).empty();
    (is_heartbeat ? heartbeats : chosen.rules).push_back(&rule);
  }
  if (!wants_pages || chosen.rules.empty()) return chosen;
  const auto which = match.empty() ? keep_most_urgent(chosen) : Fact{FactCode::alerts_chosen};
  chosen.pages = {
      FactCode::paging_alerts, {}, 0, 0, {which}, rule_names(chosen.rules, kPagesNamedMax)};
  if (!heartbeats.empty())
    chosen.pages.parts.push_back(
        {.code = FactCode::heartbeats_left_out, .quote = rule_names(heartbeats, 3)});
  return chosen;
}

/// Returns how long a fault must last for the rule to fire, if it had series. No fault changes when
/// a certificate or a license expires, and an insecure cluster has no such series.
milliseconds fault_needed(const AlertRule& rule, const sources::Sight& sight) {
  const auto is_expiry = [](const auto& selector) {
    const auto text = selector.text();
    return text.contains("expir") && (text.contains("cert") || text.contains("license"));
  };
  if (std::ranges::all_of(sources::selectors_in(rule.query), is_expiry))
    return std::chrono::years{1};
  return std::max(rule.hold - sight.window, milliseconds{0});
}

/// Returns the rule's `for`, rounded up to whole evaluations.
milliseconds pending_time(const AlertRule& rule) {
  const auto step = std::max(rule.interval, milliseconds{1});
  return step * ((rule.hold + step - milliseconds{1}) / step);
}

/// Names the rules without series. Those that would fire soonest come first.
void note_blind(AlertSelection& to, const Rules& rules, const AlertsPart& part) {
  constexpr std::size_t kExplainedMax = 3;
  std::multimap<milliseconds, const AlertRule*> by_need;
  BlindRules blind;
  // The exporter has these series only while the feature is in use, so their absence is no news.
  const auto is_optional = [](const AlertRule* rule) {
    return rule->query.contains("faultline_gate_") ||
           rule->query.contains("faultline_reservation_");
  };
  const bool has_others = !std::ranges::all_of(rules, is_optional);
  for (const auto* rule : rules) {
    const auto found = part.sights.find(rule->query);
    if (found == part.sights.end() || found->second.state == sources::Sight::State::unknown) {
      to.unchecked = to.unchecked.value_or(0) + 1;
    } else if (found->second.is_blind() && !(has_others && is_optional(rule))) {
      const auto need = fault_needed(*rule, found->second);
      const auto wait = std::max(need, pending_time(*rule)) + part.evaluation_delay;
      by_need.emplace(need, rule);
      blind.fires_after = std::min(blind.fires_after.value_or(wait), wait);
      blind.count += found->second.is_partial ? 0 : 1;
    }
  }
  if (by_need.empty()) return;
  blind.needs = by_need.begin()->first;
  Rules others;
  std::vector<Fact> facts;
  for (const auto& [need, rule] : by_need) {
    const auto& sight = part.sights.at(rule->query);
    const auto code = sight.is_partial ? FactCode::rule_partly_blind : FactCode::rule_blind;
    if (facts.size() == kExplainedMax) {
      others.push_back(rule);
    } else {
      facts.push_back({.code = code, .quote = sight.reason, .names = {rule->name}});
    }
  }
  if (!others.empty())
    facts.push_back({.code = FactCode::more_rules_blind, .quote = rule_names(others, 10)});
  blind.sentence = words_of(facts, "; ");
  to.blind = std::move(blind);
}

/// Names the rules that compare a count of nodes with a number, among all that were looked up.
std::string node_counts_in(const AlertsPart& part) {
  constexpr std::size_t kNamedMax = 50;
  Rules rules;
  for (const auto& rule : part.rules) {
    const auto found = part.sights.find(rule.query);
    if (found != part.sights.end() && found->second.compares_nodes) rules.push_back(&rule);
  }
  return rule_names(rules, kNamedMax);
}

/// Says why the first of the rules that is not being evaluated counts as that.
Fact stall_of(const Rules& rules, const AlertsPart& part) {
  constexpr std::chrono::seconds kLateMax{5};
  for (const auto* rule : rules) {
    if (!rule->evaluated_at) return {.code = FactCode::rule_unevaluated, .names = {rule->name}};
    if (part.prometheus.time_at(part.asked_at) - *rule->evaluated_at >
        2 * rule->interval + kLateMax)
      return {.code = FactCode::rule_late, .names = {rule->name}, .time = rule->interval};
  }
  return {};
}

/// Lists the newest `most` alerts of each state.
void list_active(AlertSelection& to, const ChosenRules& chosen, std::size_t most) {
  std::map<std::tuple<WallTime, std::string, std::string, AlertState>, ActiveAlert, std::greater<>>
      newest;
  for (const auto* rule : chosen.rules) {
    const auto wait = pending_time(*rule);
    for (const auto& alert : rule->alerts) {
      if (!chosen.has(alert)) continue;
      const auto since = alert.active_at;
      const auto severity =
          printable(value_in(alert.labels, "severity").substr(0, kSeverityBytesMax));
      const ActiveAlert one{rule->name, severity,     alert.summary, alert.state,
                            since,      since + wait, rule->hold};
      // Prometheus lists alerts in any order, which must not look like a change.
      auto& kept =
          newest.try_emplace({since, rule->name, severity, alert.state}, one).first->second;
      kept.summary = std::min(kept.summary, one.summary);
    }
  }
  std::map<AlertState, std::size_t> counts;
  for (auto& [key, alert] : newest) {
    if (++counts[alert.state] <= most) {
      to.active.push_back(std::move(alert));
    } else if (!to.cut_at) {
      to.cut_at = alert.active_at;
    }
  }
}

std::string failure_of(const Rules& rules) {
  const auto found = std::ranges::find_if(rules, [](auto* rule) { return !rule->error.empty(); });
  if (found == rules.end()) return "";
  return words_of(
      {.code = FactCode::rule_failed, .quote = (*found)->error, .names = {(*found)->name}});
}

/// Returns how long the alerts that fire now may outlast their cause: until the cause has left the
/// window of their expression, and then for `keep_firing_for`. An alert that may outlast any wait
/// is not worth waiting for.
std::optional<milliseconds> longest_firing(const ChosenRules& chosen) {
  const auto fires = [&](const client::RuleAlert& alert) {
    return alert.state == AlertState::firing && chosen.has(alert);
  };
  std::optional<milliseconds> longest;
  for (const auto* rule : chosen.rules) {
    if (std::ranges::none_of(rule->alerts, fires)) continue;
    milliseconds window{0};
    for (const auto& one : sources::selectors_in(rule->query))
      window = std::max(window, one.window);
    for (const auto time : {rule->keep_firing_for, rule->keep_firing_for + window}) {
      if (time.count() > 0 && time <= kAlertsAwaitedMax && time > longest) longest = time;
    }
  }
  return longest;
}

/// An expectation depends on each of its rules, so the slowest one counts.
AlertSelection selection_of(const AlertsPart& part, const AlertLabels& match) {
  const auto chosen = choose_rules(part, match);
  const Rules& rules = chosen.rules;
  AlertSelection selection{.match = match,
                           .rules = std::ssize(rules),
                           .failure = failure_of(rules),
                           .pages = words_of(chosen.pages),
                           .keeps_firing = longest_firing(chosen),
                           .node_counts = node_counts_in(part)};
  note_blind(selection, rules, part);
  std::size_t digest = 0;
  std::optional<WallTime> oldest = WallTime::max();
  for (const auto* rule : rules) {
    digest +=
        std::hash<std::string>{}(rule->name + rule->query + std::to_string(rule->hold.count()));
    oldest = std::min(oldest, rule->evaluated_at);
    selection.interval = std::max(selection.interval, rule->interval);
    if (rule == rules.front() || !selection.unsure_label.empty())
      selection.unsure_label = unsure_label(*rule, chosen.labels.value_or(match), part);
  }
  selection.stall = words_of(stall_of(rules, part));
  selection.digest = std::to_string(digest);
  if (!rules.empty()) selection.evaluated_at = oldest;
  list_active(selection, chosen, kListedOfMatch);
  return selection;
}

/// Among all rules of a shared Prometheus some are always slow or new. So the median interval
/// counts, and evaluation has stalled only if no rule is evaluated.
AlertSelection selection_of_all(const AlertsPart& part) {
  Rules rules;
  for (const auto& rule : part.rules) rules.push_back(&rule);
  AlertSelection selection{.rules = std::ssize(rules), .failure = failure_of(rules)};
  if (rules.empty()) return selection;
  note_blind(selection, rules, part);
  list_active(selection, {rules}, kListedOfAll);
  const auto* last = std::ranges::max(rules, {}, &AlertRule::evaluated_at);
  selection.evaluated_at = last->evaluated_at;
  selection.stall = words_of(stall_of({last}, part));
  const auto middle = rules.begin() + std::ssize(rules) / 2;
  std::ranges::nth_element(rules, middle, {}, &AlertRule::interval);
  selection.interval = (*middle)->interval;
  return selection;
}

std::string error_of(const poll::ReadHealth& health) {
  if (health.ok) return "";
  return health.took_ms ? printable(health.error) : words_of({FactCode::prometheus_awaited});
}

bool is_in_incident(const ClusterSnapshot& judged) {
  return judged.judgement.incident && !judged.judgement.incident->closed_at;
}

}  // namespace

std::optional<AlertsView> select_alerts(const Readings& readings,
                                        const std::vector<AlertLabels>& matches) {
  if (!readings.alerts) return std::nullopt;
  AlertsView view{.error = error_of(readings.alerts->health)};
  const auto* part = last_good(readings.alerts);
  if (part == nullptr) return view;
  view.scrape_interval = part->scrape_interval;
  if (part->evaluation_delay.count() > 0) view.evaluation_delay = part->evaluation_delay;
  view.all = selection_of_all(*part);
  for (const auto& match : matches) view.selections.push_back(selection_of(*part, match));
  shift_times(view, readings.machine.ahead - part->prometheus.ahead);
  view.read_at = readings.machine.time_at(readings.alerts->health.read_at.value_or(part->asked_at));
  return view;
}

std::vector<std::string> queries_of(const Readings& readings, const AlertLabels& match) {
  const auto* part = last_good(readings.alerts);
  std::vector<std::string> queries;
  if (part == nullptr) return queries;
  for (const auto* rule : choose_rules(*part, match).rules) queries.push_back(rule->query);
  return queries;
}

std::optional<AlertsView> alerts_of(const Readings& readings, const ClusterSnapshot& snapshot,
                                    const ClusterSnapshot& previous) {
  constexpr std::size_t kMatchesMax = 64;
  if (!readings.alerts) return std::nullopt;
  std::vector<AlertLabels> matches;
  const auto add = [&](const AlertLabels& match) {
    if (matches.size() < kMatchesMax && !std::ranges::contains(matches, match))
      matches.push_back(match);
  };
  for (const auto& run : snapshot.experiments) {
    if (!run.expect.alerts) continue;
    for (const auto& expected : *run.expect.alerts) add(expected.selected());
  }
  if (!previous.alerts) return select_alerts(readings, matches);
  AlertsView view = *previous.alerts;
  if (is_in_incident(previous)) {
    for (const auto& selection : view.selections) add(selection.match);
  }
  // The observer looks several times between two reads, and there may be thousands of rules.
  const auto& health = readings.alerts->health;
  const bool is_same = health.read_at && view.read_at == readings.machine.time_at(health.read_at) &&
                       std::ranges::equal(view.selections, matches, {}, &AlertSelection::match);
  if (!is_same) return select_alerts(readings, matches);
  view.error = error_of(health);
  return view;
}

bool are_alerts_awaited(const ClusterSnapshot& judged) {
  constexpr std::chrono::minutes kYoungFor{10};
  if (!is_in_incident(judged)) return false;
  const auto& incident = *judged.judgement.incident;
  return incident.unplanned != true || judged.at - incident.started_at < kYoungFor;
}

}  // namespace faultline::observe
