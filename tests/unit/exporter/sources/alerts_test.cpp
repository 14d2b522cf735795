// Label matchers, Prometheus' clock, and which rules belong to a match.
#include "exporter/observe/alerts.hpp"

#include <gmock/gmock.h>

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
    last = difference.add(answer, {now, now + 5ms});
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
      std::make_shared<AlertsPart>(AlertsPart{std::move(rules), kReadAt});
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

}  // namespace
}  // namespace faultline::sources
