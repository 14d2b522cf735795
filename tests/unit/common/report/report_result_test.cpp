// Every form of a report says its result, and no more than is known.

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/report/formats.hpp"

namespace faultline::report {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* kGapSentence = "nothing was recorded from +3 s to +24 s";

Report passed_run() {
  Report made;
  made.state = State::complete;
  made.result = YesNo::yes;
  made.experiment = Run{"e-1", "Lose one", 1, "done", ""};
  made.expectations = {{"clients_back_within_s", 10, 4, true, "back after 4 s"}};
  made.clients.source = ClientSource::probe;
  made.clients.failed_share_max = 0.2;
  made.clients.affected = milliseconds{4'000};
  made.ranges.without_quorum_max = 0;
  made.times.quorum = milliseconds{0};
  made.writes = Writes{.acknowledged = 105, .read_back = true};
  return made;
}

Report run_with_a_gap() {
  auto made = passed_run();
  made.result = YesNo::cannot_tell;
  made.expectations[0].met.reset();
  made.unseen = {{from_ms(3'000), from_ms(24'000), UnseenPart::everything, kGapSentence}};
  return made;
}

TEST(ReportResult, EveryFormSaysWhatIsMissingAndWhatWasUnavailable) {
  auto made = run_with_a_gap();
  made.ranges.tables = {"bank.public.cards"};
  made.notes = {"The kill was degraded."};
  made.story = {{from_ms(3'900), LineCode::node_gone, Tone::risk, "n2 is down"}};
  for (const auto format : {Format::md, Format::junit, Format::html}) {
    const auto text = write(made, format);
    for (const char* part : {"Cannot tell: 1 of 1 expectation not checked.", kGapSentence,
                             "bank.public.cards", "was degraded", "down", "Clients are back"}) {
      EXPECT_THAT(text, HasSubstr(part)) << to_string(format);
    }
  }
}

TEST(ReportResult, APartitionIsToldBySideWithItsStaleReads) {
  auto made = passed_run();
  made.expectations = {{"stale_reads", 0, 0, true, "none was"}};
  made.reads = Reads{.checked = 1'204, .stale = 0};
  auto& side = made.partitions.emplace_back().sides.emplace_back();
  side.name = "region us";
  side.sentence = "It refuses";
  for (const auto format : {Format::md, Format::html}) {
    for (const char* part : {"No read returns stale data", "of 1,204 checked reads were stale",
                             "region us", "It refuses"}) {
      EXPECT_THAT(write(made, format), HasSubstr(part)) << to_string(format);
    }
  }
}

TEST(ReportResult, HtmlBeginsWithItAndHasNoRawKey) {
  const auto html = to_html(passed_run());
  EXPECT_LT(html.find("<p class=\"result passed\">Passed: 1 of 1 expectation"), html.find("<h1>"));
  EXPECT_THAT(html, Not(HasSubstr("clients_back_within_s")));
}

TEST(ReportResult, WithAGapFiguresAreLowerBoundsAndZeroIsUnknown) {
  const auto seen = to_markdown(passed_run());
  EXPECT_THAT(seen, HasSubstr("**20 %** of test writes failed"));
  EXPECT_THAT(seen, HasSubstr("**4 s** of failed test writes"));
  EXPECT_THAT(seen, HasSubstr("quorum was never lost"));
  const auto partly = to_markdown(run_with_a_gap());
  EXPECT_THAT(partly, HasSubstr("**at least 4 s** of failed test writes"));
  EXPECT_THAT(partly, HasSubstr("**?** ranges without quorum"));
  EXPECT_THAT(partly, Not(HasSubstr("never lost")));
}

TEST(ReportResult, NoWriteIsLostOnlyIfAllWereReadBack) {
  auto made = passed_run();
  EXPECT_THAT(to_markdown(made), HasSubstr("**0** test writes lost"));
  made.writes = Writes{.acknowledged = 105, .read_back = false};
  EXPECT_THAT(to_markdown(made), HasSubstr("**?** test writes lost"));
  made.writes = Writes{.acknowledged = 105, .lost = 3, .read_back = false};
  EXPECT_THAT(to_markdown(made), HasSubstr("**at least 3** test writes lost"));
}

TEST(ReportResult, JunitIsGreenOnlyIfTheRunPassed) {
  auto made = passed_run();
  EXPECT_THAT(to_junit(made), HasSubstr("failures=\"0\" errors=\"0\""));
  made.result = YesNo::no;
  EXPECT_THAT(to_junit(made), HasSubstr("failures=\"1\" errors=\"0\""));
  for (const auto result : {YesNo::cannot_tell, YesNo::open}) {
    made.result = result;
    EXPECT_THAT(to_junit(made), HasSubstr("failures=\"0\" errors=\"1\""));
  }
  made.result = YesNo::nothing_checked;
  made.expectations.clear();
  EXPECT_THAT(to_junit(made), HasSubstr("<skipped message=\"Nothing was checked"));
}

}  // namespace
}  // namespace faultline::report
