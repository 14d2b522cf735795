// What an incident says of the user's alerts, and how expectations of alerts end.
#include <gmock/gmock.h>

#include <functional>
#include <utility>

#include "common/report/formats.hpp"
#include "common/wire/json_write.hpp"
#include "judge/alerts/alert_expectations.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using ::testing::HasSubstr;

WallTime second(int number) { return from_ms(Script::at(number)); }

/// Plays a run in which two nodes are dead from second 0 to 30, and quorum is lost from 5 to 31.
/// Prometheus has one rule, which it evaluates every second.
class Drill : public ::testing::Test {
 protected:
  /// The rule's expression is true from `from` until `to`.
  void set_active(int from, int to, std::chrono::seconds hold) {
    active = [=, this](int now) -> std::vector<ActiveAlert> {
      if (now < from || now >= to) return {};
      const WallTime fires_at = second(from) + hold;
      const auto state = second(now) >= fires_at ? AlertState::firing : AlertState::pending;
      return {{"Down", severity, "<b>n2</b>", state, second(from), fires_at, hold}};
    };
  }

  report::Report play(const json& expected = nullptr) {
    Script script;
    AlertsView view;
    Judge judge;
    script.skip(-3);
    for (int now = -3; now <= 200; ++now) {
      if (now == 1) {
        script.experiment(expected.is_null() ? json::object() : json{{"alerts", {expected}}});
        script.fault("f-1", "kill", 2, 0, 30)["experiment"] = {
            {"id", "e-3"}, {"run", 1}, {"step", 1}};
      }
      if (now == 30) {
        script.end_fault(0, 30);
        script.experiments[0].update({{"state", "done"}, {"ended_at_ms", Script::at(30)}});
      }
      set_down(script, 2, now >= 1 && now < 31);
      set_lost(script, now >= 5 && now < 31 ? 4 : 0);
      AlertSelection rules{
          .rules = 1, .evaluated_at = second(now), .interval = 1s, .active = active(now)};
      if (expected.contains("pages")) rules.match[kPagesLabel] = "true";
      meddle(now, rules);
      const bool hangs = now >= hang.first && now < hang.second;
      if (!hangs) view = {second(now), "", scrape_interval, rules, {rules}, delay};
      view.error = hangs ? "Prometheus does not respond" : "";
      script.more["alerts"] = wire::to_json(view);
      beside(now, script);
      script.run(now);
      read_into(judge, lines_of(std::exchange(script.text, "")));
      if (auto closed = judge.take_closed(); !closed.empty()) return closed.front();
    }
    ADD_FAILURE() << "the report was not closed";
    return {};
  }
  Expectation result_of(const char* expected) {
    auto entry = json::parse(expected);
    entry["match"] = json::object();
    return play(entry).expectations.at(0);
  }
  AlertFindings findings() { return play().alerts.value_or(AlertFindings{}); }

  std::string severity = "critical";
  std::optional<milliseconds> scrape_interval = 1s;
  std::optional<milliseconds> delay;
  std::pair<int, int> hang;
  std::function<std::vector<ActiveAlert>(int)> active = [](int) {
    return std::vector<ActiveAlert>{};
  };
  std::function<void(int, AlertSelection&)> meddle = [](int, AlertSelection&) {};
  std::function<void(int, Script&)> beside = [](int, Script&) {};
};

constexpr const char* kFires = R"({"fires_within_s": 20})";
constexpr const char* kResolves = R"({"resolves_within_s": 60})";
constexpr const char* kSilent = R"({"silent": true})";

TEST_F(Drill, SaysHowLongDataWasUnavailableBeforeAnAlertFired) {
  set_active(7, 40, 10s);
  const auto found = findings();
  EXPECT_EQ(found.title,
            "Data was unavailable for 24 to 37 s. The first alert fired after 12 to 17 s.");
  EXPECT_EQ(found.unalerted, 12s);
  EXPECT_THAT(found.alerts.at(0).spans,
              ::testing::ElementsAre(AlertSpan{AlertState::pending, second(7), second(17)},
                                     AlertSpan{AlertState::firing, second(17), second(40)}));
}

