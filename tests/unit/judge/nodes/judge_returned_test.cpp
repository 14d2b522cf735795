// What stays known of tables while the gauges still show a node that has returned as lost.
#include <gtest/gtest.h>

#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

/// n2 and n3 are down until 5 s. From then on only the gauges count ranges without quorum.
class TwoNodesReturn : public ::testing::Test {
 protected:
  TwoNodesReturn() {
    script.nodes.resize(5);
    set_lost(script, 9);
    for (const std::size_t node : {2U, 3U}) set_down(script, node, true);
    script.skip(0).run(5);
    for (const std::size_t node : {2U, 3U}) set_down(script, node, false);
    script.verdict = "settling";
    script.computed["ranges_unavailable"] = 0;
  }
  Judgement at(int second) { return judged(script.run(second).text).back().judgement; }
  void cut(int a, int b) {
    script.more["connectivity"]["cuts"].push_back({{"nodes", {a, b}}, {"since_ms", Script::at(5)}});
  }

  Script script;
};

TEST_F(TwoNodesReturn, NoTableIsCalledAvailableWhileTheVerdictSettles) {
  const auto now = at(10);
  EXPECT_EQ(now.tables_with_quorum, Availability::unknown);
  EXPECT_EQ(now.headline.title, "Checking quorum");
  EXPECT_NE(now.healed, true);
}

TEST(StoryOfAReturn, ReplicasAreNotBackBeforeQuorumIs) {
  Script script;
  script.skip(-2).run(0).fault("f-1", "kill", 2, 0, 60);
  set_lost(script, 9);
  script.underreplicated = 9;
  script.run(3).underreplicated = 0;
  set_lost(script.run(5), 0);
  const auto story = judged(script.run(10).text).back().judgement.incident.value().story;
  ASSERT_GE(story.size(), 2U);
  EXPECT_EQ(story[story.size() - 2].code, LineCode::quorum_back);
  EXPECT_EQ(story.back().code, LineCode::replicas_back);
}

TEST_F(TwoNodesReturn, GaugesThatOutlastTheReturnAreBelieved) {
  EXPECT_EQ(at(25).tables_with_quorum, Availability::unknown);
}

TEST_F(TwoNodesReturn, NoRangeRegainsQuorumThroughANodeInDoubt) {
  script.nodes[1].more["up"] = nullptr;
  EXPECT_EQ(at(6).tables_with_quorum, Availability::unknown);
  set_lost(script, 9);
  EXPECT_EQ(at(7).tables_with_quorum, Availability::available) << "as during the fault";
}

TEST_F(TwoNodesReturn, AnotherNodeInDoubtIsNewTrouble) {
  script.nodes[4].more["up"] = nullptr;
  EXPECT_EQ(at(6).tables_with_quorum, Availability::unknown);
}

TEST_F(TwoNodesReturn, ACutBetweenOtherNodesIsNewTrouble) {
  cut(4, 5);
  EXPECT_EQ(at(6).tables_with_quorum, Availability::unknown);
}

TEST_F(TwoNodesReturn, AFaultThatLivenessDoesNotShowIsNewTrouble) {
  script.fault("f-1", "disk.stall", 4, 5, 30);
  EXPECT_EQ(at(6).tables_with_quorum, Availability::unknown);
}

TEST_F(TwoNodesReturn, WithoutDescriptorsNothingIsKnown) {
  script.computed = nullptr;
  EXPECT_EQ(at(6).tables_with_quorum, Availability::unknown);
}

}  // namespace
}  // namespace faultline::judge
