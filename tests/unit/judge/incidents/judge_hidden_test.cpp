// What a run must not pass on although no gauge shows it while its faults are open.
#include <string>

#include <gmock/gmock.h>

#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

using ::testing::HasSubstr;

/// A run that begins at 0 s. All its nodes count as up, and one of them can be lost.
class QuietRun : public ::testing::Test {
 protected:
  QuietRun() { script.run(0).experiment({{"ranges_without_quorum", 0}, {"writes_lost", 0}}); }

  void leave_out_probe() {
    script = {};
    script.probe = false;
    script.run(0).experiment({{"ranges_without_quorum", 0}});
  }
  /// `lost`: ranges, by its plan.
  void begin(const std::string& kind, int node, int at, int lost, int seconds = 5) {
    script.run(at)
        .fault("f-" + std::to_string(node), kind, node, at, at + seconds)
        .update({{"experiment", {{"id", "e-3"}, {"run", 1}, {"step", 1}}},
                 {"forecast", {{"quorum_lost", lost}}}});
  }
  void end(int at) {
    script.run(at);
    for (auto& node : script.nodes) node = {};
    for (std::size_t i = 0; i < script.faults.size(); ++i) {
      if (script.faults[i].contains("experiment")) script.end_fault(i, at);
    }
    script.experiments[0].update({{"state", "done"}, {"ended_at_ms", Script::at(at)}});
  }
  report::Report until(int second) { return make_report(script.run(second).text).value(); }
  report::Report ended_at(int at) {
    end(at);
    return until(at + 20);
  }

  Script script;
};

TEST_F(QuietRun, CannotTellOfQuorumWhileOneNodeIsDownAndTwoOthersAreCutApart) {
  begin("kill", 3, 0, 7);
  begin("net.partition", 1, 0, 7);
  set_down(script, 3, true);
  script.more["verdict"]["can_lose_nodes"] = 0;
  const auto report = ended_at(15);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(report.unseen.at(0).sentence,
              HasSubstr("there was no data on quorum from +1 s to +16 s"));
}

TEST_F(QuietRun, PassesIfASafePartitionIsOrderedFromItsLargerSide) {
  script.nodes[2].more = {{"container", {{"name", "crdb-3"}}}};
  for (const int node : {1, 2}) {
    begin("net.partition", node, 0, 0);
    script.faults.back()["peers"] = {"crdb-3"};
  }
  script.run(6).nodes[2].more["up"] = false;
  script.nodes[2].more["connectivity"]["peers_lost"] = 2;
  script.more["verdict"]["can_lose_nodes"] = 0;
  EXPECT_EQ(ended_at(15).result, YesNo::yes);
}

TEST_F(QuietRun, CannotTellIfAnIsolatedNodeShowsNothingWhileAnotherDoes) {
  script.experiments[0]["expect"] = nlohmann::json::object();
  begin("net.isolate", 2, 0, 0, 15);
  script.nodes[0].more["process"]["state"] = "unresponsive";
  const auto report = ended_at(15);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(report.summary,
              HasSubstr("The isolation of n2 had no effect that was visible in the database"));
}

TEST_F(QuietRun, PassesIfAFaultOfClientsHasHitOneOnAnyNode) {
  for (const int node : {1, 2, 3}) begin("client.ambiguous", node, 0, 0);
  script.faults[1]["hits"] = {{"connections", 2}, {"commits", 3}};
  const auto report = ended_at(5);
  EXPECT_EQ(report.result, YesNo::yes);
  EXPECT_EQ(report.title, "Ambiguous commits on three nodes hit 3 commits and 2 connections");
}

TEST_F(QuietRun, CannotTellIfAFaultOfClientsHasHitNone) {
  begin("client.reset", 2, 0, 0);
  script.faults[0]["hits"] = {{"connections", 0}, {"commits", 0}};
  EXPECT_EQ(ended_at(5).result, YesNo::cannot_tell);
}

TEST_F(QuietRun, CannotTellIfALongStallShowsNothing) {
  begin("disk.stall", 2, 0, 0, 15);
  EXPECT_THAT(ended_at(15).expectations.at(0).sentence,
              HasSubstr("cannot tell: the disk stall of n2 had no effect"));
}

TEST_F(QuietRun, CannotTellIfInjectingTookMostOfTheTime) {
  begin("cpu.throttle", 2, 0, 0, 10);
  script.faults[0]["active_at_ms"] = Script::at(9);
  const auto report = ended_at(10);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(report.faults.at(0).doubt, HasSubstr("active for only 1 s of its 10 s"));
}

TEST_F(QuietRun, AStopThatEndedAsAKillIsNotBlamedOnTheDrain) {
  begin("stop", 2, 0, 0);
  script.faults[0].update({{"killed", true}, {"degraded", "it was killed"}});
  set_down(script, 2, true);
  EXPECT_THAT(ended_at(5).title, HasSubstr("Stopping n2, which ended as a kill, "));
}

