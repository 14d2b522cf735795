// Steps that wait, that wait until the cluster has healed, and that are repeated.
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "chaosd/http/documents.hpp"
#include "common/api/codec.hpp"
#include "tests/unit/chaosd/experiments/experiment_under_test.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr const char* kEachNode =
    R"({"for_each":"node","faults":[{"kind":"pause","duration_s":2}]})";
constexpr const char* kEachZone =
    R"({"for_each":"zone","faults":[{"kind":"pause","duration_s":2}]})";
constexpr const char* kUntilHealed = R"({"until":"healed","timeout_s":30})";

class ExperimentSteps : public ExperimentTest {
 protected:
  ExperimentSteps() { set_nodes({"", "", ""}); }

  /// n1, n2 and so on, with these localities.
  void set_nodes(const std::vector<std::string>& localities) {
    cluster.nodes.clear();
    for (const auto& locality : localities) {
      const auto id = std::ssize(cluster.nodes) + 1;
      cluster.nodes.push_back({NodeId{id}, "n" + std::to_string(id) + ":26257", false, locality});
    }
    set_healed("");
  }
  /// The same, each with a target.
  void grow_to(std::size_t nodes) {
    for (auto id = cluster.nodes.size() + 1; id <= nodes; ++id) world.add("n" + std::to_string(id));
    set_nodes(std::vector<std::string>(nodes));
    life->watch.step();
    life->board.put_nodes(cluster.nodes, clock.now().wall);
  }
  void set_healed(const std::string& missing) {
    cluster.healed = missing.empty();
    cluster.not_healed = missing;
    exporter.state_answer = cluster;
  }
  std::vector<std::string> targets(const std::string& id) {
    const auto experiment = get(id);
    std::vector<std::string> all;
    for (const auto& fault : experiment.runs.back().records) all.push_back(fault.target);
    return all;
  }
  Error refusal(const std::string& text) {
    const auto spec = read_experiment(text);
    const auto admission = spec ? service->create(*spec, text) : spec.error();
    return admission ? Error{ErrorCode::internal, "it was not refused"} : admission.error();
  }

  ClusterState cluster = FakeExporter::calm();
};

/// n1 is killed for 20 s. Meanwhile n2 is paused twice.
constexpr const char* kStaggered = R"({"faults":[{"kind":"kill","target":"n1","duration_s":20},
  {"kind":"pause","target":"n2","after_s":5,"duration_s":3},
  {"kind":"pause","target":"n2","after_s":12,"duration_s":3}]})";

class StaggeredStep : public ExperimentSteps {
 protected:
  std::string create_accepted() {
    return create(body(kStaggered, R"("accept_plan":")" + ask(body(kStaggered))->hash + "\""));
  }
};

TEST_F(StaggeredStep, BeginsEachFaultAtItsTimeUnderTheAcceptedPlan) {
  exporter.impact_answer = FakeExporter::losing_quorum();
  const auto id = create_accepted();
  pass(4s);
  EXPECT_THAT(targets(id), ElementsAre("n1"));
  pass(3s);
  EXPECT_EQ(container("n2"), ContainerState::paused);
  pass(4s);
  EXPECT_EQ(container("n2"), ContainerState::running);
  pass(20s);
  EXPECT_THAT(targets(id), ElementsAre("n1", "n2", "n2"));
  EXPECT_EQ(state(id), ExperimentState::done);
}

TEST_F(StaggeredStep, EndsAtARiskThatWasNotAccepted) {
  const auto id = create_accepted();
  pass(2s);
  exporter.impact_answer = FakeExporter::losing_quorum();
  pass(40s);
  EXPECT_THAT(targets(id), ElementsAre("n1"));
  EXPECT_EQ(state(id), ExperimentState::aborted);
}

TEST_F(StaggeredStep, BeginsNoFaultAfterItWasStopped) {
  const auto id = create_accepted();
  pass(2s);
  ASSERT_TRUE(service->stop(id, "enough"));
  pass(20s);
  EXPECT_THAT(targets(id), ElementsAre("n1"));
  EXPECT_EQ(state(id), ExperimentState::stopped);
}

