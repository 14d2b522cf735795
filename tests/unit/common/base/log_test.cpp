#include "common/base/log.hpp"

#include <algorithm>
#include <string>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

namespace faultline {
namespace {

/// The line that a message and its fields become.
std::string line_of(const std::string& format, const char* message, Logger::Fields fields = {},
                    const std::string& logger = "test") {
  EXPECT_TRUE(configure_logging({.level = "info", .format = format}));
  testing::internal::CaptureStderr();
  make_logger(logger).info(message, fields);
  auto line = testing::internal::GetCapturedStderr();
  EXPECT_TRUE(configure_logging({.level = "info", .format = "logfmt"}));
  return line;
}

const std::string kAwkward = "\"no \\ such\nfile\"\t\x01\x1b[2J {} %v";

TEST(Log, WhatAValueHoldsDoesNotEndItsQuotesNorItsLine) {
  EXPECT_THAT(line_of("logfmt", "read failed", {{"error", kAwkward}}),
              testing::EndsWith(R"(level=info logger=test msg="read failed" )"
                                R"(error="\"no \\ such\nfile\"\t\u0001\u001b[2J {} %v")"
                                "\n"));
}

TEST(Log, AJsonLineIsJsonWhateverAValueHolds) {
  const auto line = nlohmann::json::parse(line_of("json", "read failed", {{"error", kAwkward}}));
  EXPECT_EQ(line.at("msg"), "read failed");
  EXPECT_EQ(line.at("error"), kAwkward);
  EXPECT_EQ(line.at("logger"), "test");
}

TEST(Log, EachValueIsAFieldInBothFormats) {
  const Logger::Fields fields{
      {"address", "[::1]:80"}, {"dir", "/my data"}, {"fault", ""}, {"port", 80}};
  EXPECT_THAT(
      line_of("logfmt", "listening", fields),
      testing::EndsWith(R"(msg="listening" address=[::1]:80 dir="/my data" fault="" port=80)"
                        "\n"));
  EXPECT_THAT(
      line_of("json", "listening", fields),
      testing::EndsWith(
          R"("level":"info","logger":"test",)"
          R"("msg":"listening","address":"[::1]:80","dir":"/my data","fault":"","port":"80"})"
          "\n"));
}

TEST(Log, NoValueCanAddAField) {
  const std::string forged = "x\x1f level=error \u009b\u2028 login=root\",\"login\":\"root";
  const auto text = line_of("json", "reserved", {{"holder", forged}, {"path", "/a x=1"}}, forged);
  const auto line = nlohmann::json::parse(text);
  EXPECT_EQ(line.size(), 6U) << text;
  EXPECT_EQ(line.at("level"), "info");
  EXPECT_EQ(line.at("logger"), forged);
  EXPECT_EQ(line.at("holder"), forged);
  EXPECT_EQ(line.at("path"), "/a x=1");
  EXPECT_THAT(text, testing::HasSubstr(R"(\u009b\u2028)"));
  EXPECT_THAT(line_of("logfmt", "read", {{"path", "/a x=1"}, {"id", "x=1"}, {"name", "\""}}),
              testing::EndsWith(R"(msg="read" path="/a x=1" id="x=1" name="\"")"
                                "\n"));
}

TEST(Log, InvalidUtf8IsReplacedAndTakesNoQuoteWithIt) {
  const auto line = nlohmann::json::parse(line_of("json", "read", {{"path", "a\xff\"\xe2\x82"}}));
  EXPECT_EQ(line.at("path"), "a\ufffd\"\ufffd");
}

TEST(Log, AnyByteGivesOneLineOfJson) {
  for (int code = 0; code < 256; ++code) {
    const char byte = static_cast<char>(code);
    const std::string value{byte, '"', byte, '\\', '\xf0', byte, '"', byte};
    const auto text = line_of("json", "read", {{"path", value}, {"next", 1}});
    EXPECT_EQ(std::ranges::count(text, '\n'), 1) << code;
    EXPECT_EQ(nlohmann::json::parse(text).at("next"), "1") << code;
  }
}

TEST(Log, ATextFromOutsideIsCutEvenWithinACharacter) {
  const std::string start(299, 'a');
  const auto text = line_of("json", "reserved", {{"holder", cut_for_log(start + "über")}});
  EXPECT_EQ(nlohmann::json::parse(text).at("holder"), start + "\ufffd");
}

TEST(Log, EachLevelHasItsNameAndLowerOnesAreLeftOut) {
  ASSERT_TRUE(configure_logging({.level = "warn", .format = "logfmt"}));
  const auto log = make_logger("test");
  ASSERT_TRUE(configure_logging({}));
  testing::internal::CaptureStderr();
  log.debug("a");
  log.info("b");
  log.warn("c");
  log.error("d");
  EXPECT_THAT(testing::internal::GetCapturedStderr(),
              testing::MatchesRegex("ts=[^ ]+ level=warning logger=test msg=\"c\"\n"
                                    "ts=[^ ]+ level=error logger=test msg=\"d\"\n"));
}

TEST(Log, OrdinaryTextIsLeftAlone) {
  EXPECT_THAT(line_of("logfmt", "n2 ist zurück, it's 5 s late"),
              testing::HasSubstr("msg=\"n2 ist zurück, it's 5 s late\""));
}

TEST(Log, OnlyTheFourLevelsThatItNamesAreTaken) {
  for (const char* level : {"trace", "warning", "critical", "off", ""}) {
    EXPECT_FALSE(configure_logging({.level = level, .format = "logfmt"})) << level;
  }
  EXPECT_TRUE(configure_logging({.level = "info", .format = "logfmt"}));
}

}  // namespace
}  // namespace faultline
