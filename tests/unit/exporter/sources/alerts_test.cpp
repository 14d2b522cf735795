// Label matchers, Prometheus' clock, which rules belong to a match, and which have series.
#include "exporter/observe/alerts.hpp"
#include "tests/unit/exporter/good_reading.hpp"

#include <gmock/gmock.h>

#include <regex>
#include <set>

namespace faultline::sources {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

constexpr WallTime kReadAt{1'800'000'000'000ms};

bool accepts(std::string_view text, const std::string& value) {
  return parse_label_matchers(text).value().at(0).accepts(value);
}

TEST(LabelMatchers, AreWrittenAsInPromQlOrWithoutQuotes) {
  for (const char* text : {"cluster=prod", R"( { cluster = "prod", } )", "cluster='prod',a=b",
                           R"(cluster=~"prod|dev")", R"(cluster!~"prod.+")", "cluster!=prod2"}) {
    EXPECT_TRUE(accepts(text, "prod")) << text;
    EXPECT_FALSE(accepts(text, "prod2")) << text;
  }
  EXPECT_TRUE(accepts(R"(a="x,\"y\"")", R"(x,"y")"));
  EXPECT_EQ(parse_label_matchers(R"(a='x"y')").value().at(0).promql, R"(a="x\"y")");
}

TEST(LabelMatchers, RefuseWhatTheyMightMisread) {
  for (const char* text : {"prod", "=prod", "cluster=", "a==b", R"(a="b)", R"(a="b" c="d")",
                           "a=b c=d", R"(a=~"[")", R"(a=~"\\d")", R"(up{a="b"})", "a: b"})
    EXPECT_FALSE(parse_label_matchers(text)) << text;
}

/// Returns the estimate after a minute of reads from a Prometheus that evaluates every 5 s.
milliseconds estimate(milliseconds ahead, std::optional<milliseconds> date_ahead) {
  ClockDifference difference;
  milliseconds last{0};
  for (auto now = kReadAt; now < kReadAt + 60s; now += 1'010ms) {
    const WallTime evaluated = kReadAt + (now - kReadAt) / 5s * 5s + ahead;
    client::AlertRules answer{.last_evaluation = TimeSpan{evaluated, evaluated}};
    if (date_ahead) answer.date = std::chrono::floor<std::chrono::seconds>(now + *date_ahead);
    last = difference.add(answer, {test::observed(now), test::observed(now) + 5ms});
  }
  return last;
}

TEST(ClockDifference, IsZeroForEqualClocks) { EXPECT_EQ(estimate(0s, 0s), 0ms); }

TEST(ClockDifference, FollowsPrometheusEvenIfTheDateIsThatOfAProxyOrMissing) {
  for (const milliseconds ahead : {-3'600'000ms, -2'500ms, 2'500ms, 3'600'000ms}) {
    for (const auto date :
         {std::optional{ahead}, std::optional{0ms}, std::optional<milliseconds>{}})
      EXPECT_LT(std::chrono::abs(estimate(ahead, date) - ahead), 1s) << ahead.count();
  }
}

client::AlertRule rule(std::string name, AlertLabels labels = {}) {
  return {std::move(name), "up == 0", std::move(labels), 10s, 4s, kReadAt};
}

AlertsView view_of(std::vector<client::AlertRule> rules, const AlertLabels& match) {
  observe::Readings readings{};
  readings.alerts.emplace().part =
      std::make_shared<AlertsPart>(AlertsPart{std::move(rules), test::observed(kReadAt)});
  return observe::select_alerts(readings, {match}).value_or(AlertsView{});
}

TEST(AlertSelection, SilenceNeedsARuleThatIsKnownToGiveEachLabel) {
  const auto why_not = [](const AlertLabels& match) {
    const auto view = view_of({rule("A", {{"severity", "page"}}), rule("B")}, match);
    return why_no_rule({.match = match, .silent = true}, view.selections.at(0));
  };
  EXPECT_EQ(why_not({{"severity", "page"}}), "");
  EXPECT_EQ(why_not({{"severity", "critical|page"}}), "");
  EXPECT_EQ(why_not({{"alertname", "B"}, {"instance", "n1"}}), "");
  EXPECT_THAT(why_not({{"severity", "critical"}}), HasSubstr("has no rule for"));
  EXPECT_THAT(why_not({{"severty", "page"}}), HasSubstr("has no rule for"));
  EXPECT_THAT(why_not({{"severity", "page"}, {"team", "db"}}), HasSubstr("the label team"));
}

TEST(AlertSelection, SaysHowLongAFiringAlertMayOutlastItsCause) {
  const auto keeps_firing = [](const std::string& query, milliseconds keep, AlertState state) {
    auto one = rule("A");
    one.query = query;
    one.keep_firing_for = keep;
    one.alerts = {{{{"alertname", "A"}}, "", state, kReadAt}};
    return view_of({one}, {}).selections.at(0).keeps_firing;
  };
  EXPECT_EQ(keeps_firing("up == 0", 3min, AlertState::firing), 3min);
  EXPECT_EQ(keeps_firing("sum_over_time(down[5m:15s]) >= 6", 5min, AlertState::firing), 10min);
  EXPECT_EQ(keeps_firing("up == 0", 3min, AlertState::pending), std::nullopt);
  EXPECT_EQ(keeps_firing("up == 0", 0s, AlertState::firing), std::nullopt);
  EXPECT_EQ(keeps_firing("up == 0", 1h, AlertState::firing), std::nullopt) << "no wait helps";
}

TEST(AlertSelection, OneRuleThatIsNotEvaluatedStallsItsMatchButNotAllAlerts) {
  auto old = rule("Old");
  old.evaluated_at = kReadAt - 1min;
  const auto view = view_of({rule("A"), old}, {});
  EXPECT_EQ(view.selections.at(0).stall, "Old was not evaluated every 4 s");
  EXPECT_EQ(view.all.stall, "");
}

TEST(AlertSelection, ListsTheNewestOfManyAlertsAndWhenTheyFire) {
  auto many = rule("A");
  for (int i = 0; i < 1'000; ++i)
    many.alerts.push_back({{}, "", AlertState::firing, kReadAt - i * 1s});
  const auto all = view_of({many}, {}).all;
  ASSERT_EQ(all.active.size(), 100U);
  EXPECT_EQ(all.active.front().fires_at, kReadAt + 12s);
  EXPECT_EQ(all.cut_at, kReadAt - 100s);
}

std::string pages_among(std::vector<client::AlertRule> rules, AlertLabels match = {}) {
  match[kPagesLabel] = "true";
  return view_of(std::move(rules), match).selections.at(0).pages;
}

TEST(Pages, AreTheMostUrgentAlertsThatThereAre) {
  const auto critical = rule("C", {{"severity", "Critical"}});
  const auto warning = rule("W", {{"severity", "warning"}});
  const auto info = rule("I", {{"severity", "info"}});
  EXPECT_EQ(pages_among({critical, warning, rule("N")}),
            "Alerts with the severity Critical count as paging alerts: C.");
  EXPECT_THAT(pages_among({rule("E", {{"severity", "error"}}), warning, rule("N")}),
              HasSubstr("paging alerts: E and N."));
  EXPECT_THAT(pages_among({warning, info}), HasSubstr("paging alerts: W."));
  EXPECT_EQ(pages_among({info}), "");
  EXPECT_THAT(pages_among({critical, warning}, {{"severity", "warning"}}),
              HasSubstr("paging alerts: W."));
}

TEST(Pages, LeaveOutAHeartbeatAndNameIt) {
  auto heartbeat = rule("Watchdog", {{"severity", "critical"}});
  heartbeat.query = "vector(1)";
  EXPECT_EQ(
      pages_among({heartbeat, rule("N")}),
      "No rule is critical, so alerts without a severity count as paging alerts: N. Heartbeats, "
      "which read no metric, are left out: Watchdog.");
}

TEST(PromQl, SelectorsAreToldFromFunctionsLabelsNumbersAndTexts) {
  std::vector<std::string> found;
  for (const auto& one :
       selectors_in(R"(SUM BY (x) (rate(a{l = "},\"", m!~'or'}[5m] offset 1h)) # no
      > bool 1.5e3 * on (y) group_left () label_replace(:b:c, "d", "e", "", "") or {__name__="f"}
      unless max_over_time((g - Inf)[1h:5m]) and absent(h @ end()))"))
    found.push_back(one.text());
  EXPECT_THAT(found, ::testing::ElementsAre(R"(a{l="},\"",m!~'or'})", ":b:c", R"({__name__="f"})",
                                            "g", "h"));
}

