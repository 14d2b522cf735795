#include "common/cluster/identity.hpp"

#include <gmock/gmock.h>

namespace faultline {
namespace {

using ::testing::ElementsAre;

NamedNode running_target_at(std::vector<std::string> addresses) {
  return {.id = std::nullopt, .addresses = std::move(addresses), .up = true};
}

TEST(Identity, AnOlderNodeThatStartedLaterHasTheAddressAndItsTarget) {
  const std::vector<AddressClaim> nodes{{NodeId{1}, "10.0.0.9:1", as_cluster(from_ms(2000))},
                                        {NodeId{2}, "10.0.0.9:1", as_cluster(from_ms(1000))}};
  EXPECT_FALSE(is_replaced(nodes[0], nodes));
  EXPECT_TRUE(is_replaced(nodes[1], nodes));
  EXPECT_THAT(match_targets({running_target_at({"10.0.0.9"})}, nodes), ElementsAre(NodeId{1}));
}

TEST(Identity, WithoutBothStartsTheNodeThatJoinedLastHasTheAddress) {
  EXPECT_TRUE(has_replaced({NodeId{4}, "a:1"}, {NodeId{3}, "a:1", as_cluster(from_ms(1000))}));
  EXPECT_FALSE(has_replaced({NodeId{4}, ""}, {NodeId{3}, ""}));
}

TEST(Identity, WhatTwoNodesShareMatchesNoTarget) {
  std::vector<AddressClaim> nodes{{NodeId{1}, "host:1", {}, false, "lb:5"},
                                  {NodeId{2}, "host:2", {}, false, "lb:5"}};
  const std::vector targets{running_target_at({"host"}), running_target_at({"lb:5"})};
  EXPECT_FALSE(is_replaced(nodes[0], nodes));
  EXPECT_THAT(match_targets(targets, nodes), ElementsAre(std::nullopt, std::nullopt));
  nodes.pop_back();
  EXPECT_THAT(match_targets(targets, nodes), ElementsAre(std::nullopt, NodeId{1}));
}

TEST(Identity, AStoppedTargetLeavesItsNodeToTheOneThatRunsUnlessItsIdIsGiven) {
  std::vector targets{running_target_at({"a:1"}), running_target_at({"a:1"})};
  targets[0].up = false;
  EXPECT_THAT(match_targets(targets, {{NodeId{1}, "a:1"}}), ElementsAre(std::nullopt, NodeId{1}));
  targets[0].id = NodeId{1};
  EXPECT_THAT(match_targets(targets, {{NodeId{1}, "a:1"}}), ElementsAre(NodeId{1}, std::nullopt));
}

}  // namespace
}  // namespace faultline
