#include "chaosd/faults/fault_params.hpp"

#include <gmock/gmock.h>

namespace faultline::chaos {
namespace {

TEST(FaultParams, EveryNumberIsDescribedWithoutTheNameOfItsField) {
  for (const auto kind : fault_kinds()) {
    for (const auto& number : row_of(kind).numbers) {
      FaultParams params;
      params.numbers[std::string{number.name}] = 77;
      EXPECT_THAT(describe(params, kind), testing::HasSubstr("77 "));
      EXPECT_THAT(describe(params, kind), testing::Not(testing::HasSubstr(number.name)));
    }
  }
}

TEST(FaultParams, AreHashedAsInThePlansThatSchedulesHaveStored) {
  FaultParams params;
  params.numbers = {{"write_kb_s", 64}, {"iops", 20}};
  EXPECT_EQ(text_to_hash(params, FaultKind::disk_slow), "write_kb_s 64; iops 20");
}

}  // namespace
}  // namespace faultline::chaos
