#include "exporter/reservations/reservations.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <thread>

#include <gtest/gtest.h>

#include "common/base/text.hpp"
#include "exporter/reservations/reservation_files.hpp"
#include "tests/unit/common/base/silent_logger.hpp"
#include "tests/unit/exporter/reservations/shared_store.hpp"
#include "tests/unit/exporter/safety/asked_cluster.hpp"

namespace faultline::test {
namespace {

/// A calm cluster of three in virtual time, with its reservations in a real folder.
class Reserving : public testing::Test, public Clock {
 public:
  [[nodiscard]] WallTime wall() const override { return cluster.toy.now + clock_step; }
  [[nodiscard]] SteadyTime steady() const override { return cluster.steady; }

 protected:
  void SetUp() override {
    ASSERT_NE(::mkdtemp(folder.data()), nullptr);
    restart_exporter();
    watch(2s);
  }
  void TearDown() override { std::filesystem::remove_all(folder); }

  void restart_exporter() {
    all.emplace(std::make_shared<exporter::ReservationFiles>(folder + "/kept"), *this, silent);
    all->synchronize();
  }
  void watch(milliseconds time) {
    for (; time > 0ms; time -= 200ms) {
      cluster.watch(200ms);
      all->follow(cluster.toy.basis);
    }
  }
  /// From the evidence of the last question.
  Result<api::Reserved> decide(int node, const std::string& holder = "ops@a", bool is_due = true) {
    auto question = cluster.question;
    question.nodes = {NodeId{node}};
    return all->reserve(cluster.toy.basis, question, {question.nodes, 2min, holder}, is_due);
  }
  api::Reserved reserve(int node, const std::string& holder = "ops@a") {
    cluster.ask({NodeId{node}});
    return decide(node, holder).value();
  }
  Result<api::Reserved> send(const api::ReserveRequest& request) {
    cluster.ask(request.nodes);
    return all->reserve(cluster.toy.basis, cluster.question, request, true);
  }
  Impact ask(int node) {
    cluster.ask({NodeId{node}});
    return impact(all->table().applied_to(cluster.toy.basis), cluster.question, cluster.toy.now)
        .value();
  }

