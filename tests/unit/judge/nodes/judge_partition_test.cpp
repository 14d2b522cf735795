// The sides of a partition, and stale reads.
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "common/report/formats.hpp"
#include "judge/nodes/partition.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// Five nodes, of which n4 and n5 are region us. Each has one read a second checked.
class FiveNodes : public ::testing::Test {
 protected:
  FiveNodes() {
    script.nodes.resize(5);
    for (std::size_t i = 0; i < 5; ++i) {
      script.nodes[i].more = {{"locality", i < 3 ? "region=eu" : "region=us"},
                              {"container", {{"name", "crdb-" + std::to_string(i + 1)}}}};
    }
    run(0);
  }
  void cut(int node, const std::vector<std::string>& peers) {
    auto& fault = script.fault("f-" + std::to_string(node), "net.partition", node, 0, 30);
    fault["peers"] = peers;
    if (!script.experiments.empty()) fault["experiment"] = {{"id", "e-3"}, {"run", 1}, {"step", 1}};
  }
  void cut_off_us() {
    for (const int node : {4, 5}) cut(node, {"crdb-1", "crdb-2", "crdb-3"});
    script.nodes[3].errors = script.nodes[4].errors = 10;
    answers[3] = answers[4] = false;
  }
  void call_the_cut_safe() {
    for (auto& fault : script.faults) fault["forecast"] = {{"quorum_lost", 0}};
  }
  void heal(int when) {
    for (std::size_t i = 0; i < script.faults.size(); ++i) script.end_fault(i, when);
    for (auto& node : script.nodes) node.errors = 0;
    for (auto& experiment : script.experiments) {
      experiment.update({{"state", "done"}, {"ended_at_ms", Script::at(when)}});
    }
  }
  void run(int until) {
    for (; second <= until; ++second) {
      std::int64_t all = 0;
      for (std::size_t i = 0; i < 5; ++i) {
        all += reads[i] += answers[i] ? 1 : 0;
        script.nodes[i].more["probe"] = {{"read_at_ms", Script::at(second)},
                                         {"reads_checked", reads[i]},
                                         {"stale_reads", i == 4 ? stale : 0}};
      }
      script.more["ledger"].update({{"reads_checked", all}, {"stale_reads", stale}});
      script.run(second);
    }
  }
  ClusterSnapshot at(int until) {
    run(until);
    return judged(script.text).back();
  }
  Partition partition_at(int until) { return at(until).judgement.partition.value_or(Partition{}); }
  report::Report report_of_run() {
    run(30);
    heal(30);
    run(50);
    return make_report(script.text).value();
  }

  Script script;
  int second = -31;
  std::vector<bool> answers = std::vector<bool>(5, true);
  std::vector<std::int64_t> reads = std::vector<std::int64_t>(5, 0);
  std::int64_t stale = 0;
};

TEST_F(FiveNodes, ASideStaysWhenTheMajorityHasRebuiltAllItsReplicas) {
  cut_off_us();
  run(10);
  for (const std::size_t node : {3U, 4U}) {
    script.nodes[node].more.update(
        {{"up", false}, {"membership", "dead"}, {"liveness", {{"state", "dead"}}}});
  }
  const auto partition = partition_at(20);
  ASSERT_EQ(partition.sides.size(), 2U);
  EXPECT_THAT(partition.sides.back().nodes, ElementsAre(NodeId{4}, NodeId{5}));
  EXPECT_EQ(partition.sides.back().state, SideState::refuses);
}

