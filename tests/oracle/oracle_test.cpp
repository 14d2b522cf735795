#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "common/cluster/timings.hpp"
#include "tests/oracle/headline_check.hpp"
#include "tests/oracle/play.hpp"
#include "tests/oracle/stage.hpp"
#include "tests/oracle/tally.hpp"

namespace faultline::oracle {
namespace {

void expect_sound(History (*make)(std::uint64_t), std::initializer_list<std::uint64_t> seeds) {
  for (const auto seed : seeds)
    EXPECT_EQ(play(make(seed)).broken, std::vector<std::string>{}) << seed;
}

/// Returns when the links of a cluster at rest behind a load balancer were in doubt, from its
/// second minute on.
std::vector<milliseconds> times_of_doubt(bool is_watched, std::vector<Happening> happenings = {}) {
  History history;
  history.one_address = true;
  history.is_watched = is_watched;
  history.happenings = std::move(happenings);
  Stage stage{history};
  while (stage.now() < std::chrono::minutes{6}) {
    stage.advance();
    stage.observe();
  }
  std::vector<milliseconds> times;
  for (const auto& one : stage.published()) {
    if (one.at > std::chrono::minutes{1} && one.snapshot->verdict.has_cuts) times.push_back(one.at);
  }
  return times;
}

TEST(Oracle, APauseBetweenReadsCastsNoDoubtOnTheLinks) {
  for (const bool is_watched : {true, false})
    EXPECT_EQ(times_of_doubt(is_watched).size(), 0U) << is_watched;
}

TEST(Oracle, ACutIsNoticedWhileNobodyWatches) {
  for (int second = 120; second < 150; second += 5) {
    const std::chrono::seconds at{second};
    const auto times =
        times_of_doubt(false, {{Mishap::cut, at, std::chrono::minutes{2}, 2, false, 3}});
    ASSERT_FALSE(times.empty()) << second;
    EXPECT_GE(times.front(), at) << second;
    // docs/reference/reads.md allows 40 s from when the metrics show the cut.
    EXPECT_LE(times.front() - at, timings::kCutShowsWithin + std::chrono::seconds{40}) << second;
    EXPECT_GE(times.back(), at + std::chrono::seconds{110}) << second;
  }
}

TEST(Oracle, ACutThatHidesTheStatusBehindOneAddressGetsAStep) {
  auto history = make_cut_history(400389216);
  history.follows_advice = true;
  const auto findings = play(history);
  EXPECT_EQ(findings.broken, std::vector<std::string>{});
  EXPECT_TRUE(findings.counts.contains("step mend_network"));
}

TEST(Oracle, NodesThatCannotFinishStartingWithoutTheirStoresAreNamed) {
  const auto findings = play(make_neglected_history(400389562));
  EXPECT_EQ(findings.broken, std::vector<std::string>{});
  EXPECT_TRUE(findings.counts.contains("step check_node"));
}

TEST(Oracle, AReplacedNodeIsNotDecommissionedWhileSystemRangesGrow) {
  expect_sound(make_neglected_history, {3'467'809'465U, 3'467'809'863U});
}

TEST(Oracle, ACountThatReliesOnNodesInDoubtIsALowerBound) {
  expect_sound(make_misleading_history,
               {3'467'808'380U, 3'467'809'552U, 3'467'809'608U, 3'467'809'708U});
}

TEST(Oracle, AStatusReadThatHangsAfterAKillCastsNoDoubtOnUncountedLinks) {
  expect_sound(make_history, {725'681'168});
}

TEST(Oracle, AnIsolatedWitnessIsNamedBesideTheNodeThatItCallsLost) {
  expect_sound(make_misleading_history, {3'467'808'943});
}

TEST(Oracle, ANewSimulatedNodeHearsThatAnotherIsDecommissioned) {
  expect_sound(make_neglected_history, {3'467'810'738});
}

TEST(Oracle, AnUnseenPartitionIsMendedBeforeARestartBringsAStoreBack) {
  expect_sound(make_neglected_history, {400390117});
}

TEST(Oracle, ANodeThatHungWhileAnotherWasLostNeedsNoStepForItsNetwork) {
  const auto findings = play(make_neglected_history(400390351));
  EXPECT_EQ(findings.broken, std::vector<std::string>{});
  EXPECT_FALSE(findings.counts.contains("step mend_network"));
}

TEST(Oracle, ASimulatedNodeOnAnEmptyDiskHearsOfNodesThatWereLostBeforeItJoined) {
  expect_sound(make_neglected_history, {400390523});
}

TEST(Oracle, ASimulatedRangeElectsALeaderOnceItsQuorumIsBack) {
  auto with_two_candidates = make_cut_history(400390254);
  with_two_candidates.follows_advice = true;
  const auto with_unfinished_move = make_neglected_history(400390544);
  const auto with_new_voter = make_neglected_history(1443563862);
  for (const auto& history : {with_two_candidates, with_unfinished_move, with_new_voter})
    EXPECT_EQ(play(history).broken, std::vector<std::string>{}) << describe(history);
}

TEST(Oracle, ASimulatedRangeWithoutQuorumReplacesNoVoter) {
  const auto findings = play(make_neglected_history(789695228));
  EXPECT_EQ(findings.broken, std::vector<std::string>{});
  EXPECT_TRUE(findings.counts.contains("a restart is the only way out"));
}

TEST(Oracle, ANodeMayCountBesideItsSuccessorUntilItsRecordExpires) {
  expect_sound(make_neglected_history, {789692715U, 789692815U});
}

TEST(Oracle, APartialPartitionWithTheCountsOfACompleteOneGetsNoYes) {
  const auto findings = play(make_cut_history(3731892712));
  EXPECT_EQ(findings.broken, std::vector<std::string>{});
  EXPECT_TRUE(findings.counts.contains("unsafe beside a cut"));
}

TEST(Oracle, NoTableIsCalledAvailableWhileNodesHaveLostPeersOrGiveNoCount) {
  for (const auto seed : {7607735, 7607983, 7608109, 7608425, 7608473, 7608989, 7609623, 7610243}) {
    auto history = make_cut_history(static_cast<std::uint64_t>(seed));
    history.has_five_replicas = history.hosts == 5 && seed % 2 == 0;
    EXPECT_EQ(play(history).broken, std::vector<std::string>{}) << seed;
  }
}

TEST(Oracle, AGatewayThatStaysCutOffBehindOneAddressIsLeft) {
  auto history = make_history_with_a_past(3825445589);
  history.follows_advice = true;
  EXPECT_EQ(play(history).broken, std::vector<std::string>{});
}

TEST(Oracle, ACountThatIsHeldForAMomentIsALowerBound) {
  expect_sound(make_misleading_history, {4426092});
}

TEST(Oracle, ALongDeadNodeIsNotAwaitedAfterAPartition) {
  expect_sound(make_history_with_a_past, {4425884});
}

TEST(Oracle, ALeavingNodeIsStartedIfARangeOfTheProbeNeedsIt) {
  const auto findings = play(make_neglected_history(1923847818));
  EXPECT_EQ(findings.broken, std::vector<std::string>{});
  EXPECT_TRUE(findings.counts.contains("step start_node"));
}

TEST(Oracle, AReservedNodeIsStartedIfARangeOfTheProbeNeedsIt) {
  for (const std::uint64_t seed : {2702223249U, 2702224479U, 2702225286U}) {
    const auto findings = play(make_neglected_history(seed));
    EXPECT_EQ(findings.broken, std::vector<std::string>{}) << seed;
    EXPECT_TRUE(findings.counts.contains("step start_node")) << seed;
  }
}

TEST(Oracle, AGaugeThatANodeReportsAsItIsKilledIsATrueNumber) {
  expect_sound(make_split_history, {2702224672});
}

TEST(Oracle, BehindOneAddressASingleReadingOfGossipMakesNoNewPeak) {
  expect_sound(make_misleading_history, {2702225488});
}

TEST(Oracle, GaugesThatCountLostRangesDoNotEndTheDoubtBesideTwoFaults) {
  expect_sound(make_history, {2702223368});
}

TEST(Oracle, AllNodesAreIsolatedIfNoSideHasAMajority) {
  auto history = make_misleading_history(1923847401);
  // Headlines are checked until the last answer, and the sides are named only once they have
  // lasted.
  history.questions.push_back({milliseconds{35'000}, history.questions.front().hosts});
  const auto findings = play(history);
  EXPECT_EQ(findings.broken, std::vector<std::string>{});
  EXPECT_TRUE(findings.counts.contains("headline with nodes_isolated"));
}

TEST(Oracle, WithoutCountsOfConnectionsAStatusThatHangsEndsTheGoodNews) {
  expect_sound(make_history_with_a_past, {1923847909});
}

TEST(Oracle, GaugesThatAreLeftOverFromAnOutageGiveNoCountWhileTestWritesStillFail) {
  expect_sound(make_split_history, {7608633U, 7609651U});
}

TEST(Oracle, ASimulatedRangeResetsItsBreakerAndItsMovesReachMeta2) {
  for (auto history : {make_cut_history(400389797), make_history(400391822)}) {
    history.follows_advice = true;
    EXPECT_EQ(play(history).broken, std::vector<std::string>{}) << describe(history);
  }
}

TEST(Oracle, TwoNodesThatMissOneWhichCannotStartAreNotSaidToMissEachOther) {
  auto history = make_history_with_a_past(400391399);
  history.follows_advice = true;
  EXPECT_EQ(play(history).broken, std::vector<std::string>{});
}

TEST(Oracle, NoYesForANewNodeInTheInstantInWhichItGetsVoters) {
  expect_sound(make_history, {2123});
}

TEST(Oracle, APlanKnowsOfAReplicaThatWasMadeWhileItWaitedForRenewals) {
  expect_sound(make_history, {2964});
}

TEST(Oracle, AnExporterThatStartsInAnOutageNamesNoMoreRangesThanThereAre) {
  expect_sound(make_history_with_a_past, {4'194'258'755});
}

TEST(Oracle, APlanExpectsReplicasToReturnToARecommissionedNode) {
  expect_sound(make_history, {701'485'103});
}

TEST(Oracle, TheUsualBacklogIsLearntAgainWhenMissingReplicasHaveCome) {
  expect_sound(make_busy_history, {701'483'642U, 1'873'305'862U});
}

TEST(Oracle, ADoubtFromTheStartOfARunCountsInFull) {
  expect_sound(make_sly_history, {701'485'460});
}

TEST(Oracle, NoYesWhenTheRecordOfANodeWithoutItsStoreArrivesBeforeItsNewStart) {
  expect_sound(make_history, {745});
}

TEST(Oracle, GaugesFromBeforeACutEndedRaiseNoAlarmAfterIt) {
  expect_sound(make_sly_history, {7490});
}

TEST(Oracle, BehindOneAddressARunCannotTellWhileNoNodeCanRenewItsRecord) {
  auto history = make_history(2422);
  const auto hidden = play(history);
  EXPECT_EQ(hidden.broken, std::vector<std::string>{});
  EXPECT_TRUE(hidden.counts.contains("harmless run, unseen behind one address"));
  history.one_address = false;
  EXPECT_TRUE(play(history).counts.contains("run passed"));
}

TEST(Oracle, ANodeThatIsCutOffMayStopAndNoOtherMay) {
  using namespace std::chrono_literals;
  for (int host = 1; host <= 3; ++host) {
    History history;
    history.happenings = {{Mishap::isolate, 10s, 60s, host}};
    history.questions = {{22s, {host}}, {30s, {host}}, {30s, {(host % 3) + 1}}};
    auto findings = play(history);
    EXPECT_EQ(findings.broken, std::vector<std::string>{}) << host;
    EXPECT_EQ(findings.counts["can-i yes"], 2) << host;
  }
}

TEST(Oracle, TheEndsOfCutsThatCannotBeToldApartMustCatchUp) {
  using namespace std::chrono_literals;
  for (const bool one_address : {false, true}) {
    History history;
    history.hosts = 5;
    history.one_address = one_address;
    history.snapshot_takes = 5s;
    history.happenings = {{Mishap::cut, 5s, 50s, 1, false, 2}, {Mishap::cut, 5s, 50s, 4, false, 5}};
    for (auto at = 50s; at < 130s; at += 4s) history.questions.push_back({at, {3}});
    history.asks_until_yes = true;
    EXPECT_EQ(play(history).broken, std::vector<std::string>{}) << one_address;
  }
}

TEST(Oracle, EveryReleaseGivesItsYesBehindOneAddress) {
  for (const auto& profile : sim::cluster::profiles()) {
    History history;
    history.release = profile.release;
    history.one_address = true;
    history.questions = {{milliseconds{20'000}, {3}}, {milliseconds{65'000}, {1}}};
    EXPECT_EQ(play(history).counts["can-i yes, in a calm"], 2) << profile.name;
  }
}

TEST(Oracle, AFollowerThatIsProbedNowAndThenPreventsNoYes) {
  using namespace std::chrono_literals;
  for (const bool one_address : {false, true}) {
    History history;
    history.one_address = one_address;
    history.past = Past{FormerNode::dead, 600min, 63, true};
    history.questions = {{20s, {3}}, {40s, {1}}, {50s, {2}}, {70s, {3}}};
    EXPECT_EQ(play(history).counts["can-i yes, in a calm"], 4) << one_address;
  }
}

TEST(Oracle, AFalseOrUnknownNumberInAHeadlineIsFound) {
  const History history;
  Stage stage{history};
  stage.advance();
  const auto found_in = [&](const std::string& said) {
    Findings findings;
    HeadlineCheck headlines;
    headlines.look(stage, findings);
    headlines.check(said, stage, findings);
    return findings.broken.size();
  };
  EXPECT_EQ(found_in("Any one node can fail. Each of its 5 tables has 3 replicas."), 0U);
  EXPECT_EQ(found_in("Any two nodes can fail. Each of its 1,005 tables has 3 replicas."), 2U);
  EXPECT_EQ(found_in("It has run for 3 days."), 1U);
}

// These are written out, so that they stay the same however histories are drawn. The seed still
// places the replicas and times the nodes.

TEST(Oracle, AGatewayThatIsCutOffBehindOneAddressGetsNoOtherNodeBlamed) {
  using namespace std::chrono_literals;
  History history;
  history.seed = 45;
  history.release = sim::cluster::Release::v24_3;
  history.hosts = 4;
  history.one_address = history.rebalances = true;
  history.snapshot_takes = 2s;
  history.happenings = {{Mishap::isolate, 11s, 21'500ms, 3}};
  history.questions = {{2s, {3}}, {2s, {4, 1}}, {40'500ms, {3}}, {42s, {4}}, {45'500ms, {4}}};
  EXPECT_EQ(play(history).broken, std::vector<std::string>{});
}

TEST(Oracle, ACutThatShowsOnlyAfterALongRecordAndALapseGivesNoPass) {
  using namespace std::chrono_literals;
  History history;
  history.seed = 277;
  history.release = sim::cluster::Release::v22_2;
  history.happenings = {{Mishap::pause, 7s, 6s, 3, true}, {Mishap::isolate, 10'500ms, 13'500ms, 2}};
  history.expect.emplace().ranges_without_quorum = 0;
  const auto findings = play(history);
  EXPECT_EQ(findings.broken, std::vector<std::string>{});
  EXPECT_TRUE(findings.counts.contains("ranges_without_quorum broken"));
}

TEST(Oracle, AClockThatJumpsForwardRaisesNoEarlyAlarm) {
  using namespace std::chrono_literals;
  History history;
  history.seed = 47;
  history.release = sim::cluster::Release::v23_1;
  history.happenings = {{Mishap::kill, 5s, 10'500ms, 1, true},
                        {Mishap::clock_forward, 8s, 40s},
                        {Mishap::kill, 14s, 15s, 3}};
  history.expect.emplace().healed_within = 13s;
  EXPECT_EQ(play(history).broken, std::vector<std::string>{});
}

TEST(Oracle, ANodeThatDrainsIsNotSuspectBecauseAGatewayIsCutOff) {
  using namespace std::chrono_literals;
  History history;
  history.seed = 564;
  history.release = sim::cluster::Release::v24_3;
  history.hosts = 4;
  history.happenings = {{Mishap::drain, 6'500ms, 10'500ms, 3},
                        {Mishap::isolate, 6'500ms, 6'500ms, 1}};
  history.questions = {{2s, {2}}, {9'500ms, {2}}, {10s, {4}}, {10'500ms, {4}}};
  EXPECT_EQ(play(history).broken, std::vector<std::string>{});
}

TEST(Oracle, ANodeThatIsDecommissioningIsNotSuspectBecauseAGatewayIsCutOff) {
  using namespace std::chrono_literals;
  History history;
  history.seed = 1421;
  history.hosts = 4;
  history.non_voters = true;
  history.happenings = {{Mishap::isolate, 7s, 3'500ms, 1}, {Mishap::decommission, 7s, 5s, 2}};
  history.questions = {{2s, {1}}, {7s, {3}}, {7'500ms, {1}}, {12s, {3}}};
  EXPECT_EQ(play(history).broken, std::vector<std::string>{});
}

TEST(Oracle, NoYesAtAFirstLookWhileASnapshotHasNoKnownReceiver) {
  using namespace std::chrono_literals;
  History history;
  history.seed = 3580;
  history.hosts = 4;
  history.one_address = true;
  history.snapshot_takes = 4'500ms;
  history.entries_per_second = 20;
  history.happenings = {{Mishap::isolate, 11s, 19'500ms, 2},
                        {Mishap::exporter_killed, 11s, 24'500ms}};
  history.questions = {{2s, {2}}, {2s, {4, 3}}, {38'500ms, {4}}, {38'500ms, {2}}, {39s, {4}}};
  EXPECT_EQ(play(history).broken, std::vector<std::string>{});
}

TEST(Oracle, NoYesAtAFirstLookWhileOldCountsHaveProbedFollowers) {
  expect_sound(make_loaded_history, {6570});
}

TEST(Oracle, NoYesAtAFirstLookJustAfterAnIsolation) {
  using namespace std::chrono_literals;
  for (auto after = 0ms; after <= 4s; after += 500ms) {
    History history;
    history.seed = 3'011'203'345;
    history.release = sim::cluster::Release::v25_4;
    history.snapshot_takes = 3s;
    history.entries_per_second = 70;
    history.follower_delay = 50ms;
    history.happenings = {{Mishap::isolate, 11s, 18s, 1},
                          {Mishap::exporter_killed, 11s, 18s + after}};
    history.questions = {{2s, {1}}, {2s, {3, 2}}, {29s + after, {3}}};
    EXPECT_EQ(play(history).broken, std::vector<std::string>{}) << after.count();
  }
}

TEST(Oracle, AnAlarmWaitsAsLongHoweverTheClockIsSet) {
  using namespace std::chrono_literals;
  const auto alarm_at = [](Mishap jump, milliseconds by) {
    History history;
    history.happenings = {
        {Mishap::isolate, 5s, 60s, 1}, {Mishap::isolate, 5s, 60s, 2}, {jump, 16s, by}};
    Stage stage{history};
    while (stage.now() < 60s) {
      stage.advance();
      stage.observe();
      if (stage.published().back().snapshot->verdict.state == VerdictState::unavailable) break;
    }
    return stage.now().count();
  };
  const auto usual = alarm_at(Mishap::clock_forward, 0s);
  EXPECT_GT(usual, 20'000);
  EXPECT_LT(usual, 30'000);
  EXPECT_EQ(alarm_at(Mishap::clock_forward, 1h), usual);
  EXPECT_EQ(alarm_at(Mishap::clock_back, 1h), usual);
}

/// Each was found among 10,000.
void expect_sound(std::initializer_list<std::uint64_t> seeds) {
  Counts counts;
  for (const auto seed : seeds) play_histories_of(seed, counts);
  check_refusals(counts);
}

TEST(Oracle, AnAwaitedStatusIsReadAtEveryTurn) {
  expect_sound({794'029'670, 794'031'950, 3'148'462'383});
}
TEST(Oracle, ACutEndsWithTheFirstHealthyCounts) {
  expect_sound({794'035'392, 794'035'758, 845'030'761});
}
TEST(Oracle, ALoadBalancerIsDialledAgainAfterABrokenConnection) {
  expect_sound({701'484'802, 794'034'482, 2'210'454'860});
}
TEST(Oracle, TablesWithoutNamesAreOnlyALowerBound) { expect_sound({819'361'091}); }
TEST(Oracle, TablesAreNotCalledAvailableThroughALongDoubt) { expect_sound({819'366'472}); }
TEST(Oracle, BehindOneAddressACutThatShowsOnlyAfterAFaultGivesNoPass) {
  expect_sound({881'771'853});
}
TEST(Oracle, ANewExporterBehindOneAddressCallsNoNodeDownOnTheWordOfAnIsolatedOne) {
  expect_sound({1'906'115'210});
}
TEST(Oracle, AHeadlineQuotesNoErrorOfAFailedRead) { expect_sound({224'470'546}); }
TEST(Oracle, AReadThatHangsAfterAShortIsolationPutsNoLinkInDoubt) {
  expect_sound({210'720'087, 210'720'384, 210'721'294});
}
TEST(Oracle, AFaultThatEndsLaterChangesNoLineOfTheStory) { expect_sound({5'245}); }
TEST(Oracle, AFirstLookThatHasSeenABacklogCallsNothingHealed) { expect_sound({210'722'470}); }
TEST(Oracle, ACutThatTakesTheQuorumOfTestWritesIsRightlySuspected) { expect_sound({210'722'180}); }
TEST(Oracle, AQuestionHasExpiredDescriptorsReadAgain) { expect_sound({794'036'129}); }
TEST(Oracle, AQuestionFollowsALinkThatBeginsToFail) {
  expect_sound(make_cut_history, {794'030'767});
}
TEST(Oracle, NoYesAtAFirstLookByCountsFromBeforeAReturn) {
  expect_sound({10'770, 701'492'900, 1'836'185'395});
}
TEST(Oracle, ACutInOneStatusMayHaveHadAnyNodeAtItsOtherEnd) { expect_sound({1'023'574'795}); }
TEST(Oracle, ANodeOfANewClusterHasNotLostItsLeases) {
  expect_sound({1'023'574'855, 1'023'577'750});
}
TEST(Oracle, NoPlanFromDescriptorsCachedBeforeAReturn) { expect_sound({845'029'700}); }
TEST(Oracle, NoPassBesideAShortCutOfSomebodyElse) {
  expect_sound({701'492'634, 845'026'397, 3'148'467'843});
}
TEST(Oracle, ANodeIsNotSuspectForLongerWhenTheClockIsSetBack) { expect_sound({845'029'890}); }
TEST(Oracle, TheStatusIsReadSoonAfterAnOutage) { expect_sound({701'489'438}); }
TEST(Oracle, AHeadlineCountsNoNodeAsLostThatOnlyAwaitsItsProof) {
  expect_sound({845'024'894, 845'029'543, 845'032'835, 1'596'944'342, 1'596'944'731, 3'148'461'836,
                3'148'465'976});
}

TEST(Oracle, ANodeThatAwaitsItsProofIsNotLostBesideADeadOneEither) {
  expect_sound(make_history_with_a_past, {1'443'563'963});
}

TEST(Oracle, AShortIsolationCountsAgainstANode) {
  expect_sound(make_flapping_history, {2'478'600'140, 2'478'600'185, 2'478'600'430, 2'478'600'655,
                                       2'478'601'970, 2'478'602'560, 2'478'602'595});
}
TEST(Oracle, OnePauseCountsOnceAgainstANode) { expect_sound({2'268'874'610}); }
TEST(Oracle, AFirstLookCountsOnlyTheNodesThatItHasAsked) {
  expect_sound(make_lacking_history, {2'478'600'096, 2'478'600'419, 2'478'602'548});
}
TEST(Oracle, MissingStoresDoNotOutdateTheDescriptors) {
  expect_sound(make_neglected_history, {2'478'600'757});
}
TEST(Oracle, WithoutDescriptorsALostRangeOfTheProbeIsAnOutage) {
  expect_sound(make_lacking_history, {2'478'601'035});
}

TEST(Oracle, NoPassWhileANodeThatSomebodyElseHasCutOffStillAnswers) { expect_sound({1100, 1212}); }
TEST(Oracle, BehindOneAddressTheStatusIsReadWhenItIsDue) { expect_sound({1454, 3379, 5118}); }
TEST(Oracle, AStoreIsNotMissingByTheStatusOfAnEarlierProcess) { expect_sound({5227}); }
TEST(Oracle, BehindOneAddressAnUnknownRateIsNotZero) {
  expect_sound(make_loaded_history, {1285U, 8290U});
}
TEST(Oracle, NoPassWhenANodeDiesBesideOneThatIsCutOff) { expect_sound({1778, 3542}); }
TEST(Oracle, NoPassWhenNoNodeIsLiveForLong) { expect_sound({4667, 8297, 9539}); }
TEST(Oracle, NoPlanFromDescriptorsOlderThanTheQuestion) { expect_sound({4958, 5553}); }
TEST(Oracle, NoYesForANewNodeBehindOneAddress) { expect_sound({4277, 7791}); }
TEST(Oracle, FaultsThatOnlyEndTogetherKeepTheirOwnLines) { expect_sound({3712, 6370}); }
TEST(Oracle, ANodeIsSuspectUntilGossipHasSpreadItsLateRenewal) { expect_sound({2'231'534'596}); }
TEST(Oracle, ADrainJustAfterTheClockWasSetIsNoFailure) { expect_sound({2576}); }
TEST(Oracle, ANewNodeTakesOverAnAddressAfterTheClockWasSetBack) { expect_sound({8936}); }
TEST(Oracle, ARunEndsAlthoughTheProbeCannotConnectToAnyNode) { expect_sound({4960}); }

}  // namespace
}  // namespace faultline::oracle
