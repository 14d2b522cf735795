#include "chaosd/experiments/experiment_runner.hpp"

#include <gmock/gmock.h>

#include "common/metrics/registry.hpp"
#include "tests/unit/chaosd/experiments/experiment_under_test.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using State = ExperimentState;

class RunnerSchedules : public ExperimentTest {};

TEST_F(RunnerSchedules, RunsAreRepeatedAsOftenAsRequested) {
  const auto id = create(two_steps(R"("schedule":{"every_s":60,"times":2})"));
  pass(30s);
  EXPECT_EQ(state(id), State::scheduled);
  EXPECT_EQ(get(id).next_run_at, get(id).created_at + 60s);
  pass(40s);
  EXPECT_EQ(state(id), State::running);
  pass(20s);
  EXPECT_EQ(state(id), State::done);
  EXPECT_EQ(get(id).reason, "the schedule has ended");
  ASSERT_THAT(get(id).runs, SizeIs(2));
  EXPECT_EQ(get(id).runs[1].started_at, get(id).created_at + 60s);
  EXPECT_EQ(get(id).runs[1].records[0].experiment->run, 2);
}

TEST_F(RunnerSchedules, AnAbortedRunDoesNotEndTheSchedule) {
  const auto id =
      create(two_steps(R"("schedule":{"every_s":60},"abort":[{"verdict":"unavailable"}])"));
  pass(1s);
  exporter.state_answer.value().verdict = VerdictState::unavailable;
  pass(2s);
  EXPECT_EQ(get(id).runs[0].state, State::aborted);
  EXPECT_EQ(state(id), State::scheduled);
  pass(60s);
  EXPECT_EQ(get(id).runs[1].state, State::refused) << "while the condition is met";
  exporter.state_answer = FakeExporter::calm();
  pass(60s);
  EXPECT_EQ(get(id).runs[2].state, State::running);
}

TEST_F(RunnerSchedules, TheStatsHaveTheRunsByStateAndTheNextRun) {
  const auto runs = [](const std::string& outcome) {
    return static_cast<std::int64_t>(
        metrics::counter("faultline_chaosd_experiment_runs_total", {{"outcome", outcome}}).Value());
  };
  EXPECT_FALSE(life->book.stats().next_run_at);
  const auto id =
      create(two_steps(R"("schedule":{"every_s":60},"abort":[{"verdict":"unavailable"}])"));
  pass(1s);
  EXPECT_EQ(life->book.stats().by_state.at(State::running), 1);
  EXPECT_EQ(life->book.stats().next_run_at, get(id).created_at + 60s);
  pass(29s);
  EXPECT_EQ(runs("done"), 1);
  pass(31s);
  exporter.state_answer.value().verdict = VerdictState::unavailable;
  pass(59s);
  auto stats = life->book.stats();
  EXPECT_EQ(runs("aborted"), 1);
  EXPECT_EQ(stats.by_state.at(State::scheduled), 1);
  pass(2s);
  EXPECT_EQ(runs("refused"), 1);
  clock.step_wall(10min);
  pass(1s);
  EXPECT_EQ(runs("missed"), get(id).missed);
  EXPECT_GT(runs("missed"), 0);
  ASSERT_TRUE(service->stop(id, "enough"));
  stats = life->book.stats();
  EXPECT_FALSE(stats.next_run_at);
  EXPECT_EQ(stats.by_state.at(State::stopped), 1);
  EXPECT_EQ(runs("stopped"), 0) << "no run was under way";
  EXPECT_EQ(metrics::counter("faultline_chaosd_experiment_failures_total").Value(), 0);
}

TEST_F(RunnerSchedules, AfterAStepOfTheWallClockMissedRunsAreNotRepeated) {
  const auto id = create(two_steps(R"("schedule":{"every_s":60})"));
  pass(30s);
  clock.step_wall(10min);
  pass(1s);
  EXPECT_EQ(state(id), State::scheduled);
  EXPECT_EQ(get(id).missed, 10);
  EXPECT_THAT(get(id).reason, HasSubstr("missed"));
  EXPECT_GT(*get(id).next_run_at, clock.now().wall);
}

