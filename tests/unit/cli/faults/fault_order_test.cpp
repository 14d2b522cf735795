#include "cli/faults/fault_order.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/api/codec.hpp"
#include "tests/unit/cli/fixture.hpp"

namespace faultline::cli {
namespace {

using nlohmann::json;
using testing::HasSubstr;

api::Target target_of_node(const std::string& name, std::int64_t id) {
  api::Target target;
  target.name = name;
  target.node_id = NodeId{id};
  return target;
}

const std::vector kTargets{target_of_node("crdb-1", 1), target_of_node("crdb-2", 2),
                           target_of_node("n3", 7)};

FaultWish kill(std::vector<std::string> targets) {
  FaultWish wish;
  wish.kind = "kill";
  wish.targets = std::move(targets);
  wish.duration = std::chrono::seconds{60};
  return wish;
}

Result<json> order(const FaultWish& wish) {
  return fault_order(wish, api::decode<api::Capabilities>(fixture("chaos-capabilities.json")),
                     kTargets);
}

TEST(FaultOrder, ANameWinsOverANodeId) {
  const auto body = order(kill({"n2", "crdb-1", "n3"})).value();
  ASSERT_EQ(body["faults"].size(), 3U);
  EXPECT_EQ(body["faults"][0], json::parse(R"({"kind": "kill", "duration_s": 60, "node_id": 2})"));
  EXPECT_EQ(body["faults"][1]["target"], "crdb-1");
  EXPECT_EQ(body["faults"][2]["target"], "n3");
}

TEST(FaultOrder, LocalityTakesAllAndARoleOne) {
  auto wish = kill({});
  wish.locality = {"zone=b"};
  EXPECT_EQ(order(wish).value()["faults"][0]["select"],
            json::parse(R"({"mode": "all", "locality": ["zone=b"]})"));
  wish.role = "most_leases";
  EXPECT_EQ(order(wish).value()["faults"][0]["select"]["mode"], "one");
}

TEST(FaultOrder, ParametersHaveTheTypeOfTheirValue) {
  auto wish = kill({"n1"});
  wish.kind = "net.partition";
  wish.parameters = {"peers=n2", "percent=30", "direction=both", "path=a,b"};
  const auto fault = order(wish).value()["faults"][0];
  EXPECT_EQ(fault["peers"], json::array({2}));
  EXPECT_EQ(fault["percent"], 30);
  EXPECT_EQ(fault["direction"], "both");
  EXPECT_EQ(fault["path"], json::array({"a", "b"}));
}

TEST(FaultOrder, InvalidInputSaysWhatThereIs) {
  auto wish = kill({"crbd-2"});
  EXPECT_THAT(unknown_target("crbd-2", kTargets).message, HasSubstr("did you mean crdb-2?"));
  EXPECT_THAT(unknown_target("n9", kTargets).message, HasSubstr("n1 (crdb-1)"));
  EXPECT_EQ(order(kill({})).error().code, ErrorCode::invalid);
  wish.kind = "kil";
  EXPECT_THAT(order(wish).error().message, HasSubstr("did you mean kill?"));
  wish = kill({"n1"});
  wish.parameters = {"duration_s=5"};
  EXPECT_EQ(order(wish).error().code, ErrorCode::invalid);
  wish.parameters = {"percent"};
  EXPECT_THAT(order(wish).error().message, HasSubstr("NAME=VALUE"));
  wish.parameters = {"graces=5"};
  EXPECT_EQ(order(wish).error().message, "--set graces: unknown parameter; did you mean grace_s?");
  wish = kill({"n1"});
  wish.role = "gateway";
  EXPECT_EQ(order(wish).error().code, ErrorCode::invalid);
}

TEST(FaultOrder, AKindThatOnlyANewerChaosdKnowsIsOrdered) {
  auto offered = fixture("chaos-capabilities.json");
  offered["faults"][0]["kind"] = "clock.skew";
  auto wish = kill({"n1"});
  wish.kind = "clock.skew";
  const auto body = fault_order(wish, api::decode<api::Capabilities>(offered), kTargets);
  EXPECT_EQ(body.value()["faults"][0]["kind"], "clock.skew");
}

TEST(FaultOrder, ComplaintsAboutFieldsNameTheFlag) {
  const auto message = [](const char* field) {
    return in_terms_of_flags({ErrorCode::invalid, "is missing", field}).message;
  };
  EXPECT_EQ(message("/faults/0/duration_s"), "--for: is missing");
  EXPECT_EQ(message("/faults/0/percent"), "is missing; set it with --set percent=VALUE");
  EXPECT_EQ(message("/faults/0/select/table"), "--locality, --role or --table: is missing");
  EXPECT_EQ(message("/faults"), "each target counts as one fault: is missing");
  for (const auto* field : {"", "/faults/0/target", "/faults/0/peers/1", "/mode"})
    EXPECT_EQ(message(field), "is missing") << field;
}

}  // namespace
}  // namespace faultline::cli
