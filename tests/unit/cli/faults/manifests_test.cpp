#include "cli/faults/manifests.hpp"
#include "common/api/codec.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace faultline::cli {
namespace {

using nlohmann::json;

TEST(Manifests, AreYamlInWhichTextsStayTexts) {
  const json object{{"kind", "NetworkChaos"},
                    {"spec",
                     {{"loss", {{"loss", "30"}}},
                      {"selector", {{"pods", {{"no", {"crdb-1"}}, {"a-b", json::array()}}}}}}}};
  api::Plan plan;
  plan.targets.emplace_back().manifests = {{object.dump()}, {R"({"kind": "PodChaos"})"}};
  EXPECT_EQ(manifests_text(api::decode<api::Plan>(api::encode(plan))),
            "kind: \"NetworkChaos\"\n"
            "spec:\n"
            "  loss:\n"
            "    loss: \"30\"\n"
            "  selector:\n"
            "    pods:\n"
            "      \"a-b\": []\n"
            "      \"no\": [\"crdb-1\"]\n"
            "---\n"
            "kind: \"PodChaos\"\n");
}

TEST(Manifests, APlanForDockerHasNone) {
  api::Plan plan;
  plan.targets.emplace_back();
  EXPECT_EQ(manifests_text(plan), "");
}

}  // namespace
}  // namespace faultline::cli
