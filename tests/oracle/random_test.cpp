#include <cstdint>
#include <cstdio>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tests/oracle/history.hpp"
#include "tests/oracle/seeds.hpp"
#include "tests/oracle/tally.hpp"

namespace faultline::oracle {
namespace {

/// A test in which one of these never happens proves less than it seems to.
std::vector<std::string> must_occur() {
  std::vector<std::string> all{"non-voters",         "behind one address", "can-i yes",
                               "can-i no",           "can-i cannot_tell",  "can-i yes, in a calm",
                               "run passed",         "run failed",         "run cannot_tell",
                               "harmless run",       "story grew",         "stream compared",
                               "recording compared", "plan yes",           "plan no",
                               "plan unknown",       "batch of one node"};
  all.insert(all.end(), {"steady and busy", "slow scan", "rebalancing", "tables compared",
                         "asked while a follower lags", "asked while a zone wants more",
                         "can-i yes, in a calm under load"});
  all.insert(all.end(), {"reserved stop", "reserved stop, after the exporter's restart",
                         "an operator waits for another"});
  all.emplace_back("span compared");
  all.insert(all.end(), kNames<Mishap>.begin(), kNames<Mishap>.end());
  // Only neglected and misleading histories have these.
  for (const auto what : {Mishap::empty_disk, Mishap::unmounted_disk, Mishap::upgrade,
                          Mishap::crash, Mishap::latency})
    std::erase(all, to_string(what));
  for (const std::string name :
       {"ranges_without_quorum", "writes_lost", "clients_back_within_s", "healed_within_s"}) {
    all.push_back(name + " broken");
  }
  for (const std::string name : {"at_risk", "without_quorum", "tables_lost", "tables",
                                 "replicas_min", "nodes_to_spare", "writes_lost"}) {
    all.push_back("headline with " + name);
  }
  return all;
}

TEST(Oracle, NoFalseYesAndNoFalsePassInRandomHistories) {
  constexpr std::uint64_t kUsual = 200;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_HISTORIES", kUsual);
  std::printf("FAULTLINE_ORACLE_SEED=%s FAULTLINE_ORACLE_HISTORIES=%s\n",
              std::to_string(first).c_str(), std::to_string(histories).c_str());
  Counts counts;
  for (auto seed = first; seed < first + histories; ++seed) play_histories_of(seed, counts);
  print_counts(counts);
  check_refusals(counts);
  if (histories < kUsual) return;
  for (const auto& what : must_occur()) EXPECT_GT(counts[what], 0) << "never occurred: " << what;
}

TEST(Oracle, NoFalseYesBesideAnySetOfCuts) {
  constexpr std::uint64_t kUsual = 60;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_HISTORIES", kUsual);
  Counts counts;
  for (auto seed = first; seed < first + histories; ++seed) {
    auto history = with_advice(make_cut_history(seed));
    // Only ranges of five voters can spare both ends of a cut.
    history.has_five_replicas = history.hosts == 5 && seed % 2 == 0;
    play_and_report(history, counts);
  }
  print_counts(counts);
  check_refusals(counts);
  if (histories < kUsual) return;
  for (const auto* what : {"unsafe beside a cut", "can-i yes", "behind one address"})
    EXPECT_GT(counts[what], 0) << what;
}

TEST(Oracle, NoGoodNewsWhenANodeStopsOnTheLargerSideOfAPartition) {
  constexpr std::uint64_t kUsual = 30;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_HISTORIES", kUsual);
  Counts counts;
  for (auto seed = first; seed < first + histories; ++seed)
    play_and_report(make_split_history(seed), counts);
  print_counts(counts);
  check_refusals(counts);
  if (histories < kUsual) return;
  for (const auto* what :
       {"headline with a side that can write", "headline while a table has no quorum"})
    EXPECT_GT(counts[what], 0) << what;
}

TEST(Oracle, NoGoodNewsWhileANetworkFlapsOrSomethingIsLacking) {
  constexpr std::uint64_t kUsual = 30;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_HISTORIES", kUsual);
  Counts counts;
  for (auto seed = first; seed < first + histories; ++seed) {
    play_and_report(make_lacking_history(seed), counts);
    if (seed % 5 == 0) play_and_report(make_flapping_history(seed), counts);
  }
  print_counts(counts);
  check_refusals(counts);
  if (histories < kUsual) return;
  for (const auto* what :
       {"asked for a stop that relies on a flapping node", "steps beside a flapping node",
        "steps without a table's only replica", "steps that blame the password",
        "steps without the placement collector", "steps without descriptors",
        "headline while a table has no quorum", "run cannot_tell"})
    EXPECT_GT(counts[what], 0) << what;
}

TEST(Oracle, AnApprovalHoldsWhileReplicasMove) {
  constexpr std::uint64_t kUsual = 40;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_HISTORIES", kUsual);
  Counts counts;
  for (auto seed = first; seed < first + histories; ++seed)
    play_and_report(make_moving_history(seed), counts);
  print_counts(counts);
  check_refusals(counts);
  if (histories < kUsual) return;
  for (const auto* what : {"reserved stop, after replicas moved", "reserved stop of two nodes",
                           "reserved stop, after the exporter's restart", "two nodes refused"})
    EXPECT_GT(counts[what], 0) << what;
}

TEST(Oracle, TheAdviceMakesANeglectedClusterWhole) {
  constexpr std::uint64_t kUsual = 40;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_HISTORIES", kUsual);
  Counts counts;
  for (auto seed = first; seed < first + histories; ++seed)
    play_and_report(make_neglected_history(seed), counts);
  print_counts(counts);
  check_refusals(counts);
  if (histories < kUsual) return;
  for (const auto* what :
       {"step wait", "step start_node", "step check_node", "step mend_network", "step restart_node",
        "asked before a decommissioning", "step add_node", "can-i decommission yes",
        "can-i decommission no", "empty_disk", "reserved stop", "approval compared with status",
        "refusal compared with status"})
    EXPECT_GT(counts[what], 0) << what;
}

TEST(Oracle, NoHarmfulStepWhereTheObviousOneIsWrong) {
  constexpr std::uint64_t kUsual = 40;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_HISTORIES", kUsual);
  Counts counts;
  for (auto seed = first; seed < first + histories; ++seed)
    play_and_report(make_misleading_history(seed), counts);
  print_counts(counts);
  check_refusals(counts);
  if (histories < kUsual) return;
  for (const auto* what : {"crash", "asked before an upgrade", "latency", "step heal_fault",
                           "a disk has returned", "cut", "blame compared"})
    EXPECT_GT(counts[what], 0) << what;
}

}  // namespace
}  // namespace faultline::oracle
