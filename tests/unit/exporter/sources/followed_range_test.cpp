// The leaseholder of the range that a page follows, while other ranges or nodes do not answer.
#include <variant>
#include <vector>

#include <gmock/gmock.h>

#include "exporter/observe/basis/ranges.hpp"
#include "exporter/sources/lease_watch.hpp"
#include "exporter/sources/roster.hpp"
#include "tests/unit/exporter/stepped_clock.hpp"

namespace faultline::sources {
namespace {

/// Range 7 is followed. The hub's calls come five times a second.
struct FollowedRange : testing::Test {
  void run(milliseconds time, const FollowedRanges& followed) {
    for (const auto end = clock.steady() + time; clock.steady() < end;) {
      watch.follow(followed);
      (void)watch.latest(true);
      desk.step();
      clock.advance(milliseconds{200});
    }
  }
  Result<LeaseholdersPart> answer_to(const LeaseSubject& subject) {
    const bool is_single = std::holds_alternative<RangeIds>(subject);
    ++(is_single ? single_reads : whole_reads);
    return is_single ? of_one : of_all;
  }
  StoreId holder() { return watch.latest(false)->holders.at(7); }

  const FollowedRanges led{{7}, {}};
  const FollowedRanges unled{{7}, {7}};
  const Error hangs{ErrorCode::timeout, "no answer"};
  Result<LeaseholdersPart> of_all = LeaseholdersPart{{{7, StoreId{4}}, {8, StoreId{5}}}, 2};
  Result<LeaseholdersPart> of_one = LeaseholdersPart{{{7, StoreId{1}}}, 1};
  int single_reads = 0;
  int whole_reads = 0;
  test::SteppedClock clock;
  LeaseholderDesk desk{[this](const LeaseSubject& subject, Deadline) { return answer_to(subject); },
                       clock};
  LeaseWatch watch{desk, clock};
};

TEST_F(FollowedRange, CostsNothingWhileAllRangesAreRead) {
  run(milliseconds{1'000}, {});
  run(milliseconds{60'000}, led);
  EXPECT_EQ(single_reads, 0);
}

TEST_F(FollowedRange, HasItsNewLeaseholderWithinASecondAlthoughOtherRangesHang) {
  run(milliseconds{1'000}, {});
  const auto moved = of_one;
  of_one = of_all = hangs;
  run(milliseconds{9'000}, unled);
  of_one = moved;
  run(milliseconds{1'000}, unled);
  EXPECT_EQ(holder(), StoreId{1});
  EXPECT_EQ(whole_reads, 1) << "another would have held up the search";
  EXPECT_LE(single_reads, 20);
}

TEST_F(FollowedRange, KeepsItsLeaseholderThroughALongOutageUntilAllAreReadAgain) {
  run(milliseconds{1'000}, {});
  const auto healed = of_all;
  of_all = hangs;
  run(5 * LeaseWatch::kAgeMax, led);
  EXPECT_EQ(holder(), StoreId{1});
  EXPECT_EQ(watch.latest(false)->holders.size(), 1U);
  EXPECT_FALSE(watch.latest(false)->read_at);
  of_all = healed;
  run(2 * LeaseWatch::kAfterFailure, led);
  EXPECT_EQ(holder(), StoreId{4});
}

TEST_F(FollowedRange, IsRarelyAskedAfterASearchWithoutResult) {
  of_one = of_all = hangs;
  run(LeaseWatch::kSearchFor, unled);
  single_reads = 0;
  run(milliseconds{60'000}, unled);
  EXPECT_LE(single_reads, 6);
}

TEST_F(FollowedRange, IsNotSearchedForWithoutThePrivilege) {
  of_one = of_all = Error{ErrorCode::forbidden, "no privilege"};
  run(LeaseWatch::kAfterFailure, unled);
  EXPECT_EQ(single_reads, 1);
}

TEST(FollowedRangeChoice, LeavesOutWhatWouldHangAndDistrustsALeaseAcrossTheCut) {
  ClusterSnapshot snapshot;
  for (const auto id : {4, 5}) {
    auto& node = snapshot.nodes.emplace_back();
    node.id = NodeId{id};
    node.status.code = NodeCode::cut_off;
  }
  const std::vector<NodeId> here{NodeId{1}, NodeId{2}, NodeId{4}};
  const std::vector<NodeId> across{NodeId{1}, NodeId{4}, NodeId{5}};
  const std::vector<RangeView> listed{{1, "t", here, NodeId{1}, RangeState::healthy, here},
                                      {2, "t", here, NodeId{4}, RangeState::healthy, here},
                                      {3, "t", here, {}, RangeState::underreplicated, here},
                                      {4, "t", across, NodeId{1}, RangeState::healthy, across},
                                      {5, "t", here, {}, RangeState::unavailable, here},
                                      {6, "t", here, {}, RangeState::healthy, here}};
  const auto followed = observe::followed_ranges({1, 2, 3, 4, 5, 99}, listed, snapshot);
  EXPECT_EQ(followed.all, (RangeIds{1, 2, 3}));
  EXPECT_EQ(followed.unled, (RangeIds{2, 3}));
}

TEST(FollowedRangeGateways, AreTheMajorityIfItCanBeAsked) {
  const Member cut_off{NodeId{1}, "a:1", {}, Answering::ready};
  Member other{NodeId{2}, "b:1", {}, Answering::answers};
  const Member balancer{{}, "lb:1", {}, Answering::unknown};
  Roster roster{{}, {}};
  roster.set_out_of_reach({NodeId{1}});
  roster.set({cut_off, other, balancer});
  EXPECT_THAT(roster.majority(), testing::ElementsAre(other, balancer));
  other.answering = Answering::silent;
  roster.set({cut_off, other});
  EXPECT_THAT(roster.majority(), testing::ElementsAre(cut_off, other));
}

}  // namespace
}  // namespace faultline::sources
