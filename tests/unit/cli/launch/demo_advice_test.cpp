#include "cli/launch/demo_cluster.hpp"

#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::cli::launch {
namespace {

std::string demo_advice_for(
    int nodes_count, const std::vector<std::pair<std::string, std::vector<int>>>& placement) {
  Ranges all;
  for (const auto& [name, voters] : placement) {
    all.ranges.emplace_back().table = name;
    for (const int voter : voters) all.ranges.back().voters.push_back(NodeId{voter});
  }
  return demo_advice(all, nodes_count, "faultline").value_or("none");
}

TEST(DemoAdvice, NamesTheTwoNodesThatTheMostTablesNeedAndSparesTheFirst) {
  const auto said = demo_advice_for(9, {{"bank.a", {1, 4, 7}},
                                        {"bank.b", {1, 5, 9}},
                                        {"bank.c", {1, 5, 9}},
                                        {"probe.p", {2, 4, 7}},
                                        {"system.jobs", {1, 2, 4, 5, 7}}});
  EXPECT_THAT(said, testing::ContainsRegex("Kill n5.*Kill n9.*Start n5.*can-i stop n5 n9"));
  EXPECT_THAT(demo_advice_for(3, {{"bank.a", {1, 2, 3}}}), testing::HasSubstr("stop n2 n3"));
}

TEST(DemoAdvice, WaitsUntilEveryRangeIsSpreadOverTheRegions) {
  EXPECT_EQ(demo_advice_for(5, {}), "none");
  EXPECT_EQ(demo_advice_for(5, {{"bank.a", {1, 2, 3}}}), "none");
  EXPECT_EQ(demo_advice_for(5, {{"bank.a", {1, 2, 4}}, {"bank.b", {1, 2, 3, 4}}}), "none");
  EXPECT_EQ(demo_advice_for(9, {{"bank.a", {1, 4, 7}}, {"system.jobs", {1, 2, 3, 4, 7}}}), "none");
}

}  // namespace
}  // namespace faultline::cli::launch
