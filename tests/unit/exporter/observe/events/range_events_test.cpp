#include "exporter/observe/events/diff.hpp"

#include <gmock/gmock.h>

namespace faultline::observe {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct RangeEvents : testing::Test {
  /// The sentences for a snapshot with so many ranges without quorum, and with a replica missing.
  std::vector<std::string> look(std::int64_t unavailable, std::int64_t underreplicated,
                                bool valid = true) {
    snapshot.verdict.computed = {valid, unavailable, "", {}};
    snapshot.ranges_underreplicated = underreplicated;
    events = range_events(counts, snapshot);
    std::vector<std::string> sentences;
    for (const auto& event : events) sentences.push_back(event.sentence);
    return sentences;
  }
  ClusterSnapshot snapshot;
  RangeCounts counts;
  std::vector<ClusterEvent> events;
};

TEST_F(RangeEvents, TellThatQuorumIsLostAndBackAndNothingInBetween) {
  EXPECT_THAT(look(0, 0), IsEmpty());
  EXPECT_THAT(look(0, 30), ElementsAre("30 ranges are missing a replica"));
  EXPECT_THAT(look(0, 0, false), IsEmpty()) << "not known is not whole";
  EXPECT_THAT(look(4, 50), ElementsAre("4 ranges lose quorum: their writes fail"));
  EXPECT_EQ(events[0].severity, Severity::critical);
  EXPECT_THAT(look(5, 50), ElementsAre("1 more range loses quorum: its writes fail"));
  EXPECT_THAT(look(2, 40), IsEmpty());
  EXPECT_THAT(look(0, 30), ElementsAre("All ranges have quorum again"));
  EXPECT_THAT(look(0, 0), ElementsAre("All ranges are fully replicated again"));
}

TEST_F(RangeEvents, WordABoundAsABound) {
  EXPECT_THAT(look(0, 0), IsEmpty());
  snapshot.verdict.at_least = true;
  EXPECT_THAT(look(4, 0), ElementsAre("At least 4 ranges lose quorum: their writes fail"));
}

TEST_F(RangeEvents, TheFirstSnapshotIsNoChange) { EXPECT_THAT(look(4, 50), IsEmpty()); }

TEST_F(RangeEvents, NameTheOnlyFaultAsTheirCause) {
  EXPECT_THAT(look(0, 0), IsEmpty());
  snapshot.at = from_ms(1'000'000);
  FaultView fault;
  fault.id = FaultId{"f-1"};
  fault.kind = FaultKind::kill;
  fault.state = FaultState::active;
  fault.target = "crdb-2";
  snapshot.faults = {fault};
  ASSERT_EQ(look(0, 3).size(), 1U);
  EXPECT_EQ(events[0].cause, "kill of crdb-2");
  EXPECT_EQ(events[0].fault_id, fault.id);
  snapshot.faults[0].state = FaultState::reverted;
  snapshot.faults[0].ended_at = snapshot.at;
  ASSERT_EQ(look(0, 0).size(), 1U);
  EXPECT_EQ(events[0].cause, "kill of crdb-2") << "its end is why they have all replicas again";
  ASSERT_EQ(look(0, 3).size(), 1U);
  EXPECT_EQ(events[0].cause, "") << "it has ended: this has another cause";
}

}  // namespace
}  // namespace faultline::observe
