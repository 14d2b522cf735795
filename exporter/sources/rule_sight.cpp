#include "exporter/sources/rule_sight.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"

namespace faultline::sources {

namespace {

constexpr std::size_t kFollowedMax = 50;  // Recording rules behind one rule.

/// Looks at the selectors of one rule, and at the recording rules behind them.
class SelectorJudge {
 public:
  explicit SelectorJudge(const SeriesIndex& index) : index_(index) {}

  Sight of_query(const std::string& query) {
    return sight_of(query, [&](const SeriesSelector& selector, bool is_needed) {
      auto sight = is_needed ? of_selector(selector, query) : of_prefix(selector, query);
      sight.is_partial |= !is_needed && sight.is_blind();
      sight.window += selector.window;
      return sight;
    });
  }
  [[nodiscard]] bool lacks_an_answer() const { return lacks_an_answer_; }

 private:
  static std::string label_of(const std::string& matcher) {
    return matcher.substr(0, matcher.find_first_of("=!"));
  }

  /// Returns a selector of `metric` with those matchers of `whole` that choose targets.
  static SeriesSelector on_targets(const std::string& metric, const SeriesSelector& whole) {
    constexpr auto kOfTargets = std::to_array<std::string_view>(
        {"job", "instance", "cluster", "namespace", "service", "pod", "app", "env", "environment"});
    SeriesSelector part{metric, whole.matchers};
    std::erase_if(part.matchers,
                  [&](auto& one) { return !std::ranges::contains(kOfTargets, label_of(one)); });
    return part;
  }

  static bool counts_errors(const std::string& metric) {
    constexpr auto kStems =
        std::to_array<std::string_view>({"_err", "_fail", "_lost", "_timeout", "_drop", "_reject",
                                         "_abort", "_panic", "_refus", "_overdue"});
    return std::ranges::any_of(kStems, [&](auto stem) { return ("_" + metric).contains(stem); });
  }

  std::vector<std::string> known(const SeriesIndex::Texts& answer) {
    lacks_an_answer_ = lacks_an_answer_ || !answer;
    return answer.value_or(std::vector<std::string>{});
  }
  /// What is unknown counts as existing, so that it leads to no further questions.
  bool exists(const SeriesSelector& selector) {
    if (selector.metric.empty() && selector.matchers.empty()) return false;
    const auto names = index_.values("__name__", selector.text());
    return !known(names).empty() || !names;
  }

  /// Some series rightly exist only while something is wrong: ALERTS, those that lack a label,
  /// counters of errors, a counter's series for one kind of result, and a recorded condition. For
  /// the last three, the targets that the selector names must exist. A wrong prefix excuses none.
  Sight of_selector(const SeriesSelector& selector, const std::string& query) {
    const auto& metric = selector.metric;
    SeriesSelector labelled = selector;
    std::erase_if(labelled.matchers, [](auto& one) { return one == label_of(one) + R"(="")"; });
    if (metric.starts_with("ALERTS") || exists(labelled)) return {Sight::State::sees};
    const auto counts_no_errors = [&] {
      return counts_errors(metric) && exists(on_targets("up", selector));
    };
    if (exists({metric})) {
      const bool is_counter = metric.ends_with("_total") || metric.ends_with("_count");
      if (counts_no_errors() || (is_counter && exists(on_targets(metric, selector))))
        return {Sight::State::sees};
      return {Sight::State::mislabelled, reason(selector, labels_of(selector))};
    }
    if (auto recorded = of_definitions(metric)) {
      if (recorded->is_blind() || exists(on_targets("up", selector))) return *recorded;
    }
    if (auto misnamed = of_prefix(selector, query); misnamed.is_blind()) return misnamed;
    if (counts_no_errors()) return {Sight::State::sees};
    const char* const lack =
        metric.contains(":") ? "its recording rule is not loaded" : "there is no such metric";
    const auto targets = on_targets("up", selector);
    return {Sight::State::missing, reason(selector, exists(targets) ? lack : labels_of(targets))};
  }

  /// Looks for a metric that exists only with a prefix added or removed, or with another name of
  /// the database before it. A query may select both names, in order to work with either.
  Sight of_prefix(const SeriesSelector& selector, const std::string& query) {
    const auto& metric = selector.metric;
    if (metric.empty() || metric.contains(":") || exists({metric})) return {};
    const auto first = metric.substr(0, metric.find('_'));
    const auto rest = metric.substr(std::min(first.size() + 1, metric.size()));
    std::string pattern = ".+_" + metric + (rest.empty() ? "" : "|" + rest);
    if (first.contains("roach") || first.ends_with("db")) pattern += "|[^_]+_" + rest;
    if (std::ranges::count(rest, '_') > 1) pattern += "|" + rest.substr(rest.find('_') + 1);
    const auto names = known(index_.values("__name__", R"({__name__=~")" + pattern + R"("})"));
    const auto is_selected = [&](const SeriesSelector& one) {
      return std::ranges::contains(names, one.metric);
    };
    if (names.empty() || std::ranges::any_of(selectors_in(query), is_selected) ||
        !known(index_.definitions(metric)).empty())
      return {};
    const auto shortest = std::ranges::min(names, {}, &std::string::size);
    return {Sight::State::mislabelled, reason(selector, labels_of({shortest, selector.matchers}))};
  }