Impact still_checking() {
  auto impact = FakeExporter::harmless();
  impact.answer = YesNo::cannot_tell;
  impact.answer_sentence = "n1 has just returned";
  impact.reasons = {{ReasonCode::catching_up, impact.answer_sentence}};
  impact.pending = true;
  return impact;
}

TEST_F(ExperimentSteps, TheNextOneWaitsWhileTheExporterChecksANodeThatHasReturned) {
  const auto id = create(two_steps());
  pass(2s);
  exporter.impact_answer = still_checking();
  pass(15s);
  EXPECT_THAT(describe(get(id)), EndsWith("waiting before the next step: n1 has just returned"));
  EXPECT_EQ(container("n2"), ContainerState::running);
  exporter.impact_answer = FakeExporter::harmless();
  pass(6s);
  EXPECT_EQ(state(id), ExperimentState::done);
  EXPECT_THAT(targets(id), SizeIs(2));
}

TEST_F(ExperimentSteps, TheTimeThatAPlanTakesDoesNotShortenItsFault) {
  create(two_steps());
  pass(7s);
  exporter.while_asked = [&] { clock.advance(12s); };
  pass(3s);
  EXPECT_EQ(container("n2"), ContainerState::paused);
}

TEST_F(ExperimentSteps, TheNextOneDoesNotWaitForEvidenceForEver) {
  const auto id = create(two_steps());
  pass(2s);
  exporter.impact_answer = still_checking();
  pass(100s);
  EXPECT_EQ(state(id), ExperimentState::aborted);
  EXPECT_THAT(targets(id), SizeIs(1));
}

TEST_F(ExperimentSteps, AStepMayOnlyWait) {
  const auto id = create(body(R"({"wait_s":5},)" + step_of(fault("kill", "n1", 2))));
  pass(4s);
  EXPECT_THAT(describe(get(id)), EndsWith("step 1 of 2: waiting for 5 s"));
  EXPECT_EQ(container("n1"), ContainerState::running);
  pass(2s);
  EXPECT_THAT(describe(get(id)), EndsWith("step 2 of 2"));
  EXPECT_EQ(container("n1"), ContainerState::exited);
  pass(3s);
  EXPECT_EQ(state(id), ExperimentState::done);
}

TEST_F(ExperimentSteps, TheNextStepWaitsUntilTheClusterHasStayedHealed) {
  const auto id = create(body(std::string{kUntilHealed} + "," + step_of(fault("kill", "n2", 9))));
  set_healed("3 ranges are under-replicated");
  pass(5s);
  EXPECT_EQ(get(id).runs[0].reason,
            "waiting until the cluster has healed: 3 ranges are under-replicated");
  set_healed("");
  pass(8s);
  exporter.state_answer = Error{ErrorCode::timeout, "the exporter does not respond"};
  pass(1s);
  set_healed("");
  pass(9s);
  EXPECT_EQ(container("n2"), ContainerState::running) << "what was not seen does not count";
  pass(2s);
  EXPECT_EQ(container("n2"), ContainerState::exited);
  EXPECT_EQ(get(id).runs[0].reason, "");
}

TEST_F(ExperimentSteps, AClusterThatDoesNotHealIsNotBrokenFurther) {
  const auto id = create(body(R"({"for_each":"node","faults":[{"kind":"kill","duration_s":2}],)"
                              R"("until":"healed","timeout_s":20})"));
  set_healed("1 node is suspect, draining or dead");
  pass(21s);
  EXPECT_EQ(state(id), ExperimentState::running);
  pass(3s);
  EXPECT_EQ(state(id), ExperimentState::aborted);
  EXPECT_EQ(get(id).reason,
            "step 1 (n1): the cluster has not healed within 20 s: 1 node is suspect, draining or "
            "dead");
  EXPECT_THAT(targets(id), ElementsAre("n1"));
}

TEST_F(ExperimentSteps, AClockThatIsSetBackDelaysNoStep) {
  const auto id = create(body(std::string{kEachNode} + R"(,{"wait_s":2},)" + kUntilHealed));
  pass(1s);
  clock.step_wall(-1h);
  pass(21s);
  EXPECT_EQ(state(id), ExperimentState::done);
  EXPECT_EQ(get(id).runs[0].reason, "");
}

