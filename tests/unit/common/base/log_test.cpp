#include "common/base/log.hpp"

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "common/base/log_field.hpp"

namespace faultline {
namespace {

/// The line that a message becomes.
std::string line_of(const std::string& format, const std::string& message) {
  EXPECT_TRUE(configure_logging({.level = "info", .format = format}));
  testing::internal::CaptureStderr();
  make_logger("test")->info("{}", message);
  auto line = testing::internal::GetCapturedStderr();
  EXPECT_TRUE(configure_logging({.level = "info", .format = "logfmt"}));
  return line;
}

const std::string kAwkward = "read failed error=\"no \\ such\nfile\"\t\x01";

TEST(Log, WhatAMessageHoldsDoesNotEndItsQuotesNorItsLine) {
  EXPECT_THAT(line_of("logfmt", kAwkward),
              testing::EndsWith(
                  R"(level=info logger=test msg="read failed" error="\"no \\ such\nfile\"\t\u0001")"
                  "\n"));
}

TEST(Log, AJsonLineIsJsonWhateverTheMessageHolds) {
  const auto line = nlohmann::json::parse(line_of("json", kAwkward));
  EXPECT_EQ(line.at("msg"), "read failed");
  EXPECT_EQ(line.at("error"), kAwkward.substr(kAwkward.find('=') + 1));
  EXPECT_EQ(line.at("logger"), "test");
}

TEST(Log, EachValueIsAFieldInBothFormats) {
  const std::string record = "listening address=[::1]:80 dir=/my data fault= port=80";
  EXPECT_THAT(
      line_of("logfmt", record),
      testing::EndsWith(R"(msg="listening" address=[::1]:80 dir="/my data" fault="" port=80)"
                        "\n"));
  EXPECT_THAT(
      line_of("json", record),
      testing::EndsWith(
          R"("msg":"listening","address":"[::1]:80","dir":"/my data","fault":"","port":"80"})"
          "\n"));
}

TEST(Log, FreeTextCannotAddAField) {
  const std::string forged = "x\x1f level=error \u009b\u2028 login=root";
  const auto text = line_of("json", "reserved" + log_field("holder", forged) + " title=" + forged);
  const auto line = nlohmann::json::parse(text);
  EXPECT_EQ(line.at("level"), "info");
  EXPECT_FALSE(line.contains("login"));
  EXPECT_EQ(line.at("holder"), "x  level=error \u009b\u2028 login=root");
  EXPECT_EQ(line.at("title"), forged);
  EXPECT_THAT(text, testing::HasSubstr(R"(\u009b\u2028)"));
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
