#include "cli/faults/node_ids.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace faultline::cli {
namespace {

constexpr const char* kNoIds = R"([{"name": "a", "state": "running"}])";
constexpr const char* kOneId = R"([{"name": "a", "state": "running", "node_id": 1},
                                   {"name": "b", "state": "running"}])";
constexpr const char* kAllIds = R"([{"name": "a", "state": "running", "node_id": 1},
                                    {"name": "init", "state": "exited"}])";

MissingIds missing_for(const char* fault, const char* targets) {
  using nlohmann::json;
  const auto list = api::decode<api::TargetList>({{"targets", json::parse(targets)}});
  const json order{{"faults", json::array({json::parse(fault)})}};
  const auto missing = missing_ids(order, list.targets);
  EXPECT_EQ(missing_ids({{"steps", json::array({order})}}, list.targets), missing);
  return missing;
}

TEST(NodeIds, AnUnknownIdIsAMistakeOnlyOnceEveryRunningTargetHasOne) {
  for (const char* fault :
       {R"({"target": "n2"})", R"({"node_id": 2})", R"({"target": "a", "peers": [2]})",
        R"({"select": {"node_ids": [1, 2]}})", R"({"select": {"names": ["n2"]}})"}) {
    EXPECT_EQ(missing_for(fault, kNoIds), MissingIds::needed) << fault;
    EXPECT_EQ(missing_for(fault, kOneId), MissingIds::needed) << fault;
    EXPECT_EQ(missing_for(fault, kAllIds), MissingIds::harmless) << fault;
  }
}

TEST(NodeIds, ASelectionByWhatTheClusterKnowsMayLeaveATargetOut) {
  for (const char* fault : {R"({"select": {"locality": "region=us"}})",
                            R"({"select": {"role": "most_leases"}})", R"({"kind": "stop"})"}) {
    EXPECT_EQ(missing_for(fault, kNoIds), MissingIds::needed) << fault;
    EXPECT_EQ(missing_for(fault, kOneId), MissingIds::may_matter) << fault;
    EXPECT_EQ(missing_for(fault, kAllIds), MissingIds::harmless) << fault;
  }
}

TEST(NodeIds, ANameNeedsOnlyItsOwnIdAndAWrongOneNone) {
  EXPECT_EQ(missing_for(R"({"target": "b"})", kOneId), MissingIds::may_matter);
  EXPECT_EQ(missing_for(R"({"target": "a"})", kOneId), MissingIds::harmless);
  EXPECT_EQ(missing_for(R"({"node_id": 1})", kOneId), MissingIds::harmless);
  EXPECT_EQ(missing_for(R"({"target": "typo"})", kNoIds), MissingIds::harmless);
}

}  // namespace
}  // namespace faultline::cli