  api::ReserveRequest of_run{{NodeId{3}}, 10min, "run", "r-1", 5min};
  AskedCluster cluster;
  milliseconds clock_step{0};
  std::string folder = testing::TempDir() + "reservations-XXXXXX";
  Logger silent = silent_logger();
  std::optional<questions::Reservations> all;
};

TEST_F(Reserving, AReservedNodeCountsAsGoneForOtherNodesOnly) {
  ASSERT_TRUE(reserve(3).kept);
  for (const bool is_guard : {false, true}) {
    cluster.question.ignores_chaosd = is_guard;
    EXPECT_EQ(ask(3).answer, YesNo::yes);
    const auto other = ask(1);
    EXPECT_EQ(other.answer, YesNo::no);
    EXPECT_EQ(other.reasons.back().sentence, "n3 is reserved by ops@a and counts as unavailable");
    EXPECT_EQ(other.wait_for, "Ask again when the reservation of n3 has ended");
  }
}

TEST_F(Reserving, OfSimultaneousRequestsOneWins) {
  ask(1);
  std::vector<std::jthread> operators(21);
  for (int turn = 0; auto& each : operators) {
    each = std::jthread{[this, node = (turn++ % 3) + 1] { EXPECT_TRUE(decide(node)); }};
  }
  operators.clear();
  EXPECT_EQ(all->list().size(), 1U);
}

TEST_F(Reserving, AYesThatStillWaitsForEvidenceReservesNothing) {
  ask(3);
  cluster.toy.basis.looks.pages_missing = true;
  cluster.question.waited = 600ms;  // The records were renewed right after the question.
  const auto early = decide(3, "ops@a", false).value();
  EXPECT_EQ(early.impact.answer, YesNo::yes);
  EXPECT_FALSE(early.reservation);
  EXPECT_TRUE(all->list().empty());
}

TEST_F(Reserving, ItEndsWhenTheNodeHasDrainedRestartedAndCaughtUpAndNotAfterACrash) {
  reserve(3);
  auto back = cluster.toy.basis;
  *back.nodes[2].started_at += 1min;
  EXPECT_EQ(all->follow(back).size(), 1U);
  auto draining = back;
  draining.nodes[2].liveness = Liveness::draining;
  EXPECT_EQ(all->follow(draining).size(), 1U);
  EXPECT_EQ(all->follow(back).size(), 1U) << "the crash was before the drain";
  *back.nodes[2].started_at += 1min;
  auto behind = back;
  behind.nodes[2].caught_up = {};
  auto down_again = back;
  down_again.nodes[2].state = observe::NodeState::down;
  EXPECT_EQ(all->follow(behind).size(), 1U);
  EXPECT_EQ(all->follow(down_again).size(), 1U);
  EXPECT_TRUE(all->follow(back).empty());
  all->synchronize();
  restart_exporter();
  EXPECT_TRUE(all->list().empty());
}

TEST_F(Reserving, APauseIsNoRestart) {
  reserve(3);
  cluster.toy.set(3, ToyCluster::State::paused);
  watch(12s);
  cluster.toy.set(3, ToyCluster::State::up);
  watch(70s);
  ASSERT_EQ(cluster.ask({NodeId{1}}).answer, YesNo::yes);
  EXPECT_EQ(ask(1).answer, YesNo::no);
}

TEST_F(Reserving, NoStepOfTheClockChangesHowLongItLasts) {
  reserve(3);
  clock_step = 1h;
  cluster.pass(119s);
  EXPECT_EQ(all->list().size(), 1U);
  clock_step = -1h;
  cluster.pass(1s);
  EXPECT_TRUE(all->list().empty());
}

TEST_F(Reserving, AfterARestartItLastsForTheRestOfItsTime) {
  const auto made = reserve(3).reservation.value();
  cluster.pass(119s);
  restart_exporter();
  EXPECT_EQ(all->list(), std::vector{made});
  cluster.pass(1s);
  EXPECT_TRUE(all->follow(cluster.toy.basis).empty());
  all->synchronize();
  EXPECT_FALSE(std::filesystem::exists(folder + "/kept/" + made.id + ".json"));
}

TEST_F(Reserving, NobodyElseGetsTheNodeUntilItIsReleased) {
  const auto first = reserve(3).reservation.value();
  EXPECT_EQ(reserve(3, "ops@b").impact.answer_sentence,
            "n3 is already reserved by ops@a (" + first.id + ")");
  EXPECT_EQ(all->renew(cluster.toy.basis, of_run).error().code, ErrorCode::conflict);
  EXPECT_EQ(all->release(first.id).value(), first);
  EXPECT_FALSE(all->release(first.id));
  restart_exporter();
  EXPECT_EQ(all->renew({}, {first.nodes, 2min, "ops@a", first.id}).error().code,
            ErrorCode::conflict);
  EXPECT_TRUE(reserve(3, "ops@b").reservation);
}

TEST_F(Reserving, ItsHolderExtendsItWhileTheNodeIsDownAndNeverShortensIt) {
  const auto first = reserve(3).reservation.value();
  cluster.toy.set(3, ToyCluster::State::killed);
  watch(30s);
  const auto longer = send({first.nodes, 2h, "ops@a", "r-2"})->reservation.value();
  EXPECT_EQ(longer.id, first.id);
  EXPECT_EQ(longer.until, wall() + 2h);
  EXPECT_EQ(send({first.nodes, 1s, "ops@a"})->reservation, longer);
  EXPECT_EQ(all->list(), std::vector{longer});
}

TEST_F(Reserving, NeitherARunNorARequestWithoutAHolderExtendsOne) {
  of_run.run.emplace();
  for (auto request : {of_run, api::ReserveRequest{of_run.nodes, 1min, "unknown", "r-2"}}) {
    const auto id = send(request)->reservation.value().id;
    request.id = "r-3";
    EXPECT_EQ(send(request)->impact.answer, YesNo::no);
    ASSERT_TRUE(all->release(id));
  }
}

TEST_F(Reserving, DeletingItsFileOrItsFolderDoesNotEndIt) {
  const auto made = reserve(3).reservation.value();
  for (const auto& path : {folder + "/kept", folder + "/kept/" + made.id + ".json"}) {
    ASSERT_GT(std::filesystem::remove_all(path), 0U);
    EXPECT_EQ(reserve(1, "ops@b").impact.answer, YesNo::no);
    all->synchronize();
    restart_exporter();
    EXPECT_EQ(all->list(), std::vector{made});
  }
}

TEST_F(Reserving, ThoseOfAnEarlierPlaceMoveOnce) {
  using Files = exporter::ReservationFiles;
  const auto made = reserve(3).reservation.value();
  const auto start = [&] {
    all.emplace(std::make_shared<Files>(folder + "/new"), *this, silent,
                std::make_shared<Files>(folder + "/kept"));
    all->synchronize();
  };
  std::ofstream{folder + "/new"} << "not a folder";
  start();
  EXPECT_EQ(all->list(), std::vector{made}) << "it counts before it can be moved";
  std::filesystem::remove(folder + "/new");
  start();
  EXPECT_FALSE(std::filesystem::exists(folder + "/kept/" + made.id + ".json"));
  start();
  EXPECT_EQ(all->list(), std::vector{made});
}

TEST_F(Reserving, OneThatCannotBeStoredIsRefused) {
  std::ofstream{folder + "/kept"} << "not a folder";
  EXPECT_TRUE(send(of_run).error().message.contains("cannot be stored: cannot write to"));
  EXPECT_EQ(ask(1).answer, YesNo::yes);
  all.emplace(nullptr, *this, silent);
  EXPECT_TRUE(send(of_run).error().message.contains("set XDG_STATE_HOME"));
  EXPECT_TRUE(all->list().empty());
}

TEST_F(Reserving, ExportersWithOneStateFolderShareThoseOfTheSameClusterOnly) {
  const auto start = [&](std::optional<questions::Reservations>& one, const char* cluster_id) {
    using Files = exporter::ReservationFiles;
    one.emplace(std::make_shared<Files>(folder, Files::Layout::by_cluster), *this, silent);
    one->synchronize();
    EXPECT_NE(one->why_unknown(steady()), "");
    auto basis = cluster.toy.basis;
    basis.origin.cluster_id = cluster_id;
    one->follow(basis);
    one->synchronize();
  };
  std::optional<questions::Reservations> twin;
  std::optional<questions::Reservations> staging;
  start(all, "production");
  start(twin, "production");
  ASSERT_TRUE(twin->renew(cluster.toy.basis, of_run));
  EXPECT_EQ(reserve(1).impact.answer, YesNo::no);
  start(staging, "../production");
  EXPECT_TRUE(staging->list().empty());
  start(all, "production");
  EXPECT_EQ(all->list().size(), 1U);
}

TEST_F(Reserving, ItIsUnsafeWhileAnotherNodeIsDown) {
  reserve(3);
  watch(2s);
  EXPECT_EQ(all->list().at(0).unsafe, "");
  cluster.toy.set(2, ToyCluster::State::killed);
  watch(12s);
  EXPECT_TRUE(all->list().at(0).unsafe.contains("would lose quorum without n3; n2 is down"));
  cluster.toy.set(2, ToyCluster::State::up);
  watch(70s);
  EXPECT_EQ(all->list().at(0).unsafe, "");
}

TEST_F(Reserving, ItIsUnsafeWhileAnotherNodeIsBehind) {
  reserve(3);
  auto basis = cluster.toy.basis;
  basis.nodes[1].caught_up.state = YesNo::cannot_tell;
  EXPECT_EQ(all->follow(basis).at(0).unsafe, "");
  basis.nodes[1].caught_up.state = YesNo::no;
  EXPECT_TRUE(all->follow(basis).at(0).unsafe.contains("may stall"));
}

TEST_F(Reserving, TheStopOfItsOwnNodeDoesNotMakeItUnsafe) {
  ASSERT_TRUE(send(of_run)->reservation);
  for (const auto state : {ToyCluster::State::killed, ToyCluster::State::up}) {
    cluster.toy.set(3, state);
    for (int look = 0; look < 150; ++look) {
      watch(200ms);
      ASSERT_EQ(all->list().at(0).unsafe, "");
    }
  }
}

TEST_F(Reserving, ADamagedFilePreventsEveryYesUntilItIsReleased) {
  for (const auto* text : {"", R"({"reservation":{"id")", "[]"}) {
    const auto id = reserve(3).reservation.value().id;
    std::ofstream{folder + "/kept/" + id + ".json"} << text;
    clock_step = SystemClock{}.wall() - cluster.toy.now;  // The file's time is the real one.
    restart_exporter();
    clock_step = 0ms;
    const auto answer = ask(1);
    EXPECT_EQ(answer.answer, YesNo::cannot_tell);
    EXPECT_TRUE(answer.answer_sentence.contains("faultline release " + id));
    EXPECT_TRUE(all->release(id));
    EXPECT_EQ(ask(1).answer, YesNo::yes);
  }
}

TEST_F(Reserving, TheirNumberIsLimited) {
  questions::ReservationTable table{*this};
  const auto enter = [&](std::int64_t node) {
    return table.enter({}, {{NodeId{node}}, 1min, "a"});
  };
  for (std::int64_t node = 1; node <= 100; ++node) ASSERT_TRUE(enter(node));
  EXPECT_EQ(enter(101).error().code, ErrorCode::conflict);
}

TEST_F(Reserving, AHolderIsOneLineOfText) {
  EXPECT_EQ(reserve(3, "a\n\x1b[2J").reservation->holder, "a\\n\\u001b[2J");
}

TEST_F(Reserving, ARepeatedRequestGetsTheSameReservation) {
  ASSERT_TRUE(send(of_run)->reservation);
  EXPECT_EQ(send(of_run)->reservation.value().id, "r-1");
  EXPECT_EQ(all->list().size(), 1U);
  of_run.holder = "another";
  EXPECT_EQ(send(of_run).error().code, ErrorCode::conflict);
}

TEST_F(Reserving, ARunSharesItsNodeWithNobody) {
  const auto plain = reserve(3).reservation.value();
  EXPECT_EQ(send(of_run)->impact.answer, YesNo::no);
  ASSERT_TRUE(all->release(plain.id));
  ASSERT_TRUE(send(of_run)->reservation);
  restart_exporter();
  EXPECT_EQ(reserve(3).impact.answer, YesNo::no);
  of_run.id = "r-2";
  EXPECT_EQ(send(of_run)->impact.answer, YesNo::no);
}

TEST_F(Reserving, NoRestartEndsItWhileItIsHeldAndNoCrashAfterwards) {
  of_run.run.emplace();
  ASSERT_TRUE(send(of_run)->reservation);
  restart_exporter();
  auto back = cluster.toy.basis;
  const auto hold_for = [&](milliseconds time) {
    of_run.hold = time;
    ASSERT_TRUE(all->renew(back, of_run));
  };
  hold_for(0s);
  *back.nodes[2].started_at += 1min;
  EXPECT_EQ(all->follow(back).size(), 1U) << "the run's command may still stop the node";
  hold_for(5min);
  auto draining = back;
  draining.nodes[2].liveness = Liveness::draining;
  all->follow(draining);
  *back.nodes[2].started_at += 1min;
  EXPECT_EQ(all->follow(back).size(), 1U);
  hold_for(0s);
  EXPECT_TRUE(all->follow(back).empty());
}

TEST_F(Reserving, ARenewalRestoresWhatWasLostButNotWhatWasTakenOver) {
  ASSERT_TRUE(all->renew({}, of_run));
  EXPECT_EQ(ask(1).answer, YesNo::no);
  ASSERT_TRUE(send({of_run.nodes, 10min, "resumed", "r-2", 5min, "r-1"})->reservation);
  EXPECT_FALSE(send({of_run.nodes, 10min, "resumed too", "r-3", 5min, "r-1"})->reservation);
  EXPECT_EQ(all->renew({}, of_run).error().code, ErrorCode::conflict);
  EXPECT_EQ(all->list().size(), 1U);
}

TEST_F(Reserving, ItEndsWhenTheNodeIsDecommissioned) {
  reserve(3);
  cluster.toy.basis.nodes[2].membership = NodeMembership::decommissioned;
  EXPECT_TRUE(all->follow(cluster.toy.basis).empty());
}

TEST_F(Reserving, ThoseThatAReleaseStoredOpen) {
  std::filesystem::copy(FAULTLINE_SOURCE_DIR "/tests/promises/fixtures/3620b1e/reservations",
                        folder + "/kept");
  const auto since = from_ms(1798478455577);
  clock_step = since + 1h - cluster.toy.now;
  restart_exporter();
  const Reservation stored{"r-d7a64e16a3b0", {NodeId{3}}, "ops@bastion", since, since + 24h};
  EXPECT_EQ(all->list(), std::vector{stored});
  EXPECT_EQ(ask(1).answer, YesNo::no);
}

class TwoExporters : public Reserving {
 protected:
  void SetUp() override {
    Reserving::SetUp();
    all.emplace(std::make_shared<SharedStore>(store), *this, silent);
    all->synchronize();
  }

