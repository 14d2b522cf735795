#include "cli/view/advice_text.hpp"

#include <gmock/gmock.h>

#include "cli/maintenance/stop_answer.hpp"

namespace faultline::cli {
namespace {

TEST(AdviceText, ExplainNamesEachConditionAndRepeatsNoSentence) {
  CanIAnswer answer;
  answer.answer = YesNo::no;
  answer.reason = "n2 is behind; n4 is down";
  answer.note = "Take care. Links are assumed. That is all";
  const std::string skipped = "not checked, because there was no need";
  answer.conditions = {{"voters_live", "all are live", YesNo::cannot_tell, skipped, {}, false},
                       {"voters_caught_up", "none lags", YesNo::no, "n2 is behind"},
                       {"voters_connected", "no cut", YesNo::assumed, "Links are assumed"},
                       {"readings_current", "it is new", YesNo::cannot_tell, skipped, {}, false}};
  EXPECT_EQ(explained_answer_text(answer, Paint{false}),
            "No: n2 is behind; n4 is down.\n"
            "Take care. That is all.\n"
            "\n"
            "STATE        AGE  CONDITION AND EVIDENCE\n"
            "not checked  -    voters_live: all are live\n"
            "                    there was no need\n"
            "fails        -    voters_caught_up: none lags\n"
            "                    see the answer above\n"
            "assumed      -    voters_connected: no cut\n"
            "                    Links are assumed\n"
            "not checked  -    readings_current: it is new\n"
            "                    as for voters_live\n");
}

TEST(SurvivalText, NamesASharedCauseOnceAndTheOnlyRegionOnlyIfAsked) {
  Survival survival;
  survival.undivided = {SurvivalLevel::region};
  const LevelSurvival fine{YesNo::yes, 0, {}, {}};
  const LevelSurvival weak{YesNo::no, 1, {"zone=a"}, {}};
  for (int i = 0; i < 5'000; ++i)
    survival.databases.push_back({"app" + std::to_string(i), 1, fine, weak, weak, 1});
  survival.databases.front().zone.ranges = {{2, "", "", {NodeId{1}}, "zone=a", "liveness"}};
  survival.databases.push_back({"bank", 15, fine, fine, weak, 2});
  EXPECT_EQ(survival_text(survival, Paint{false}),
            "Survives the loss of any one:\n"
            "DATABASE             RANGES  NODE  ZONE  CAN LOSE\n"
            "app0 and 4,999 more  -       yes   no    1 node\n"
            "bank                 15      yes   yes   2 nodes\n"
            "\n"
            "app0 and 4,999 more do not survive the loss of zone=a, for example:\n"
            "  the liveness range (r2) on n1 needs zone=a\n");
  survival.require = SurvivalLevel::region;
  EXPECT_THAT(survival_text(survival, Paint{false}), ::testing::HasSubstr("ZONE  REGION"));
}

TEST(AdviceText, TheAgeOfOldDescriptorsIsSaid) {
  Advice answer;
  answer.placement_age = std::chrono::seconds{90};
  EXPECT_EQ(closing_lines(answer), "The range descriptors were read 1 min 30 s ago.\n");
  answer.placement_age = std::chrono::seconds{29};
  EXPECT_EQ(closing_lines(answer), "");
}

TEST(AdviceText, OnlyAWholePartIsTakenOutOfAText) {
  EXPECT_EQ(without_part("one", "one"), "");
  EXPECT_EQ(without_part("one. two", "one"), "two");
  EXPECT_EQ(without_part("one; two", "two"), "one");
  EXPECT_EQ(without_part("one. two more", "two"), "one. two more");
}

}  // namespace
}  // namespace faultline::cli