TEST_F(RunnerSchedules, WithoutOneAClockThatIsSetBackNeitherHoldsUpNorProlongsTheRun) {
  const auto id = create(two_steps());
  for (const auto time : {500ms, 6000ms, 3000ms, 5000ms}) {
    clock.step_wall(-1h);
    pass(time);
  }
  EXPECT_EQ(state(id), ExperimentState::done);
}

TEST_F(RunnerSchedules, OnlyTheLastRunsAreKept) {
  const auto id = create(body(step_of(fault("restart", "n1", 1)), R"("schedule":{"every_s":60})"));
  pass(25min);
  EXPECT_THAT(get(id).runs, SizeIs(kRunsKept));
  EXPECT_GE(get(id).runs_total, 25);
  EXPECT_EQ(get(id).runs.back().number, get(id).runs_total);
}

TEST_F(RunnerSchedules, AScheduleMustBeLongEnoughForARun) {
  const auto refused =
      ask(body(step_of(fault("kill", "n1", 50), 20), R"("schedule":{"every_s":60})"));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().field, "/schedule/every_s");
  const auto narrow =
      ask(body(step_of(fault("kill", "n1", 90)),
               R"("schedule":{"every_s":3600,"window":{"from":"09:00","to":"09:01"}})"));
  ASSERT_FALSE(narrow);
  EXPECT_EQ(narrow.error().field, "/schedule");
}

TEST_F(RunnerSchedules, ARunTakesAtMostADay) {
  ChaosService patient{"run9", {24h, 5min}, life->ledger(), life->board, clock, life->lever};
  Guard lenient{GuardMode::off,   patient, life->board, life->ledger(),
                only_host(world), nullptr, clock};
  ExperimentService days{life->book, patient, lenient, life->ledger(), {}};
  const std::string day = body(step_of(fault("kill", "n1", 86'400)));
  EXPECT_TRUE(days.create(*read_experiment(day), day));
  const std::string more = body(step_of(fault("kill", "n1", 86'400), 1));
  const auto refused = days.create(*read_experiment(more), more);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().field, "/steps");
}

class RunnerConditions : public ExperimentTest {};

TEST_F(RunnerConditions, AConditionNeedsItsSource) {
  ExperimentService alone{life->book, life->service, *guard, life->ledger(), {}};
  const auto refusal = [&](const std::string& condition) {
    const std::string text = two_steps(R"("abort":[)" + condition + "]");
    return alone.create(*read_experiment(text), text).error();
  };
  EXPECT_EQ(refusal(R"({"promql":"up"})").field, "/abort/0/promql");
  EXPECT_THAT(refusal(R"({"promql":"up"})").message, HasSubstr("--prometheus.address"));
  EXPECT_EQ(refusal(R"({"verdict":"degraded"})").field, "/abort/0/verdict");
  EXPECT_THAT(refusal(R"({"ranges_unavailable":1})").message, HasSubstr("--exporter.address"));
}

TEST_F(RunnerConditions, AnInvalidQueryIsRefused) {
  queries.answer = Error{ErrorCode::invalid, "Prometheus says: parse error"};
  const auto refused = ask(two_steps(R"("abort":[{"verdict":"degraded"},{"promql":"sum("}])"));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().field, "/abort/1/promql");
  EXPECT_THAT(refused.error().message, HasSubstr("parse error"));
}

TEST_F(RunnerConditions, WithoutPrometheusTheRunIsRefusedAndNotTheExperiment) {
  queries.answer = Error{ErrorCode::timeout, "Prometheus does not respond"};
  const auto id = create(two_steps(R"("abort":[{"promql":"up == 0"}])"));
  pass(1s);
  EXPECT_EQ(state(id), State::refused);
  EXPECT_THAT(get(id).reason, HasSubstr("Prometheus does not respond"));
}

}  // namespace
}  // namespace faultline::chaos
