#include "cli/view/words.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::cli {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;

TEST(Words, ListsReadLikeASentence) {
  EXPECT_EQ(listed({"n1"}), "n1");
  EXPECT_EQ(listed({"n1", "n2"}), "n1 and n2");
  EXPECT_EQ(listed({"n1", "n2", "n3"}), "n1, n2 and n3");
}

TEST(Words, DurationsHaveTwoUnitsAtMost) {
  EXPECT_EQ(duration_text(milliseconds{400}), "0 s");
  EXPECT_EQ(duration_text(seconds{43}), "43 s");
  EXPECT_EQ(duration_text(seconds{0}, DurationForm::flag), "0s");
  EXPECT_EQ(duration_text(seconds{190}), "3 min 10 s");
  EXPECT_EQ(duration_text(seconds{7200}), "2 h");
  EXPECT_EQ(duration_text(seconds{-5}), "0 s");
}

TEST(Words, OnlyACloseWordIsSuggested) {
  const std::vector<std::string> known{"status", "doctor", "n1"};
  EXPECT_EQ(suggestion("statsu", known), "; did you mean status?");
  EXPECT_EQ(suggestion("n9", known), "");
  EXPECT_EQ(suggestion("elephant", known), "");
}

TEST(Words, CommaListsLeaveOutWhatIsEmpty) {
  EXPECT_THAT(split_commas("zone=b,,region=eu,"), ElementsAre("zone=b", "region=eu"));
}

}  // namespace
}  // namespace faultline::cli
