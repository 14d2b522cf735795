#include "cli/client/evidence_wait.hpp"

#include <gmock/gmock.h>

namespace faultline::cli {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Optional;

/// Returns conditions of which the first holds, and the one with this name is in this state.
std::vector<SafetyCondition> held_up_by(const std::string& name, YesNo state) {
  return {{"quorum_remains", "", YesNo::yes}, {name, "all is well", state}};
}

TEST(EvidenceWait, ByDefaultItLastsUntilTheEvidenceIsDue) {
  const auto open = held_up_by("voters_caught_up", YesNo::cannot_tell);
  EXPECT_EQ(EvidenceWait{true}.limit({open}, 10s), 35s) << "a load balancer costs up to 25 s";
  EXPECT_EQ(EvidenceWait{true}.limit({open, true}, 10s), 95s) << "unclear metrics cost a minute";
}

TEST(EvidenceWait, AGivenTimeoutAndAFailedConditionGetNoMoreTime) {
  const auto open = held_up_by("voters_caught_up", YesNo::cannot_tell);
  EXPECT_EQ(EvidenceWait{false}.limit({open, true}, 3s), 3s);
  const auto cut = held_up_by("voters_connected", YesNo::no);
  EXPECT_EQ(EvidenceWait{true}.limit({cut, true}, 10s), 10s);
}

TEST(EvidenceWait, ALongerTimeoutIsAdvisedOnlyWhereItHelps) {
  const auto advice = [](const char* name, YesNo state, milliseconds waited) {
    return EvidenceWait::advice({held_up_by(name, state), false, waited});
  };
  const auto longer = Optional(HasSubstr("longer --timeout"));
  EXPECT_THAT(advice("voters_live", YesNo::cannot_tell, 2s), longer);
  EXPECT_THAT(advice("readings_current", YesNo::cannot_tell, 35s), longer);
  EXPECT_EQ(advice("voters_live", YesNo::cannot_tell, 35s), std::nullopt);
  EXPECT_EQ(advice("voters_connected", YesNo::no, 2s), std::nullopt);
}

TEST(EvidenceWait, ItSaysOnceWhatItWaitsForWhenThatTakesLongerThanUsual) {
  EvidenceWait wait{true};
  const auto live = held_up_by("voters_live", YesNo::cannot_tell);
  EXPECT_EQ(wait.news({live, false, 3s}), "");
  EXPECT_EQ(wait.news({live, false, 5020ms}),
            "[5 s] Waiting for the nodes to renew their liveness records.");
  EXPECT_EQ(wait.news({live, false, 6s}), "");
  EXPECT_EQ(wait.news({held_up_by("of_a_later_release", YesNo::cannot_tell), false, 7s}),
            "[7 s] Waiting for newer metrics, which show whether all is well.");
}

}  // namespace
}  // namespace faultline::cli
