#include "cli/maintenance/steady_yes.hpp"

#include <chrono>

#include <gmock/gmock.h>

namespace faultline::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// One answer a second: y, n, u, or p for an unknown that still waited for evidence.
struct Waited {
  Waited(int limit_s, int stable_s, std::string_view answers)
      : wait{std::chrono::seconds{limit_s}, std::chrono::seconds{stable_s}, SteadyTime{}} {
    const std::map<char, std::string> words{
        {'y', "yes"}, {'n', "no"}, {'u', "unknown"}, {'p', "unknown"}};
    for (const char one : answers) {
      if (wait.is_over()) break;
      const SteadyTime now{std::chrono::seconds{asked++}};
      auto answer = unknown_answer("it is " + words.at(one));
      answer.answer = *kAdviceWords.parse(words.at(one));
      answer.pending = one == 'p';
      if (auto line = wait.hear(answer, now, now); !line.empty()) lines.push_back(std::move(line));
    }
  }
  [[nodiscard]] std::string end() const {
    return wait.is_over() ? std::string{kAdviceWords.of(wait.answer().answer)} : "goes on";
  }

  StableYesWait wait;
  int asked = 0;
  std::vector<std::string> lines;
};

TEST(StableYesWait, AnythingButYesBeginsTheWaitAgain) {
  EXPECT_EQ(Waited(60, 3, "yyy").end(), "goes on");
  EXPECT_EQ(Waited(60, 3, "yyyy").end(), "yes");
  EXPECT_EQ(Waited(60, 3, "yyynyyyuyyypyyy").end(), "goes on");
  EXPECT_EQ(Waited(60, 3, "yyynyyyyyy").asked, 8);
  EXPECT_EQ(Waited(60, 0, "ny").end(), "yes");
}

TEST(StableYesWait, ARefusalThatNoWaitCanEndSaysWhatIsMissingAndEndsEarly) {
  using std::chrono::seconds;
  StableYesWait wait{seconds{600}, seconds{10}, SteadyTime{}};
  auto answer = Waited{9, 0, "n"}.wait.answer();
  answer.wait_for = "Add a node";
  answer.waiting_is_useless = true;
  const auto hear = [&](seconds at) { return wait.hear(answer, SteadyTime{at}, SteadyTime{at}); };
  EXPECT_THAT(hear(seconds{0}), HasSubstr("it is no. Add a node."));
  hear(seconds{29});
  EXPECT_FALSE(wait.is_over());
  hear(seconds{30});
  EXPECT_TRUE(wait.is_over());
  EXPECT_EQ(wait.answer().note, "Waiting longer does not help");
}

TEST(StableYesWait, AtTheLimitTheLastAnswerCountsAndAYoungYesIsUnknown) {
  EXPECT_EQ(Waited(2, 10, "unn").end(), "no");
  EXPECT_EQ(Waited(2, 10, "nnu").end(), "unknown");
  EXPECT_EQ(Waited(2, 10, "nnp").end(), "no") << "the limit has cut the last question short";
  EXPECT_EQ(Waited(2, 2, "yyp").end(), "unknown");
  EXPECT_EQ(Waited(2, 2, "yyy").end(), "yes");
  const Waited young{3, 10, "nyyy"};
  EXPECT_EQ(young.end(), "unknown");
  EXPECT_THAT(young.wait.answer().reason, HasSubstr("safe for only 2 s of 10 s"));
}

TEST(StableYesWait, AYesThatBecomesOldEnoughDuringTheLastQuestionGetsOneMore) {
  const auto at = [](int ms) { return SteadyTime{milliseconds{ms}}; };
  for (const auto last : {YesNo::yes, YesNo::no}) {
    Waited waited{3, 2, "nyy"};
    auto answer = waited.wait.answer();
    EXPECT_FALSE(waited.wait.is_decisive(at(2'500)));
    waited.wait.hear(answer, at(2'500), at(3'500));
    EXPECT_EQ(waited.end(), "goes on");
    answer.answer = last;
    waited.wait.hear(answer, at(3'500), at(4'500));
    EXPECT_EQ(waited.end(), kAdviceWords.of(last));
  }
}

TEST(StableYesWait, SaysWhatItWaitsForWhenThatChanges) {
  EXPECT_THAT(Waited(60, 2, "nnnuyyy").lines,
              ElementsAre("[0 s] Waiting: it is no.", "[3 s] Waiting: it is unknown.",
                          "[4 s] Yes for now; waiting until it has been safe for 2 s."));
}

}  // namespace
}  // namespace faultline::cli