/// Returns the sight of a query in a Prometheus with a few metrics of the job db.
Sight sight_in_db(const std::string& query) {
  using Texts = std::vector<std::string>;
  const Texts metrics{"up", "ranges", "requests_total", "sql_failure_count", "crdb_txn_aborts"};
  std::set<std::string> selectors;
  for (const auto& metric : metrics) selectors.insert({metric, metric + R"({job="db"})"});
  std::map<std::string, Texts> recorded{
      {"db:down", {"up == 0"}},         {"db:typo", {"rangez"}},
      {"db:loop", {"db:loop or up"}},   {"db:sql_failures", {"crdb_sql_failure_count"}},
      {"no_ranges", {"ranges == 0"}},   {"db:count", {"sum(up)"}},
      {"db:few", {"db:count < bool 3"}}};
  const auto values = [&](const std::string& label, const std::string& selector) {
    if (const std::string start = R"({__name__=~")"; selector.starts_with(start)) {
      const std::regex pattern{selector.substr(start.size(), selector.size() - start.size() - 2)};
      EXPECT_FALSE(std::regex_match("", pattern)) << "Prometheus refuses " << selector;
      auto names = metrics;
      std::erase_if(names, [&](const auto& name) { return !std::regex_match(name, pattern); });
      return names;
    }
    const bool has_it = selectors.contains(selector) && (label == "job" || label == "__name__");
    return has_it ? Texts{"db"} : Texts{};
  };
  return sight_of_rule(query,
                       {values, [&](const std::string& metric) { return recorded[metric]; }});
}

