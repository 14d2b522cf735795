// What the judge says while the replicas of a node that stays down are rebuilt.
#include "judge/headline/rebuild.hpp"

#include <gmock/gmock.h>

#include "judge/judge.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;

/// n2 holds 40 replicas and goes down at 0 s. The cluster declares it dead at 45 s.
class NodeLeftDead : public ::testing::Test {
 protected:
  NodeLeftDead() {
    script.nodes.resize(4);
    script.computed = {{"valid", true}, {"ranges_unavailable", 0}};
    script.run(0);
    set_down(script, 2, true);
    script.nodes[1].rate = script.nodes[1].errors = 0;
    script.verdict = "degraded";
    set_counts(0);
  }
  void kill_for(double seconds) { script.fault("f-1", "kill", 2, 0, seconds); }
  void kill_in_run(int limit) {
    script.experiment({{"rebuilt_within_s", limit}});
    kill_for(300);
    script.faults[0]["experiment"] = {{"id", "e-3"}, {"run", 1}, {"step", 1}};
  }
  void set_counts(int rebuilt, int without_free_node = 0) {
    const Script::json lost{{"node_id", 2},
                            {"replicas", 40},
                            {"left", 40 - rebuilt},
                            {"dead_at_ms", Script::at(45)},
                            {"down_since_ms", Script::at(1)}};
    counts() = {{"lost", {lost}},     {"total", 40},
                {"rebuilt", rebuilt}, {"without_free_node", without_free_node},
                {"confirmed", true},  {"nodes_needed", without_free_node > 0 ? 1 : 0}};
    script.underreplicated = 40 - rebuilt;
    script.more["verdict"]["can_lose_nodes"] = rebuilt == 40 ? 1 : 0;
  }
  Script::json& counts() { return script.more["healing"]["replacement"]; }
  void declare_dead() { script.run(44).nodes[1].more["liveness"]["state"] = "dead"; }
  void bring_back(int second) {
    script.run(second);
    script.nodes[1] = {};
    script.verdict = "available";
    script.underreplicated = 0;
    counts()["lost"][0]["back_at_ms"] = Script::at(second);
    if (!script.faults.empty()) script.end_fault(0, second);
    if (script.experiments.empty()) return;
    script.experiments[0]["state"] = "done";
    script.experiments[0]["ended_at_ms"] = Script::at(second);
  }

  /// Returns the judgement of that second. The judge sees each snapshot once.
  Judgement at(int second) {
    const std::string_view text = script.run(second).text;
    recording::each_line(text.substr(std::exchange(read_, text.size())),
                         [&](std::string_view line) {
                           if (!replay_.feed(line) || !replay_.has_new_snapshot()) return;
                           auto snapshot = wire::read_snapshot(replay_.snapshot());
                           judge_.see(snapshot);
                           latest_ = snapshot.judgement;
                         });
    return latest_;
  }
  Rebuild rebuild_at(int second) { return at(second).rebuild.value_or(Rebuild{}); }
  std::vector<std::string> story_at(int second) {
    std::vector<std::string> lines;
    for (const auto& line : at(second).incident.value_or(IncidentView{}).story)
      lines.push_back(line.sentence);
    return lines;
  }
  report::Report report_at(int second) { return make_report(script.run(second).text).value(); }

  Script script;

 private:
  recording::Replay replay_;
  Judge judge_;
  std::size_t read_ = 0;
  Judgement latest_;
};

TEST_F(NodeLeftDead, IsAwaitedThenRebuiltUntilTheClusterHasFullStrength) {
  kill_for(300);
  const auto waiting = at(20);
  EXPECT_EQ(rebuild_at(20).stage, RebuildStage::waiting);
  EXPECT_EQ(waiting.headline.text, "40 ranges are missing a replica. Do not stop another node.");
  EXPECT_EQ(waiting.next.at(0).sentence, "Re-replication of n2 expected");
  EXPECT_EQ(waiting.next.at(1).sentence, "n2 will be declared dead");
  declare_dead();
  script.run(47);
  set_counts(10);
  EXPECT_EQ(at(55).headline.title, "The cluster is re-replicating the data of n2");
  set_counts(40);
  EXPECT_EQ(rebuild_at(56).evidence, "") << "the probe has not read its writes back yet";
  const auto done = at(60);
  EXPECT_EQ(done.headline.title, "Fully replicated again, without n2");
  EXPECT_EQ(done.headline.tone, Tone::none);
  EXPECT_EQ(done.headline.text,
            "The cluster can lose another node. 0 of 1,650 acknowledged writes were lost.");
  EXPECT_EQ(rebuild_at(60).outlook, "done in 11 s");
  EXPECT_THAT(
      story_at(60),
      IsSupersetOf({"n2 is declared dead", "The first replica is re-replicated",
                    "40 replicas are re-replicated", "0 of 1,650 acknowledged writes were lost"}));
}

