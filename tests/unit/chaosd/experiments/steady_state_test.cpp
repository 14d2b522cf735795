#include "chaosd/experiments/conditions.hpp"

#include <gmock/gmock.h>

#include "tests/unit/chaosd/experiments/experiment_under_test.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using State = ExperimentState;

ClusterState five_nodes() {
  ClusterState state;
  state.sentence = "Available, can lose 1 more node";
  state.nodes_up = 5;
  state.can_lose_nodes = 1;
  state.ranges_unavailable = 0;
  state.under_replicated = 3;
  return state;
}

TEST(SteadyStateTest, HoldsWhenEveryLimitIsKept) {
  EXPECT_EQ(why_not_steady({5, 1, 0, 3}, five_nodes()), "");
  EXPECT_EQ(why_not_steady({}, five_nodes()), "");
}

TEST(SteadyStateTest, NamesTheLimitThatIsNotKept) {
  EXPECT_EQ(why_not_steady({6, {}, {}, {}}, five_nodes()),
            "the steady state is not met: nodes_up is 5 and must be at least 6 "
            "(Available, can lose 1 more node)");
  EXPECT_THAT(why_not_steady({5, 2, 0, 0}, five_nodes()), HasSubstr("can_lose_nodes is 1"));
  EXPECT_THAT(why_not_steady({{}, {}, {}, 2}, five_nodes()),
              HasSubstr("ranges_underreplicated is 3 and must be at most 2"));
}

TEST(SteadyStateTest, UnknownDoesNotHold) {
  ClusterState state = five_nodes();
  state.ranges_unavailable.reset();
  EXPECT_THAT(why_not_steady({{}, {}, 0, {}}, state),
              HasSubstr("the exporter does not know ranges_without_quorum"));
  EXPECT_EQ(why_not_steady({}, Error{ErrorCode::timeout, "no response"}),
            "the steady state cannot be checked: no response");
}

class Beginning : public ExperimentTest {};

TEST_F(Beginning, NothingIsCreatedWhileTheSteadyStateDoesNotHold) {
  const auto refused = ask(two_steps(R"("steady_state":{"ranges_underreplicated":0})"));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::conflict);
  EXPECT_EQ(refused.error().field, "/steady_state");
  EXPECT_THAT(refused.error().message, HasSubstr("ranges_underreplicated is 39"));
  EXPECT_THAT(service->list(false), IsEmpty());
}

TEST_F(Beginning, AnExpectationThatCannotBeJudgedIsRefused) {
  const std::string expect = R"("expect":{"writes_lost":0,"clients_back_within_s":20})";
  EXPECT_EQ(ask(two_steps(expect)).error().field, "/expect/writes_lost");
  ClusterState measured = FakeExporter::calm();
  measured.measured.ledger = true;
  exporter.state_answer = measured;
  const auto refused = ask(two_steps(expect));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::invalid);
  EXPECT_EQ(refused.error().field, "/expect/clients_back_within_s");
  EXPECT_THAT(refused.error().message, HasSubstr("--collector.probe"));
  measured.measured.clients = true;
  exporter.state_answer = measured;
  create(two_steps(expect));
}

TEST_F(Beginning, OnlyAScheduleIsAcceptedBeforeTheProbeHasBegunToWrite) {
  ClusterState starting = FakeExporter::calm();
  starting.measured.probe_enabled = true;
  exporter.state_answer = starting;
  EXPECT_EQ(ask(two_steps(R"("expect":{"p99_ms":50})")).error().code, ErrorCode::conflict);
  create(two_steps(R"("expect":{"p99_ms":50},"schedule":{"every_s":60})"));
}

TEST_F(Beginning, AScheduledRunIsRefusedWhileTheSteadyStateDoesNotHold) {
  const auto id =
      create(two_steps(R"("steady_state":{"ranges_underreplicated":0},"schedule":{"every_s":60})"));
  pass(2s);
  ASSERT_THAT(get(id).runs, SizeIs(1));
  EXPECT_EQ(get(id).runs[0].state, State::refused);
  EXPECT_THAT(get(id).runs[0].reason, HasSubstr("the steady state is not met"));
  EXPECT_THAT(world.calls, IsEmpty());
  ClusterState healed = FakeExporter::calm();
  healed.under_replicated = 0;
  exporter.state_answer = healed;
  pass(60s);
  ASSERT_THAT(get(id).runs, SizeIs(2));
  EXPECT_EQ(get(id).runs[1].state, State::running);
}

}  // namespace
}  // namespace faultline::chaos
