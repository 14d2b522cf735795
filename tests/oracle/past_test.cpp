#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tests/oracle/play.hpp"
#include "tests/oracle/seeds.hpp"
#include "tests/oracle/tally.hpp"

namespace faultline::oracle {
namespace {

TEST(Oracle, ThePastOfAClusterChangesNoAnswerAndNoRun) {
  constexpr std::uint64_t kUsual = 80;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_HISTORIES", kUsual);
  Counts counts;
  for (auto seed = first; seed < first + histories; ++seed)
    play_and_report(with_advice(make_history_with_a_past(seed)), counts);
  print_counts(counts);
  check_refusals(counts);
  if (histories < kUsual) return;
  for (const auto node : kNames<FormerNode>) EXPECT_GT(counts["beside " + std::string{node}], 0);
  for (const auto* what : {"unsafe beside a cut", "can-i yes, in a calm", "run passed"})
    EXPECT_GT(counts[what], 0) << what;
}

TEST(Oracle, ARunPassesBesideEveryKindOfFormerNodeWhicheverNodeIsKilled) {
  using namespace std::chrono_literals;
  for (const auto node : {FormerNode::dead, FormerNode::replaced, FormerNode::half_decommissioned,
                          FormerNode::never_joined}) {
    for (int host = 1; host <= 3; ++host) {
      History history;
      history.past = Past{node, host == 1 ? 10min : 600min, 63};
      history.happenings = {{Mishap::kill, 5s, 10s, host, true}};
      history.expect = Expectations{0, 0, 40s, 40s};
      history.harmless = true;
      EXPECT_EQ(play(history).broken, std::vector<std::string>{}) << describe(history);
    }
  }
}

TEST(Oracle, AnExporterThatIsCutOffBesideAFaultReportsNoOutage) {
  EXPECT_EQ(play(make_history_with_a_past(400388893)).broken, std::vector<std::string>{});
}

void expect_nothing_broken(std::uint64_t seed) {
  EXPECT_EQ(play(with_advice(make_history_with_a_past(seed))).broken, std::vector<std::string>{});
}

TEST(Oracle, ANewExporterDoesNotAdviseToStartANodeThatResponds) {
  expect_nothing_broken(3963945965);
}

TEST(Oracle, ARenewalJustBeforeAQuestionProvesNothingBesideAFormerNode) {
  expect_nothing_broken(3963947438);
}

TEST(Oracle, MissingReplicasAreCountedBesideALostRangeOfTheProbe) {
  expect_nothing_broken(3963945800);
}

TEST(Oracle, ANewExporterBehindASilentBalancerAsksWhetherTheNodesRun) {
  expect_nothing_broken(3963945363);
}

}  // namespace
}  // namespace faultline::oracle
