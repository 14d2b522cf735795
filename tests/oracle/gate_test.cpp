#include <chrono>
#include <cstdio>
#include <map>
#include <string>

#include <gtest/gtest.h>

#include "tests/oracle/gate_kubernetes.hpp"
#include "tests/oracle/seeds.hpp"

namespace faultline::oracle {
namespace {

Findings play_gate(const GateScenario& scenario) {
  // A reservation whose node never came back lasts 11 minutes.
  constexpr std::chrono::minutes kDoneWithin{20};
  Findings findings;
  Kubernetes kubernetes{scenario, findings};
  while (findings.broken.empty() && !kubernetes.is_done()) {
    kubernetes.step();
    if (kubernetes.now() > kDoneWithin) findings.broken.emplace_back("an operation does not end");
  }
  for (const auto& spell : scenario.spells) {
    if (spell.at < kubernetes.now()) ++findings.counts[std::string{to_string(spell.what)}];
  }
  if (kubernetes.now() > kDoneWithin / 2) ++findings.counts["took over 10 minutes"];
  if (!findings.broken.empty()) findings.broken.push_back("what happened:\n" + kubernetes.log());
  return findings;
}

TEST(GateOracle, NoStopThatTheGateAllowsCostsAQuorumAndEveryOperationEnds) {
  constexpr std::uint64_t kUsual = 30;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_GATES", kUsual);
  std::map<std::string, int> counts;
  for (auto seed = first; seed < first + histories; ++seed) {
    const auto scenario = make_gate_scenario(seed);
    const auto findings = play_gate(scenario);
    for (const auto& [what, count] : findings.counts) counts[what] += count;
    if (findings.broken.empty()) continue;
    auto text = describe(scenario);
    for (const auto& line : findings.broken) text += line + "\n";
    ADD_FAILURE() << text << "again: FAULTLINE_ORACLE_SEED=" << seed << " FAULTLINE_ORACLE_GATES=1";
  }
  for (const auto& [what, count] : counts) std::printf("%7d %s\n", count, what.c_str());
  if (first != 1 || histories < kUsual) return;
  std::vector<std::string> expected{"allowed stop",
                                    "admitted while a replica is silent",
                                    "refused: the budget refuses",
                                    "refused: goes first",
                                    "refused: no replica answers",
                                    "refused: must first be seen",
                                    "a deletion is admitted again",
                                    "a late eviction stops a node that has started"};
  for (const auto trouble : kNames<Trouble>) expected.emplace_back(trouble);
  for (const auto& what : expected) EXPECT_GT(counts[what], 0) << "never occurred: " << what;
}

TEST(GateOracle, NoApprovalReliesOnAPodThatAnEarlierRequestMayStillStop) {
  for (const std::uint64_t seed : {54U, 55U, 73U})
    EXPECT_EQ(play_gate(make_gate_scenario(seed)).broken, std::vector<std::string>{}) << seed;
}

TEST(GateOracle, AWrongStatusIsNotBelievedWhenOurConnectionsAreResetDuringItsReview) {
  EXPECT_EQ(play_gate(make_gate_scenario(4423965)).broken, std::vector<std::string>{});
}

TEST(GateOracle, AnUnreadyPodStaysWhileAnotherIsDownAndOurConnectionsAreReset) {
  for (const std::uint64_t seed : {49U, 56U}) {
    const auto findings = play_gate(make_gate_scenario(seed));
    EXPECT_EQ(findings.broken, std::vector<std::string>{}) << seed;
    EXPECT_TRUE(findings.counts.contains("connections_reset")) << seed;
  }
}

}  // namespace
}  // namespace faultline::oracle
