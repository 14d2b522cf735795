#include "common/base/result.hpp"

#include <memory>
#include <utility>

#include <gtest/gtest.h>

#include "common/cluster/states.hpp"

namespace faultline {
namespace {

TEST(Result, HoldsAValueOrTheReasonWhyThereIsNone) {
  const Result<int> good{7};
  ASSERT_TRUE(good);
  EXPECT_EQ(*good, 7);
  const Result<int> bad{Error{ErrorCode::timeout, "too late"}};
  ASSERT_FALSE(bad);
  EXPECT_EQ(bad.error().message, "too late");
}

TEST(Result, CopiesAndAssignmentsReleaseWhatTheyReplace) {
  const auto counted = std::make_shared<int>(7);
  {
    Result<std::shared_ptr<int>> first{counted};
    auto second = first;
    EXPECT_EQ(counted.use_count(), 3);
    first = Error{ErrorCode::timeout, "an error that is too long for a short string"};
    first = first.error();
    EXPECT_EQ(counted.use_count(), 2);
    std::swap(first, second);
    EXPECT_EQ(**first, 7);
    EXPECT_EQ(second.error().message, "an error that is too long for a short string");
  }
  EXPECT_EQ(counted.use_count(), 1);
}

TEST(ResultDeathTest, TakingTheValueOfAnErrorIsOurBugAndStopsTheProcess) {
  const Result<int> bad{Error{ErrorCode::timeout, "too late"}};
  EXPECT_DEATH((void)bad.value(), "the caller checks");
}

TEST(States, EveryEnumeratorIsReadBackAsItself) {
  for (const auto state : {Liveness::live, Liveness::suspect, Liveness::unknown}) {
    EXPECT_EQ(parse_enum<Liveness>(to_string(state)), state);
  }
  EXPECT_EQ(to_string(FaultState::revert_failed), "revert_failed");
  EXPECT_EQ(parse_enum<FaultKind>("explode"), std::nullopt);
}

}  // namespace
}  // namespace faultline