TEST_F(NodeLeftDead, IsNotDeclaredDeadByACopyLongBeforeItsTime) {
  kill_for(300);
  script.run(15);
  set_counts(3);
  EXPECT_EQ(rebuild_at(18).stage, RebuildStage::waiting);
  EXPECT_THAT(story_at(18), ::testing::Not(::testing::Contains("n2 is declared dead")));
}

TEST_F(NodeLeftDead, IsDeadEverywhereOnceTheClusterReplacesItsReplicas) {
  kill_for(300);
  const auto code = [&] { return judged(script.text).back().nodes[1].status.code; };
  script.run(35);
  EXPECT_EQ(code(), NodeCode::down);
  set_counts(3);
  EXPECT_EQ(rebuild_at(38).stage, RebuildStage::copying);
  EXPECT_EQ(rebuild_at(38).dead_at, from_ms(Script::at(36)));
  EXPECT_EQ(code(), NodeCode::dead);
  EXPECT_THAT(story_at(38), Contains("n2 is declared dead"));
  EXPECT_EQ(at(38).next.size(), 1U) << "only the end of the fault is still to come";
}

TEST_F(NodeLeftDead, HasNoCountdownAfterItsFirstCopyAndEachNodeHasItsOwn) {
  kill_for(300);
  script.run(15);
  set_counts(3);
  counts()["lost"].push_back({{"node_id", 4},
                              {"replicas", 9},
                              {"left", 9},
                              {"dead_at_ms", Script::at(70)},
                              {"down_since_ms", Script::at(15)}});
  std::vector<std::pair<std::int64_t, std::string>> next;
  for (const auto& line : at(20).next) next.emplace_back(to_ms(line.at), line.sentence);
  next.pop_back();  // The end of the fault.
  using ::testing::Pair;
  EXPECT_THAT(next, ::testing::ElementsAre(Pair(Script::at(45), "n2 will be declared dead"),
                                           Pair(Script::at(58), "Re-replication of n4 expected"),
                                           Pair(Script::at(70), "n4 will be declared dead")));
  EXPECT_EQ(at(20).headline.title, "The cluster is re-replicating the data of n2");
}

TEST_F(NodeLeftDead, IsNotExpectedToDieIfItsFaultEndsEarlier) {
  kill_for(30);
  EXPECT_FALSE(rebuild_at(20).stays_down);
}

TEST_F(NodeLeftDead, IsFollowedWithoutAFaultOfOurs) {
  EXPECT_FALSE(rebuild_at(5).stays_down);
  EXPECT_TRUE(rebuild_at(15).stays_down);
  declare_dead();
  set_counts(40);
  EXPECT_THAT(story_at(50), IsSupersetOf({"n2 is declared dead", "40 replicas are re-replicated"}));
}

TEST_F(NodeLeftDead, SaysFromTheStartThatNoNodeIsFree) {
  kill_for(300);
  set_counts(0, 40);
  EXPECT_EQ(rebuild_at(10).stage, RebuildStage::nowhere);
  EXPECT_THAT(at(10).headline.text,
              HasSubstr("Bring n2 back. 40 replicas have no node to move to."));
  EXPECT_THAT(rebuild_at(10).advice, HasSubstr("To re-replicate them, add a node."));
  declare_dead();
  EXPECT_EQ(at(50).headline.title, "n2 is dead, and re-replication needs another node");
  EXPECT_THAT(story_at(50), Contains("40 replicas have no node to move to"));
}

TEST_F(NodeLeftDead, PromisesOnlyTheCopiesThatHaveAFreeNode) {
  kill_for(300);
  set_counts(0, 30);
  EXPECT_THAT(at(10).headline.text, HasSubstr("30 replicas have no node to move to."));
  declare_dead();
  set_counts(10, 30);
  EXPECT_EQ(at(50).headline.title, "10 replicas are re-replicated; 30 need another node");
}

TEST_F(NodeLeftDead, IsNotCalledRebuiltOnTheWordOfGaugesAlone) {
  kill_for(300);
  declare_dead();
  set_counts(40);
  counts()["confirmed"] = false;
  EXPECT_EQ(rebuild_at(50).stage, RebuildStage::copying);
}

