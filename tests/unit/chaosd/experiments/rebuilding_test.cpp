// Steps whose faults end once the replicas are rebuilt, and runs that are refused because they
// cannot be.
#include "chaosd/experiments/rebuilding.hpp"

#include <gmock/gmock.h>

#include "tests/unit/chaosd/experiments/experiment_under_test.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Rebuilding : public ExperimentTest {
 protected:
  Rebuilding() {
    impact.without_free_node = 0;
    impact.time_until_store_dead = 10s;
    exporter.impact_answer = impact;
    report_rebuilt({});
  }

  void report_rebuilt(std::set<NodeId> nodes) {
    auto state = FakeExporter::calm();
    state.under_replicated = 0;
    state.rebuilt = std::move(nodes);
    exporter.state_answer = state;
  }
  static std::string kill_n1_until_rebuilt(int seconds = 40) {
    return R"({"revert_when":"rebuilt","faults":[)" + fault("kill", "n1", seconds) + "]}";
  }
  static std::string expecting(const std::string& steps, int seconds = 30) {
    return body(steps, R"("expect":{"rebuilt_within_s":)" + std::to_string(seconds) + "}");
  }
  /// Returns the error for a request, and checks that the request has broken nothing.
  Error refusal(const std::string& text) {
    exporter.impact_answer = impact;
    const auto spec = read_experiment(text);
    const auto admission = spec ? service->create(*spec, text) : spec.error();
    pass(1s);
    EXPECT_THAT(life->ledger().faults(false), IsEmpty());
    return admission ? Error{ErrorCode::internal, "it was not refused"} : admission.error();
  }

  Impact impact = FakeExporter::harmless();
};

TEST_F(Rebuilding, EndsTheFaultAndTheRunGoesOn) {
  const auto id = create(body(kill_n1_until_rebuilt() + "," + step_of(fault("pause", "n2", 2))));
  pass(12s);
  report_rebuilt({NodeId{1}});
  pass(4s);
  EXPECT_EQ(container("n1"), ContainerState::exited);
  pass(8s);
  EXPECT_EQ(container("n1"), ContainerState::running);
  EXPECT_EQ(state(id), ExperimentState::done) << describe(get(id));
}

TEST_F(Rebuilding, OfAnotherNodeEndsNothing) {
  create(body(kill_n1_until_rebuilt()));
  pass(2s);
  report_rebuilt({NodeId{2}});
  pass(30s);
  EXPECT_EQ(container("n1"), ContainerState::exited);
}

TEST_F(Rebuilding, ThatWasReportedBeforeTheFaultEndsNothing) {
  report_rebuilt({NodeId{1}});
  create(body(kill_n1_until_rebuilt()));
  pass(30s);
  EXPECT_EQ(container("n1"), ContainerState::exited);
}

TEST_F(Rebuilding, ThatASilentExporterCannotReportLeavesTheFaultToItsDeadline) {
  create(body(kill_n1_until_rebuilt()));
  pass(2s);
  exporter.state_answer = Error{ErrorCode::timeout, "the exporter does not respond"};
  pass(36s);
  EXPECT_EQ(container("n1"), ContainerState::exited);
  pass(4s);
  EXPECT_EQ(container("n1"), ContainerState::running);
}

TEST_F(Rebuilding, IsNotAwaitedAfterACrashOfChaosd) {
  const auto id = create(body(kill_n1_until_rebuilt()));
  pass(2s);
  restart();
  pass(5s);
  EXPECT_EQ(container("n1"), ContainerState::running);
  EXPECT_EQ(state(id), ExperimentState::aborted);
}

TEST_F(Rebuilding, WithoutAFreeNodeIsRefusedWithWhatWouldHelp) {
  impact.without_free_node = 43;
  for (const auto& text :
       {body(kill_n1_until_rebuilt()), expecting(step_of(fault("kill", "n1", 40)))}) {
    const auto error = refusal(text);
    EXPECT_EQ(error.code, ErrorCode::unsupported);
    EXPECT_THAT(error.message,
                HasSubstr("43 replicas of n1 would have no node to move to; add a node"));
  }
}

TEST_F(Rebuilding, WithEnoughNodesIsOnlyRefusedForNowBecauseRangesMayStillSpread) {
  impact.without_free_node = 1;
  exporter.state_answer->nodes_up = 5;
  EXPECT_EQ(refusal(body(kill_n1_until_rebuilt())).code, ErrorCode::unsupported);
  exporter.state_answer->nodes_up = 6;
  EXPECT_EQ(refusal(body(kill_n1_until_rebuilt())).code, ErrorCode::conflict);
}

TEST_F(Rebuilding, ThatIsNotKnownToBePossibleIsRefusedForNow) {
  for (const bool lacks_setting : {true, false}) {
    impact.time_until_store_dead = lacks_setting ? std::nullopt : std::optional{10'000ms};
    impact.without_free_node = lacks_setting ? std::optional{0} : std::nullopt;
    const auto error = refusal(body(kill_n1_until_rebuilt()));
    EXPECT_EQ(error.code, ErrorCode::conflict);
    EXPECT_THAT(error.message,
                HasSubstr("cannot tell whether the replicas of n1 can be re-replicated"));
  }
}

TEST_F(Rebuilding, OfRangesWithoutQuorumIsRefused) {
  impact.quorum_lost = 3;
  EXPECT_THAT(refusal(body(kill_n1_until_rebuilt())).message,
              HasSubstr("without n1, 3 ranges would lose quorum"));
}

TEST_F(Rebuilding, ThatWouldBeginTooLateIsRefused) {
  EXPECT_THAT(refusal(body(kill_n1_until_rebuilt(10))).message,
              HasSubstr("duration_s is 10, but this cluster begins re-replication only after"));
  EXPECT_THAT(refusal(expecting(kill_n1_until_rebuilt(), 9)).message,
              HasSubstr("rebuilt_within_s is 9, but"));
}

TEST_F(Rebuilding, NeedsAFaultThatKeepsANodeDown) {
  const auto restart = fault("restart", "n1", 40);
  EXPECT_EQ(refusal(expecting(step_of(restart))).field, "/expect/rebuilt_within_s");
  EXPECT_EQ(refusal(body(R"({"revert_when":"rebuilt","faults":[)" + restart + "]}")).field,
            "/steps/0/revert_when");
}

TEST_F(Rebuilding, IsCheckedAgainWhenTheRunBegins) {
  const auto id = create(body(kill_n1_until_rebuilt()));
  impact.without_free_node = 1;
  exporter.impact_answer = impact;
  pass(1s);
  EXPECT_EQ(state(id), ExperimentState::refused);
  EXPECT_EQ(container("n1"), ContainerState::running);
}

}  // namespace
}  // namespace faultline::chaos
