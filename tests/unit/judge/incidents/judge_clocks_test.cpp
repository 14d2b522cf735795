// Runs whose start, as chaosd lists it, is in the exporter's future.
#include <gmock/gmock.h>

#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

/// A harmless run from 0 s to 40 s by chaosd's clock. The parameter is the start of its fault.
class RunFromTheFuture : public ::testing::TestWithParam<int> {
 protected:
  /// Lists the run from the next snapshot on, and returns its result.
  std::optional<YesNo> play() {
    script.experiment({{"ranges_without_quorum", 0}});
    if (GetParam() > 0) script.run(GetParam());
    script.fault("f-1", "pause", 2, GetParam(), 40)["experiment"] = {
        {"id", "e-3"}, {"run", 1}, {"step", 1}};
    script.nodes[1].more["connectivity"]["peers_lost"] = 2;  // The pause shows.
    script.run(40).experiments[0].update({{"state", "done"}, {"ended_at_ms", Script::at(40)}});
    script.end_fault(0, 40);
    return make_report(script.run(70).text).value().result;
  }
  void hear_chaosd_at(int second) {
    script.more["sources"] = {{{"name", "containers"},
                               {"ok", true},
                               {"read_at_ms", Script::at(second) + script.clock_ms}}};
  }

  static constexpr std::int64_t kAnHourBehindMs = -3'600'000;
  Script script;
};

TEST_P(RunFromTheFuture, PassesIfItsStartWasWatched) {
  script.clock_ms = kAnHourBehindMs;
  script.run(0);
  EXPECT_EQ(play(), YesNo::yes);
}

TEST_P(RunFromTheFuture, PassesIfChaosdWasHeardBetweenAGapAndItsStart) {
  script.clock_ms = kAnHourBehindMs;
  script.run(-25).skip(-5);
  hear_chaosd_at(-5);
  script.run(0);
  EXPECT_EQ(play(), YesNo::yes);
}

TEST_P(RunFromTheFuture, MayHaveBegunBeforeTheExporter) {
  script.clock_ms = kAnHourBehindMs;
  script.skip(20);
  EXPECT_EQ(play(), YesNo::cannot_tell);
}

TEST_P(RunFromTheFuture, MayHaveBegunInAGap) {
  script.clock_ms = kAnHourBehindMs;
  script.run(-1).skip(20);
  EXPECT_EQ(play(), YesNo::cannot_tell);
}

TEST_P(RunFromTheFuture, MayHaveBegunInAGapAfterWhichChaosdIsHeardLate) {
  script.clock_ms = kAnHourBehindMs;
  hear_chaosd_at(-31);
  script.run(-1).skip(20).run(22);
  hear_chaosd_at(23);
  EXPECT_EQ(play(), YesNo::cannot_tell);
}

TEST_P(RunFromTheFuture, MayHaveBegunInAGapAtWhoseStartChaosdWasHeard) {
  script.clock_ms = kAnHourBehindMs;
  script.run(-3).skip(20);
  hear_chaosd_at(-1);
  script.run(22);
  hear_chaosd_at(23);
  EXPECT_EQ(play(), YesNo::cannot_tell);
}

TEST_P(RunFromTheFuture, MayHaveBegunInAGapInWhichTheClockWasSetBack) {
  script.run(-1).skip(20).clock_ms = kAnHourBehindMs;
  EXPECT_EQ(play(), YesNo::cannot_tell);
}

TEST_P(RunFromTheFuture, MayHaveBegunInAGapInWhichTheClockWasSetBackDuringOtherTrouble) {
  script.run(-10).underreplicated = 5;
  script.run(-1).skip(20).clock_ms = kAnHourBehindMs;
  script.underreplicated = 0;
  EXPECT_EQ(play(), YesNo::cannot_tell);
}

INSTANTIATE_TEST_SUITE_P(WithAndWithoutAWait, RunFromTheFuture, ::testing::Values(0, 30));

}  // namespace
}  // namespace faultline::judge
