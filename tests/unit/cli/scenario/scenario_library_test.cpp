
#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/scenario/scenario_file.hpp"
#include "tests/unit/chaosd/temporary_folder.hpp"

namespace faultline::cli {
namespace {

using testing::HasSubstr;

TEST(ScenarioLibrary, ANameIsAShippedScenarioAndAPathIsAFile) {
  const chaos::TemporaryFolder prefix;
  const Installation installed{prefix.path()};
  EXPECT_THAT(scenario_path("lose-one-node", installed).error().message, HasSubstr("is missing"));
  const auto folder = prefix.path() + "/share/faultline/scenarios";
  std::filesystem::create_directories(prefix.path() + "/share/faultline");
  std::filesystem::create_directory_symlink(std::filesystem::absolute("scenarios"), folder);

  for (const char* name : {"lose-one-node", "lose-one-node.yaml"}) {
    EXPECT_EQ(scenario_path(name, installed).value(), folder + "/lose-one-node.yaml");
  }
  for (const char* file : {"./lose-one-node", "mine.yaml"}) {
    EXPECT_EQ(scenario_path(file, installed).value(), file);
  }
  const auto unknown = scenario_path("lose-one-nod", installed).error().message;
  EXPECT_THAT(unknown, HasSubstr("did you mean lose-one-node"));
  EXPECT_THAT(unknown, HasSubstr("`faultline scenarios`"));
}

}  // namespace
}  // namespace faultline::cli
