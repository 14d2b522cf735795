#include "chaosd/watchdog.hpp"

#include <gtest/gtest.h>

namespace faultline::chaos {
namespace {

/// Two faults with deadlines at 10 s and at 600 s.
class WatchdogRuleTest : public ::testing::Test {
 protected:
  WatchdogRuleTest() {
    for (const int seconds : {10, 600}) {
      auto& record = open_faults.emplace_back();
      record.view.id.value = "f-" + std::to_string(seconds);
      record.view.state = FaultState::active;
      record.deadline = {"boot", std::chrono::seconds{seconds}};
    }
  }
  std::size_t due_at(int second, bool has_chaosd, bool is_told_to_stop = false) {
    Now now;
    now.steady += std::chrono::seconds{second};
    now.boot = {"boot", std::chrono::seconds{second}};
    return rule.due(open_faults, has_chaosd, is_told_to_stop, now).size();
  }

  std::vector<FaultRecord> open_faults;
  WatchdogRule rule;
};

TEST_F(WatchdogRuleTest, AllFaultsAreDueFiveSecondsAfterChaosdHasEnded) {
  EXPECT_EQ(due_at(1, false), 0U);
  EXPECT_EQ(due_at(5, false), 0U);
  EXPECT_EQ(due_at(6, false), 2U);
}

TEST_F(WatchdogRuleTest, AChaosdThatReturnsKeepsItsFaults) {
  EXPECT_EQ(due_at(1, false), 0U);
  EXPECT_EQ(due_at(3, true), 0U);
  EXPECT_EQ(due_at(7, false), 0U);
}

TEST_F(WatchdogRuleTest, ADeadlineOrASignalEndsTheWaitForAnotherChaosd) {
  EXPECT_EQ(due_at(8, false, true), 2U);
  EXPECT_EQ(due_at(11, false), 2U);
}

TEST_F(WatchdogRuleTest, BesideAChaosdOnlyAFaultWhoseDeadlineItIgnoresIsDue) {
  EXPECT_EQ(due_at(100, true), 0U) << "chaosd may just have started";
  EXPECT_EQ(due_at(105, true, true), 1U);
  open_faults.front().view.state = FaultState::reverting;
  EXPECT_EQ(due_at(106, true), 0U);
}

}  // namespace
}  // namespace faultline::chaos