TEST(RuleSight, NamesTheSelectorWithoutSeriesAndWhatExists) {
  const std::map<std::string, std::string> reasons{
      {R"(up{job="shop-db"} == 0)", R"(up{job="shop-db"} has no series (up has job="db"))"},
      {R"(ranges > 0 or up{app="x"} == 0)", "up has no label app"},
      {R"(crdb_ranges{job="x"} > 0)", R"((ranges has job="db"))"},
      {R"(rate(sql_errors_total{job="x"}[1m]))", R"(up has job="db")"},
      {R"(db:down{job="x"})", R"(up has job="db")"},
      {"(sum(rangez) or vector(0)) > 0", "there is no such metric"},
      {"up and db:typo", "rangez has no series"}};
  for (const auto& [query, reason] : reasons) {
    EXPECT_TRUE(sight_in_db(query).is_blind()) << query;
    EXPECT_THAT(sight_in_db(query).reason, HasSubstr(reason));
  }
  EXPECT_EQ(sight_in_db("resets(uptime[10m])").window, 10min);
}

TEST(RuleSight, AllowsForSeriesThatExistOnlyInTrouble) {
  for (const char* query : {"absent(gone)", "absent_over_time(gone[5m])", "up unless maintenance",
                            "old_ranges or ranges", R"(rate(sql_errors_total{job="db"}[1m]))",
                            R"(requests_total{job="db",code="500"})", R"(ALERTS{alertname="A"})",
                            R"(up{job=""})", "db:down", "db:loop", "vector(1)", "no_ranges",
                            "up unless no_ranges", "sql_failure_count or crdb_sql_failure_count"})
    EXPECT_LE(sight_in_db(query).state, Sight::State::sees) << query;
}