TEST_F(QuietRun, CannotTellOfQuorumWhileTwoDisksStall) {
  for (const int node : {1, 2}) begin("disk.stall", node, 0, 12);
  EXPECT_EQ(ended_at(4).result, YesNo::cannot_tell);
}

TEST_F(QuietRun, PassesIfThePlanCalledTwoStalledDisksSafe) {
  for (const int node : {1, 2}) begin("disk.stall", node, 0, 0);
  EXPECT_EQ(ended_at(4).result, YesNo::yes);
}

TEST_F(QuietRun, PassesWhileWritesSucceedThroughTwoNodesThatLosePackets) {
  for (const int node : {1, 2}) begin("net.loss", node, 0, 12);
  EXPECT_EQ(ended_at(5).result, YesNo::yes);
}

TEST_F(QuietRun, CannotTellOfQuorumIfTheyDoNot) {
  for (const int node : {1, 2}) begin("net.loss", node, 0, 12);
  script.nodes[0].rate = 0;
  script.nodes[1].errors = 10;
  EXPECT_EQ(ended_at(5).result, YesNo::cannot_tell);
}

TEST_F(QuietRun, WithoutTheProbeCannotTellOfTwoNodesThatAreSlowForAMoment) {
  leave_out_probe();
  for (const int node : {1, 2}) begin("net.latency", node, 0, 12);
  EXPECT_EQ(ended_at(5).result, YesNo::cannot_tell);
}

TEST_F(QuietRun, WithoutTheProbePassesIfTwoSlowNodesStayLiveForLong) {
  leave_out_probe();
  for (const int node : {1, 2}) begin("net.latency", node, 0, 12, 30);
  EXPECT_EQ(ended_at(30).result, YesNo::yes);
}

TEST_F(QuietRun, CannotTellIfTheExporterStoodStillUntilItsFirstFault) {
  script.run(10).skip(18);
  begin("net.latency", 2, 18, 0);
  const auto report = ended_at(21);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(report.unseen.at(0).sentence, HasSubstr("the exporter recorded nothing"));
}

TEST_F(QuietRun, CountsFromItsFirstFaultIfAllWasWellUntilThen) {
  begin("net.latency", 2, 90, 0);
  const auto report = ended_at(93);
  EXPECT_EQ(report.result, YesNo::yes);
  EXPECT_EQ(report.started_at, from_ms(Script::at(90)));
}

TEST_F(QuietRun, FailsIfWritesAreLostWhileItWaitsForItsFirstFault) {
  script.run(3).lost = 698;
  begin("net.latency", 2, 90, 0);
  const auto report = ended_at(93);
  EXPECT_EQ(report.result, YesNo::no);
  EXPECT_THAT(report.summary, HasSubstr("698 acknowledged test writes were lost"));
}

TEST_F(QuietRun, FailsIfRangesLoseQuorumMeanwhile) {
  set_lost(script.run(3), 7);
  set_lost(script.run(15), 0);
  begin("net.latency", 2, 30, 0);
  EXPECT_EQ(ended_at(33).result, YesNo::no);
}

TEST_F(QuietRun, CannotTellIfTheExporterIsRestartedMeanwhile) {
  script.run(3).skip(8).boot = "b2";
  script.knows_writes_from = 8;
  begin("net.latency", 2, 16, 0);
  const auto report = ended_at(19);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(report.summary, HasSubstr("Cannot tell whether writes were lost"));
}

TEST_F(QuietRun, DoesNotCountItsHealingFromTheEndOfAnotherFault) {
  script.experiments[0]["expect"] = {{"healed_within_s", 10}};
  begin("kill", 3, 0, 0);
  script.underreplicated = 9;
  script.run(3).fault("f-9", "net.latency", 1, 3, 40);
  end(5);
  script.run(35).underreplicated = 0;
  script.run(40).end_fault(1, 40);
  const auto report = until(60);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(report.expectations.at(0).sentence, HasSubstr("healed 31 s after the last fault"));
}

TEST_F(QuietRun, ClientsAreNotCalledBackWhileTheUsersTablesAreUnavailable) {
  script.experiments[0]["expect"] = {{"clients_back_within_s", 10}};
  begin("kill", 3, 0, 7);
  set_lost(script, 7);
  script.more["outage"] = {{"tables_total", 15},
                           {"tables_unavailable", 1},
                           {"tables", {"bank.holds"}},
                           {"system", nlohmann::json::array()},
                           {"probe_table", false}};
  script.run(20).more.erase("outage");
  set_lost(script, 0);
  const auto report = ended_at(20);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(report.expectations.at(0).sentence, HasSubstr("were unavailable for 9 to 27 s"));
}

}  // namespace
}  // namespace faultline::judge