TEST_F(FiveNodes, TheMajorityGoesOnAndTheMinorityRefuses) {
  cut_off_us();
  call_the_cut_safe();
  EXPECT_EQ(partition_at(1).sentence, "Region eu is on the majority side. Region us is isolated.");
  const auto partition = partition_at(11);
  EXPECT_EQ(partition.sentence,
            "Region eu is on the majority side and keeps serving. Region us is isolated and "
            "rejects requests instead of "
            "returning stale data.");
  EXPECT_EQ(at(11).judgement.headline.title, "Region us is isolated: only region eu can write");
  EXPECT_EQ(partition.evidence, "0 of 30 reads were stale");
  ASSERT_EQ(partition.sides.size(), 2U);
  EXPECT_EQ(partition.sides[0].writes_succeeded, 300);
  EXPECT_EQ(partition.sides[0].clients.failed_share, 0);
  EXPECT_EQ(partition.sides[1].writes_failed, 200);
  EXPECT_EQ(partition.sides[1].clients.failed_share, 1);
  EXPECT_EQ(at(11).nodes[3].status.code, NodeCode::cut_off);
  EXPECT_EQ(at(11).nodes[0].status.code, NodeCode::live);
  heal(11);
  EXPECT_EQ(at(12).judgement.partition, std::nullopt);
  EXPECT_THAT(at(40).judgement.incident.value().summary,
              ::testing::HasSubstr("Test writes failed for 11 s in region us"));
}

TEST_F(FiveNodes, TestWritesThatSucceedDoNotShowThatASideCanWrite) {
  cut_off_us();
  call_the_cut_safe();
  EXPECT_THAT(at(11).judgement.headline.title, HasSubstr("can write"));
  EXPECT_EQ(at(11).judgement.all_clients.value().where, "all in region us");
  set_down(script, 1, true);
  script.verdict = "settling";
  for (int until = 12; until <= 18; ++until) {
    const auto judgement = at(until).judgement;
    EXPECT_THAT(judgement.headline.title + judgement.headline.text,
                ::testing::Not(::testing::ContainsRegex("can write|keeps? serving")));
    EXPECT_EQ(judgement.all_clients.value().where, "");
  }
}

TEST_F(FiveNodes, FailedWritesAreLocatedOverTheSecondsThatTheirShareCovers) {
  cut_off_us();
  call_the_cut_safe();
  run(10);
  script.nodes[0].errors = 5;
  run(11);
  script.nodes[0].errors = 0;
  EXPECT_EQ(at(13).judgement.all_clients.value().where, "on every side");
  EXPECT_EQ(at(15).judgement.all_clients.value().where, "all in region us");
}

TEST_F(FiveNodes, AnOutageOfFaultlinesOwnTablesFailsNoRun) {
  script.experiment({{"ranges_without_quorum", 0}, {"clients_back_within_s", 5}});
  for (const int node : {4, 5}) {
    script.fault("f-" + std::to_string(node), "kill", node, 0, 30)["experiment"] = {
        {"id", "e-3"}, {"run", 1}, {"step", 1}};
    set_down(script, static_cast<std::size_t>(node), true);
  }
  for (auto& node : script.nodes) node.errors = 10;
  set_lost(script, 5);
  script.verdict = "degraded";
  script.more["verdict"]["only_own_tables"] = true;
  EXPECT_EQ(at(9).judgement.headline.title,
            "Region us is down; only Faultline's own tables have no quorum");
  EXPECT_EQ(at(9).judgement.ranges_without_quorum, 5);
  run(30);
  set_lost(script, 0);
  script.more.erase("verdict");
  for (auto& node : script.nodes) node.live = true;
  const auto made = report_of_run();
  EXPECT_EQ(made.title, "Losing region us made only Faultline's own tables unavailable");
  EXPECT_FALSE(report::has_outage(made));
  EXPECT_EQ(made.expectations.at(0).met, true);
  EXPECT_EQ(made.expectations.at(1).met, std::nullopt);
}

