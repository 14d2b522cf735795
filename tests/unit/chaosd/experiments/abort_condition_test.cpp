#include "chaosd/experiments/conditions.hpp"

#include <gmock/gmock.h>

#include "tests/unit/chaosd/experiments/experiment_under_test.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::SizeIs;
const Result<QueryAnswer> kNoQuery = Error{ErrorCode::unavailable, "not asked"};

ClusterState seen(VerdictState verdict) {
  return {verdict, "in the exporter's words", 14, 30, 0, {}};
}

TEST(AbortConditions, AVerdictConditionIsMetByThatVerdictAndWorseOnes) {
  struct Row {
    VerdictState wanted;
    VerdictState is;
    YesNo truth;
  };
  using V = VerdictState;
  for (const auto& row :
       {Row{V::unavailable, V::unavailable, YesNo::yes},
        Row{V::unavailable, V::unreachable, YesNo::yes},
        Row{V::unavailable, V::degraded, YesNo::no}, Row{V::unavailable, V::settling, YesNo::no},
        Row{V::unavailable, V::available, YesNo::no},
        Row{V::unavailable, V::unknown, YesNo::cannot_tell},
        Row{V::degraded, V::degraded, YesNo::yes}, Row{V::degraded, V::settling, YesNo::no},
        Row{V::unreachable, V::unavailable, YesNo::no},
        Row{V::unreachable, V::unreachable, YesNo::yes}}) {
    const auto found = evaluate({VerdictCondition{row.wanted}}, seen(row.is), kNoQuery);
    EXPECT_EQ(found.truth, row.truth) << to_string(row.wanted) << " " << to_string(row.is);
    EXPECT_THAT(found.sentence, HasSubstr("in the exporter's words"));
  }
}

TEST(AbortConditions, AnUnknownNumberOfRangesIsNotZero) {
  const auto truth = [](std::int64_t least, std::optional<std::int64_t> ranges) {
    ClusterState state = seen(VerdictState::degraded);
    state.ranges_unavailable = ranges;
    return evaluate({RangesCondition{least}}, state, kNoQuery).truth;
  };
  EXPECT_EQ(truth(14, 14), YesNo::yes);
  EXPECT_EQ(truth(15, 14), YesNo::no);
  EXPECT_EQ(truth(1, 0), YesNo::no);
  EXPECT_EQ(truth(1, std::nullopt), YesNo::cannot_tell);
}

TEST(AbortConditions, WithoutAnAnswerOfTheExporterTheyAreUnknown) {
  const Error silent{ErrorCode::timeout, "the exporter does not respond"};
  for (const auto& condition :
       {AbortCondition{VerdictCondition{}}, AbortCondition{RangesCondition{}}}) {
    const auto found = evaluate(condition, silent, kNoQuery);
    EXPECT_EQ(found.truth, YesNo::cannot_tell);
    EXPECT_EQ(found.sentence, "the exporter does not respond");
  }
}

TEST(AbortConditions, AQueryConditionIsMetByANonEmptyVector) {
  const AbortCondition condition{QueryCondition{"up == 0"}};
  EXPECT_EQ(evaluate(condition, kNoQuery.error(), QueryAnswer{0}).truth, YesNo::no);
  EXPECT_EQ(evaluate(condition, kNoQuery.error(), QueryAnswer{2}).truth, YesNo::yes);
  EXPECT_EQ(evaluate(condition, seen(VerdictState::available), kNoQuery).truth, YesNo::cannot_tell);
}

/// One condition, looked at twice a second.
class Watching : public ::testing::Test {
 protected:
  std::string look(AbortWatch& watch, YesNo truth) {
    now += 500ms;
    return watch.judge({{truth, "so it is"}}, now);
  }
  SteadyTime now{};
};

TEST_F(Watching, WithoutAHoldTheFirstLookIsEnough) {
  AbortWatch watch{{{VerdictCondition{}}}};
  EXPECT_EQ(look(watch, YesNo::no), "");
  EXPECT_EQ(look(watch, YesNo::yes), "abort condition 1 is met: so it is");
}

TEST_F(Watching, AHoldStartsAgainAfterABreak) {
  AbortWatch watch{{{VerdictCondition{}, 1s}}};
  EXPECT_EQ(look(watch, YesNo::yes), "");
  EXPECT_EQ(look(watch, YesNo::yes), "");
  EXPECT_EQ(look(watch, YesNo::no), "") << "the hold starts again";
  EXPECT_EQ(look(watch, YesNo::yes), "");
  EXPECT_EQ(look(watch, YesNo::yes), "");
  EXPECT_THAT(look(watch, YesNo::yes), HasSubstr("is met"));
}

TEST_F(Watching, AnUnknownFindingDoesNotInterruptTheHold) {
  AbortWatch watch{{{VerdictCondition{}, 1s}}};
  EXPECT_EQ(look(watch, YesNo::yes), "");
  EXPECT_EQ(look(watch, YesNo::cannot_tell), "");
  EXPECT_THAT(look(watch, YesNo::yes), HasSubstr("is met"));
}

TEST_F(Watching, TooManyUnknownFindingsEndTheRun) {
  AbortWatch watch{{{VerdictCondition{}}}};
  for (int i = 1; i < AbortWatch::kBlindLooks; ++i) EXPECT_EQ(look(watch, YesNo::cannot_tell), "");
  EXPECT_EQ(look(watch, YesNo::cannot_tell), "abort condition 1 cannot be evaluated: so it is");
}

TEST_F(Watching, AKnownFindingResetsTheUnknownOnes) {
  AbortWatch watch{{{VerdictCondition{}}}};
  for (int i = 0; i < 5 * AbortWatch::kBlindLooks; ++i) {
    const bool tells = i % AbortWatch::kBlindLooks == AbortWatch::kBlindLooks - 1;
    EXPECT_EQ(look(watch, tells ? YesNo::no : YesNo::cannot_tell), "");
  }
}

TEST_F(Watching, NothingBeginsWhileAConditionIsMetOrUnknown) {
  EXPECT_EQ(AbortWatch::why_not_begin({{YesNo::no, ""}, {YesNo::no, ""}}), "");
  EXPECT_EQ(AbortWatch::why_not_begin({{YesNo::no, ""}, {YesNo::yes, "14 ranges"}}),
            "abort condition 2 is already met: 14 ranges");
  EXPECT_EQ(AbortWatch::why_not_begin({{YesNo::cannot_tell, "silence"}}),
            "abort condition 1 cannot be evaluated: silence");
}

class Queries : public ExperimentTest {};

TEST_F(Queries, APrometheusThatCannotBeReachedIsAskedOncePerStep) {
  const std::string condition = R"("abort":[{"promql":"up == 0"}])";
  create(body(step_of(fault("kill", "n1", 60)), condition));
  create(body(step_of(fault("pause", "n2", 60)), condition));
  pass(1s);
  queries.asked.clear();
  queries.answer = Error{ErrorCode::unavailable, "cannot connect in time"};
  clock.advance(ExperimentRunner::kLookEvery);
  runner->step();
  EXPECT_THAT(queries.asked, SizeIs(1));
}

}  // namespace
}  // namespace faultline::chaos
