// A rolling restart restarts each chosen node for which `can-i` says yes.

#include "cli/restart/batch_choice.hpp"

#include <gmock/gmock.h>

#include "cli/view/restart_text.hpp"
#include "tests/unit/cli/restart/scripted_restart.hpp"

namespace faultline::cli {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

class RestartOfAnyNode : public RollingRestartTest {
 protected:
  /// Gives no plan and no yes for the other nodes until `id` has got its command.
  void let_all_depend_on(int id) {
    plan_answer = YesNo::cannot_tell;
    refuse = [id](const Batch& batch) -> std::optional<Impact> {
      if (batch == Batch{NodeId{id}}) return std::nullopt;
      return refusal_of(YesNo::cannot_tell, "it is in doubt", {NodeId{id}});
    };
    command = [this, id](int restarted) {
      restart(restarted);
      if (restarted != id) return;
      plan_answer = YesNo::yes;
      refuse = {};
      snapshot.verdict.stuck_nodes.clear();
    };
  }
  /// Makes waiting useless for each batch that has `id`.
  void never_allow(int id) {
    refuse = [id](const Batch& batch) -> std::optional<Impact> {
      if (std::ranges::count(batch, NodeId{id}) == 0) return std::nullopt;
      auto no = refusal_of(YesNo::no, "1 range would lose quorum", batch);
      no.wait_for = "Waiting will not help: raise num_replicas";
      no.waiting_is_useless = true;
      return no;
    };
  }
  static Impact refusal_of(YesNo word, const std::string& why, const Batch& nodes) {
    Impact impact;
    impact.answer = word;
    impact.answer_sentence = why;
    impact.reasons = {{ReasonCode::catching_up, why, nodes}};
    return impact;
  }
  void bury(int id, std::optional<std::int64_t> replicas) {
    node(id).up = false;
    node(id).liveness.state = Liveness::dead;
    node(id).ranges = replicas;
    if (replicas == 0) node(id).membership = NodeMembership::dead;
  }
  RestartSummary preview() {
    return RollingRestart{*this, this, *this, options, snapshot}.dry_run();
  }
};

TEST(BatchChoice, ABatchIsSplitAfterARefusalButNotWhileTheRangesAreScanned) {
  const Batch both{NodeId{1}, NodeId{2}};
  RestartPlan plan;
  plan.batches.emplace_back().nodes = both;
  BatchChoice choice{2};
  Impact refusal;
  refusal.pending = true;
  refusal.conditions = {{kPlacementCurrent, ""}};
  choice.note_refusal(both, refusal);
  EXPECT_THAT(choice.propose(plan, both, {}), ElementsAre(both));
  refusal.pending = false;
  choice.note_refusal(both, refusal);
  EXPECT_EQ(choice.propose(plan, both, {}).size(), 2U);
}

TEST_F(RestartOfAnyNode, ItBeginsWithTheNodeWhoseWritesAreStuck) {
  snapshot.verdict.stuck_nodes = {NodeId{3}};
  let_all_depend_on(3);
  const auto planned = preview();
  EXPECT_EQ(planned.result, RestartResult::planned);
  EXPECT_THAT(planned.reason, HasSubstr("the others are planned after n3"));
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_THAT(touched, ElementsAre(3, 1, 4, 2, 5, 6));
  EXPECT_EQ(touched_at.at(0), 0s);
}

TEST_F(RestartOfAnyNode, ARefusalLeadsToTheNodeThatItBlames) {
  let_all_depend_on(6);
  EXPECT_THAT(preview().reason, HasSubstr("the others are planned after n6"));
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(touched.at(0), 6);
  EXPECT_EQ(touched_at.at(0), 500ms) << "it is the second question";
}

TEST_F(RestartOfAnyNode, WithoutAPlanEachNodeRestartsAlone) {
  plan_answer = YesNo::cannot_tell;
  options.max_parallel = 3;
  const auto summary = run();
  EXPECT_EQ(summary.result, RestartResult::done);
  EXPECT_EQ(summary.nodes.back().batch, 6);
}

TEST_F(RestartOfAnyNode, ANodeThatCannotStopKeepsNoOtherFromRestartingAndIsNotWaitedFor) {
  options.max_parallel = 2;
  never_allow(1);
  const auto summary = run();
  EXPECT_THAT(touched, testing::UnorderedElementsAre(2, 3, 4, 5, 6));
  EXPECT_EQ(summary.result, RestartResult::failed);
  EXPECT_EQ(summary.reason, "1 range would lose quorum. Waiting will not help: raise num_replicas");
  EXPECT_LT(now(), SteadyTime{3min});
}

TEST_F(RestartOfAnyNode, ADryRunNamesWhyANodeWouldBeLeftOut) {
  plan_answer = YesNo::cannot_tell;
  never_allow(1);
  const auto summary = preview();
  EXPECT_EQ(summary.result, RestartResult::failed);
  EXPECT_THAT(summary.reason, HasSubstr("would be left out: 1 range would lose quorum"));
  EXPECT_EQ(summary.nodes.at(0).batch, std::nullopt);
  EXPECT_EQ(summary.nodes.at(5).batch, 5);
}

TEST_F(RestartOfAnyNode, ANodeThatIsDrainedUnreadyOrHangingComesFirst) {
  node(2).liveness.state = Liveness::draining;
  node(5).process.ready = false;
  node(6).up = false;
  node(6).process.state = ProcessState::unresponsive;
  command = [this](int id) {
    node(id).process.state = ProcessState::reachable;
    node(id).process.ready = true;
    restart(id);
  };
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_THAT(touched, ElementsAre(2, 5, 6, 1, 4, 3));
  EXPECT_GE(touched_at.at(1), 30s) << "its start need not have come from the command";
}

TEST_F(RestartOfAnyNode, ANodeThatStopsServingDuringTheRunIsLeftAloneForAWhile) {
  options.chosen.resize(2);
  after(20, [this] { node(2).liveness.state = Liveness::draining; });
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_GE(touched_at.at(1), 94s);
  EXPECT_THAT(said, HasSubstr("in case somebody else is working there"));
}

TEST_F(RestartOfAnyNode, ANodeThatIsBeingDecommissionedIsBackAlthoughItIsNeverReady) {
  options.chosen = {NodeId{4}};
  node(4).liveness.state = Liveness::decommissioning;
  node(4).process.ready = false;
  command = [this](int id) {
    restart(id);
    after(5, [this] { node(4).liveness.state = Liveness::decommissioning; });
  };
  EXPECT_EQ(run().reason, "1 node restarted and caught up");
}

TEST_F(RestartOfAnyNode, ANodeThatIsDownGetsItsCommandIfItIsNamed) {
  node(2).up = false;
  options.named = {NodeId{2}};
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_THAT(touched, ElementsAre(1, 4, 5, 3, 6, 2)) << "last, because its command may fail";
}

TEST_F(RestartOfAnyNode, TroubleOnAnotherNodeIsNoWaitForTheRestartedOne) {
  options.chosen.resize(2);
  snapshot.verdict.stuck_nodes = {NodeId{6}};
  snapshot.healing.catch_up.state = CatchUpState::behind;
  command = [this](int id) {
    node(id).up = false;
    after(5, [this, id] {
      start_again(id);
      snapshot.healing.catch_up.nodes = {NodeId{id}};
    });
    after(25, [this] { snapshot.healing.catch_up.nodes.clear(); });
  };
  const auto summary = run();
  EXPECT_EQ(summary.result, RestartResult::done);
  EXPECT_THAT(summary.reason, HasSubstr("do not confirm that every replica has caught up"));
  EXPECT_THAT(said, HasSubstr("with v25.4.1, and the remaining wait is for other nodes"));
  EXPECT_EQ(touched_at.at(1), 25s);
}

TEST_F(RestartOfAnyNode, ANodeWithoutReplicasThatIsDeadOrNeverJoinedIsMentionedAndIsNoFailure) {
  bury(4, 0);
  bury(5, 0);
  node(5).liveness.state = Liveness::decommissioned;
  node(5).membership = NodeMembership::decommissioning;
  node(6).up = false;
  node(6).membership = NodeMembership::never_joined;
  options.named = options.chosen;
  EXPECT_EQ(preview().result, RestartResult::planned);
  EXPECT_EQ(run().reason, "3 nodes restarted and caught up");
  EXPECT_THAT(said, HasSubstr("`faultline can-i decommission n4` says whether it can be removed"));
}

TEST_F(RestartOfAnyNode, ADeadNodeThatMayHoldReplicasIsAFailure) {
  bury(4, 12);
  bury(5, std::nullopt);
  EXPECT_THAT(preview().reason, HasSubstr("left out: n4 and n5 cannot be restarted now"));
  EXPECT_EQ(run().result, RestartResult::failed);
}

TEST_F(RestartOfAnyNode, TheLastLinesSayEachFindingOnce) {
  options.chosen.resize(1);
  command = [this](int id) {
    start_again(id);
    snapshot.healing.catch_up.state = CatchUpState::behind;
    snapshot.healing.catch_up.sentence = "n1 reports stuck writes";
    snapshot.verdict.sentence = "Degraded; n1 reports stuck writes; n2 is isolated";
  };
  const auto summary = run();
  EXPECT_EQ(summary.cluster, snapshot.verdict.sentence);
  const auto text = restart_summary_text(summary, Paint{false});
  EXPECT_THAT(text, HasSubstr("(--wait), n1 reports stuck writes"));
  EXPECT_THAT(text, HasSubstr("The cluster now: Degraded; n2 is isolated.\n"));
}

TEST(BatchChoice, ANodeInDoubtGetsEverySecondQuestionAndEveryOtherNodeGetsOne) {
  BatchChoice choice{1};
  std::vector<std::int64_t> asked;
  for (int i = 0; i < 6; ++i) {
    const auto batch = choice.propose({}, {{1}, {2}, {3}, {4}}, {{4}}).front();
    asked.push_back(batch.front().value);
    choice.note_refusal(batch, {});
  }
  EXPECT_THAT(asked, ElementsAre(4, 1, 4, 2, 4, 3));
}

}  // namespace
}  // namespace faultline::cli
