#include "exporter/questions/ask.hpp"

#include <gtest/gtest.h>

#include "tests/unit/exporter/admission/gated_cluster.hpp"

namespace faultline::test {
namespace {

class KeptOverview : public GatedCluster {
 protected:
  void SetUp() override {
    GatedCluster::SetUp();
    watch(10s);  // Every node is seen to renew its liveness record.
  }
  Overview overview() { return recent_.of(*this).value(); }

 private:
  questions::RecentOverview recent_;
};

TEST_F(KeptOverview, ServesAllCallersOfAMoment) {
  const auto first = overview();
  EXPECT_EQ(first.nodes.at(0).answer, YesNo::yes) << first.nodes.at(0).reason;
  watch(1s);
  EXPECT_EQ(overview().at, first.at);
  watch(2s);
  EXPECT_GT(overview().at, first.at);
}

TEST_F(KeptOverview, OutlastsItsEvidenceOnlyBrieflyAndKeepsItsTime) {
  nodes.pass(7s);
  const auto last_yes = overview();
  nodes.pass(10s);
  const auto kept = overview();
  EXPECT_EQ(kept.nodes.at(0).answer, YesNo::yes);
  EXPECT_EQ(kept.at, last_yes.at);
  nodes.pass(10s);
  EXPECT_EQ(overview().nodes.at(0).answer, YesNo::cannot_tell);
}

TEST_F(KeptOverview, SaysNoForAReservedNode) {
  ASSERT_TRUE(reservations().renew({}, {{NodeId{3}}, 1h, "alice", "r-1"}));
  const auto third = overview().nodes.at(2);
  EXPECT_EQ(third.answer, YesNo::no);
  EXPECT_EQ(third.reason, "n3 is already reserved by alice (r-1)");
}

TEST_F(KeptOverview, IsMadeAnewWhenANodeDies) {
  EXPECT_EQ(overview().nodes.at(0).answer, YesNo::yes);
  nodes.toy.set(3, ToyCluster::State::killed);
  watch(500ms);
  EXPECT_NE(overview().nodes.at(0).answer, YesNo::yes);
}

}  // namespace
}  // namespace faultline::test