TEST_F(Drill, NamesTheOutageForWhichNoAlertFiredInEveryFormat) {
  set_active(7, 35, 600s);
  const auto report = play();
  for (const auto format : kNames<report::Format>) {
    const auto text =
        report::write(report, parse_enum<report::Format>(format).value_or(report::Format::json));
    EXPECT_THAT(text, HasSubstr("Data was unavailable for 24 to 37 s. No alert fired.")) << format;
    EXPECT_THAT(text, HasSubstr("Down was pending for 28 s of its 10 min.")) << format;
  }
  EXPECT_THAT(report::to_html(report), HasSubstr("&lt;b&gt;n2&lt;/b&gt;"));
}

TEST_F(Drill, AnInformationalAlertIsNoNoticeOfAnOutage) {
  severity = "info";
  set_active(2, 30, 0s);
  EXPECT_EQ(findings().outcome, AlertOutcome::missed);
}

TEST_F(Drill, AllowsAMinuteForTheScrapeOfAServerThatDoesNotShowItsInterval) {
  scrape_interval.reset();
  set_active(80, 120, 0s);
  EXPECT_EQ(result_of(kSilent).state, YesNo::no);
}

TEST(AlertProgress, TheNextStepWaitsForAsLongAsAnAlertKeepsFiring) {
  const auto waits_until = [](std::optional<milliseconds> keeps_firing) {
    Incident incident;
    auto& run = incident.runs.emplace_back();
    run.run = 1;
    run.expect.alerts.emplace().push_back({.fires_within = 20s, .step = 1});
    auto& fault = incident.faults.emplace_back();
    fault.experiment.emplace();
    fault.created_at = second(0);
    fault.ended_at = second(10);
    AlertExpectations expectations;
    int now = 10;
    for (; now < 1'000; ++now) {
      const AlertSelection rules{
          .rules = 1,
          .evaluated_at = second(now),
          .interval = 1s,
          .active = {{"Down", "page", "", AlertState::firing, second(2), second(2)}},
          .keeps_firing = keeps_firing};
      Sample sample;
      sample.at = second(now);
      sample.alerts = std::make_shared<AlertsView>(AlertsView{second(now), "", 1s, rules, {rules}});
      expectations.add(sample, incident);
      if (!expectations.progress().value_or(std::vector<AlertProgress>{}).at(0).needs_time) break;
    }
    return now;
  };
  EXPECT_EQ(waits_until({}), 43);
  EXPECT_EQ(waits_until(180s), 223);
}

TEST_F(Drill, WaitsForASlowScrapeBeforeItCallsAnOutageMissed) {
  scrape_interval = 60s;
  set_active(80, 120, 0s);
  EXPECT_EQ(findings().outcome, AlertOutcome::fired);
  EXPECT_EQ(result_of(kSilent).state, YesNo::no);
}

TEST_F(Drill, AnAlertThatWasActiveBeforeProvesNothing) {
  set_active(-5, 40, 10s);
  EXPECT_THAT(findings().title, HasSubstr("No new alert fired."));
  for (const char* expected : {kFires, kResolves, kSilent}) {
    const auto result = result_of(expected);
    EXPECT_EQ(result.state, YesNo::cannot_tell) << expected;
    EXPECT_THAT(result.sentence, HasSubstr("was active before the fault"));
  }
}

TEST_F(Drill, FiringCountsFromTheFaultAndResolvingFromItsEnd) {
  set_active(7, 85, 10s);
  EXPECT_EQ(result_of(kFires).actual, 17);
  EXPECT_EQ(result_of(kFires).state, YesNo::yes);
  EXPECT_EQ(result_of(kResolves).actual, 55);
  EXPECT_EQ(result_of(kResolves).state, YesNo::yes);
  EXPECT_EQ(result_of(R"({"fires_within_s": 16})").state, YesNo::no);
  EXPECT_EQ(result_of(R"({"resolves_within_s": 54})").state, YesNo::no);
  EXPECT_EQ(result_of(kSilent).state, YesNo::no);
}

