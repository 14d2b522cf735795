// A headline is held for some seconds, and must not contradict the figures beside it meanwhile.
#include <gmock/gmock.h>

#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

Headline held_at(Script& script, int second) {
  return judged(script.run(second).text).back().judgement.headline;
}

TEST(HeldHeadline, OfAnOutageIsPastWhileOnlyOldGaugesStillCountIt) {
  Script script;
  set_lost(script, 9);
  script.skip(0).run(2);
  script.verdict = "settling";
  script.computed["ranges_unavailable"] = 0;
  const auto held = held_at(script, 3);
  EXPECT_EQ(held.code, HeadlineCode::quorum_lost);
  EXPECT_EQ(held.title, "Quorum was lost");
  EXPECT_EQ(held.text, "Now: Checking quorum.");
}

TEST(HeldHeadline, DoesNotCallTablesAvailableWhileQuorumIsChecked) {
  Script script;
  script.more["healing"]["catch_up"] = {{"state", "checking"}, {"nodes", {2}}};
  EXPECT_EQ(held_at(script.skip(0), 2).title, "n2 is back; every table is available");
  script.verdict = "settling";
  script.without_quorum = 9;
  EXPECT_EQ(held_at(script, 3).title, "Checking quorum");
}

TEST(HeldHeadline, DoesNotCallTablesAvailableWhileACutIsBeingMade) {
  Script script;
  script.more["healing"]["catch_up"] = {{"state", "checking"}, {"nodes", {2}}};
  script.skip(0).run(2).more.erase("healing");
  script.fault("f-1", "net.isolate", 3, 3, 30)["state"] = "injecting";
  EXPECT_EQ(held_at(script, 3).title, "Isolate n3: writes may wait");
}

TEST(HeldHeadline, NamesACutBetweenLiveNodes) {
  Script script;
  script.verdict = "degraded";
  script.more["connectivity"]["sentence"] = "n1 and n3 cannot reach each other";
  EXPECT_EQ(held_at(script.skip(0), 2).title, "n1 and n3 cannot reach each other");
}

TEST(HeldHeadline, EndsWhenTheNodeHasCaughtUp) {
  Script script;
  script.more["healing"]["catch_up"] = {{"state", "behind"}, {"nodes", {2}}};
  EXPECT_EQ(held_at(script.skip(0), 2).title, "n2 is catching up; every table is available");
  script.more.erase("healing");
  EXPECT_EQ(held_at(script, 3).code, HeadlineCode::all_well);
}

TEST(HeldHeadline, HasTheCurrentCountWhileAnOutageShrinks) {
  Script script;
  set_lost(script, 12);
  set_lost(script.skip(0).run(2), 7);
  EXPECT_EQ(held_at(script, 3).title, "7 ranges have no quorum");
}

TEST(HeldHeadline, DoesNotCallANodeDownThatIsSeenToBeBack) {
  Script script;
  set_down(script, 2, true);
  EXPECT_EQ(held_at(script.skip(0), 2).title, "n2 is down; every table is available");
  set_down(script, 2, false);
  script.more["healing"]["catch_up"] = {{"state", "checking"}, {"nodes", {2}}};
  EXPECT_EQ(held_at(script, 3).title, "n2 is back; every table is available");
}

/// n2 and n3 were down, and have returned at second 2. Nine ranges still have no quorum.
Script after_two_returns() {
  Script script;
  for (const std::size_t node : {2U, 3U}) set_down(script, node, true);
  set_lost(script, 9);
  script.skip(0).run(2);
  for (const std::size_t node : {2U, 3U}) set_down(script, node, false);
  set_lost(script, 9);
  return script;
}

TEST(HeldHeadline, OfAnOutageSaysWhatIsTrueNowAndEndsAfterAMoment) {
  auto script = after_two_returns();
  EXPECT_EQ(held_at(script, 3).title, "9 ranges have no quorum");
  set_lost(script, 0);
  script.more["healing"]["catch_up"] = {{"state", "checking"}, {"nodes", {2}}};
  const auto held = held_at(script, 4);
  EXPECT_EQ(held.title, "Quorum was lost");
  EXPECT_EQ(held.text, "Now: n2 is back; every table is available.");
  EXPECT_EQ(held_at(script, 8).title, "n2 is back; every table is available");
  script.more.erase("healing");
  EXPECT_EQ(held_at(script, 9).code, HeadlineCode::all_well);
}

TEST(HeldHeadline, NeverDelaysBadNews) {
  auto script = after_two_returns();
  set_lost(script.run(3), 0);
  set_lost(script.run(4), 7);
  EXPECT_EQ(held_at(script, 5).title, "7 ranges have no quorum");
}

}  // namespace
}  // namespace faultline::judge
