#include "cli/client/direct_source.hpp"

#include <gmock/gmock.h>

namespace faultline::cli {
namespace {

/// n1 answers; gossip and the descriptors were read at once.
ClusterSnapshot calm_pair() {
  ClusterSnapshot snapshot;
  snapshot.verdict.state = VerdictState::available;
  snapshot.verdict.computed.valid = true;
  for (const auto* name : {"gossip", "placement"}) {
    snapshot.sources.push_back({name, true, "", {}, WallTime{}, 1.0, false, ""});
  }
  for (const int id : {1, 2}) {
    auto& node = snapshot.nodes.emplace_back();
    node.id = NodeId{id};
    node.process.state = ProcessState::reachable;
    node.up = true;
  }
  return snapshot;
}

TEST(DirectSource, AFailedReadOfGossipIsNotFinal) {
  auto snapshot = calm_pair();
  EXPECT_TRUE(is_read(snapshot, {}));
  snapshot.sources[0].ok = false;
  snapshot.sources[0].error = "no answer before the deadline";
  EXPECT_FALSE(is_read(snapshot, {}));
}

TEST(DirectSource, ANodeThatWasNotDialledYetIsAnOpenQuestionThoughTheClusterCallsItLive) {
  auto snapshot = calm_pair();
  EXPECT_TRUE(is_read(snapshot, {}));
  snapshot.nodes[1].process.state = ProcessState::unknown;
  EXPECT_FALSE(is_read(snapshot, {}));
}

TEST(DirectSource, ANodeOutOfReachIsWaitedForUntilItIsKnownToBeUpOrDown) {
  auto snapshot = calm_pair();
  snapshot.nodes[1].process.state = ProcessState::unreachable;
  snapshot.nodes[1].up.reset();
  EXPECT_FALSE(is_read(snapshot, {}));
  for (const bool up : {true, false}) {
    snapshot.nodes[1].up = up;
    EXPECT_TRUE(is_read(snapshot, {}));
  }
}

TEST(DirectSource, ANodeThatDoesNotAnswerHangsOnlyIfAnotherAnswersQuickly) {
  auto snapshot = calm_pair();
  snapshot.nodes[1].process.state = ProcessState::unresponsive;
  snapshot.nodes[1].up.reset();
  observe::ImpactBasis near;
  near.looks.hangs = SteadyTime{} + milliseconds{1};
  EXPECT_TRUE(is_read(snapshot, near));
  EXPECT_FALSE(is_read(snapshot, {}));
}

}  // namespace
}  // namespace faultline::cli
