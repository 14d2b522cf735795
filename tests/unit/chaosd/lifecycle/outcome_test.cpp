#include "chaosd/lifecycle/outcome.hpp"

#include <gmock/gmock.h>

#include "chaosd/lifecycle/vigil.hpp"
#include "tests/unit/chaosd/fake_exporter.hpp"
#include "tests/unit/chaosd/http/api_under_test.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;

const Error kAway{ErrorCode::timeout, "the exporter does not respond"};

ClusterState seeing(VerdictState verdict, std::optional<std::int64_t> can_lose) {
  ClusterState state;
  state.verdict = verdict;
  state.ranges_unavailable = 99;
  state.can_lose_nodes = can_lose;
  return state;
}

TEST(AnOutcome, TakesOnlyVerdictsFromTheStateAndItsCountsFromTheReport) {
  Outcome outcome;
  add_look(outcome, seeing(VerdictState::available, 1));
  add_look(outcome, seeing(VerdictState::unavailable, 0));
  add_look(outcome, seeing(VerdictState::unknown, std::nullopt));
  add_look(outcome, seeing(VerdictState::available, 1));
  EXPECT_FALSE(outcome.ranges_unavailable);
  EXPECT_EQ(outcome.watched, 0ms);
  EXPECT_EQ(outcome.can_lose_nodes, 0);
  EXPECT_THAT(outcome.verdicts, ElementsAre(VerdictState::available, VerdictState::unavailable));
  add_figures(outcome, FaultFigures{12, 39, 2s, false});
  EXPECT_EQ(outcome.ranges_unavailable, 12);
  EXPECT_EQ(outcome.under_replicated, 39);
  EXPECT_EQ(outcome.watched, 2s);
}

TEST(AnOutcome, KeepsItsFiguresAndSaysWhyThereAreNoNewer) {
  Outcome outcome;
  add_figures(outcome, FaultFigures{12, 39, 2s, false});
  add_figures(outcome, kAway);
  EXPECT_EQ(outcome.ranges_unavailable, 12);
  EXPECT_EQ(outcome.blind, "the exporter does not respond");
}

/// In effect for a minute, with a harmless forecast, and watched all the time.
FaultRecord scored() {
  FaultRecord record;
  record.view.state = FaultState::reverted;
  record.view.active_at = from_ms(1'000'000);
  record.view.ended_at = from_ms(1'060'000);
  record.plan = PlanNote{{20, 0, 39, "said", 0, 0}, "h", "allow", false};
  record.outcome.emplace();
  record.outcome->ranges_unavailable = 0;
  record.outcome->watched = 59s;
  record.outcome->grade = "as forecast";
  record.outcome->complete = true;
  return record;
}

TEST(AScore, IsTheGradeOfTheReportWithItsFigures) {
  auto record = scored();
  EXPECT_EQ(score(record, {}), "as forecast");
  add_figures(*record.outcome, FaultFigures{12, 39, 59s, true, "worse"});
  EXPECT_EQ(score(record, {}), "worse (ranges without quorum: 12 seen, 0 forecast)");
  record.outcome->together_with = {{"f-2"}};
  EXPECT_THAT(score(record, {}), HasSubstr("active at the same time: f-2"));
  record.outcome->together_with.clear();
  record.plan->quorum_lost = 20;
  record.plan->quorum_lost_already = 7;
  record.outcome->grade = "better";
  EXPECT_EQ(score(record, {}), "better (ranges without quorum: 12 seen, 20 forecast)")
      << "neither counts what was lost before";
  for (const char* none : {"unknown", ""}) {
    record.outcome->grade = none;
    EXPECT_THAT(score(record, {}), StartsWith("unknown: the report has no grade (ranges"));
  }
}

TEST(AScore, IsUnknownWithoutAForecastOrAnOutcome) {
  auto record = scored();
  record.outcome->watched = 50s;
  EXPECT_EQ(score(record, {}), "unknown: the exporter reported during 50 s of 60 s");
  add_figures(*record.outcome, FaultFigures{3, 39, 50s, true, "worse"});
  EXPECT_THAT(score(record, {}), StartsWith("worse")) << "what was seen counts";
  record.outcome->ranges_unavailable.reset();
  EXPECT_THAT(score(record, {}), StartsWith("unknown: the exporter did not report"));
  record.outcome.reset();
  EXPECT_THAT(score(record, {}), StartsWith("unknown: the exporter did not report"));
  record.plan->quorum_lost.reset();
  EXPECT_EQ(score(record, {}), "unknown: no forecast was recorded");
  record.plan.reset();
  EXPECT_EQ(score(record, {}), "unknown: it was injected without a plan");
  record.view.active_at.reset();
  EXPECT_EQ(score(record, {}), "");
}

TEST(AScore, SaysSoFarWhileTheFaultIsOpen) {
  auto record = scored();
  record.view.state = FaultState::active;
  record.view.ended_at.reset();
  EXPECT_EQ(score(record, from_ms(1'060'000)), "as forecast so far");
  EXPECT_THAT(score(record, from_ms(1'070'000)), StartsWith("unknown"))
      << "it is not watched any more";
}