TEST_F(NodeLeftDead, TellsHowFarItGotWhenTheNodeReturnsHalfway) {
  kill_for(55);
  declare_dead();
  set_counts(15);
  bring_back(55);
  EXPECT_EQ(rebuild_at(57).stage, RebuildStage::returned);
  EXPECT_THAT(story_at(60),
              Contains("Re-replication stops after 15 of 40 replicas, because n2 is back"));
}

TEST_F(NodeLeftDead, TellsOnceThatItStopsAlthoughTheCountsChangeLater) {
  kill_for(55);
  declare_dead();
  set_counts(15);
  bring_back(55);
  script.run(57);
  counts()["total"] = 30;
  EXPECT_THAT(story_at(60), Contains(HasSubstr("Re-replication stops")).Times(1));
}

TEST_F(NodeLeftDead, DoesNotStopAfterAllRangesAreFullyReplicated) {
  kill_for(55);
  declare_dead();
  set_counts(15);
  script.run(52).underreplicated = 0;
  bring_back(55);
  EXPECT_THAT(story_at(60), Contains("The first replica is re-replicated"));
  EXPECT_THAT(story_at(60), Contains(HasSubstr("Re-replication stops")).Times(0));
}

TEST_F(NodeLeftDead, MeetsItsExpectationWhenAllCopiesAreRebuiltInTime) {
  kill_in_run(100);
  declare_dead();
  script.run(69);
  set_counts(40);
  bring_back(72);
  const auto report = report_at(100);
  EXPECT_EQ(report.result, YesNo::yes);
  EXPECT_EQ(report.expectations.at(0).actual, 70);
  EXPECT_THAT(report.expectations.at(0).sentence, HasSubstr("re-replicated 70 s after"));
}

TEST_F(NodeLeftDead, BreaksItsExpectationAsSoonAsTheLimitHasPassed) {
  kill_in_run(60);
  declare_dead();
  set_counts(39);
  EXPECT_EQ(report_at(60).result, YesNo::open);
  EXPECT_EQ(report_at(61).result, YesNo::no);
}

TEST_F(NodeLeftDead, DoesNotPassWhenTheNodeReturnsInPlaceOfARebuilding) {
  kill_in_run(100);
  bring_back(30);
  script.more.erase("healing");
  const auto report = report_at(70);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(report.expectations.at(0).sentence, HasSubstr("the node returned before"));
}

TEST_F(NodeLeftDead, DoesNotPassAcrossAGapInTheRecording) {
  kill_in_run(100);
  declare_dead();
  script.run(50).skip(70);
  set_counts(40);
  bring_back(72);
  EXPECT_EQ(report_at(100).result, YesNo::cannot_tell);
}

TEST(TwoNodes, AReportDoesNotWaitForReplicasThatHaveNoPlace) {
  Script script;
  script.nodes.resize(2);
  script.verdict = "degraded";
  script.underreplicated = 59;
  const auto lacks = [&](const char* what) { script.more["verdict"]["lacks"] = what; };
  lacks("a third node");
  script.run(0).fault("f-1", "kill", 2, 0, 5);
  set_down(script, 2, true);
  lacks("");
  script.run(5).end_fault(0, 5);
  set_down(script, 2, false);
  lacks("a third node");
  const auto made = make_report(script.run(20).text).value();
  EXPECT_EQ(made.state, report::State::complete);
  EXPECT_THAT(made.summary, HasSubstr("quorum again. Full replication needs a third node."));
  EXPECT_EQ(made.times.replicated, std::nullopt);
  EXPECT_EQ(judged(script.text).back().judgement.healed, true);
}

TEST(SlowLink, HasItsDelayAndItsEffectInTheStory) {
  Script script;
  script.run(0);
  script.fault("f-1", "net.latency", 2, 0, 60)["delay_ms"] = 100;
  script.fault("f-2", "net.latency", 3, 0, 60)["delay_ms"] = 100;
  script.nodes[1].p99_ms = 195;
  const auto judgement = judged(script.run(10).text).back().judgement;
  const auto story = judgement.incident.value_or(IncidentView{}).story;
  ASSERT_EQ(story.size(), 2U);
  EXPECT_EQ(story.front().sentence, "Latency on n2 and n3: 100 ms");
  EXPECT_EQ(story.back().sentence, "The p99 latency of test writes rises from 3.0 ms to 195 ms");
  EXPECT_THAT(judgement.headline.title, HasSubstr("(100 ms)"));
}

}  // namespace
}  // namespace faultline::judge