TEST_F(Drill, AMissSaysWhy) {
  EXPECT_THAT(result_of(kFires).sentence, HasSubstr("it never became pending"));
  set_active(7, 35, 600s);
  EXPECT_THAT(result_of(kFires).sentence, HasSubstr("Down was pending for 28 s of its 10 min"));
  meddle = [](int now, AlertSelection& rules) {
    rules.failure = now == 9 ? "Down failed: oops" : "";
  };
  EXPECT_THAT(result_of(kFires).sentence, HasSubstr("the rule Down failed: oops"));
  EXPECT_EQ(result_of(kFires).state, YesNo::no);
}

TEST_F(Drill, SilenceWaitsUntilNoAlertIsPending) {
  set_active(7, 100, 600s);
  EXPECT_EQ(result_of(kSilent).state, YesNo::yes);
  set_active(7, 100, 80s);
  EXPECT_EQ(result_of(kSilent).state, YesNo::no);
}

TEST_F(Drill, SilenceNeedsARuleThatWasHealthyAndEvaluatedAllTheTime) {
  EXPECT_EQ(result_of(kSilent).state, YesNo::yes);
  const std::vector<std::function<void(AlertSelection&)>> troubles{
      [](auto& rules) { rules.failure = "Down failed: oops"; },
      [](auto& rules) { rules.stall = "Down has not been evaluated since it was loaded"; },
      [](auto& rules) { rules.digest = "another"; }};
  for (const auto& trouble : troubles) {
    meddle = [&](int now, AlertSelection& rules) {
      if (now == 12) trouble(rules);
    };
    EXPECT_EQ(result_of(kSilent).state, YesNo::cannot_tell);
  }
  meddle = [](int, AlertSelection& rules) { rules.rules = 0; };
  EXPECT_EQ(result_of(kSilent).state, YesNo::cannot_tell);
}