TEST(AnOutcome, IsReadBackFromTheJournalAndABrokenOneCostsOnlyItself) {
  auto record = scored();
  record.view.id = {"f-1"};
  record.outcome->verdicts = {VerdictState::degraded};
  record.outcome->blind = "why";
  record.outcome->together_with = {{"f-2"}};
  const auto back = read_journal(journal_line(record)).records.at(0);
  ASSERT_TRUE(back.outcome);
  EXPECT_TRUE(same_facts(*back.outcome, *record.outcome));
  EXPECT_EQ(back.outcome->watched, 59s);
  EXPECT_EQ(back.plan->hash, "h");
  EXPECT_EQ(back.plan->under_replicated, 39);
  EXPECT_EQ(back.plan->quorum_lost_already, 0);
  record.outcome.reset();
  EXPECT_FALSE(read_journal(journal_line(record)).records.at(0).outcome);
}

/// One life under a guard that enforces, watched by a vigil.
class Scored : public ApiTest {
 protected:
  Scored() { life->meet_nodes(); }
  FaultId inject(const std::string& target) {
    Guard guard{GuardMode::enforce, life->service, life->board, life->ledger(),
                only_host(world),   &exporter,     clock};
    const auto done = guard.inject({{request_for(FaultKind::pause, target)}});
    EXPECT_TRUE(done && !done->faults.empty());
    life->work();
    return done && !done->faults.empty() ? done->faults.front().id : FaultId{};
  }
  Vigil watcher() {
    return Vigil{GuardMode::enforce, life->ledger(), life->board,    exporter,
                 life->feed,         clock,          silent_logger()};
  }
  /// Time passes, with a look twice a second.
  void watch(Vigil& vigil, milliseconds time) {
    for (; time > 0ms; time -= Vigil::kEvery) {
      clock.advance(Vigil::kEvery);
      life->work();
      vigil.step();
    }
  }
  nlohmann::json get(const FaultId& id) {
    return json_of(call("GET", std::string{kFaults} + "/" + id.value));
  }

  FakeExporter exporter;
};

TEST_F(Scored, TheForecastIsComparedWithTheExportersReports) {
  const auto id = inject("n2");
  EXPECT_EQ(get(id)["forecast"]["under_replicated"], 39);
  EXPECT_EQ(get(id)["forecast"]["can_lose_nodes_after"], 0);
  EXPECT_TRUE(get(id)["outcome"].is_null());
  auto vigil = watcher();
  exporter.figures_answer = FaultFigures{0, 39, 20s, false, "as forecast"};
  watch(vigil, 20s);
  EXPECT_EQ(get(id)["score"], "as forecast so far");
  exporter.state_answer = seeing(VerdictState::unavailable, std::nullopt);
  exporter.figures_answer = FaultFigures{12, 65, 30s, false, "worse"};
  watch(vigil, 10s);
  EXPECT_THAT(get(id)["score"].get<std::string>(),
              StartsWith("worse so far (ranges without quorum: 12 seen"));
  exporter.state_answer = FakeExporter::calm();
  exporter.figures_answer = FaultFigures{12, 65, 60s, true, "worse"};
  watch(vigil, 40s);
  const auto ended = get(id);
  EXPECT_EQ(ended["state"], "reverted");
  EXPECT_THAT(ended["score"].get<std::string>(),
              StartsWith("worse (ranges without quorum: 12 seen"));
  EXPECT_EQ(ended["outcome"]["ranges_unavailable"], 12);
  EXPECT_EQ(ended["outcome"]["under_replicated"], 65);
  EXPECT_THAT(ended["outcome"]["verdicts"], ElementsAre("degraded", "unavailable"));
  const int looks = exporter.looks;
  watch(vigil, 5s);
  EXPECT_EQ(exporter.looks, looks) << "once the report shows its end it is complete";
}

TEST_F(Scored, WithoutTheExporterTheOutcomeIsUnknownAndNotZero) {
  const auto id = inject("n2");
  exporter.state_answer = kAway;
  auto vigil = watcher();
  watch(vigil, 80s);
  const auto ended = get(id);
  EXPECT_EQ(ended["state"], "reverted");
  EXPECT_TRUE(ended["outcome"]["ranges_unavailable"].is_null());
  EXPECT_EQ(ended["outcome"]["watched_ms"], 0);
  EXPECT_EQ(ended["outcome"]["blind"], "the exporter does not respond");
  EXPECT_THAT(ended["score"].get<std::string>(), StartsWith("unknown"));
}

TEST_F(Scored, TheOutcomeSurvivesARestart) {
  const auto id = inject("n2");
  auto vigil = watcher();
  exporter.figures_answer = FaultFigures{3, 7, 5s, false};
  watch(vigil, 5s);
  const auto kept = begin().service.fault(id);
  ASSERT_TRUE(kept && kept->outcome);
  EXPECT_EQ(kept->outcome->ranges_unavailable, 3);
  EXPECT_EQ(kept->plan->can_lose_nodes_after, 0);
}

TEST_F(Scored, FaultsThatWereOpenAtTheSameTimeAreNamed) {
  const auto first = inject("n2");
  life->inject(FaultKind::cpu_throttle, "n3");
  life->work();
  auto vigil = watcher();
  watch(vigil, 1s);
  EXPECT_EQ(get(first)["outcome"]["together_with"].size(), 1U);
}

TEST_F(Scored, ALookWhileAWorkerHasClaimedTheFaultIsKept) {
  const auto id = inject("n2");
  ASSERT_TRUE(life->service.undo(id));
  const auto job = life->ledger().claim(Lane::any);
  ASSERT_TRUE(job);
  auto vigil = watcher();
  vigil.step();
  ASSERT_TRUE(life->ledger().commit(job->record));
  EXPECT_TRUE(life->service.fault(id)->outcome);
}

}  // namespace
}  // namespace faultline::chaos
