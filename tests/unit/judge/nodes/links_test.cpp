#include "common/cluster/links.hpp"

#include <chrono>
#include <optional>

#include <gtest/gtest.h>

#include "common/wire/json_write.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge::links_test {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kMoment{1000h};

LinkPhase after(LinkPhase before, const LinkSigns& signs) {
  return next_link({NodeId{1}, NodeId{2}, before}, signs, kMoment).state;
}

TEST(NextLink, AFailureIsSuspectedUntilItHasLasted) {
  EXPECT_EQ(after(LinkPhase::whole, {.fails_since = kMoment - 9s}), LinkPhase::suspected);
  EXPECT_EQ(after(LinkPhase::suspected, {.fails_since = kMoment - 10s}), LinkPhase::cut);
}

TEST(NextLink, OnlyACountMakesALinkWhole) {
  EXPECT_EQ(after(LinkPhase::cut, {.healed_at = kMoment}), LinkPhase::unknown);
  EXPECT_EQ(after(LinkPhase::cut, {.works = true}), LinkPhase::whole);
}

TEST(NextLink, AReturnExcusesOnlyANewFailure) {
  LinkSigns signs{.fails_since = kMoment, .returned_at = kMoment, .disturbed_at = kMoment};
  EXPECT_EQ(after(LinkPhase::whole, signs), LinkPhase::reconnecting);
  signs.returned_at.reset();
  EXPECT_EQ(after(LinkPhase::whole, signs), LinkPhase::unknown) << "another node has returned";
  EXPECT_EQ(after(LinkPhase::suspected, signs), LinkPhase::suspected);
  signs.fails_since = kMoment - 1min;
  EXPECT_EQ(after(LinkPhase::cut, signs), LinkPhase::cut);
}

TEST(NextLink, TheEndOfAFaultExcusesNeitherTheNextFaultNorACutThatStays) {
  LinkSigns signs{.fails_since = kMoment - 1min, .healed_at = kMoment - 19s};
  EXPECT_EQ(after(LinkPhase::cut, signs), LinkPhase::reconnecting);
  signs.has_fault = true;
  EXPECT_EQ(after(LinkPhase::reconnecting, signs), LinkPhase::cut);
  signs = {.fails_since = kMoment - 1min, .healed_at = kMoment - 20s};
  EXPECT_EQ(after(LinkPhase::reconnecting, signs), LinkPhase::cut);
}

TEST(LinksOfAnOldRecording, AHealedLinkIsNoRealCutAndHidesNone) {
  Script script;
  script.nodes.resize(5);
  script.nodes[1].more["container"] = {{"name", "crdb-2"}};
  script.skip(-4).run(0).fault("f-1", "net.partition", 1, 0, 15)["peers"] = {"crdb-2"};
  for (const int peer : {2, 3}) {
    script.more["connectivity"]["cuts"].push_back(
        {{"nodes", {1, peer}}, {"since_ms", Script::at(0)}});
  }
  script.run(15).end_fault(0, 15);
  auto snapshot = judged(script.run(17).text).back();
  ASSERT_EQ(real_cuts(snapshot).size(), 1U);
  EXPECT_EQ(real_cuts(snapshot).front().b, NodeId{3});

  LinkTracker{}.complete(snapshot);
  const auto links = wire::read_snapshot(wire::to_json(snapshot)).connectivity.links.value();
  ASSERT_EQ(links.size(), 2U);
  EXPECT_EQ(links.front().b, NodeId{2});
  EXPECT_EQ(links.front().state, LinkPhase::reconnecting);
}

TEST(LinksOfAnOldRecording, TheEndOfAFaultAloneBringsNoNodeBack) {
  Script script;
  script.nodes.resize(5);
  script.skip(-4).run(0).fault("f-1", "net.partition", 1, 0, 15)["peers"] = {"c2", "c3", "c4"};
  for (const std::size_t peer : {2U, 3U, 4U}) {
    script.nodes[peer - 1].more["container"] = {{"name", "c" + std::to_string(peer)}};
    script.nodes[0].more["connectivity"]["peers"].push_back({{"node_id", peer}, {"state", "cut"}});
    script.more["connectivity"]["cuts"].push_back(
        {{"nodes", {1, peer}}, {"since_ms", Script::at(0)}});
  }
  script.run(15).end_fault(0, 15);
  EXPECT_EQ(judged(script.run(17).text).back().nodes[0].status.code, NodeCode::cut_off);
}

}  // namespace
}  // namespace faultline::judge::links_test