TEST_F(FiveNodes, AWriteCommitsOnlyThroughTheMajorityAndOnlyOnceTheOthersAreGivenUp) {
  using enum WriteOutcome;
  const auto writes_at = [&](int until) { return at(until).judgement.writes.value(); };
  EXPECT_THAT(writes_at(0), ElementsAre(WriteOutcomes{commits, waits}));
  EXPECT_EQ(at(0).judgement.tables_with_quorum, Availability::available);
  cut_off_us();
  script.nodes[4].errors = 5;  // With leader leases it serves some ranges.
  EXPECT_THAT(writes_at(3),
              ElementsAre(WriteOutcomes{unsure, waits}, WriteOutcomes{unsure, unsure}));
  EXPECT_EQ(at(3).judgement.tables_with_quorum, Availability::unknown);
  for (const std::size_t node : {4U, 5U}) {
    set_down(script, node, true);  // In the cluster's view; the process runs.
    script.nodes[node - 1].more["process"] = {{"state", "reachable"}, {"ready", false}};
  }
  script.nodes[4].errors = 5;
  EXPECT_THAT(writes_at(8),
              ElementsAre(WriteOutcomes{commits, waits}, WriteOutcomes{waits, unsure}));
  EXPECT_EQ(at(8).judgement.tables_with_quorum, Availability::one_side);
  script.nodes[3].errors = script.nodes[4].errors = 10;
  EXPECT_THAT(writes_at(14),
              ElementsAre(WriteOutcomes{commits, waits}, WriteOutcomes{waits, waits}));
}

TEST_F(FiveNodes, ANoteNamesASimulatedFaultInPlainWords) {
  cut_off_us();
  script.faults[0]["simulated"] = true;
  EXPECT_THAT(report_of_run().notes, ::testing::Contains("The partition of n4 was simulated."));
}

TEST_F(FiveNodes, NoWriteIsSureToCommitWhileACutFormsNoSides) {
  cut(2, {"crdb-3"});
  EXPECT_THAT(at(3).judgement.writes.value(),
              ElementsAre(WriteOutcomes{WriteOutcome::unsure, WriteOutcome::waits}));
}

TEST(WhereWritesCommit, NoneIsSureToCommitWhileQuorumIsNotJudged) {
  ClusterSnapshot snapshot;
  snapshot.nodes.resize(1);
  const auto outcome = [&] { return write_outcomes(snapshot).at(0).with_quorum; };
  snapshot.nodes[0].status = {NodeCode::live, false, false, false};
  EXPECT_EQ(outcome(), WriteOutcome::unsure);
  snapshot.judgement.ranges_without_quorum = 0;
  EXPECT_EQ(outcome(), WriteOutcome::commits);
}

TEST_F(FiveNodes, TitleSummaryStoryAndPhasesCountTheSideThatIsCutOff) {
  cut_off_us();
  call_the_cut_safe();
  script.nodes[0].errors = 5;
  run(5);
  script.nodes[0].errors = 0;
  for (const std::size_t i : {3U, 4U}) script.nodes[i].more["process"] = {{"ready", false}};
  const auto made = report_of_run();
  EXPECT_EQ(made.title, "Partitioning region us stopped 40 % of test writes for 30 s");
  EXPECT_THAT(made.summary, ::testing::HasSubstr("for 30 s in region us, 5 s in region eu."));
  EXPECT_EQ(made.phases.value().at(1).text, "+30 s");
  const auto text = report::to_markdown(made);
  for (const char* part : {"**40 %** of test writes", "**30 s** of failed test writes",
                           "+30 s | Test writes succeed again"}) {
    EXPECT_THAT(text, ::testing::HasSubstr(part));
  }
}

TEST_F(FiveNodes, FaultsOfOneOrderAreOneLineEvenIfTheyArriveApart) {
  cut(4, {"crdb-1", "crdb-2", "crdb-3"});
  script.underreplicated = 5;  // A line of its own comes between.
  run(1);
  cut(5, {"crdb-1", "crdb-2", "crdb-3"});
  const auto story = at(2).judgement.incident.value().story;
  EXPECT_EQ(story.at(0).sentence, "Partition region us");
  EXPECT_EQ(std::ranges::count(story, LineCode::fault_began, &StoryLine::code), 1);
}

TEST_F(FiveNodes, ASideThatAnswersReadsIsNotSaidToRefuse) {
  cut_off_us();
  answers[4] = true;
  EXPECT_THAT(partition_at(5).sentence, HasSubstr("us is isolated, and no write succeeds there."));
  stale = 1;
  EXPECT_THAT(partition_at(6).sentence, HasSubstr("us is isolated and has returned stale data"));
}

