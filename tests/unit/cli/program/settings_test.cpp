#include "cli/program/settings.hpp"

#include <filesystem>
#include <fstream>
#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::cli {
namespace {

using testing::EndsWith;

class SettingsFile : public testing::Test {
 protected:
  ~SettingsFile() override { std::filesystem::remove_all(folder_); }

  Status read(const std::string& text) {
    std::filesystem::create_directories(folder_);
    std::ofstream{folder_ + "/faultline.yaml"} << text;
    return read_from(folder_);
  }
  Status read_from(const std::string& folder) {
    variables_["XDG_CONFIG_HOME"] = folder;
    return read_settings([&](const char* name) { return variables_[name]; }, settings_);
  }
  std::string complaint(const std::string& text) { return read(text).error().message; }

  std::map<std::string, std::string> variables_;
  std::string folder_ =
      testing::TempDir() + testing::UnitTest::GetInstance()->current_test_info()->name();
  Settings settings_;
};

TEST_F(SettingsFile, OnlyChangesWhatItNames) {
  ASSERT_TRUE(read("# mine\nexporter: http://a:1\ntoken-file: /t\n"));
  EXPECT_EQ(settings_.text("exporter"), "http://a:1");
  EXPECT_EQ(settings_.text("token-file"), "/t");
  EXPECT_FALSE(settings_.find("chaosd"));
}

TEST_F(SettingsFile, LosesToAVariableAndIsRemembered) {
  variables_["FAULTLINE_EXPORTER"] = "http://b:1";
  ASSERT_TRUE(read("exporter: http://a:1\n"));
  EXPECT_EQ(settings_.text("exporter"), "http://b:1");
  EXPECT_EQ(settings_.find("exporter", GivenBy::settings_file).value_or(Settings::Value{}).text,
            "http://a:1");
}

TEST_F(SettingsFile, MayBeEmptyOrMissing) {
  EXPECT_TRUE(read("\n"));
  EXPECT_TRUE(read_from("/nonexistent"));
  EXPECT_TRUE(read_from(""));
}

TEST_F(SettingsFile, AnUnknownKeyHasItsLineAndASuggestion) {
  EXPECT_THAT(complaint("chaosd: http://a:1\nexportr: http://b:1\n"),
              EndsWith(".yaml:2: unknown key exportr; did you mean exporter?"));
  EXPECT_THAT(complaint("colour: red\n"),
              EndsWith("the keys are exporter, chaosd, exporter-user, exporter-password-file, "
                       "chaosd-user, chaosd-password-file, cert-file, key-file, token-file, "
                       "exporter-token-file, ca-file and output"));
}

TEST_F(SettingsFile, WhatIsNotALineOfSettingsIsInvalid) {
  EXPECT_THAT(complaint("exporter: [a, b]\n"), EndsWith(":1: exporter must be one text"));
  EXPECT_THAT(complaint("- exporter\n"), EndsWith("use lines such as exporter: URL"));
  EXPECT_EQ(read("a: 'b\n").error().code, ErrorCode::invalid);
}

TEST(SettingsPath, FollowsXdg) {
  std::map<std::string, std::string> variables{{"HOME", "/home/ada"}};
  const auto environment = [&](const char* name) {
    const auto found = variables.find(name);
    return found == variables.end() ? std::nullopt : std::optional{found->second};
  };
  EXPECT_EQ(settings_path(environment), "/home/ada/.config/faultline.yaml");
  variables["XDG_CONFIG_HOME"] = "/etc/ada";
  EXPECT_EQ(settings_path(environment), "/etc/ada/faultline.yaml");
  variables.clear();
  EXPECT_EQ(settings_path(environment), "");
}

}  // namespace
}  // namespace faultline::cli
