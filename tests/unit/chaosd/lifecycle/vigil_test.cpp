#include "chaosd/lifecycle/vigil.hpp"

#include <gmock/gmock.h>

#include "tests/unit/chaosd/chaosd_under_test.hpp"
#include "tests/unit/chaosd/fake_exporter.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

/// Three targets that are nodes 1 to 3, a guard that enforces, and an exporter that says
/// what the test wants.
class VigilTest : public ChaosdTest {
 protected:
  VigilTest() { meet(); }

  void meet() {
    life->meet_nodes();
    use(GuardMode::enforce);
  }
  void use(GuardMode mode) {
    guard = std::make_unique<Guard>(mode, life->service, life->board, life->ledger(),
                                    only_host(world), &exporter, clock);
    vigil = std::make_unique<Vigil>(mode, life->ledger(), life->board, exporter, life->feed, clock,
                                    silent_logger());
  }
  FaultId inject(FaultKind kind, const std::string& target,
                 std::optional<std::string> accept = {}) {
    const auto done = guard->inject({{request_for(kind, target)}, false, std::move(accept)});
    EXPECT_TRUE(done && !done->faults.empty());
    life->work();
    return done && !done->faults.empty() ? done->faults.front().id : FaultId{};
  }
  std::string hash_of(FaultKind kind, const std::string& target) {
    return guard->plan({{request_for(kind, target)}})->plan_hash;
  }
  /// Without a fault.
  void kill(const std::string& target) {
    world.at(target).state = ContainerState::exited;
    life->watch.step();
  }
  void look() {
    vigil->step();
    life->work();
  }

  FakeExporter exporter;
  std::unique_ptr<Guard> guard;
  std::unique_ptr<Vigil> vigil;
};

TEST_F(VigilTest, ADeathThatCostsQuorumUndoesTheFault) {
  const auto id = inject(FaultKind::pause, "n2");
  look();
  EXPECT_EQ(life->fault(id).state, FaultState::active);
  kill("n3");
  exporter.impact_answer = FakeExporter::losing_quorum(12);
  look();
  EXPECT_EQ(exporter.impact_questions.back().nodes, (std::set{NodeId{2}, NodeId{3}}));
  EXPECT_EQ(life->fault(id).state, FaultState::reverted);
  EXPECT_EQ(life->fault(id).reason,
            "n3 died, and together with this fault 12 ranges would lose quorum: undone");
  EXPECT_EQ(world.at("n2").state, ContainerState::running);
  EXPECT_EQ(world.at("n3").state, ContainerState::exited) << "chaosd did not stop n3";
}

TEST_F(VigilTest, APausedNodeIsNotSaidToHaveDied) {
  const auto id = inject(FaultKind::kill, "n2");
  world.at("n1").state = ContainerState::paused;
  life->watch.step();
  exporter.impact_answer = FakeExporter::losing_quorum(12);
  look();
  EXPECT_THAT(life->fault(id).reason, HasSubstr("n1 was paused, and together with this fault"));
}

TEST_F(VigilTest, QuorumThatIsLostAlreadyCountsToo) {
  const auto id = inject(FaultKind::pause, "n2");
  kill("n3");
  Impact noticed = FakeExporter::harmless();
  noticed.quorum_lost_already = 1;
  exporter.impact_answer = noticed;
  look();
  EXPECT_THAT(life->fault(id).reason, HasSubstr("1 range would lose quorum"));
}

TEST_F(VigilTest, ADeathThatOnlyTheExporterReportsCounts) {
  const auto id = inject(FaultKind::net_isolate, "n2");
  exporter.state_answer = FakeExporter::with_down({NodeId{2}, NodeId{4}, NodeId{5}});
  exporter.impact_answer = FakeExporter::losing_quorum(12);
  look();
  EXPECT_EQ(exporter.impact_questions.back().nodes, (std::set{NodeId{2}, NodeId{4}, NodeId{5}}));
  EXPECT_THAT(life->fault(id).reason, HasSubstr("n4 and n5 stopped responding"));
  EXPECT_THAT(world.holds, IsEmpty());
}

TEST_F(VigilTest, ADeathThatCostsNothingUndoesNothing) {
  const auto id = inject(FaultKind::pause, "n2");
  kill("n3");
  look();
  EXPECT_EQ(life->fault(id).state, FaultState::active);
  exporter.impact_answer = FakeExporter::losing_quorum();  // Each look judges again.
  look();
  EXPECT_EQ(life->fault(id).state, FaultState::reverted);
}

TEST_F(VigilTest, QuorumLostBeforeThePlanDoesNotCount) {
  Impact before = FakeExporter::harmless();
  before.quorum_lost_already = 5;
  exporter.impact_answer = before;
  const auto id = inject(FaultKind::pause, "n2");
  kill("n3");
  look();
  EXPECT_EQ(life->fault(id).state, FaultState::active);
}

TEST_F(VigilTest, APartitionIsAskedAboutAsAPartition) {
  exporter.state_answer = FakeExporter::with_down({NodeId{5}});  // Dead for a long time.
  inject(FaultKind::net_partition, "n2");
  look();
  EXPECT_EQ(exporter.impact_questions.back(),
            (ImpactQuestion{{NodeId{2}}, ImpactFault::partition, {NodeId{3}}}));
}

