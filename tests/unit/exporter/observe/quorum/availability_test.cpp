#include "exporter/observe/quorum/availability.hpp"

#include <gmock/gmock.h>

namespace faultline::observe::availability_test {
namespace {

using ::testing::ElementsAre;
using enum NodeState;

NodeStates states_of(std::initializer_list<NodeState> states) {
  NodeStates all;
  for (const auto state : states) all[NodeId{std::ssize(all) + 1}] = state;
  return all;
}

/// Counts two ranges: one on n1, n2 and n3, and one on n3, n4 and n5.
QuorumResult count(std::initializer_list<NodeState> states) {
  return count_both_ways(states_of(states), [](const std::set<NodeId>& up) {
    const auto is_lost = [&](std::int64_t first) {
      return up.count(NodeId{first}) + up.count(NodeId{first + 1}) + up.count(NodeId{first + 2}) <
             2;
    };
    return std::int64_t{is_lost(1)} + std::int64_t{is_lost(3)};
  });
}

TEST(CountBothWays, DataIsAvailableIfItIsWithoutTheUnknownNodes) {
  const auto result = count({missing, up, up, up, down});
  EXPECT_TRUE(result.is_available());
  EXPECT_EQ(result.checking, Checking::nothing);
}

TEST(CountBothWays, DataIsUnavailableIfItIsWithTheUnknownNodes) {
  const auto result = count({up, down, down, missing, up});
  EXPECT_TRUE(result.is_unavailable());
  EXPECT_EQ(result.better, 1);
  EXPECT_EQ(result.worse, 2);
}

TEST(CountBothWays, OtherwiseItSaysForWhatItIsChecking) {
  const auto result = count({up, cut, down, up, up});
  EXPECT_FALSE(result.is_decided());
  EXPECT_EQ(result.checking, Checking::links);
  EXPECT_THAT(result.awaited, ElementsAre(NodeId{2}));
}

TEST(CountBothWays, NamesTheMildestDoubtThatDecides) {
  const auto result = count({up, returning, missing, up, up});
  EXPECT_EQ(result.checking, Checking::liveness);
  EXPECT_THAT(result.awaited, ElementsAre(NodeId{2}));
}

TEST(CountBothWays, LessKnowledgeNeverGivesAResultThatMoreWouldNot) {
  for (const auto known : {up, down}) {
    for (const auto other : {up, missing, down}) {
      for (auto state = std::to_underlying(unstable); state < std::to_underlying(lost); ++state) {
        const auto less = count({up, other, static_cast<NodeState>(state), up, up});
        const auto more = count({up, other, known, up, up});
        EXPECT_LE(less.better, more.better);
        EXPECT_GE(less.worse, more.worse);
      }
    }
  }
}

TEST(CountWithoutDescriptors, AnyNodeThatIsAwayMayHoldAnOnlyReplica) {
  EXPECT_TRUE(count_without_descriptors(states_of({up, up, up}), 0).is_available());
  const auto one_away = count_without_descriptors(states_of({up, up, up, up, down}), 0);
  EXPECT_FALSE(one_away.is_decided());
  EXPECT_EQ(one_away.checking, Checking::placement);
}

TEST(CountWithoutDescriptors, OnlyTheLossOfHalfOfTheNodesThatAreNotDeadProvesAnOutage) {
  EXPECT_TRUE(count_without_descriptors(states_of({up, up, down, down}), 0).is_unavailable());
  EXPECT_FALSE(count_without_descriptors(states_of({up, up, down, down}), 1).is_decided());
  EXPECT_FALSE(count_without_descriptors(states_of({up, missing, down}), 0).is_decided());
}

}  // namespace
}  // namespace faultline::observe::availability_test
