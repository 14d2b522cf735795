#include "judge/incidents/coverage.hpp"

#include <gmock/gmock.h>

namespace faultline::judge {
namespace {

using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

/// For a minute no node is live, and from second `from` on, `lost` of 78 ranges have no quorum.
/// Then a node without a fault is live `late` seconds after the others.
std::vector<UnseenPeriod> unseen_after_outage(std::int64_t lost, int late, int from = 1) {
  const WallTime start{std::chrono::hours{1}};
  Incident incident;
  incident.started_at = start;
  incident.faults.emplace_back().created_at = start;
  Coverage coverage{start};
  Sample before;
  before.at = start;
  for (int second = 0; second < 80; ++second) {
    const bool is_outage = second > 0 && second < 60;
    Sample sample;
    sample.at = start + std::chrono::seconds{second};
    sample.quorum = Quorum::counted;
    sample.ranges = 78;
    sample.without_quorum = is_outage && second >= from ? lost : 0;
    sample.has_witness = !is_outage;
    sample.has_stray = second >= 60 && second < 60 + late;
    if (!is_outage) sample.up = {NodeId{2}, NodeId{3}};
    coverage.add(&before, sample, incident);
    before = sample;
  }
  return coverage.unseen();
}

TEST(Coverage, TheSurvivorOfATotalOutageMayBeLiveAMomentAfterTheOthers) {
  EXPECT_THAT(unseen_after_outage(78, 1), IsEmpty());
}

TEST(Coverage, ALateNodeMayHaveBeenIsolatedIfSomeRangesWereLeftOrItStaysAway) {
  const auto is_in_doubt =
      ElementsAre(Field(&UnseenPeriod::sentence, HasSubstr("may have been isolated")));
  EXPECT_THAT(unseen_after_outage(40, 1), is_in_doubt);
  EXPECT_THAT(unseen_after_outage(78, 10), is_in_doubt);
}

TEST(Coverage, TheLapseBeforeATotalOutageStillCounts) {
  EXPECT_THAT(unseen_after_outage(78, 1, 3), IsEmpty());
  EXPECT_THAT(unseen_after_outage(78, 1, 30),
              ElementsAre(Field(&UnseenPeriod::sentence, HasSubstr("from +0"))));
}

}  // namespace
}  // namespace faultline::judge
