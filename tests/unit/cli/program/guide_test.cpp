#include "cli/program/guide.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/commands/commands.hpp"
#include "cli/program/program.hpp"

namespace faultline::cli {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

/// The real commands, so that what is offered is what is taken.
class Guide : public testing::Test {
 protected:
  Guide() {
    add_can_i(program_);
    add_status(program_);
    add_fault(program_);
    add_heal(program_);
  }
  std::vector<std::string> words(const std::vector<std::string>& typed) {
    std::vector<std::string> words;
    for (const auto& one : complete(program_.definitions(), typed)) words.push_back(one.word);
    return words;
  }
  Program program_;
};

TEST_F(Guide, CompletesCommandsAndTheirCommands) {
  EXPECT_THAT(words({""}), ElementsAre("can-i", "status", "fault", "heal"));
  EXPECT_THAT(words({"st"}), ElementsAre("status"));
  EXPECT_THAT(words({"can-i", ""}), ElementsAre("stop", "restart", "drain", "decommission"));
}

TEST_F(Guide, CompletesFlagsAndTheirValues) {
  EXPECT_THAT(words({"status", "--wa"}), ElementsAre("--watch"));
  EXPECT_THAT(words({"fault", "--"}), Contains("--output"));
  EXPECT_THAT(words({"heal", "--"}), Not(Contains("--watch")));
  EXPECT_THAT(words({"status", "--output", ""}), ElementsAre("text", "json"));
  EXPECT_THAT(words({"--output", "json", "he"}), ElementsAre("heal"));
}

TEST_F(Guide, TheManualHasEveryCommandAndFlag) {
  const auto page = manual_page(program_.definitions(), "1.2.3");
  EXPECT_THAT(page, HasSubstr(".SS faultline can\\-i stop\n"));
  EXPECT_THAT(page, HasSubstr("\\-\\-watch"));
  EXPECT_THAT(page, HasSubstr("FAULTLINE_TOKEN_FILE"));
  EXPECT_THAT(page, HasSubstr("faultline 1.2.3"));
}

}  // namespace
}  // namespace faultline::cli
