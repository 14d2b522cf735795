// The story of a maintenance, from one snapshot a second in virtual time.
#include <chrono>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/report/sentences.hpp"
#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_read.hpp"
#include "judge/nodes/maintenance.hpp"

namespace faultline::judge {
namespace {

class MaintenanceOfThree : public ::testing::Test {
 protected:
  MaintenanceOfThree() {
    state.at = from_ms(1'800'000'000'000);
    run.started_before = state.at + std::chrono::seconds{1};
    state.nodes.resize(3);
    for (const int id : {1, 2, 3}) {
      run.nodes.push_back(node(id).id = NodeId{id});
      start(id);
    }
    catch_up();
    pass(10);
  }

  NodeView& node(int id) { return state.nodes.at(static_cast<std::size_t>(id - 1)); }
  void pass(int time) {
    for (; time > 0; --time) {
      state.at += std::chrono::seconds{1};
      for (auto& one : state.reservations) one.until += milliseconds{one.run && renews ? 1'000 : 0};
      story.follow(state);
    }
  }
  /// Without a holder, for the run.
  void reserve(int id, const std::string& holder = "") {
    state.reservations = {
        {"r-1", {NodeId{id}}, holder, state.at, state.at + std::chrono::hours{1}}};
    if (holder.empty()) {
      state.reservations[0].holder = run_holder();
      state.reservations[0].run = run;
    }
    pass(1);
  }
  [[nodiscard]] std::string run_holder() const {
    return "ops (rolling-restart --started-before " + report::iso_time(run.started_before) + ")";
  }
  void stop(int id) {
    node(id).up = false;
    node(id).status = {NodeCode::down, true, false};
  }
  void resume(int id) {
    node(id).up = true;
    node(id).status = {NodeCode::live, false, false};
    state.healing.catch_up.state = CatchUpState::behind;
    state.healing.catch_up.nodes.push_back(NodeId{id});
  }
  void start(int id) {
    resume(id);
    node(id).started_at = as_cluster(state.at);
  }
  void catch_up() {
    state.healing.catch_up = {};
    state.reservations.clear();
  }
  void stop_and_return(int id) {
    stop(id);
    pass(4);
    start(id);
    pass(12);
    catch_up();
    pass(1);
  }
  void restart(int id, const std::string& holder = "") {
    reserve(id, holder);
    stop_and_return(id);
  }

  [[nodiscard]] MaintenanceView told() const { return state.judgement.maintenance.value(); }
  [[nodiscard]] std::string line() const { return told().title + ". " + told().text; }
  [[nodiscard]] std::string cards() const {
    std::string words;
    for (const auto& one : state.nodes) words.append(" ").append(to_string(one.status.stage));
    return words.substr(1);
  }

  ClusterSnapshot state;
  MaintenanceStory story;
  RestartRun run;
  bool renews = true;
};

TEST_F(MaintenanceOfThree, ARunIsToldFromItsFirstReservationUntilAfterItsEnd) {
  EXPECT_FALSE(state.judgement.maintenance);
  const auto began = state.at;
  restart(3);
  reserve(1);
  EXPECT_EQ(line(), "Rolling restart by ops: 1 of 3 nodes restarted. Waiting for n1 to restart.");
  EXPECT_EQ(cards(), "reserved waiting restarted");
  EXPECT_EQ(told().nodes.at(0).text, "restarted: 4 s down, 12 s catching up");
  stop(1);
  pass(1);
  EXPECT_EQ(told().text, "Waiting for n1 to come back.");
  start(1);
  pass(1'000);
  EXPECT_EQ(told().text, "Waiting for n1 to catch up.");
  EXPECT_EQ(cards(), "catching_up waiting restarted");
  catch_up();
  restart(2);
  EXPECT_EQ(line(), "Rolling restart by ops: 3 of 3 nodes restarted. It is done.");
  EXPECT_EQ(told().started_at, began);
  EXPECT_EQ(told().ended_at, state.at);
  EXPECT_EQ(cards(), "none none none");
  pass(901);
  EXPECT_FALSE(state.judgement.maintenance);
}

TEST_F(MaintenanceOfThree, ABatchOfSomeNodesCountsOnlyThese) {
  run.nodes.pop_back();
  reserve(1);
  state.reservations[0].nodes = run.nodes;
  stop(1);
  stop(2);
  pass(3);
  start(2);
  pass(1);
  EXPECT_EQ(told().title, "Rolling restart by ops: 0 of 2 nodes restarted");
  EXPECT_EQ(told().text, "Waiting for n1 to come back and for n2 to catch up.");
  EXPECT_EQ(cards(), "down catching_up none");
}

TEST_F(MaintenanceOfThree, ARunThatDoesNotGoOnAfterItsPauseEnds) {
  run.pause = std::chrono::minutes{20};
  restart(1);
  pass(1'100);
  EXPECT_EQ(told().text, "It pauses for 20 min between batches.");
  pass(200);
  EXPECT_FALSE(told().ended_at);
  pass(30);
  EXPECT_TRUE(told().ended_at);
  EXPECT_THAT(told().text, testing::HasSubstr("--started-before 2027-01-15T08:00:01Z"));
  EXPECT_EQ(told().nodes.back().text, "not restarted");
  EXPECT_EQ(cards(), "restarted none none");
}

TEST_F(MaintenanceOfThree, ARunThatStopsRenewingEndsAndIsTheSameStoryWhenResumed) {
  restart(1);
  const auto began = told().started_at;
  renews = false;
  reserve(2);
  pass(31);
  EXPECT_TRUE(told().ended_at);
  EXPECT_THAT(told().text, testing::EndsWith("n2 is still reserved."));
  renews = true;
  restart(2);
  EXPECT_EQ(told().started_at, began);
  EXPECT_EQ(cards(), "restarted restarted waiting");
}

TEST_F(MaintenanceOfThree, AnExporterThatStartsHalfWayHasTheCountAndNoDurations) {
  restart(1);
  reserve(2);
  story = {};
  stop_and_return(2);
  EXPECT_EQ(told().title, "Rolling restart by ops: 2 of 3 nodes restarted");
  EXPECT_EQ(told().nodes.at(0).text, "restarted");
  EXPECT_EQ(told().nodes.at(1).text, "restarted");
}

TEST_F(MaintenanceOfThree, TimeThatWasNotSeenIsNoDownTimeAndNoSilence) {
  reserve(1);
  stop(1);
  pass(1);
  renews = false;
  state.at += std::chrono::minutes{5};
  start(1);
  pass(1);
  EXPECT_FALSE(told().nodes.at(0).down_at);
  EXPECT_EQ(told().text, "Waiting for n1 to catch up.");
}

TEST_F(MaintenanceOfThree, AnotherRunOfTheSameNodesBeginsAtZero) {
  restart(1);
  run.started_before = state.at;
  reserve(2);
  EXPECT_EQ(cards(), "waiting reserved waiting");
}

TEST_F(MaintenanceOfThree, TheReservationOfAnEarlierRunDoesNotDisturbTheNextRun) {
  reserve(1);
  auto both = state.reservations;
  run.started_before = state.at;
  reserve(2);
  both.push_back(state.reservations.at(0));
  state.reservations = both;
  stop(2);
  pass(4);
  start(2);
  pass(1);
  state.healing.catch_up = {};
  pass(2);
  EXPECT_EQ(told().title, "Rolling restart by ops: 1 of 3 nodes restarted");
  EXPECT_EQ(told().nodes.at(1).text, "restarted: 4 s down, 1 s catching up");
}

TEST_F(MaintenanceOfThree, ReservationsInTurnAreOneStoryUntilASecondRound) {
  restart(1, "alice");
  restart(2, "bob");
  EXPECT_EQ(line(), "Maintenance by alice and bob: n1 and n2 restarted. No node is reserved now.");
  reserve(1, "alice");
  EXPECT_EQ(line(), "Maintenance by alice. Waiting for n1 to restart.");
}

TEST_F(MaintenanceOfThree, APauseIsNoRestartAndAnUnusedReservationLeavesNoStory) {
  reserve(1, "alice");
  stop(1);
  pass(5);
  resume(1);
  state.healing.catch_up = {};
  pass(1);
  EXPECT_EQ(cards(), "reserved none none");
  state.reservations.clear();
  pass(1);
  EXPECT_FALSE(state.judgement.maintenance);
}

TEST_F(MaintenanceOfThree, TheGateSaysWhichPodWaitsAndThatSurvivesARecording) {
  state.delayed_stops = {{NodeId{2}, "db-1", "Kubernetes", state.at, "n3 is behind", true}};
  restart(3, "Kubernetes");
  EXPECT_EQ(line(),
            "Maintenance by Kubernetes: n3 restarted. The gate delays db-1 (n2). At the last "
            "attempt, n3 is behind.");
  EXPECT_EQ(cards(), "none waiting restarted");
  reserve(1);
  const auto read = wire::read_snapshot(wire::to_json(state));
  EXPECT_EQ(read.delayed_stops, state.delayed_stops);
  EXPECT_EQ(read.reservations, state.reservations);
  EXPECT_EQ(read.judgement, state.judgement);
}

TEST_F(MaintenanceOfThree, APodThatWasOnlyWarnedAboutDoesNotWait) {
  state.delayed_stops = {{NodeId{2}, "db-1", "Kubernetes", state.at, "n3 is behind", false}};
  pass(1);
  EXPECT_EQ(cards(), "none none none");
  stop(2);
  pass(1);
  EXPECT_EQ(told().text,
            "Waiting for n2 to come back. The gate only warns, and would have delayed db-1 (n2).");
  stop_and_return(2);
  EXPECT_EQ(told().nodes.at(0).text, "restarted: 5 s down, 12 s catching up");
}

TEST_F(MaintenanceOfThree, AnotherNodeOrALostQuorumPutsTheIncidentFirst) {
  reserve(1);
  const auto is_first_beside = [&](LineCode code, Tone tone, int id) {
    state.judgement.incident.emplace().story = {{state.at, code, tone, "", {NodeId{id}}}};
    pass(1);
    return told().is_main_story;
  };
  EXPECT_TRUE(is_first_beside(LineCode::node_gone, Tone::risk, 1));
  EXPECT_FALSE(is_first_beside(LineCode::node_gone, Tone::risk, 2));
  EXPECT_FALSE(is_first_beside(LineCode::quorum_lost, Tone::hurt, 1));
}

TEST_F(MaintenanceOfThree, ARestartIsNoTroubleButANodeThatWasDeadBeforeStillIs) {
  const StoryLine dead{state.at, LineCode::node_gone, Tone::risk, "", {NodeId{3}}};
  pass(1);
  reserve(1);
  stop(1);
  auto& incident = state.judgement.incident.emplace();
  incident.started_at = state.at;
  incident.story = {{state.at, LineCode::node_gone, Tone::risk, "", {NodeId{1}}}, dead};
  pass(1);
  EXPECT_TRUE(told().is_main_story);
}

TEST_F(MaintenanceOfThree, ADecommissionedNodeIsNotWaitedFor) {
  restart(1);
  node(3).status.code = NodeCode::decommissioned;
  node(3).membership = NodeMembership::decommissioned;
  restart(2);
  EXPECT_EQ(line(), "Rolling restart by ops: 2 of 2 nodes restarted. It is done.");
}

}  // namespace
}  // namespace faultline::judge
