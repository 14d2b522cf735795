#include "chaosd/watchdog.hpp"

#include <gtest/gtest.h>

namespace faultline::chaos {
namespace {

using enum ChaosdIs;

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
  std::size_t due_at(int second, ChaosdIs chaosd, bool is_told_to_stop = false) {
    Now now;
    now.steady += std::chrono::seconds{second};
    now.boot = {"boot", std::chrono::seconds{second}};
    return rule.due(open_faults, chaosd, is_told_to_stop, now).size();
  }

  std::vector<FaultRecord> open_faults;
  WatchdogRule rule;
};

TEST_F(WatchdogRuleTest, AllFaultsAreDueFiveSecondsAfterChaosdHasEnded) {
  EXPECT_EQ(due_at(1, gone), 0U);
  EXPECT_EQ(due_at(5, gone), 0U);
  EXPECT_EQ(due_at(6, gone), 2U);
}

TEST_F(WatchdogRuleTest, AChaosdThatReturnsKeepsItsFaults) {
  EXPECT_EQ(due_at(1, gone), 0U);
  EXPECT_EQ(due_at(3, alive), 0U);
  EXPECT_EQ(due_at(7, gone), 0U);
}

TEST_F(WatchdogRuleTest, ADeadlineOrASignalEndsTheWaitForAnotherChaosd) {
  EXPECT_EQ(due_at(8, gone, true), 2U);
  EXPECT_EQ(due_at(11, gone), 2U);
}

TEST_F(WatchdogRuleTest, BesideAChaosdOnlyAFaultWhoseDeadlineItIgnoresIsDue) {
  EXPECT_EQ(due_at(100, alive), 0U) << "chaosd may just have started";
  EXPECT_EQ(due_at(105, alive, true), 1U);
}

TEST_F(WatchdogRuleTest, ARevertThatHasBegunIsDueOnlyWhileChaosdIsFrozen) {
  open_faults.front().view.state = FaultState::revert_failed;
  open_faults.back().view.state = FaultState::reverting;
  EXPECT_EQ(due_at(100, alive), 0U);
  EXPECT_EQ(due_at(200, alive), 0U);
  EXPECT_EQ(due_at(201, frozen), 0U);
  EXPECT_EQ(due_at(206, frozen), 2U) << "also before its deadline";
  EXPECT_EQ(due_at(207, alive), 0U);
}

}  // namespace
}  // namespace faultline::chaos
