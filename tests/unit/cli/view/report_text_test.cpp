#include "cli/view/report_text.hpp"

#include <gmock/gmock.h>

#include "common/report/checks.hpp"
#include "common/report/formats.hpp"

namespace faultline::cli {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

report::Report run_report(const char* id, int back_ms) {
  report::Report made;
  made.id = id;
  made.title = "Losing n3 stopped 7 % of writes for 4 s";
  made.summary = "All writes work again.";
  made.experiment.emplace().state = "done";
  made.result = YesNo::no;
  made.times.clients_back = milliseconds{back_ms};
  made.expectations = {{"writes_lost", 0, 0, true, "0 lost"},
                       {"ranges_without_quorum", 0, 14, false, "14 ranges"},
                       {"healed_within_s", 60, {}, {}, "not seen"}};
  made.story = {{from_ms(3900), LineCode::node_gone, {}, "n3 is down"}};
  return made;
}

TEST(ReportText, BeginsWithTheResultAndSaysEachExpectationInWords) {
  const auto text = report_text(run_report("f-1", 4100), Paint{});
  EXPECT_THAT(text,
              testing::StartsWith(
                  "Failed: 1 of 3 expectations not met.\n"
                  "Losing n3 stopped 7 % of writes for 4 s\n"
                  "All writes work again.\n"
                  "  met          No acknowledged write is lost (writes_lost): 0 lost\n"
                  "  not met      Every range keeps quorum (ranges_without_quorum): 14 ranges\n"
                  "  cannot tell  The cluster heals within 60 s (healed_within_s): not seen\n"));
  EXPECT_THAT(text, testing::EndsWith("  +3.9 s       n3 is down\n"));
}

TEST(VerdictText, KeepsWhatFailedHoweverMuchWasExpected) {
  auto made = run_report("e-1.1", 4100);
  made.expectations.insert(made.expectations.begin(), 30, made.expectations.front());
  const auto text = verdict_text(made, Paint{});
  EXPECT_EQ(std::ranges::count(text, '\n'), 13);
  EXPECT_THAT(text, testing::StartsWith("Failed: 1 of 33 expectations not met.\n"));
  EXPECT_THAT(text, ContainsRegex("not met +Every range keeps quorum.*\n  cannot tell "));
  EXPECT_THAT(text, testing::EndsWith("23 more lines, and the details: faultline report e-1.1\n"));
}

TEST(VerdictText, GivesTheReasonOfSeveralExpectationsOnce) {
  auto made = run_report("e-1.1", 4100);
  made.faults.emplace_back().doubt = "no client was hit";
  made.expectations.assign(5, {"writes_lost", 0, {}, {}, "cannot tell: no client was hit"});
  const auto text = verdict_text(made, Paint{});
  EXPECT_THAT(text, HasSubstr("\nNo client was hit.\n  cannot tell  No acknowledged write"));
  EXPECT_EQ(text.find("client was hit"), text.rfind("client was hit"));
}

TEST(ReportText, HasThePhasesInTheOrderOfTheirTimes) {
  auto made = run_report("f-1", 4100);
  const auto reached = PhaseState::reached;
  made.phases = {{PhaseCode::noticed, reached, milliseconds{4'000}, "Noticed", "+4 s", ""},
                 {PhaseCode::clients_back, reached, milliseconds{3'800}, "Back", "+3.8 s", ""}};
  EXPECT_THAT(report_text(made, Paint{}), HasSubstr("\nBack: +3.8 s; Noticed: +4 s\n"));
}

TEST(ReportText, ComparesTheFiguresAndNeverShowsUnknownAsZero) {
  auto proven = run_report("f-1", 4100);
  auto unproven = run_report("f-2", 900);
  proven.writes = report::Writes{.acknowledged = 9, .read_back = true};
  unproven.writes = report::Writes{.acknowledged = 9, .read_back = false};
  const auto text = comparison_text(proven, unproven, Paint{});
  EXPECT_THAT(text, HasSubstr("clients back after            4.1 s    0.9 s"));
  EXPECT_THAT(text, HasSubstr("quorum restored after         unknown  unknown"));
  EXPECT_THAT(text, ContainsRegex("acknowledged writes lost +0 +unknown"));
}

TEST(ReportText, ShowsAndComparesPhasesInPlaceOfOtherTimes) {
  auto made = run_report("f-1", 4100);
  made.phases = {{PhaseCode::noticed, PhaseState::not_seen, {}, "Noticed", "not seen", ""},
                 {PhaseCode::clients_back, PhaseState::reached, {}, "Clients back", "+7 s", ""}};
  EXPECT_THAT(report_text(made, Paint{}), HasSubstr("\nNoticed: not seen; Clients back: +7 s\n"));
  EXPECT_THAT(comparison_text(made, made, Paint{}), ContainsRegex("clients back +.7 s +.7 s"));
  EXPECT_THAT(comparison_text(made, run_report("f-2", 900), Paint{}), HasSubstr("4.1 s"));
}

TEST(Junit, OfSeveralRunsIsOneDocument) {
  const std::string one =
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites tests=\"1\">\n"
      "<testsuite name=\"a\"><testcase name=\"b\"/></testsuite>\n</testsuites>\n";
  EXPECT_EQ(merged_junit({one, report::to_junit(report::Unreported{"c.yaml", "n9 < n1"})}),
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
            "<testsuite name=\"a\"><testcase name=\"b\"/></testsuite>\n"
            "<testsuite name=\"c.yaml\" tests=\"1\" failures=\"0\" errors=\"1\" skipped=\"0\">\n"
            "<properties><property name=\"result\" value=\"cannot_tell\"/></properties>\n"
            "<testcase classname=\"c.yaml\" name=\"the scenario runs\"><error message=\"n9 &lt; "
            "n1\"/></testcase>\n<system-out>Cannot tell.\nn9 &lt; n1</system-out>\n"
            "</testsuite>\n</testsuites>\n");
}

}  // namespace
}  // namespace faultline::cli
