#include "cli/view/table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

TEST(LiveText, OnlyTheChangedLineIsWrittenAgain) {
  EXPECT_EQ(repaint({"one", "two", "three"}, {"one", "2", "three"}), "\x1b[3A\r\n2\x1b[K\n\n");
}

TEST(LiveText, TheFirstTimeEverythingIsWritten) { EXPECT_EQ(repaint({}, {"one"}), "one\x1b[K\n"); }

TEST(LiveText, LinesThatAreGoneAreErased) {
  EXPECT_THAT(repaint({"one", "two"}, {"one"}), HasSubstr("\x1b[J"));
  EXPECT_THAT(repaint({"one"}, {"one", "two"}), Not(HasSubstr("\x1b[J")));
}

TEST(LiveText, WhatDoesNotFitIsCounted) {
  EXPECT_THAT(lines_of("a\nb\nc\nd\n", 3), ElementsAre("a", "b", "… 2 more lines"));
  EXPECT_THAT(lines_of("a\nb\n", 2), ElementsAre("a", "b"));
}

}  // namespace
}  // namespace faultline::cli
