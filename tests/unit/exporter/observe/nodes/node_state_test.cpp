#include "exporter/observe/nodes/node_state.hpp"

#include <gtest/gtest.h>

namespace faultline::observe::node_state_test {
namespace {

using namespace std::chrono_literals;
using enum NodeState;

/// Shows a node's signs once a second. A node that is up renews its record each time.
struct Watched {
  NodeProof proof;
  ObserverTime now{1000h};
  ClusterTime record{1000h};
  bool is_new_version = false;

  Watched() { show({}, 1s); }
  NodeState show(NodeSigns signs, milliseconds duration, bool renews = true) {
    for (; duration > 0s; duration -= 1s) {
      now += 1s;
      if (signs.shown == up && renews) record += 1s;
      signs.record = record;
      signs.is_new_version = is_new_version;
      proof = next_proof(proof, signs, now);
      signs.restarted_at.reset();
    }
    return proof.state;
  }
  /// Lets the node fail in this way, and return for five seconds.
  NodeState fail(NodeState how, bool is_explained = false) {
    show({.shown = how, .is_disturbed = true, .is_explained = is_explained}, 20s);
    return show({}, 5s);
  }
};

TEST(NextProof, ADisturbanceEndsTheProofUntilTheRecordIsRenewed) {
  Watched node;
  EXPECT_EQ(node.show({.shown = missing, .is_disturbed = true}, 3s), missing);
  EXPECT_EQ(node.show({}, 3s, false), returning);
  EXPECT_EQ(node.show({}, 1s), up);
}

TEST(NextProof, ADoubtIsNoDisturbance) {
  Watched node;
  for (const auto doubt : {cut, not_live, missing, cut}) {
    EXPECT_EQ(node.show({.shown = doubt}, 30s), doubt);
    EXPECT_EQ(node.show({}, 1s, false), up);
  }
}

TEST(NextProof, EachFurtherFailureOfAnyKindMakesTheProofTakeLonger) {
  Watched node;
  EXPECT_EQ(node.fail(down), up);
  EXPECT_EQ(node.fail(cut), up);
  EXPECT_EQ(node.fail(missing), unstable);
  EXPECT_EQ(node.proof.proof_takes(), 2min);
  EXPECT_EQ(node.fail(down), unstable);
  EXPECT_EQ(node.show({}, 4min - 10s), unstable);
  EXPECT_EQ(node.show({}, 10s), up);
}

TEST(NextProof, AFailureCountsFromTheEndOfTheRecordAndALapseIsNone) {
  const auto after_three = [](milliseconds noticed_after, milliseconds lasts) {
    Watched node;
    for (int times = 0; times < 3; ++times) {
      node.show({not_live, {}, node.now + 1s - noticed_after, true}, lasts);
      node.show({}, 20s);
    }
    return node.proof.state;
  };
  EXPECT_EQ(after_three(0s, 4s), up);
  EXPECT_EQ(after_three(3s, 4s), unstable);
  EXPECT_EQ(after_three(0s, 5s), unstable);
}

TEST(NextProof, AnOldRecordThatShowsAgainDoesNotRepeatItsFailure) {
  Watched node;
  const auto expired_at = node.now;
  node.fail(down);
  for (int times = 0; times < 2; ++times) {
    node.show({not_live, {}, expired_at, true}, 1s);
    EXPECT_EQ(node.show({}, 5s), up);
  }
  EXPECT_EQ(node.proof.disturbances.size(), 1U);
}

TEST(NextProof, FailuresAreForgottenAfterFifteenMinutes) {
  Watched node;
  node.fail(down);
  node.fail(down);
  node.show({}, 15min);
  EXPECT_EQ(node.fail(down), up);
}

TEST(NextProof, RestartsThatWereNeverSeenAsAnAbsenceCountToo) {
  Watched node;
  for (int starts = 0; starts < 3; ++starts) node.show({.restarted_at = node.now}, 30s);
  EXPECT_EQ(node.proof.state, unstable);
}

TEST(NextProof, InjectedFaultsAndAnnouncedStopsAreNoFailures) {
  Watched node;
  for (int times = 0; times < 4; ++times) {
    EXPECT_EQ(node.fail(down, true), up);
    node.show({.is_announced = true}, 2s);
    EXPECT_EQ(node.fail(down), up);
  }
}

TEST(NextProof, OneFailureOnANewVersionTakesTheLongestProofUnlessItIsRolledBack) {
  Watched node;
  node.is_new_version = true;
  EXPECT_EQ(node.fail(down), unstable);
  EXPECT_EQ(node.show({}, 9min), unstable);
  node.is_new_version = false;
  EXPECT_EQ(node.show({}, 1s), up);
}

TEST(NextProof, SilenceAloneNeverProvesANodeDown) {
  Watched node;
  EXPECT_EQ(node.show({.shown = missing, .is_disturbed = true}, 1h), missing);
}

TEST(NextProof, ANodeThatALiveNodeCallsNotLiveIsLostWhenThatLastsOrItsLinksAgree) {
  Watched node;
  const NodeSigns denied{.shown = not_live, .not_live_since = node.now, .is_disturbed = true};
  EXPECT_EQ(node.show(denied, 14s), not_live);
  EXPECT_EQ(node.show(denied, 1s), lost);

  Watched isolated;
  auto cut_off = denied;
  cut_off.is_cut_off = true;
  EXPECT_EQ(isolated.show(cut_off, 1s), lost);
}

TEST(NextProof, ANodeThatWasLeavingIsDownOnlyByDescriptorsFromAfterItWent) {
  Watched node;
  const auto before = node.now;
  EXPECT_EQ(node.show({.shown = down, .named_at = before, .has_left = true}, 1min), leaving);
  EXPECT_EQ(node.show({.shown = down, .named_at = node.now, .has_left = true}, 1s), down);
}

}  // namespace
}  // namespace faultline::observe::node_state_test