  SharedStore::Shared store;
  questions::Reservations other{std::make_shared<SharedStore>(store), *this, silent};
};

TEST_F(TwoExporters, TheSlowerOneDecidesAgain) {
  ASSERT_TRUE(other.renew(cluster.toy.basis, of_run));
  EXPECT_EQ(reserve(1).impact.answer, YesNo::no);
  EXPECT_EQ(store.records.size(), 1U);
}

TEST_F(TwoExporters, WhatIsNotStoredIsNoYesAndNoRelease) {
  const auto id = reserve(3).reservation.value().id;
  store.refuses_writes = true;
  EXPECT_EQ(all->renew({}, {{NodeId{3}}, 1h, "ops@a", id}).error().code, ErrorCode::unavailable);
  EXPECT_EQ(all->release(id).error().code, ErrorCode::unavailable);
  EXPECT_EQ(all->list().size(), 1U);
}

TEST_F(TwoExporters, AWriteWithoutAReplyIsFoundByTheNext) {
  store.loses_replies = true;
  EXPECT_FALSE(send(of_run));
  store.loses_replies = false;
  EXPECT_EQ(reserve(1).impact.answer, YesNo::no);
  EXPECT_TRUE(send(of_run)->reservation);
}

TEST_F(TwoExporters, AReleaseAtOneIsNotRestoredAtTheOther) {
  ASSERT_TRUE(send(of_run)->reservation);
  ASSERT_TRUE(other.release(of_run.id));
  EXPECT_EQ(all->renew({}, of_run).error().code, ErrorCode::conflict);
}

TEST_F(TwoExporters, OneDoesNotPutBackWhatTheOtherHasEnded) {
  reserve(3);
  other.synchronize();
  all->end({all->table().standing().at(0), "unused"});
  all->synchronize();
  other.synchronize();
  EXPECT_TRUE(other.list().empty());
  EXPECT_TRUE(store.records.empty());
}

TEST_F(TwoExporters, OneDoesNotEndWhatTheOtherHasRenewed) {
  ASSERT_TRUE(send(of_run)->reservation);
  cluster.pass(9min);
  ASSERT_TRUE(other.renew({}, of_run));
  for (const auto standing : {1U, 0U}) {
    cluster.pass(6min);
    all->follow(cluster.toy.basis);
    all->synchronize();
    EXPECT_EQ(store.records.size(), standing);
    EXPECT_EQ(all->list().size(), standing);
  }
}

TEST_F(TwoExporters, AQuestionNeedsAReadingThatIsNewerThanItIs) {
  cluster.pass(1s);
  store.refuses_reads = true;
  all->synchronize();
  EXPECT_EQ(all->why_unknown(steady()), "the reservations could not be read (no reading)");
  store.refuses_reads = false;
  all->synchronize();
  EXPECT_EQ(all->why_unknown(steady()), "");
}

}  // namespace
}  // namespace faultline::test
