// The bounds of outages and pauses, with and without table checks, and `tables_back_within_s`.
#include <gmock/gmock.h>

#include <algorithm>

#include "common/report/answer.hpp"
#include "common/report/checks.hpp"
#include "common/wire/json_write.hpp"
#include "judge/incidents/outage_times.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

/// Plays a run whose fault lasts from second 0 to 30, in a cluster with one table.
class OneTable : public ::testing::Test {
 protected:
  /// The seconds from `from` until just before `to`.
  struct Seconds {
    int from = 0;
    int to = 0;
    [[nodiscard]] bool has(int now) const { return from <= now && now < to; }
  };
  static WallTime at(int now) { return from_ms(Script::at(now)); }

  [[nodiscard]] TableChecks checks_at(int now) const {
    CheckedTable table{"bank.holds", TableState::answers, ranges, 1, !lost.has(now)};
    if (mute.from < mute.to && now >= mute.from) {
      const int failed = std::min(now, mute.to - 1);
      const bool is_outage = failed - mute.from >= 12;
      table.silence = {at(-20), at(mute.from), at(failed), at(mute.to), {}, is_outage};
      if (mute.has(now)) {
        table.silence->back_at.reset();
        table.state = is_outage ? TableState::silent : TableState::paused;
      }
    }
    return {.sentence = "1 of 1 tables is measured",
            .tables_total = 1,
            .ranges_total = ranges,
            .tables_measured = 1,
            .ranges_measured = 1,
            .tables_silent = table.state == TableState::silent ? 1 : 0,
            .checked_at = at(now - 1),
            .tables = {table},
            .disagreement = now == 25 ? disagreement : ""};
  }

  void show(Script& script, int now) const {
    set_lost(script, lost.has(now) ? 4 : 0);
    script.more = nlohmann::json::object();
    if (is_measured) script.more["table_checks"] = wire::to_json(checks_at(now));
    if (!lost.has(now) && checks_at(now).tables_silent == 0) return;
    script.verdict = "unavailable";
    script.more["verdict"]["cannot_serve"] = !lost.has(now);
    script.more["outage"] = wire::to_json(Outage{1, 1, {"bank.holds"}, {}});
  }

  [[nodiscard]] std::string record(int limit) const {
    Script script;
    script.skip(first);
    for (int now = first; now <= 50; ++now) {
      if (now >= 1 && has_fault && script.faults.empty()) {
        script.experiment({{"tables_back_within_s", limit}});
        script.fault("f-1", kind, 2, 0, 30)["experiment"] = {
            {"id", "e-3"}, {"run", 1}, {"step", 1}};
      }
      if (now == second_kill + 1) script.fault("f-2", "kill", 3, second_kill, 30);
      if (now == 31 && has_fault) {
        for (std::size_t i = 0; i < script.faults.size(); ++i) script.end_fault(i, 30);
        script.experiments[0].update({{"state", "done"}, {"ended_at_ms", Script::at(30)}});
      }
      set_down(script, 2, now >= 1 && now < 31);
      show(script, now);
      if (gap.has(now)) script.skip(now + 1);
      script.run(now);
    }
    return script.text;
  }
  [[nodiscard]] report::Report play(int limit = 60) const {
    return make_report(record(limit)).value();
  }
  [[nodiscard]] Downtime downtime() const { return play().downtime.value_or(Downtime{}); }

  Seconds lost;  ///< The table is computed to have no quorum.
  Seconds mute;  ///< Its checks get no answer.
  Seconds gap;   ///< Nothing is recorded.
  std::string kind = "net.isolate";
  int second_kill = -99;
  int first = -3;
  std::int64_t ranges = 1;
  bool is_measured = false;
  bool has_fault = true;
  std::string disagreement;
};

TEST_F(OneTable, ALossThatIsNoticedLateMayHaveBegunWithItsFaultInEveryFormat) {
  lost = {19, 33};
  const auto made = play();
  for (const auto format : kNames<report::Format>) {
    const auto text =
        report::write(made, parse_enum<report::Format>(format).value_or(report::Format::json));
    EXPECT_THAT(text, HasSubstr("Data was unavailable for 11 to 39 s.")) << format;
    EXPECT_THAT(text, HasSubstr("computed from replica placement")) << format;
  }
  EXPECT_EQ(made.ranges.without_quorum, 14s);
  EXPECT_EQ(report::read_report(report::to_json_text(made))->downtime, made.downtime);
}