TEST_F(ExperimentSteps, EachNodeHasItsTurnUnlessItIsDecommissioned) {
  grow_to(9);
  cluster.nodes[1].decommissioned = true;
  std::ranges::reverse(cluster.nodes);
  set_healed("");
  const auto id = create(body(kEachNode));
  pass(3s);
  EXPECT_THAT(describe(get(id)), EndsWith("step 2 of 8 (n3)"));
  EXPECT_THAT(life->ledger().faults(true), SizeIs(1));
  pass(17s);
  EXPECT_EQ(state(id), ExperimentState::done);
  ASSERT_THAT(targets(id), SizeIs(8));
  EXPECT_EQ(targets(id).back(), "n9");
}

TEST_F(ExperimentSteps, TheLimitOfSixteenStepsIsForThoseThatAreWritten) {
  grow_to(30);
  EXPECT_THAT(get(create(body(kEachNode))).steps, SizeIs(30));
}

TEST_F(ExperimentSteps, ALaterStepWaitsForEvidenceAtItsTurnAndNotBefore) {
  Impact unproven = FakeExporter::harmless();
  unproven.answer = YesNo::cannot_tell;
  unproven.pending = true;
  exporter.answer_at_once = unproven;
  const auto id = create(body(kEachNode));
  EXPECT_EQ(std::ranges::count(exporter.impact_questions, false, &ImpactQuestion::at_once), 1);
  pass(1s);
  exporter.impact_answer = unproven;
  pass(3s);
  EXPECT_EQ(state(id), ExperimentState::aborted);
  EXPECT_THAT(targets(id), ElementsAre("n1"));
  const auto again = ask(body(kEachNode)).value();
  const auto needs_acceptance = [](const auto& plan) {
    return plan && plan->guard.verdict == GuardVerdict::needs_acceptance;
  };
  EXPECT_EQ(std::ranges::count_if(again.plans, needs_acceptance), 3);
}

TEST_F(ExperimentSteps, ZonesOfTheSameNameInTwoRegionsAreTwo) {
  grow_to(5);
  set_nodes({"region=us,zone=a", "region=eu,zone=a,rack=1", "region=eu,zone=a,rack=2",
             "region=eu,az=b", "zone=a"});
  const auto text = body(R"({"wait_s":1},)" + std::string{kEachZone});
  const auto planned = service->plan(read_experiment(text).value());
  ASSERT_TRUE(planned) << planned.error().message;
  const auto steps = api::encode(document_of(*planned, text))["steps"];
  std::vector<std::string> turns;
  for (const auto& step : steps) turns.push_back(step["turn"]);
  EXPECT_THAT(turns,
              ElementsAre("", "region=eu,az=b", "region=eu,zone=a", "region=us,zone=a", "zone=a"));
  EXPECT_TRUE(steps[0]["plan"].is_null());
  EXPECT_EQ(steps[2]["written_as"], 2);
  EXPECT_EQ(steps[2]["faults"][0]["select"]["node_ids"], nlohmann::json({2, 3}));
  EXPECT_EQ(steps[2]["plan"]["targets"].size(), 2U);
  EXPECT_EQ(steps[4]["plan"]["targets"].size(), 1U);
  EXPECT_THAT(service->list(false), IsEmpty());
}

TEST_F(ExperimentSteps, NoNodeIsLeftOutSilently) {
  set_nodes({"zone=a", "region=eu", "zone=b", "zone=c"});
  const auto no_zone = refusal(body(kEachZone));
  EXPECT_EQ(no_zone.code, ErrorCode::unsupported);
  EXPECT_EQ(no_zone.field, "/steps/0/for_each");
  EXPECT_THAT(no_zone.message, HasSubstr("n2 has region=eu"));
  const auto no_target = refusal(body(kEachNode));
  EXPECT_EQ(no_target.code, ErrorCode::unsupported);
  EXPECT_THAT(no_target.message, HasSubstr("for n4: no target is node 4"));
  set_nodes({});
  EXPECT_EQ(refusal(body(kEachNode)).code, ErrorCode::conflict);
}

