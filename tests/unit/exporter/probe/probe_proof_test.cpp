// What the probe's ledger proves, and how soon.
#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "exporter/observe/client_load.hpp"
#include "tests/unit/exporter/good_reading.hpp"
#include "tests/unit/exporter/probe/probe_under_test.hpp"
#include "tests/unit/exporter/sql/sql_error.hpp"

namespace faultline::sources {
namespace {

using std::chrono::hours;
using std::chrono::seconds;

struct ProbeProofTest : probed::ProbeTest {
  using ProbeTest::ProbeTest;

  /// How far `checked_until` is behind the present at most, in so much time.
  milliseconds longest_lag(seconds time) {
    milliseconds longest{0};
    for (auto left = time; left > seconds{0}; --left) {
      run(seconds{1});
      const auto lag = clock.wall() - ledger().checked_until.value_or(WallTime{});
      EXPECT_GE(lag, milliseconds{0});
      longest = std::max(longest, lag);
    }
    return longest;
  }
  /// Until the probe says that it has looked for everything that was written so far.
  void await_proof() {
    const auto asked = clock.wall();
    for (int i = 0; i < 200 && ledger().checked_until < asked; ++i) run(milliseconds{100});
    ASSERT_GE(ledger().checked_until, asked);
  }
  void set_nodes(std::int64_t count) {
    std::vector<Member> members;
    for (std::int64_t id = 1; id <= count; ++id) {
      members.push_back({NodeId{id}, "n" + std::to_string(id) + ":1", {}, Answering::ready});
    }
    roster.set(members);
  }
};

struct ProbeProofAtRate : ProbeProofTest, testing::WithParamInterface<double> {
  ProbeProofAtRate() : ProbeProofTest(GetParam()) {}
};
INSTANTIATE_TEST_SUITE_P(Rates, ProbeProofAtRate, testing::Values(0.5, 4.0, 100.0));

TEST_P(ProbeProofAtRate, EveryWriteThatTheDatabaseForgetsIsCounted) {
  run(seconds{8});
  database.forgets = true;
  const auto before = database.count("UPSERT");
  run(seconds{8});
  const auto forgotten = database.count("UPSERT") - before;
  database.forgets = false;
  await_proof();
  EXPECT_EQ(ledger().lost, forgotten);
}

TEST_P(ProbeProofAtRate, TheNewestRowIsMissedBeforeItsTimeCountsAsChecked) {
  run(seconds{8});
  auto* newest = &database.rows.begin()->second.begin()->second;
  for (auto& [ring, slots] : database.rows) {
    for (auto& [slot, seq] : slots) newest = seq > *newest ? &seq : newest;
  }
  *newest = 0;
  await_proof();
  EXPECT_EQ(ledger().lost, 1);
}

TEST_P(ProbeProofAtRate, TheProofIsAFewSecondsBehindAlsoWhenStatementsAreSlow) {
  run(seconds{6});
  EXPECT_LE(longest_lag(seconds{6}), seconds{4});
  database.latency = milliseconds{100};
  EXPECT_LE(longest_lag(seconds{6}), seconds{5});
  EXPECT_EQ(ledger().lost, 0);
}

TEST_F(ProbeProofTest, ItBeginsAtTheStartAndClaimsNothingBeforeEachPartWasRead) {
  const auto started = clock.wall();
  database.has_database = database.exists = true;
  database.rows[{'3', 1}][0] = 4711;  // Not written by this run.
  run(seconds{2});
  EXPECT_EQ(ledger().checked_until, std::nullopt);
  await_proof();
  EXPECT_EQ(ledger().checked_from, started);
  EXPECT_EQ(ledger().lost, 0);
}

TEST_F(ProbeProofTest, RowsThatWereReadBackAndThenDeletedAreLost) {
  run(seconds{20});
  const auto held = rows_held();
  database.rows.clear();
  await_proof();
  EXPECT_EQ(ledger().lost, held);
}

TEST_F(ProbeProofTest, AMissingTableIsALossAlsoIfItCannotBeCreatedAgain) {
  run(seconds{10});
  const auto held = rows_held();
  database.exists = database.has_database = database.may_create_database = false;
  await_proof();
  EXPECT_EQ(ledger().lost, held);
}

TEST_F(ProbeProofTest, OneNodeThatDoesNotKnowTheTableIsNoLoss) {
  run(seconds{10});
  const Error unknown = test::sql_error("42P01: no such relation");
  database.refuses = {{"b:1 SELECT", unknown}, {"b:1 UPSERT", unknown}};
  run(seconds{2});
  database.refuses.clear();
  await_proof();
  EXPECT_EQ(ledger().lost, 0);
}

TEST_F(ProbeProofTest, ARangeThatDoesNotAnswerHoldsTheProofBackAndHidesNoLossInOthers) {
  run(seconds{10});
  const auto stopped = clock.wall();
  database.dead_parts = {'7'};
  run(seconds{60});
  database.rows.erase({'2', 1});
  run(seconds{5} + ProbeLedger::kDoubtFor);
  EXPECT_LE(ledger().checked_until, stopped);
  EXPECT_GT(ledger().lost, 0);
  database.dead_parts.clear();
  run(seconds{6});
  EXPECT_LE(longest_lag(seconds{5}), seconds{4});
}

TEST_F(ProbeProofTest, WhatWasWrittenThroughANodeThatIsGoneIsCheckedThroughTheOthers) {
  run(seconds{10});
  database.closed = {"b:1"};
  run(seconds{5});
  EXPECT_LE(longest_lag(seconds{10}), seconds{4});
  roster.set({{NodeId{1}, "a:1", {}, Answering::ready}});
  EXPECT_LE(longest_lag(seconds{5}), seconds{4});
  const auto held = std::ssize(database.rows.at({'2', 2}));
  database.rows.erase({'2', 2});
  await_proof();
  EXPECT_EQ(ledger().lost, held);
}

TEST_F(ProbeProofTest, TheRowsThatAreReadGrowWithTheNodesAndNotWithTheirSquare) {
  constexpr std::int64_t kNodes = 30;
  set_nodes(kNodes);
  run(seconds{5});
  const auto before = database.rows_read;
  EXPECT_LE(longest_lag(seconds{4}), seconds{4});
  EXPECT_LE(database.rows_read - before, 2 * rows_held() + 4 * kNodes) << "all, every 2 s";
}

TEST_F(ProbeProofTest, AfterTheClockWasSetBackWritesAreProvenAndMeasuredAsBefore) {
  observe::LoadMemory load;
  const auto measure = [&] {
    for (int i = 0; i < 3; ++i) {
      run(seconds{1});
      observe::Readings readings;
      readings.probe = probe.latest({});
      load = observe::measure_load(readings, load, test::observed(clock.wall()));
    }
  };
  run(seconds{10});
  measure();
  database.dead_parts = {'7'};
  const auto stopped = clock.wall() - hours{1};
  clock.jump = -hours{1};
  measure();
  EXPECT_LE(ledger().checked_until, stopped) << "a read from before is not in the future";
  EXPECT_LE(ledger().checked_from, clock.wall());
  EXPECT_TRUE(load.clients.all.valid);
  EXPECT_LE(load.clients.all.at, clock.wall());
  database.dead_parts.clear();
  await_proof();
  EXPECT_EQ(ledger().lost, 0);
}

TEST_F(ProbeProofTest, ALossIsNewsForSomeTime) {
  run(seconds{5});
  EXPECT_FALSE(part()->lost_lately);
  database.rows.clear();
  await_proof();
  clock.passed += Probe::kLossIsNews - seconds{10};
  run(seconds{2});
  EXPECT_TRUE(part()->lost_lately);
  run(seconds{10});
  EXPECT_FALSE(part()->lost_lately);
  EXPECT_GT(ledger().lost, 0);
}

}  // namespace
}  // namespace faultline::sources
