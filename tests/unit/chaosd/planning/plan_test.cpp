#include "chaosd/planning/plan.hpp"

#include <gmock/gmock.h>

#include "tests/unit/chaosd/fake_exporter.hpp"

namespace faultline::chaos {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

/// Kill of node 2, of five, nothing broken yet, under a guard that enforces.
PlanInput kill_of_n2() {
  PlanInput input;
  input.targets = {{FaultKind::kill, "n2", "id-n2", NodeId{2}, ContainerState::running, ""}};
  input.nodes_known = 5;
  input.mode = GuardMode::enforce;
  return input;
}

std::vector<Risk> risks_of(const Plan& plan) {
  std::vector<Risk> kinds;
  for (const auto& risk : plan.risks) kinds.push_back(*risk.kind.known());
  return kinds;
}

TEST(Plan, MovingLeasesIsAllowed) {
  const auto plan = make_plan(kill_of_n2(), FakeExporter::harmless());
  EXPECT_EQ(plan.guard.verdict, GuardVerdict::allow);
  EXPECT_THAT(risks_of(plan), ElementsAre(Risk::lease_loss, Risk::under_replication));
  EXPECT_EQ(plan.risks[0].ranges, 20);
}

TEST(Plan, OfAFaultThatOnlyHindersANodeSaysThatItIsTheWorstCase) {
  auto input = kill_of_n2();
  auto impact = FakeExporter::harmless();
  impact.sentence = "Killing n2 takes quorum from no ranges";
  EXPECT_EQ(make_plan(input, impact).forecast.value_or(api::Forecast{}).sentence, impact.sentence);
  input.targets.front().kind = FaultKind::net_loss;
  EXPECT_EQ(make_plan(input, impact).forecast.value_or(api::Forecast{}).sentence,
            "Packet loss on n2. Even if it becomes unavailable, every range keeps quorum.");
}

TEST(Plan, OfLatencySaysFirstWhatItAddsAndPromisesQuorumOnlyWithAYes) {
  auto input = kill_of_n2();
  input.targets.front().kind = FaultKind::net_latency;
  input.targets.front().latency_ms = 100;
  input.targets.push_back(input.targets.front());
  input.targets.back().node_id = NodeId{3};
  const auto sentence = [&](const Impact& impact) {
    return make_plan(input, impact).forecast.value_or(api::Forecast{}).sentence;
  };
  auto impact = FakeExporter::harmless();
  EXPECT_EQ(sentence(impact),
            "Adds 100 ms to n2 and n3. Even if both become unavailable, every range keeps quorum.");
  EXPECT_EQ(sentence(FakeExporter::losing_quorum(14)),
            "Adds 100 ms to n2 and n3. If both become unavailable, 14 ranges would lose quorum.");
  impact.answer = YesNo::cannot_tell;
  EXPECT_THAT(sentence(impact), HasSubstr("It is not certain that every range keeps quorum"));
}

TEST(Plan, PassesOnWhatHappensIfTheNodesStayDown) {
  auto impact = FakeExporter::harmless();
  impact.without_free_node = 43;
  impact.time_until_store_dead = milliseconds{45'000};
  impact.rebuild = "43 replicas have no node to move to.";
  const auto forecast = make_plan(kill_of_n2(), impact).forecast.value_or(api::Forecast{});
  EXPECT_EQ(forecast.without_free_node, 43);
  EXPECT_EQ(forecast.time_until_store_dead, milliseconds{45'000});
  EXPECT_EQ(forecast.rebuild, impact.rebuild);
}

TEST(Plan, LosingQuorumNeedsAcceptanceAndSaysHowMuch) {
  const auto plan = make_plan(kill_of_n2(), FakeExporter::losing_quorum(14));
  EXPECT_EQ(plan.guard.verdict, GuardVerdict::needs_acceptance);
  EXPECT_THAT(risks_of(plan), Contains(Risk::quorum_loss));
  EXPECT_THAT(plan.guard.reasons, ElementsAre(HasSubstr("14 ranges would lose quorum")));
}

TEST(Plan, SaysWhetherEveryTableNeedsTheSystemRangesThatWouldLoseQuorum) {
  auto impact = FakeExporter::losing_quorum(14);
  impact.system_ranges = {"system_tables", "timeseries"};
  EXPECT_THAT(make_plan(kill_of_n2(), impact).guard.reasons,
              ElementsAre(HasSubstr("would lose quorum, including system ranges; reads")));
  impact.system_ranges.emplace_back("meta");
  EXPECT_THAT(make_plan(kill_of_n2(), impact).guard.reasons,
              ElementsAre(HasSubstr("including system ranges that every table needs; reads")));
}

TEST(Plan, OnlyTheExportersYesNeedsNoAcceptanceWhateverTheCounts) {
  auto impact = FakeExporter::harmless();
  impact.answer_sentence = "n3 does not respond";
  for (const auto& [answer, risk] :
       {std::pair{YesNo::cannot_tell, Risk::unknown_impact}, {YesNo::no, Risk::quorum_loss}}) {
    impact.answer = answer;
    const auto plan = make_plan(kill_of_n2(), impact);
    EXPECT_EQ(plan.guard.verdict, GuardVerdict::needs_acceptance);
    EXPECT_THAT(risks_of(plan), Contains(risk));
    EXPECT_THAT(plan.guard.reasons, ElementsAre("n3 does not respond"));
  }
}

TEST(Plan, AnUnknownImpactNeedsAcceptance) {
  Impact blind;
  blind.reason = "no placement was read yet";
  for (const Result<Impact>& impact :
       {Result<Impact>{blind},
        Result<Impact>{Error{ErrorCode::timeout, "no placement was read yet"}}}) {
    const auto plan = make_plan(kill_of_n2(), impact);
    EXPECT_EQ(plan.guard.verdict, GuardVerdict::needs_acceptance);
    EXPECT_THAT(risks_of(plan), ElementsAre(Risk::unknown_impact));
    EXPECT_THAT(plan.guard.reasons, ElementsAre(HasSubstr("no placement was read yet")));
    EXPECT_FALSE(plan.forecast);
  }
}

TEST(Plan, ATargetWithoutANodeIdHasAnUnknownImpact) {
  auto input = kill_of_n2();
  input.targets.push_back({FaultKind::kill, "n3", "id-n3", {}, ContainerState::running, ""});
  const auto plan = make_plan(input, FakeExporter::harmless());
  EXPECT_THAT(risks_of(plan), Contains(Risk::unknown_impact));
  EXPECT_THAT(plan.guard.reasons, ElementsAre(HasSubstr("node id of n3")));
}

TEST(Plan, TheExporterIsAskedAboutTheClosestFault) {
  auto input = kill_of_n2();
  EXPECT_EQ(question_of(input).fault, ImpactFault::kill);
  input.targets[0].kind = FaultKind::restart;
  EXPECT_EQ(question_of(input).fault, ImpactFault::stop);
  input.targets.push_back({FaultKind::stop, "n3", "id-n3", NodeId{3}, ContainerState::running, ""});
  EXPECT_EQ(question_of(input).fault, ImpactFault::stop);
  input.targets[1].kind = FaultKind::pause;
  EXPECT_EQ(question_of(input).fault, ImpactFault::kill) << "a mixture";
}

TEST(Plan, APartitionIsAskedAboutAsOneAndAMixtureAsAKill) {
  auto input = kill_of_n2();
  auto& target = input.targets.front();
  target.kind = FaultKind::net_partition;
  target.cut_from = {NodeId{3}, NodeId{4}};
  EXPECT_EQ(question_of(input),
            (ImpactQuestion{{NodeId{2}}, ImpactFault::partition, {NodeId{3}, NodeId{4}}}));
  target.cut_from.clear();  // A peer whose node is not known.
  EXPECT_EQ(question_of(input), (ImpactQuestion{{NodeId{2}}, ImpactFault::kill, {}}));
  target.kind = FaultKind::net_isolate;
  EXPECT_EQ(question_of(input).fault, ImpactFault::isolate);
  target.kind = FaultKind::restart;
  EXPECT_EQ(question_of(input).fault, ImpactFault::stop);
  target.kind = FaultKind::net_loss;
  EXPECT_EQ(question_of(input).fault, ImpactFault::kill);
  target.kind = FaultKind::net_isolate;
  input.broken_already = {NodeId{4}};
  EXPECT_EQ(question_of(input), (ImpactQuestion{{NodeId{2}, NodeId{4}}, ImpactFault::kill, {}}));
  target.kind = FaultKind::pause;
  EXPECT_EQ(question_of(input), (ImpactQuestion{{NodeId{2}, NodeId{4}}, ImpactFault::pause, {}}));
}

TEST(Plan, OpenFaultsCountToo) {
  auto input = kill_of_n2();
  input.broken_already = {NodeId{4}, NodeId{5}};
  EXPECT_EQ(nodes_of(input), (std::set{NodeId{2}, NodeId{4}, NodeId{5}}));
  const auto plan = make_plan(input, FakeExporter::harmless());
  EXPECT_EQ(plan.guard.verdict, GuardVerdict::needs_acceptance);
  EXPECT_THAT(plan.guard.reasons, ElementsAre(HasSubstr("3 of 5 nodes")));
}

TEST(Plan, ADeadNodeWithoutReplicasIsNotCountedAsBroken) {
  auto input = kill_of_n2();
  input.broken_already = input.stopped_already = {NodeId{4}, NodeId{6}};
  input.non_members = {NodeId{6}};
  EXPECT_THAT(risks_of(make_plan(input, FakeExporter::harmless())),
              Not(Contains(Risk::majority_of_nodes)));
  EXPECT_TRUE(question_of(input).nodes.contains(NodeId{6})) << "it may have returned meanwhile";
}

TEST(Plan, BesideASlowNodeALossIsOnlyPossibleAndStillNeedsAcceptance) {
  auto input = kill_of_n2();
  input.broken_already = {NodeId{4}};
  const auto plan = make_plan(input, FakeExporter::losing_quorum(8));
  EXPECT_EQ(plan.answer, YesNo::no);
  EXPECT_THAT(plan.guard.reasons,
              ElementsAre("up to 8 ranges may lose quorum (as a precaution, n4 counts as "
                          "unavailable); reads and writes to them would then hang until quorum is "
                          "back"));
  EXPECT_EQ(plan.forecast.value_or(api::Forecast{}).sentence,
            "Killing n2. With the other faults, up to 8 ranges may lose quorum.");
  EXPECT_EQ(plan.risks[0].sentence, "20 ranges may lose their lease for a moment");
  input.stopped_already = input.broken_already;
  EXPECT_THAT(make_plan(input, FakeExporter::losing_quorum(8)).guard.reasons,
              ElementsAre(HasSubstr("8 ranges would lose quorum; reads and writes to them hang")));
}

TEST(Plan, WithoutPrecautionsAsksOnlyAboutWhatIsCertain) {
  auto input = kill_of_n2();
  EXPECT_EQ(question_without_precautions(input), question_of(input));
  input.targets.front().kind = FaultKind::disk_slow;
  EXPECT_TRUE(question_without_precautions(input).nodes.empty());
  input.targets.front().kind = FaultKind::net_partition;
  input.targets.front().cut_from = {NodeId{3}};
  const auto partition = question_of(input);
  EXPECT_EQ(question_without_precautions(input), partition);
  input.broken_already = input.stopped_already = {NodeId{4}};
  EXPECT_EQ(question_of(input).fault, ImpactFault::kill);
  EXPECT_EQ(question_without_precautions(input), partition);
}

TEST(Plan, HalfOfTheNodesIsNotAMajority) {
  auto input = kill_of_n2();
  input.nodes_known = 2;
  EXPECT_THAT(risks_of(make_plan(input, FakeExporter::harmless())),
              Not(Contains(Risk::majority_of_nodes)));
  input.nodes_known = 0;
  EXPECT_THAT(risks_of(make_plan(input, FakeExporter::harmless())),
              Not(Contains(Risk::majority_of_nodes)))
      << "the number of nodes is not known";
}

TEST(Plan, AnObstacleIsRefusedWhateverTheRisk) {
  auto input = kill_of_n2();
  input.targets[0].obstacle = "n2 is exited; only a running target can be broken";
  const auto plan = make_plan(input, FakeExporter::losing_quorum());
  EXPECT_EQ(plan.guard.verdict, GuardVerdict::refuse);
  EXPECT_THAT(plan.guard.reasons, ElementsAre(HasSubstr("n2 is exited")));
}

TEST(Plan, AGuardThatWarnsAllowsAndNamesTheRisk) {
  auto input = kill_of_n2();
  input.mode = GuardMode::warn;
  const auto plan = make_plan(input, FakeExporter::losing_quorum());
  EXPECT_EQ(plan.guard.verdict, GuardVerdict::allow);
  EXPECT_THAT(risks_of(plan), Contains(Risk::quorum_loss));
  EXPECT_THAT(plan.guard.reasons,
              ElementsAre(HasSubstr("lose quorum"), HasSubstr("--guard is warn")));
}

TEST(PlanHash, ChangesWithTheSituation) {
  const auto input = kill_of_n2();
  const auto hash = make_plan(input, FakeExporter::losing_quorum(14)).plan_hash;
  EXPECT_EQ(hash.size(), 32U);
  EXPECT_EQ(make_plan(input, FakeExporter::losing_quorum(13)).plan_hash, hash) << "counts change";
  auto no_leases = FakeExporter::losing_quorum(14);
  no_leases.lease_lost = 0;
  EXPECT_EQ(make_plan(input, no_leases).plan_hash, hash) << "leases need no acceptance";

  EXPECT_NE(make_plan(input, FakeExporter::harmless()).plan_hash, hash);
  auto system = FakeExporter::losing_quorum(14);
  system.system_ranges = {"liveness"};
  EXPECT_NE(make_plan(input, system).plan_hash, hash);
  auto other = input;
  other.targets[0].kind = FaultKind::pause;
  EXPECT_NE(make_plan(other, FakeExporter::losing_quorum(14)).plan_hash, hash);
  other = input;
  other.targets[0].id = "id-of-another-run";
  EXPECT_NE(make_plan(other, FakeExporter::losing_quorum(14)).plan_hash, hash);
  other = input;
  other.broken_already = {NodeId{5}};
  EXPECT_NE(make_plan(other, FakeExporter::losing_quorum(14)).plan_hash, hash);
}

TEST(PlanHash, TheOrderOfTargetsDoesNotMatter) {
  auto input = kill_of_n2();
  input.targets.push_back({FaultKind::kill, "n3", "id-n3", NodeId{3}, ContainerState::running, ""});
  const auto hash = make_plan(input, FakeExporter::harmless()).plan_hash;
  std::swap(input.targets[0], input.targets[1]);
  EXPECT_EQ(make_plan(input, FakeExporter::harmless()).plan_hash, hash);
}

TEST(NewRisks, AreThoseThatWereNotAccepted) {
  const auto now = make_plan(kill_of_n2(), FakeExporter::losing_quorum());
  EXPECT_THAT(new_risks(now, {}), HasSubstr("lose quorum"));
  EXPECT_EQ(new_risks(now, {Risk::quorum_loss}), "");
  EXPECT_EQ(new_risks(make_plan(kill_of_n2(), FakeExporter::harmless()), {}), "");
}

}  // namespace
}  // namespace faultline::chaos
