// Which reads of the probe are stale, and which only look so.
#include <chrono>

#include <gtest/gtest.h>

#include "tests/unit/exporter/probe/probe_under_test.hpp"
#include "tests/unit/exporter/sql/sql_error.hpp"

namespace faultline::sources {
namespace {

using std::chrono::seconds;

struct ProbeStaleTest : probed::ProbeTest {
  ProbeStaleTest() { run(seconds{10}); }
  std::int64_t stale_through(std::int64_t node) {
    return part()->nodes.at(NodeId{node}).stale_reads;
  }
};

TEST_F(ProbeStaleTest, ReadsAreCheckedWithoutAStatementMore) {
  const auto asked = database.count("SELECT node_id");
  const auto checked = ledger().reads_checked;
  run(seconds{10});
  EXPECT_EQ(database.count("SELECT node_id") - asked, 80);
  EXPECT_EQ(ledger().reads_checked - checked, 80);
  EXPECT_EQ(ledger().stale_reads, 0);
}

TEST_F(ProbeStaleTest, ANodeThatAnswersFromAnOldCopyIsStaleAndNothingIsLost) {
  database.old_copies["b:1"] = database.rows;
  run(seconds{30});
  EXPECT_GT(ledger().stale_reads, 0);
  EXPECT_LE(ledger().stale_reads, ledger().reads_checked);
  EXPECT_EQ(stale_through(2), ledger().stale_reads);
  EXPECT_EQ(stale_through(1), 0);
  EXPECT_EQ(ledger().lost, 0);
  EXPECT_GE(ledger().checked_until, clock.wall() - seconds{6});
}

TEST_F(ProbeStaleTest, OneReadThatMissesManyRowsIsOneStaleRead) {
  const auto asked = database.count("b:1 SELECT node_id");
  database.old_copies["b:1"] = {};
  while (database.count("b:1 SELECT node_id") == asked) run(milliseconds{5});
  database.old_copies.clear();
  run(seconds{10});
  EXPECT_EQ(ledger().stale_reads, 1);
  EXPECT_EQ(ledger().lost, 0);
}

TEST_F(ProbeStaleTest, AllNodesThatAreBehindForSomeSecondsLoseNothing) {
  database.old_copies = {{"a:1", database.rows}, {"b:1", database.rows}};
  run(seconds{4});
  database.old_copies.clear();
  run(seconds{10});
  EXPECT_GT(ledger().stale_reads, 0);
  EXPECT_EQ(ledger().lost, 0);
}

TEST_F(ProbeStaleTest, ANodeThatTakesNoWritesAndAnswersReadsIsChecked) {
  database.refuses = {{"b:1 UPSERT", test::sql_error("57014: canceled")}};
  database.old_copies["b:1"] = database.rows;
  run(seconds{15});
  EXPECT_GT(stale_through(2), 0);
  EXPECT_EQ(ledger().lost, 0);
}

TEST_F(ProbeStaleTest, RowsThatAreDeletedOrSetBackAreLostAndNoReadIsStale) {
  for (auto& [ring, slots] : database.rows) {
    if (ring.second == 1) slots.clear();
    for (auto& [slot, seq] : slots) seq -= 1;
  }
  run(seconds{60});
  EXPECT_GT(ledger().lost, 0);
  EXPECT_EQ(ledger().stale_reads, 0);
}

TEST_F(ProbeStaleTest, ATableThatIsDroppedAndCreatedAgainMakesNoReadStale) {
  database.exists = false;
  database.rows.clear();
  run(seconds{40});
  EXPECT_EQ(ledger().stale_reads, 0);
}

TEST_F(ProbeStaleTest, AnAmbiguousWriteThatLandsLateMakesNoReadStale) {
  run(seconds{60});  // Until writes replace rows.
  database.lands_late = true;
  run(seconds{4});
  database.lands_late = false;
  run(seconds{10});
  for (const auto& statement : database.late) (void)database.upsert(statement);
  run(seconds{10});
  EXPECT_EQ(ledger().landed, std::ssize(database.late));
  EXPECT_EQ(ledger().stale_reads, 0);
  EXPECT_EQ(ledger().lost, 0);
}

TEST_F(ProbeStaleTest, WithOneNodeNoReadGoesThroughAnother) {
  probed::ProbedDatabase single{clock};
  Roster one{{}, {}};
  one.set({{NodeId{1}, "a:1", {}, Answering::ready}});
  Probe alone{{4, milliseconds{2'000}, "b-1"},
              {one, single.factory(), single.factory(), clock, {}},
              make_logger("test")};
  for (int i = 0; i < 2'000; ++i, clock.passed += milliseconds{5}) alone.step();
  EXPECT_GT(alone.latest({}).part->ledger.read_back, 0);
  EXPECT_EQ(alone.latest({}).part->ledger.reads_checked, 0);
}

TEST(ProbeStaleLedger, ASlowReadThatSawTheRowBeforeItWasDeletedProvesNothing) {
  probed::HandClock clock;
  ProbeLedger ledger{clock};
  const auto write = ledger.begin_write({NodeId{1}, 0}).value_or(ProbeWrite{});
  ledger.end_write(write, WriteEnd::acknowledged);
  const auto read_through = [&](std::int64_t node) {
    clock.passed += seconds{1};
    auto read = ledger.begin_read(0);
    read.through = NodeId{node};
    return read;
  };
  const auto slow = read_through(2);
  ledger.end_read(read_through(3), {});
  ledger.end_read(slow, {{{NodeId{1}, write.slot}, write.seq}});
  clock.passed += ProbeLedger::kDoubtFor;
  ledger.end_read(read_through(2), {});
  EXPECT_EQ(ledger.counts().stale_reads, 0);
  EXPECT_EQ(ledger.counts().lost, 1);
}

}  // namespace
}  // namespace faultline::sources
