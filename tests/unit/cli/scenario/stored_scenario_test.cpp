#include <filesystem>

#include <gtest/gtest.h>

#include "cli/scenario/scenario_file.hpp"

namespace faultline::cli {
namespace {

TEST(StoredScenario, OfEveryReleaseIsReadWhole) {
  const auto order = nlohmann::json::parse(R"({
    "name": "Lose one node", "steady_state": {"can_lose_nodes": 1},
    "steps": [{"faults": [
      {"kind": "kill", "select": {"role": "most_leases", "mode": "one"}, "duration_s": 30}]}],
    "expect": {"ranges_without_quorum": 0, "writes_lost": 0, "clients_back_within_s": 20,
               "healed_within_s": 120}})");
  int files = 0;
  for (const auto& set :
       std::filesystem::directory_iterator(FAULTLINE_SOURCE_DIR "/tests/promises/fixtures")) {
    const auto path = set.path() / "scenario.yaml";
    if (!std::filesystem::exists(path)) continue;
    ++files;
    const auto scenario = read_scenario(path);
    ASSERT_TRUE(scenario) << scenario.error().message;
    EXPECT_EQ(scenario->order, order) << path;
  }
  EXPECT_GT(files, 0);
}

}  // namespace
}  // namespace faultline::cli