TEST(RuleSight, AWrongPrefixHasNoExcuse) {
  for (const char* query :
       {"rate(cockroachdb_sql_failure_count[1m]) > 0", "my_db_sql_failure_count", "txn_aborts",
        "cockroachdb_txn_aborts", "db:sql_failures"}) {
    EXPECT_THAT(sight_in_db(query).reason,
                ::testing::ContainsRegex("[(](sql_failure_count|crdb_txn_aborts) exists"))
        << query;
    EXPECT_FALSE(sight_in_db(query).is_partial) << query;
  }
  for (const char* query :
       {"db_ranges > 0 or up == 0", "absent(db_ranges)", "up unless db_ranges"}) {
    EXPECT_THAT(sight_in_db(query).reason, HasSubstr("ranges exists")) << query;
    EXPECT_TRUE(sight_in_db(query).is_partial) << query;
  }
}

TEST(RuleSight, FindsACountOfNodesThatIsComparedWithANumber) {
  for (const char* query :
       {R"(sum(up{job="db"}) < 3)", "3 > sum by (region) (up)", "count(up == 1) by (zone) <= 2",
        "(count(up == 1)) != 5", "db_liveness_livenodes < 3",
        "min(min_over_time(liveness_livenodes[5m] offset 1m)) < bool 3",
        "count without (instance) (sys_uptime) < 3", "count(count by (instance) (capacity)) < 3",
        "(sum(up) or vector(0)) < (5 + 1) / 2", "ranges > 0 and on () count(up == 0) > 1",
        "count(up) - sum(up) >= 2", "vector(3) - scalar(sum(up)) > 0", "sum(up) / 3 < 0.7",
        "absent(sum(up) >= 3)", "sum(1 - up) > 1", "sum(up) < on () vector(3)",
        "kube_statefulset_status_replicas_ready < 3", "db:count < 3", "db:few == 1"})
    EXPECT_TRUE(sight_in_db(query).compares_nodes) << query;
}

TEST(RuleSight, TakesSharesAndOtherCountsToFitEverySize) {
  for (const char* query :
       {"up == 0", "up < 1", "avg(up) < 0.6", "100 * (sum(up) / count(up)) < 60",
        "sum(up) < count(up) / 2 + 1", "count(up == 0) > 0", "count(up == 0) >= 1",
        "sum(up offset 5m) == 0", "sum(ranges) > 3", "sum by (instance) (up) < 2",
        "liveness_livenodes != ignoring (instance) group_left () (count by (job) (up == 1))",
        "max(liveness_livenodes) - min(liveness_livenodes) > 0",
        "changes(liveness_livenodes[5m]) > 2",
        R"(count(count_values by (tag) ("version", build_timestamp)) > 1)",
        "sum(ranges) / count(up) > 900", "sum(up) == 0 and ranges > 3", "db:loop > 3", "",
        ")) < 3 (("})
    EXPECT_FALSE(sight_in_db(query).compares_nodes) << query;
}

TEST(RuleSight, SaysHowLongAFaultMustLastToMatterToABlindRule) {
  const auto blind = [](const std::string& query) {
    AlertsPart part{{rule("A")}, test::observed(kReadAt)};
    part.rules[0].query = query;
    part.sights[query] = sight_in_db(query);
    observe::Readings readings{};
    readings.alerts.emplace().part = std::make_shared<AlertsPart>(part);
    const auto view = observe::select_alerts(readings, {}).value_or(AlertsView{});
    return view.all.blind.value_or(BlindRules{});
  };
  EXPECT_EQ(blind("gone > 0").needs, 10s);
  EXPECT_EQ(blind("resets(gone[4s]) > 0").needs, 6s);
  EXPECT_EQ(blind("resets(gone[4s]) > 0").fires_after, 12s) << "its `for` in whole evaluations";
  EXPECT_GT(blind("security_certificate_expiration_ca - time() < 9").needs, 24h);
}

TEST(RuleSight, IsUnknownIfPrometheusDoesNotSay) {
  const auto nothing = [](const auto&...) { return SeriesIndex::Texts{}; };
  EXPECT_EQ(sight_of_rule("up", {nothing, nothing}).state, Sight::State::unknown);
}

}  // namespace
}  // namespace faultline::sources