TEST_F(FiveNodes, ACutBetweenTwoNodesHasNoSides) {
  cut(1, {"crdb-2"});
  EXPECT_EQ(at(5).judgement.partition, std::nullopt);
}

TEST_F(FiveNodes, ANodeThatIsDownIsOnNoSideAndCountsForTheMajority) {
  cut_off_us();
  set_down(script, 1, true);
  const auto sides = partition_at(5).sides;
  ASSERT_EQ(sides.size(), 2U);
  EXPECT_THAT(sides[0].nodes, ElementsAre(NodeId{2}, NodeId{3}));
  EXPECT_FALSE(sides[0].majority);
}

TEST_F(FiveNodes, TheLargestSideIsNotIsolatedBecauseOtherNodesAreDown) {
  cut(5, {"crdb-1", "crdb-2", "crdb-3", "crdb-4"});
  set_down(script, 1, true);
  set_down(script, 2, true);
  set_lost(script, 9);
  const auto judgement = at(5).judgement;
  EXPECT_THAT(judgement.headline.text, HasSubstr("n1 and n2 are down, n5 is isolated"));
  EXPECT_THAT(judgement.partition.value_or(Partition{}).sentence,
              HasSubstr("n3 and n4 are on a side without a majority"));
}

TEST_F(FiveNodes, CutsThatNoFaultMadeCountWhenTheyHaveLasted) {
  for (int node = 1; node <= 4; ++node) {
    script.more["connectivity"]["cuts"].push_back(
        {{"nodes", {node, 5}}, {"since_ms", Script::at(0)}});
  }
  EXPECT_EQ(at(9).judgement.partition, std::nullopt);
  EXPECT_THAT(partition_at(10).sentence, HasSubstr("n5 is isolated"));
}

TEST_F(FiveNodes, NoStaleReadIsMetWithTheNumberThatWasChecked) {
  script.experiment({{"stale_reads", 0}});
  cut_off_us();
  const auto report = report_of_run();
  EXPECT_EQ(report.result, YesNo::yes);
  EXPECT_THAT(report.expectations.at(0).sentence, HasSubstr("0 of 1"));
  ASSERT_EQ(report.partitions.size(), 1U);
  EXPECT_EQ(report.partitions[0].until, from_ms(Script::at(31)));
  EXPECT_EQ(report.partitions[0].sides.at(1).state, SideState::refuses);
}

TEST_F(FiveNodes, WithoutAReadInTheWindowItCannotTell) {
  script.experiment({{"stale_reads", 0}});
  cut_off_us();
  answers.assign(5, false);
  const auto report = report_of_run();
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(report.expectations.at(0).sentence, HasSubstr("read through another node"));
}

TEST_F(FiveNodes, AStaleReadFailsARunAlsoIfItWasNotAskedFor) {
  script.experiment({{"writes_lost", 0}});
  cut_off_us();
  run(10);
  stale = 2;
  script.more["ledger"]["stale_at_ms"] = Script::at(11);
  EXPECT_EQ(at(11).judgement.headline.code, HeadlineCode::stale_reads);
  const auto report = report_of_run();
  EXPECT_EQ(report.result, YesNo::no);
  EXPECT_EQ(report.reads.value_or(report::Reads{}).stale, 2);
}

TEST_F(FiveNodes, AStaleReadBeforeTheRunIsNotHeldAgainstIt) {
  stale = 1;
  run(5);
  script.experiment({{"stale_reads", 0}})["started_at_ms"] = Script::at(5.5);
  cut(1, {"crdb-2"});
  script.faults[0]["created_at_ms"] = script.faults[0]["active_at_ms"] = Script::at(5.5);
  script.nodes[0].more["connectivity"]["peers_lost"] = 1;
  EXPECT_EQ(report_of_run().result, YesNo::yes);
}

}  // namespace
}  // namespace faultline::judge