TEST_F(ExperimentSteps, TheExporterMustTellWhatTheStepsNeed) {
  exporter.state_answer = FakeExporter::calm();
  EXPECT_THAT(refusal(body(kUntilHealed)).message, HasSubstr("use a newer one"));
  EXPECT_EQ(refusal(body(R"({"wait_s":1})", R"("expect":{"p99_ms":50})")).field, "/expect/p99_ms");
  const auto without = life->experiments.plan(read_experiment(body(kEachNode)).value());
  ASSERT_FALSE(without);
  EXPECT_EQ(without.error().message,
            "for_each needs the exporter: start chaosd with --exporter.address");
}

TEST_F(ExperimentSteps, AScheduleFollowsTheClusterAndSurvivesARestart) {
  const auto id = create(body(kEachNode, R"("schedule":{"every_s":60})"));
  pass(30s);
  cluster.nodes[0].decommissioned = true;
  set_healed("");
  pass(40s);
  EXPECT_THAT(targets(id), ElementsAre("n2", "n3"));
  restart();
  ASSERT_THAT(get(id).steps, SizeIs(2));
  EXPECT_EQ(get(id).steps[0].turn, "n2");
  grow_to(4);
  pass(65s);
  EXPECT_THAT(targets(id), ElementsAre("n1", "n2", "n3", "n4"));
}

TEST_F(ExperimentSteps, AnAcceptedRiskIsNotThatOfANewNode) {
  exporter.impact_answer = FakeExporter::losing_quorum();
  const std::string schedule = R"("schedule":{"every_s":60})";
  const auto hash = ask(body(kEachNode, schedule)).value().hash;
  const auto id = create(body(kEachNode, schedule + R"(,"accept_plan":")" + hash + "\""));
  pass(30s);
  restart();
  cluster.nodes[0].decommissioned = true;
  set_healed("");
  pass(40s);
  EXPECT_THAT(targets(id), ElementsAre("n2", "n3"));
  cluster.nodes[0].decommissioned = false;
  set_healed("");
  pass(60s);
  EXPECT_EQ(get(id).runs.back().state, ExperimentState::refused);
  EXPECT_THAT(get(id).runs.back().reason, HasSubstr("step 1 (n1): the plan now needs acceptance"));
}

TEST_F(ExperimentSteps, TimeoutsCountForASchedulesRoomButNotForTheLimitOfADay) {
  const std::string step = R"({"for_each":"node","faults":[{"kind":"pause","duration_s":2}],)"
                           R"("until":"healed","timeout_s":86400})";
  EXPECT_EQ(refusal(body(step, R"("schedule":{"every_s":86400})")).field, "/schedule/every_s");
  EXPECT_NE(create(body(step)), "");
}

TEST_F(ExperimentSteps, WhatIsWrongInAStepIsNamed) {
  const std::vector<std::pair<std::string, std::string>> rows{
      {"{}", "/faults"},
      {R"({"wait_s":0})", "/faults"},
      {R"({"until":"well"})", "/until"},
      {R"({"wait_s":5,"timeout_s":60})", "/timeout_s"},
      {R"({"until":"healed","timeout_s":14})", "/timeout_s"},
      {R"({"for_each":"rack","faults":[{"kind":"kill","duration_s":2}]})", "/for_each"},
      {R"({"for_each":"node","wait_s":5})", "/for_each"},
      {R"({"for_each":"node","faults":[{"kind":"kill","duration_s":0}]})", "/faults/0/duration_s"},
      {R"({"for_each":"node","faults":[)" + fault("kill", "n1", 2) + "]}", "/faults/0/target"}};
  for (const auto& [step, field] : rows) {
    const auto error = refusal(body(std::string{kEachNode} + "," + step));
    EXPECT_EQ(error.code, ErrorCode::invalid) << step;
    EXPECT_EQ(error.field, "/steps/1" + field) << error.message;
  }
  EXPECT_EQ(refusal(body(kEachNode, R"("expect":{"writes_failed_percent":100.5})")).field,
            "/expect/writes_failed_percent");
}

TEST_F(ExperimentSteps, ChaosdRunsNoWorkloadAndNoChecks) {
  for (const char* more : {R"("workload":{"command":["./load.sh"]})",
                           R"("checks":[{"name":"x"}],"schedule":{"every_s":60})"}) {
    EXPECT_THAT(refusal(body(kEachNode, more)).message, HasSubstr("only with `faultline run`"));
  }
}

}  // namespace
}  // namespace faultline::chaos