  /// Returns the best sight among the metric's recording rules, if it has any.
  std::optional<Sight> of_definitions(const std::string& metric) {
    if (recorded_.size() >= kFollowedMax) return Sight{Sight::State::unknown};
    // A rule that uses its own metric finds this entry.
    const auto [entry, is_new] = recorded_.try_emplace(metric, Sight{});
    if (!is_new) return entry->second;
    std::optional<Sight> best;
    for (const auto& query : known(index_.definitions(metric))) {
      auto sight = of_query(query);
      if (!best || sight.state < best->state) best = std::move(sight);
    }
    return entry->second = best;
  }

  /// Says which values the metric has for the labels of the selector.
  std::string labels_of(const SeriesSelector& selector) {
    constexpr std::size_t kShownMax = 4;
    std::vector<std::string> labels;
    for (const auto& matcher : selector.matchers) {
      if (labels.size() == kShownMax) break;
      const auto label = label_of(matcher);
      const auto values = known(index_.values(label, selector.metric));
      std::string text = label + "=\"";
      for (std::size_t i = 0; i < std::min(values.size(), kShownMax + 1); ++i)
        text.append(i > 0 ? "|" : "").append(i < kShownMax ? values[i] : "…");
      labels.push_back(values.empty() ? "no label " + label : text + "\"");
    }
    return selector.metric + (labels.empty() ? " exists" : " has " + listed(labels));
  }

  static std::string reason(const SeriesSelector& selector, const std::string& instead) {
    constexpr std::size_t kBytesMax = 200;
    return printable(selector.text().substr(0, kBytesMax) + " has no series (" +
                     instead.substr(0, kBytesMax) + ")");
  }

  const SeriesIndex& index_;
  std::map<std::string, std::optional<Sight>> recorded_;
  bool lacks_an_answer_ = false;
};

}  // namespace

Sight sight_of_rule(const std::string& query, const SeriesIndex& index) {
  SelectorJudge judge{index};
  auto sight = judge.of_query(query);
  if (judge.lacks_an_answer()) sight = {Sight::State::unknown};
  std::size_t followed = 0;
  sight.compares_nodes = compares_node_count(query, [&](const std::string& metric) {
    const auto queries = index.definitions(metric);
    return queries && !queries->empty() && ++followed <= kFollowedMax ? queries->front() : "";
  });
  return sight;
}

std::map<std::string, Sight> SightChecker::check(const std::vector<std::string>& queries,
                                                 WallTime now, Deadline deadline) {
  constexpr int kRequestsMax = 20;
  constexpr milliseconds kValidFor{300'000};
  constexpr std::chrono::hours kLookBack{2};
  // The alerts must be read again soon, or a report has a gap.
  const SteadyTime began = clock_.steady();
  deadline = std::min(deadline, began + milliseconds{1'500});
  int requests = 0;
  const auto may_ask = [&](SteadyTime due) {
    return due <= began && clock_.steady() < began + milliseconds{300} &&
           ++requests <= kRequestsMax;
  };
  SeriesIndex index;
  index.values = [&](const std::string& label, const std::string& selector) {
    auto& answer = answers_[{label, selector}];
    if (!may_ask(answer.due)) return answer.values;
    const auto values = prometheus_.label_values(label, selector, now - kLookBack, deadline);
    if (values) answer.values = *values;
    answer.due = began + (values && !values->empty() ? kValidFor : answer.pause);
    answer.pause = std::min(2 * answer.pause, kValidFor);
    return answer.values;
  };
  index.definitions = [&](const std::string& metric) -> SeriesIndex::Texts {
    if (may_ask(recorded_due_)) {
      auto rules = prometheus_.rules("record", deadline);
      if (rules) recorded_ = std::move(rules->recorded);
      recorded_due_ = began + (rules ? kValidFor : kValidFor / 10);
    }
    if (!recorded_) return std::nullopt;
    std::vector<std::string> found;
    for (auto [one, end] = recorded_->equal_range(metric); one != end; ++one)
      found.push_back(one->second);
    return found;
  };
  std::map<std::string, Sight> sights;
  for (const auto& query : queries) {
    if (!sights.contains(query)) sights.emplace(query, sight_of_rule(query, index));
  }
  return sights;
}

}  // namespace faultline::sources
