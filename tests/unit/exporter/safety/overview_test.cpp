#include "exporter/safety/overview.hpp"

#include <gtest/gtest.h>

#include "tests/unit/exporter/safety/laid_out.hpp"

namespace faultline::questions {
namespace {

using test::LaidOut;

TEST(Overview, EachNodeGetsTheAnswerOfItsOwnQuestion) {
  std::map<YesNo, int> answers;
  for (std::uint32_t seed = 1; seed <= 100; ++seed) {
    std::mt19937 dice{seed};
    auto cluster = LaidOut::in_zones(5 + static_cast<int>(dice() % 4), 3);
    for (int i = 0; i < 6; ++i) cluster.add_random("/Table/106", dice);
    if (seed % 2 == 0) cluster.node(1).state = observe::NodeState::down;
    if (seed % 3 == 0) cluster.node(2).caught_up.state = YesNo::no;
    const auto all = overview(cluster.basis(), {}, LaidOut::kNow).value();
    ASSERT_EQ(all.nodes.size() + (seed % 2 == 0 ? 1 : 0), cluster.known.nodes.size());
    for (const auto& one : all.nodes) {
      ImpactQuestion question;
      question.nodes = {one.node_id};
      const auto asked = impact(cluster.basis(), question, LaidOut::kNow).value();
      EXPECT_EQ(one.answer == YesNo::yes, asked.answer == YesNo::yes) << seed;
      EXPECT_FALSE(one.answer == YesNo::yes && cluster.lost_without({one.node_id}) > 0);
      ++answers[one.answer];
    }
  }
  EXPECT_EQ(answers.size(), 3U) << "each kind of answer occurs";
}

TEST(Overview, ANoCountsTheRangesThatNeedTheNode) {
  auto cluster = LaidOut::in_zones(4, 4);
  cluster.add("/Table/106", {1, 2, 3});
  cluster.add("/Table/107", {1, 2, 4});
  cluster.node(1).state = observe::NodeState::down;
  const auto all = overview(cluster.basis(), {}, LaidOut::kNow).value();
  EXPECT_EQ(all.nodes.at(0).answer, YesNo::no);
  EXPECT_EQ(all.nodes.at(0).ranges, 2);
  EXPECT_EQ(all.nodes.at(1).ranges, 1);
}

TEST(Overview, WithoutDescriptorsNoNodeGetsAYes) {
  const auto cluster = LaidOut::in_zones(3, 3);
  const auto all = overview(cluster.known, {}, LaidOut::kNow).value();
  ASSERT_EQ(all.nodes.size(), 3U);
  for (const auto& one : all.nodes) EXPECT_EQ(one.answer, YesNo::cannot_tell);
}

}  // namespace
}  // namespace faultline::questions