TEST_F(OneTable, OnlyTheUpperEndPassesAndOnlyTheLowerEndFails) {
  lost = {19, 33};
  EXPECT_EQ(play(10).result, YesNo::no);
  EXPECT_EQ(play(11).result, YesNo::cannot_tell);
  EXPECT_EQ(play(38).result, YesNo::cannot_tell);
  EXPECT_EQ(report::result_text(play(39)),
            "Passed: 1 of 1 expectation met. Data was unavailable, which this scenario allows.");
}

TEST_F(OneTable, ChecksNarrowTheSpanAndTheirLastSecondsCastNoDoubtOnQuorum) {
  is_measured = true;
  lost = {19, 31};
  mute = {1, 33};
  EXPECT_THAT(downtime().tables, ::testing::ElementsAre(TableDowntime{
                                     "bank.holds", span_of(31s, 34s), {}, true, true}));
  EXPECT_TRUE(play().unseen.empty());
}

TEST_F(OneTable, AnAnswerDoesNotOverruleALossOfQuorum) {
  is_measured = true;
  lost = {2, 31};
  disagreement = "bank.holds answers without quorum";
  const auto made = play(20);
  EXPECT_EQ(made.result, YesNo::no);
  EXPECT_THAT(report::to_markdown(made), HasSubstr("| 28 to 32 s |  | Computed: no quorum. |"));
  EXPECT_THAT(report::findings_of(made), ::testing::Contains(disagreement + "."));
}

TEST_F(OneTable, SilenceIsAnOutageAlthoughEveryRangeSeemsToHaveQuorum) {
  is_measured = true;
  mute = {1, 31};
  const auto made = play(20);
  EXPECT_EQ(made.result, YesNo::no);
  EXPECT_EQ(made.title, "Isolating n2 made bank.holds unavailable for 29 to 32 s");
  EXPECT_THAT(report::answer_of(made).headline, HasSubstr("did not survive"));
  for (const auto code : {LineCode::tables_silent, LineCode::tables_back})
    EXPECT_EQ(std::ranges::count(made.story, code, &StoryLine::code), 1);
}

TEST_F(OneTable, APauseIsNoOutageButCountsAsAWait) {
  is_measured = true;
  mute = {1, 6};
  EXPECT_EQ(downtime().sentence, "1 table paused for 4 to 7 s, which does not count as an outage.");
  EXPECT_THAT(report::answer_of(play()).headline, HasSubstr("The cluster survived"));
  EXPECT_EQ(report::result_text(play(7)), "Passed: 1 of 1 expectation met.");
  EXPECT_EQ(play(3).result, YesNo::no);
}

TEST_F(OneTable, ARangeThatIsNotMeasuredMayHavePaused) {
  EXPECT_EQ(play(5).result, YesNo::cannot_tell);
  EXPECT_EQ(play(15).result, YesNo::yes);
  is_measured = true;
  EXPECT_EQ(play(5).result, YesNo::yes);
  ranges = 2;
  EXPECT_EQ(play(5).result, YesNo::cannot_tell);
}

TEST_F(OneTable, TheUpperEndBeginsWithAKillThatTheCountMayHaveMissed) {
  kind = "kill";
  second_kill = 8;
  lost = {9, 31};
  EXPECT_EQ(downtime().unavailable, span_of(21s, 37s));
  is_measured = true;
  EXPECT_EQ(downtime().unavailable, span_of(21s, 32s));
}

TEST_F(OneTable, AGapCountsOnlyForTheUpperEnd) {
  lost = {2, 31};
  gap = {11, 20};
  EXPECT_EQ(downtime().unavailable, span_of(18s, 37s));
  EXPECT_EQ(play().result, YesNo::cannot_tell);
}

TEST_F(OneTable, AnOutageThatGoesOnHasNoUpperEnd) {
  lost = {2, 99};
  EXPECT_EQ(downtime().sentence, "Data has been unavailable for at least 38 s.");
  EXPECT_EQ(play(20).result, YesNo::no);
}

TEST_F(OneTable, WithoutAFaultTheStartIsBoundedOnlyByAnEarlierCount) {
  has_fault = false;
  lost = {5, 31};
  const auto summary = [&] {
    return judged(record(0)).back().judgement.incident.value_or(IncidentView{}).summary;
  };
  EXPECT_THAT(summary(), HasSubstr("unavailable for 25 to 49 s."));
  first = 10;
  EXPECT_THAT(summary(), HasSubstr("unavailable for at least 20 s."));
}

TEST(DurationSpan, IsRoundedOutwards) {
  EXPECT_EQ(span_of(4'900ms, 7'100ms).text, "4 to 8 s");
  EXPECT_EQ(span_of(900ms, 2s).text, "up to 2 s");
  EXPECT_EQ(span_of(110s, 125s).text, "110 s to 2 min 5 s");
}

}  // namespace
}  // namespace faultline::judge