TEST_F(Drill, APrometheusThatHangsGivesNeitherAPassNorAMiss) {
  for (const int until : {11, 1'000}) {
    hang = {10, until};
    EXPECT_EQ(findings().outcome, AlertOutcome::cannot_tell);
    EXPECT_EQ(result_of(kFires).state, YesNo::cannot_tell);
    EXPECT_EQ(result_of(kSilent).state, YesNo::cannot_tell);
    EXPECT_THAT(result_of(kSilent).sentence, HasSubstr("Prometheus does not respond"));
  }
}

TEST_F(Drill, AnAlertThatEndsWithARestartOfPrometheusHasNotResolved) {
  set_active(7, 36, 0s);
  meddle = [](int now, AlertSelection& rules) { rules.stall = now == 36 ? "it was loaded" : ""; };
  EXPECT_EQ(result_of(kResolves).state, YesNo::cannot_tell);
}

TEST_F(Drill, AStepDoesNotAnswerForTheAlertsOfALaterOne) {
  set_active(65, 80, 0s);
  beside = [](int now, Script& script) {
    if (now == 30) script.experiments[0].update({{"state", "running"}, {"ended_at_ms", nullptr}});
    if (now == 60)
      script.fault("f-2", "kill", 2, 60, 70)["experiment"] = {
          {"id", "e-3"}, {"run", 1}, {"step", 2}};
    if (now >= 60) set_down(script, 2, now < 70);
    if (now == 59) set_lost(script, 4);  // The outage is seen before its fault.
    if (now != 70) return;
    script.end_fault(1, 70);
    script.experiments[0].update({{"state", "done"}, {"ended_at_ms", Script::at(70)}});
  };
  EXPECT_EQ(result_of(R"({"silent": true, "step": 1})").state, YesNo::yes);
  EXPECT_EQ(result_of(R"({"fires_within_s": 100, "step": 1})").state, YesNo::cannot_tell);
  EXPECT_EQ(result_of(R"({"fires_within_s": 10, "step": 2})").actual, 5);
}

TEST_F(Drill, SaysWhenAnAlertThatWasOnlyPendingWouldHaveFired) {
  set_active(7, 35, 40s);
  for (const char* expected : {kFires, kSilent})
    EXPECT_THAT(result_of(expected).sentence, HasSubstr("would have fired 47 s after the fault"));
  EXPECT_THAT(findings().alerts.at(0).sentence, HasSubstr("would have fired at +47 s"));
}

TEST_F(Drill, SilenceWaitsForRulesThatLookIntoThePast) {
  set_active(67, 95, 0s);
  EXPECT_EQ(result_of(kSilent).state, YesNo::yes);
  delay = 60s;
  EXPECT_EQ(result_of(kSilent).state, YesNo::no);
}

TEST_F(Drill, ARuleWithoutSeriesLeavesOpenWhatItCouldHaveDecided) {
  BlindRules blind{1, 10s, "Shop has no data"};
  meddle = [&](int, AlertSelection& rules) {
    rules.rules = 2;
    rules.blind = blind;
  };
  EXPECT_THAT(findings().text, HasSubstr("Shop has no data"));
  for (const char* expected : {kFires, kSilent})
    EXPECT_THAT(result_of(expected).sentence, HasSubstr("cannot tell: Shop has no data"));
  blind.needs = 600s;
  EXPECT_EQ(result_of(kSilent).state, YesNo::yes);
  EXPECT_EQ(result_of(kFires).state, YesNo::no);
  blind.count = 2;
  EXPECT_EQ(result_of(kSilent).state, YesNo::cannot_tell);
  blind = {1, 0s, "Shop has no data"};
  set_active(7, 35, 0s);
  EXPECT_EQ(result_of(kFires).state, YesNo::yes);
  EXPECT_EQ(result_of(kSilent).state, YesNo::no);
}

TEST_F(Drill, ARuleThatWouldBeLateWithAnySeriesLeavesNothingOpen) {
  for (const int count : {1, 2}) {
    BlindRules blind{count, 0s, "Shop has no data", 20s};
    meddle = [&](int, AlertSelection& rules) {
      rules.rules = 2;
      rules.blind = blind;
    };
    EXPECT_EQ(result_of(kFires).state, YesNo::no);
    EXPECT_EQ(result_of(R"({"fires_within_s": 100})").state, YesNo::cannot_tell);
    blind.fires_after = 100s;
    EXPECT_EQ(result_of(R"({"fires_within_s": 100})").state, YesNo::no);
  }
  meddle = [](int, AlertSelection& rules) { rules.rules = 2; };
  set_active(-900, 300, 600s);
  EXPECT_EQ(result_of(R"({"fires_within_s": 20, "pages": true})").state, YesNo::no);
}

TEST_F(Drill, APageThatWasFiringIsLeftOutButNotOneThatWasPending) {
  constexpr const char* kNoPage = R"({"silent": true, "pages": true})";
  set_active(-50, 300, 0s);
  EXPECT_EQ(result_of(kNoPage).state, YesNo::cannot_tell);  // It is the only rule.
  meddle = [](int, AlertSelection& rules) { rules.rules = 2; };
  EXPECT_EQ(result_of(kNoPage).state, YesNo::yes);
  EXPECT_THAT(result_of(kNoPage).sentence, HasSubstr("Down was firing before the fault"));
  EXPECT_EQ(result_of(R"({"fires_within_s": 20, "pages": true})").state, YesNo::cannot_tell);
  set_active(-2, 40, 10s);
  EXPECT_EQ(result_of(kNoPage).state, YesNo::cannot_tell);
}

TEST_F(Drill, APageThatWasPendingAndReturnsWithItsNodeIsNotWaitedFor) {
  set_active(32, 900, 600s);
  meddle = [](int, AlertSelection& rules) {
    rules.active.push_back({"Down", "", "", AlertState::pending, second(-9), second(591), 600s});
  };
  EXPECT_EQ(result_of(R"({"silent": true, "pages": true})").state, YesNo::yes);
}

TEST_F(Drill, AStormOfPendingAlertsDoesNotHideOneThatFires) {
  set_active(20, 40, 0s);
  meddle = [](int now, AlertSelection& rules) {
    for (int i = 0; now >= 6 && now < 40 && i < 100; ++i) {
      rules.active.push_back({"Noise" + std::to_string(i), "warning", "", AlertState::pending,
                              second(6), second(606), 600s});
    }
  };
  const auto found = findings();
  EXPECT_EQ(found.outcome, AlertOutcome::fired);
  EXPECT_THAT(found.text, HasSubstr("Only 20 alerts are shown"));
}

}  // namespace
}  // namespace faultline::judge
