#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "tests/unit/exporter/safety/asked_cluster.hpp"

namespace faultline::test {
namespace {

YesNo answer_with_cuts(int nodes, const std::vector<std::pair<int, int>>& cuts, int asked) {
  AskedCluster cluster{nodes};
  cluster.watch(2s);
  for (const auto& [a, b] : cuts) cluster.toy.cut(a, b);
  cluster.watch(15s);
  EXPECT_EQ(cluster.toy.memory.previous->connectivity.cuts.size(), cuts.size());
  return cluster.ask({NodeId{asked}}).answer;
}

TEST(CutOffAnswer, ANodeThatReachesNoOtherMayStop) {
  EXPECT_EQ(answer_with_cuts(3, {{1, 3}, {2, 3}}, 3), YesNo::yes);
  EXPECT_EQ(answer_with_cuts(5, {{1, 3}, {2, 3}, {3, 4}, {3, 5}}, 3), YesNo::yes);
}

TEST(CutOffAnswer, NoAnswerReliesOnIt) {
  EXPECT_NE(answer_with_cuts(3, {{1, 3}, {2, 3}}, 1), YesNo::yes);
}

TEST(CutOffAnswer, OneThatStillReachesSomeMayHaveWritesThatTheOthersLack) {
  EXPECT_EQ(answer_with_cuts(3, {{1, 3}}, 3), YesNo::cannot_tell);
  EXPECT_EQ(answer_with_cuts(5, {{1, 3}, {2, 3}, {3, 4}}, 3), YesNo::cannot_tell);
}

}  // namespace
}  // namespace faultline::test
