#include <string>

#include <gtest/gtest.h>

#include "judge/recorded.hpp"
#include "tests/unit/judge/story.hpp"

namespace faultline::judge {
namespace {

using report::Story;

void kill_n2(Story& story, const std::string& id, int from, int to) {
  story.run(from).fault(id, "kill", 2, from, to);
  story.nodes[1].live = false;
  story.verdict = "degraded";
  story.underreplicated = 59;
  story.run(from + 2).event("n2 is down").run(to).end_fault(story.faults.size() - 1, to);
  story.nodes[1].live = true;
  story.verdict = "available";
  story.underreplicated = 0;
}

/// Expects the report of a judge that has seen every line, and returns which lines were judged.
JudgedLines expect_same(const Judge& plain, const Story& story, const std::string& id) {
  JudgedLines judged;
  const auto made = make_report(lines_of(story.text), id, &judged);
  const auto wanted = plain.report(id.empty() ? plain.entries().back().id : id);
  EXPECT_EQ(made ? report::to_json_text(*made) : "", wanted ? report::to_json_text(*wanted) : "");
  return judged;
}

TEST(RecordingIndex, OnlyTheLinesAroundAnIncidentAreJudged) {
  Story story;
  story.run(0).experiment(Story::json::object());
  kill_n2(story, "f-1", 0, 10);
  story.faults[0]["experiment"] = {{"id", "e-3"}, {"run", 1}, {"step", 1}};
  story.experiments[0].update({{"state", "done"}, {"ended_at_ms", Story::at(10)}});
  story.run(60).skip(700).faults.clear();  // They are listed for a minute.
  story.experiments.clear();
  kill_n2(story, "f-2", 950, 960);
  story.run(1200);
  Judge plain;
  read_into(plain, lines_of(story.text));
  for (const auto* id : {"", "e-3.1", "f-9"}) EXPECT_LT(expect_same(plain, story, id).count, 200U);
}

TEST(RecordingIndex, AFaultThatJoinsAnotherOrIsHeardLateIsJudgedFromBeforeIt) {
  Story story;
  story.run(100).fault("f-1", "latency", 1, 100, 300);
  kill_n2(story, "f-2", 280, 290);
  story.run(300).end_fault(0, 300);
  story.run(340).faults.clear();
  story.skip(1000).run(1130).fault("f-3", "latency", 1, 1010, 1020);
  story.end_fault(0, 1020);
  story.run(1160);
  Judge plain;
  read_into(plain, lines_of(story.text));
  for (const auto* id : {"f-2", "f-3"}) expect_same(plain, story, id);
}

TEST(RecordingIndex, ADamagedEndIsNotedAlthoughTheReportWasFinalBefore) {
  Story story;
  kill_n2(story, "f-1", 0, 5);
  story.run(120).damaged_line();
  EXPECT_EQ(make_report(story.text)->notes.back(),
            "The end of the recording is damaged and was left out.");
}

}  // namespace
}  // namespace faultline::judge
