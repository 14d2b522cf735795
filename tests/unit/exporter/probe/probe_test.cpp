#include "exporter/probe/probe.hpp"

#include <gmock/gmock.h>

#include "exporter/observe/quorum/opinions.hpp"
#include "tests/unit/exporter/probe/probe_under_test.hpp"
#include "tests/unit/exporter/sql/sql_error.hpp"

namespace faultline::sources {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

using probed::FastProbeTest;
using probed::ProbeTest;

TEST_F(ProbeTest, WritesSoManyTimesASecondThroughEachNodeOnSessionsThatStay) {
  warm_up();
  const auto before = writes(1);
  run(seconds{10});
  const auto counts = writes(1).since(before);
  ASSERT_TRUE(counts);
  EXPECT_EQ(counts->tried, 40);
  EXPECT_EQ(counts->failed, 0);
  for (const std::int64_t node : {1, 2}) {
    for (const auto operation :
         {ProbeOperation::select, ProbeOperation::write, ProbeOperation::read}) {
      EXPECT_EQ(stats(node, operation).ok, true);
      EXPECT_GE(stats(node, operation).worked, 10);
    }
  }
  EXPECT_EQ(part()->ledger.lost, 0);
  EXPECT_EQ(changes, 1) << "when they were first seen to work";
}

TEST_F(ProbeTest, WritesThatHangInOneRangeHoldUpNoOthers) {
  warm_up();
  database.dead_parts = {'7'};
  run(seconds{4});
  const auto before = writes(1);
  run(seconds{16});
  const auto counts = writes(1).since(before);
  EXPECT_EQ(counts->tried, 64) << "the rate stays";
  EXPECT_EQ(counts->failed, 4) << "one of sixteen";
  EXPECT_EQ(stats(1, ProbeOperation::write).ok, true);
  EXPECT_EQ(stats(1, ProbeOperation::read).ok, true);
  database.dead_parts.clear();
  run(seconds{200});
  EXPECT_EQ(part()->ledger.unresolved, 0);
  EXPECT_EQ(part()->ledger.lost, 0);
}

TEST_F(FastProbeTest, SoManyAreUnderWayAtMostAndTheRestFailsUnsent) {
  warm_up();
  for (const char part : std::string{"0123456789abcdef"}) database.dead_parts.insert(part);
  run(seconds{4});  // A write that waits for its turn is counted one timeout later.
  const auto before = part()->ledger;
  const auto counted = writes(1);
  run(seconds{10});
  EXPECT_LE(database.open_most, 2 * 3U) << "with SELECT 1: a node without a licence allows five";
  const auto counts = writes(1).since(counted);
  EXPECT_GT(counts->tried, 900);
  EXPECT_EQ(counts->failed, counts->tried);
  const auto after = part()->ledger;
  EXPECT_LE(after.ambiguous - before.ambiguous, 10 / 2 * 2 * std::int64_t{Probe::kOpenMax});
  EXPECT_EQ(stats(1, ProbeOperation::write).ok, false);
  EXPECT_EQ(stats(1, ProbeOperation::select).failed, 0);
}

TEST_F(FastProbeTest, ARateThatThreeConnectionsCannotCarryIsLowerAndNothingFails) {
  warm_up();
  database.latency = milliseconds{100};
  const auto before = writes(1);
  run(seconds{10});
  const auto counts = writes(1).since(before);
  EXPECT_GT(counts->tried, 200);
  EXPECT_LT(counts->tried, 400);
  EXPECT_EQ(counts->failed, 0);
  EXPECT_EQ(stats(1, ProbeOperation::read).failed, 0);
}

TEST_F(ProbeTest, WritesThatWaitBehindHangingOnesAreLateAndDoNotFail) {
  warm_up();
  database.dead_parts = {'4', '5', '6', '7'};
  run(seconds{8});
  const auto before = writes(1);
  run(seconds{32});
  const auto counts = writes(1).since(before);
  EXPECT_EQ(counts->tried, 128) << "the rate stays";
  EXPECT_EQ(counts->failed, 32) << "four of sixteen";
  EXPECT_LE(database.open_most, 2 * 3U);
}

TEST_F(ProbeTest, TheTableIsCreatedAndSplitOnce) {
  warm_up();
  run(seconds{10});
  EXPECT_EQ(database.count("CREATE TABLE"), 1);
  EXPECT_EQ(database.count("SPLIT AT VALUES ('0'), ('1')"), 1);
  EXPECT_EQ(database.count("('f'), ('g')"), 1);
  EXPECT_EQ(database.count("SCATTER FROM ('0') TO ('g')"), 1);
  EXPECT_EQ(database.count("SCATTER"), 1);
}

TEST_F(ProbeTest, TheRangesAreScatteredOnceMoreWhenTheLastOfSeveralNodesHasJoined) {
  warm_up();
  auto members = roster.members();
  for (const std::int64_t id : {3, 4, 5}) {
    members.push_back({NodeId{id}, "n" + std::to_string(id) + ":1", {}, Answering::ready});
    roster.set(members);
    run(seconds{2});
  }
  EXPECT_EQ(database.count("SCATTER"), 1);
  run(seconds{20});
  EXPECT_EQ(database.count("SCATTER"), 2);
}

TEST_F(ProbeTest, ATableThatExistsIsScatteredButNotWhileWritesFail) {
  database.has_database = database.exists = true;
  database.refuses = {{"UPSERT", test::sql_error("57014: canceled")}};
  run(seconds{10});
  EXPECT_EQ(database.count("SCATTER"), 0);
  database.refuses.clear();
  run(seconds{10});
  EXPECT_EQ(database.count("SCATTER"), 1);
}

TEST_F(ProbeTest, ATableThatMayShareRangesWithOthersIsNeverScattered) {
  database.has_database = database.exists = true;
  database.refuses = {{"ALTER", test::sql_error("0A000: unsupported")}};
  run(seconds{20});
  EXPECT_EQ(database.count("SPLIT"), 2) << "at the start, and when it is time to scatter";
  EXPECT_EQ(database.count("SCATTER"), 0);
}

TEST_F(ProbeTest, AClusterThatRefusesToSplitTheTableIsProbedAllTheSame) {
  database.refuses = {{"ALTER", test::sql_error("0A000: unsupported")}};
  warm_up();
  EXPECT_EQ(stats(1, ProbeOperation::write).ok, true);
  EXPECT_EQ(probe.latest({}).health.error, "");
}

TEST_F(ProbeTest, AFailureToCreateTheTableIsReportedAndTriedAgain) {
  database.refuses = {{"CREATE", test::sql_error("XX000: internal error")}};
  warm_up();
  EXPECT_THAT(probe.latest({}).health.error, HasSubstr("cannot create faultline_probe"));
  EXPECT_EQ(stats(1, ProbeOperation::select).ok, true);
  EXPECT_EQ(stats(1, ProbeOperation::write).ok, std::nullopt) << "never tried";
  EXPECT_EQ(database.count("CREATE"), 1) << "not again for some seconds";
  database.refuses.clear();
  run(seconds{8});
  EXPECT_EQ(stats(1, ProbeOperation::write).ok, true);
  EXPECT_TRUE(probe.latest({}).health.ok);
  EXPECT_EQ(probe.latest({}).health.error, "");
}

TEST_F(ProbeTest, ATableThatExistsNeedsNoPrivilegeToCreateOne) {
  database.has_database = database.exists = true;
  database.refuses = {{"CREATE", {ErrorCode::forbidden, "run ALTER USER x CREATEDB"}}};
  warm_up();
  EXPECT_EQ(stats(1, ProbeOperation::write).ok, true);
  EXPECT_EQ(probe.latest({}).health.error, "");
}

TEST_F(ProbeTest, ADatabaseThatExistsNeedsOnlyATable) {
  database.may_create_database = false;
  warm_up();
  EXPECT_THAT(probe.latest({}).health.error, HasSubstr("ALTER USER x CREATEDB"));
  database.has_database = true;
  run(seconds{8});
  EXPECT_EQ(stats(1, ProbeOperation::write).ok, true);
}

TEST_F(ProbeTest, ANodeThatCannotBeReachedFailsAloneAndItsWritesAreNotAmbiguous) {
  warm_up();
  database.closed = {"b:1"};
  const auto before = writes(2);
  run(seconds{4});
  EXPECT_EQ(writes(2).since(before)->failed, 16);
  EXPECT_EQ(stats(1, ProbeOperation::write).ok, true);
  EXPECT_EQ(stats(2, ProbeOperation::write).ok, false);
  EXPECT_THAT(part()->nodes.at(NodeId{2}).reason, HasSubstr("refused by b:1"));
  EXPECT_NE(part()->nodes.at(NodeId{2}).failing_since, std::nullopt);
  EXPECT_EQ(part()->ledger.ambiguous, 0);
  EXPECT_EQ(opinion().ranges_unavailable, 0) << "the ranges answer through the other";
  database.closed.clear();
  run(seconds{2});
  EXPECT_EQ(part()->nodes.at(NodeId{2}).failing_since, std::nullopt);
  EXPECT_EQ(part()->nodes.at(NodeId{2}).reason, "");
}

TEST_F(ProbeTest, AWriteWithoutAnAnswerIsAmbiguousAndResolvedByReadingBack) {
  warm_up();
  database.refuses = {{"UPSERT", test::sql_error("57014: canceled")}};
  run(seconds{1});
  database.refuses.clear();
  run(seconds{1});
  EXPECT_EQ(part()->ledger.unresolved, 8);
  run(seconds{150});
  EXPECT_EQ(part()->ledger.unresolved, 0);
  EXPECT_EQ(part()->ledger.absent, 8);
  EXPECT_EQ(part()->ledger.lost, 0);
}

TEST_F(ProbeTest, WhatTheDatabaseForgetsIsLost) {
  warm_up();
  database.forgets = true;
  run(seconds{20});
  EXPECT_GT(part()->ledger.lost, 0);
}

TEST_F(ProbeTest, ANodeThatIsGoneIsNotProbedAnyMore) {
  warm_up();
  roster.set({{NodeId{1}, "a:1", {}, Answering::ready}});
  run(seconds{3});
  EXPECT_EQ(part()->nodes.size(), 1U);
}

TEST_F(ProbeTest, ATableThatIsDroppedIsCreatedAgainAndWhatWasInItIsLost) {
  run(seconds{20});
  const auto held = rows_held();
  database.exists = database.has_database = false;
  database.rows.clear();
  run(seconds{2});
  EXPECT_FALSE(opinion().valid);
  EXPECT_THAT(opinion().reason, HasSubstr("faultline_probe.public.ledger is missing"));
  run(seconds{40});
  EXPECT_TRUE(database.exists);
  EXPECT_EQ(stats(1, ProbeOperation::write).ok, true);
  EXPECT_EQ(opinion().ranges_unavailable, 0);
  EXPECT_EQ(part()->ledger.lost, held);
  EXPECT_EQ(probe.latest({}).health.error, "");
}

TEST_F(ProbeTest, ARefusedLoginOrAMissingPrivilegeSaysNothingAboutTheCluster) {
  warm_up();
  for (const char* verb : {"SELECT", "UPSERT"}) {
    for (const Error& error :
         {Error{ErrorCode::unauthorized, "login refused; check x"},
          Error{ErrorCode::forbidden, "may not; run GRANT x"},
          test::sql_error("42703: no such column"), test::sql_error("XX000: internal error")}) {
      database.refuses = {{"UPSERT", error}, {verb, error}};
      run(seconds{40});
      EXPECT_EQ(stats(1, ProbeOperation::write).ok, false) << verb;
      EXPECT_FALSE(opinion().valid) << verb << " " << error.message;
      EXPECT_THAT(opinion().reason, HasSubstr(error.message));
      database.refuses.clear();
      run(seconds{5});
    }
  }
}

TEST_F(ProbeTest, OneRangeThatTakesNoWritesIsUnavailableOnlyAfterTheHold) {
  EXPECT_FALSE(opinion().valid) << "not written yet";
  warm_up();
  EXPECT_EQ(opinion().ranges_unavailable, 0);
  EXPECT_FALSE(opinion({true, 14, "", {}}).valid);
  EXPECT_FALSE(opinion({}).valid) << "the other ranges are unknown";
  database.dead_parts = {'3'};
  run(seconds{14});
  EXPECT_FALSE(opinion().valid) << opinion().reason;
  run(seconds{12});
  EXPECT_EQ(opinion().ranges_unavailable, 1);
  database.dead_parts.clear();
  run(seconds{6});
  EXPECT_EQ(opinion().ranges_unavailable, 0);
}

TEST_F(ProbeTest, NodesThatCannotBeReachedAreNoReasonToCallRangesUnavailable) {
  warm_up();
  database.closed = {"a:1", "b:1"};
  run(seconds{60});
  EXPECT_FALSE(opinion().valid);
  EXPECT_THAT(opinion().reason, HasSubstr("refused by"));
}

TEST_F(ProbeTest, AfterAHindranceTheHoldBeginsAgain) {
  warm_up();
  database.refuses = {{"UPSERT", test::sql_error("57014: canceled")}};
  run(seconds{10});
  database.refuses = {{"UPSERT", {ErrorCode::forbidden, "may not"}}};
  run(seconds{2});
  database.refuses = {{"UPSERT", test::sql_error("57014: canceled")}};
  run(seconds{10});
  EXPECT_FALSE(opinion().valid);
  run(seconds{15});
  EXPECT_EQ(opinion().ranges_unavailable, 1);
}

TEST(Hindrance, IsWhatSaysNothingOfTheCluster) {
  for (const char* trouble : {"57014: timeout", "40003: ambiguous", "58C00: lost quorum",
                              "XXUUU: lost quorum", "57P01: shutting down"}) {
    EXPECT_EQ(hindrance_of(test::sql_error(trouble)), "") << trouble;
  }
  EXPECT_EQ(hindrance_of({ErrorCode::timeout, "no answer"}), "");
  EXPECT_EQ(hindrance_of({ErrorCode::unavailable, "the connection broke"}), "");
  EXPECT_THAT(hindrance_of(test::sql_error("3D000: no database")), HasSubstr("created again"));
  EXPECT_THAT(hindrance_of(test::sql_error("42703: no column")), HasSubstr("Drop it"));
  EXPECT_EQ(hindrance_of({ErrorCode::unauthorized, "login refused"}), "login refused");
}

}  // namespace
}  // namespace faultline::sources