TEST_F(VigilTest, WithoutAnotherDeathNothingIsUndone) {
  const auto id = inject(FaultKind::pause, "n2");
  exporter.impact_answer = FakeExporter::losing_quorum();
  const auto asked = exporter.impact_questions.size();
  exporter.state_answer = FakeExporter::with_down({NodeId{2}});
  look();
  EXPECT_EQ(exporter.impact_questions.size(), asked);
  EXPECT_EQ(life->fault(id).state, FaultState::active);
}

TEST_F(VigilTest, AnAcceptedFaultIsNotUndone) {
  exporter.impact_answer = FakeExporter::losing_quorum();
  const auto id = inject(FaultKind::pause, "n2", hash_of(FaultKind::pause, "n2"));
  kill("n3");
  exporter.impact_answer = FakeExporter::losing_quorum(60);
  look();
  EXPECT_EQ(life->fault(id).state, FaultState::active);
}

TEST_F(VigilTest, AFaultThatBeginsWhileTheExporterAnswersIsNoDeath) {
  const auto first = inject(FaultKind::pause, "n2");
  exporter.impact_answer = FakeExporter::losing_quorum();
  exporter.during_next_look = [&] {
    inject(FaultKind::kill, "n3", hash_of(FaultKind::kill, "n3"));
    life->watch.step();
  };
  look();
  EXPECT_EQ(world.at("n3").state, ContainerState::exited);
  EXPECT_EQ(life->fault(first).state, FaultState::active);
}

TEST_F(VigilTest, ATargetOfAnotherFaultDoesNotCountAsDead) {
  const auto first = inject(FaultKind::pause, "n2");
  exporter.impact_answer = FakeExporter::losing_quorum();
  const auto second = inject(FaultKind::kill, "n3", hash_of(FaultKind::kill, "n3"));
  life->watch.step();
  look();
  EXPECT_EQ(life->fault(first).state, FaultState::active);
  // Nor does a node that is coming back from a fault.
  ASSERT_TRUE(life->service.undo(second));
  life->work();
  kill("n3");
  look();
  EXPECT_EQ(life->fault(first).state, FaultState::active);
  clock.advance(Vigil::kComingBack + 1ms);
  look();
  EXPECT_EQ(life->fault(first).state, FaultState::reverted) << "it did not come back";
}

TEST_F(VigilTest, WithoutTheExporterTheFaultStaysAndOneEventSaysSo) {
  const auto id = inject(FaultKind::pause, "n2");
  const auto before = life->newest_seq();
  exporter.state_answer = Error{ErrorCode::timeout, "the exporter does not respond: no response"};
  exporter.impact_answer = Error{ErrorCode::timeout, "the exporter does not respond: no response"};
  look();
  look();
  kill("n3");
  look();
  EXPECT_EQ(life->fault(id).state, FaultState::active);
  std::vector<std::string> said;
  (void)life->feed.poll({before, std::nullopt, 0ms}, {}, [&](const FeedBatch& batch) {
    for (const auto& event : batch.events) {
      if (event.fault_id == id) said.push_back(event.sentence);
    }
  });
  ASSERT_EQ(said.size(), 1U) << "once, not at every look";
  EXPECT_THAT(said[0], HasSubstr("not watched, it ends at its deadline: the exporter does not"));
  clock.advance(61s);
  life->work();
  EXPECT_EQ(life->fault(id).reason, "its deadline passed");
}

TEST_F(VigilTest, WithoutRangeReportsTheVerdictDecides) {
  const auto id = inject(FaultKind::pause, "n2");
  kill("n3");
  Impact blind;
  blind.reason = "no node reports itself live, so node status is unknown";
  exporter.impact_answer = blind;
  ClusterState gone = FakeExporter::with_down({NodeId{3}});
  gone.verdict = VerdictState::unavailable;
  gone.sentence = "No quorum: 1 of 3 nodes responds";
  exporter.state_answer = gone;
  look();
  EXPECT_THAT(life->fault(id).reason,
              HasSubstr("n3 died, and together with this fault the cluster is unavailable"));
}

TEST_F(VigilTest, AGuardThatWarnsUndoesNothing) {
  use(GuardMode::warn);
  const auto id = inject(FaultKind::pause, "n2");
  kill("n3");
  exporter.impact_answer = FakeExporter::losing_quorum();
  look();
  EXPECT_EQ(life->fault(id).state, FaultState::active);
}

TEST_F(VigilTest, AFaultOfAnEarlierRunIsWatched) {
  const auto id = inject(FaultKind::pause, "n2");
  begin();
  life->watch.step();
  meet();
  kill("n3");
  exporter.impact_answer = FakeExporter::losing_quorum(12);
  look();
  EXPECT_THAT(life->fault(id).reason, HasSubstr("n3 died"));
}

TEST_F(VigilTest, WithoutAFaultTheExporterIsNotAsked) {
  look();
  EXPECT_EQ(exporter.looks, 0);
}

}  // namespace
}  // namespace faultline::chaos
