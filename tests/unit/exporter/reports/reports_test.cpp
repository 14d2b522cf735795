#include "exporter/reports/reports.hpp"

#include <cstdlib>
#include <filesystem>
#include <string>

#include <gtest/gtest.h>

#include "common/report/formats.hpp"
#include "common/wire/frame_json.hpp"
#include "common/wire/json_write.hpp"
#include "judge/recorded.hpp"

namespace faultline::reports {
namespace {

namespace fs = std::filesystem;
using std::chrono::seconds;

/// An exporter that sees one snapshot a second, records it, and then notes it.
class ReportsTest : public testing::Test {
 protected:
  ReportsTest() {
    std::string name = (fs::temp_directory_path() / "reports-XXXXXX").string();
    folder_ = ::mkdtemp(name.data());
    snapshot_.boot = "b";
    snapshot_.verdict.state = VerdictState::available;
    snapshot_.ranges_unavailable = snapshot_.ranges_underreplicated = 0;
    snapshot_.nodes.resize(1);
    snapshot_.nodes[0].id = NodeId{1};
    snapshot_.nodes[0].liveness.state = Liveness::live;
  }
  ~ReportsTest() override { fs::remove_all(folder_); }

  std::unique_ptr<recorder::Recorder> make_recorder(const std::string& dir = "") {
    recorder::RecorderOptions options;
    options.dir = dir;
    options.memory_for = std::chrono::minutes{2};
    options.disk.age = std::chrono::minutes{3};
    return recorder::Recorder::create(options, make_logger("test")).value();
  }

  void run(recorder::Recorder& recorder, judge::Judge& judge, Reports& reports, int until) {
    ASSERT_TRUE(reports.await_past(std::chrono::minutes{10}));
    for (; second_ <= until; ++second_) {
      snapshot_.at = at(second_);
      ++snapshot_.seq;
      judge.see(snapshot_);
      const auto frame = wire::snapshot_frame({snapshot_.boot, snapshot_.seq},
                                              wire::dump(wire::to_json(snapshot_)));
      recorder.add(snapshot_.at, frame, {}, recorder.wants_snapshot(snapshot_.at));
      reports.collect();
    }
  }

  FaultView& fault(const std::string& id, int from, int to) {
    FaultView view;
    view.id = FaultId{id};
    view.kind = FaultKind::kill;
    view.state = FaultState::active;
    view.node_id = NodeId{1};
    view.created_at = at(from);
    view.expires_at = at(to);
    return snapshot_.faults.emplace_back(view);
  }
  void end_fault(int second) {
    snapshot_.faults[0].state = FaultState::reverted;
    snapshot_.faults[0].ended_at = at(second);
  }

  static WallTime at(int second) { return from_ms(1'797'489'667'000 + second * 1'000LL); }

  std::string folder_;
  ClusterSnapshot snapshot_;
  int second_ = -31;
};

TEST_F(ReportsTest, AFaultHasAReportFromItsStartAndKeepsItWhenItIsNoLongerListed) {
  const auto recorder = make_recorder();
  judge::Judge judge;
  Reports reports{*recorder, judge, "", at(-31), make_logger("test")};
  run(*recorder, judge, reports, 0);
  EXPECT_TRUE(reports.entries().empty());
  EXPECT_EQ(reports.find("f-1").error().code, ErrorCode::not_found);

  fault("f-1", 0, 10);
  run(*recorder, judge, reports, 5);
  ASSERT_EQ(reports.entries().size(), 1);
  EXPECT_EQ(reports.entries()[0].title, "Killing n1: in progress");
  EXPECT_EQ(reports.find("f-1")->state, report::State::running);

  run(*recorder, judge, reports, 9);
  end_fault(10);
  run(*recorder, judge, reports, 30);
  snapshot_.faults.clear();
  run(*recorder, judge, reports, 31);
  ASSERT_EQ(reports.entries().size(), 1);
  EXPECT_EQ(reports.entries()[0].state, report::State::complete);
  EXPECT_EQ(reports.entries()[0].ended_at, at(10));
  EXPECT_EQ(reports.find("f-1")->healed_at, at(10));
}

TEST_F(ReportsTest, TheNextExporterHasFinishedReportsAndMakesTheMissingOne) {
  std::string finished;
  {
    const auto recorder = make_recorder(folder_);
    judge::Judge judge;
    Reports reports{*recorder, judge, folder_, at(-31), make_logger("test")};
    run(*recorder, judge, reports, 0);
    fault("f-1", 0, 10);
    run(*recorder, judge, reports, 10);
    end_fault(10);
    run(*recorder, judge, reports, 30);
    finished = report::to_json_text(*reports.find("f-1"));
    snapshot_.faults.clear();
    run(*recorder, judge, reports, 40);
    fault("f-2", 40, 50);
    run(*recorder, judge, reports, 45);
  }
  // chaosd reverted f-2 and no longer lists it.
  snapshot_.faults.clear();
  snapshot_.boot = "b2";
  second_ = 130;
  const auto recorder = make_recorder(folder_);
  judge::Judge judge;
  Reports reports{*recorder, judge, folder_, at(130), make_logger("test")};
  run(*recorder, judge, reports, 160);
  ASSERT_EQ(reports.entries().size(), 2);
  EXPECT_EQ(reports.entries()[0].id, "f-2");
  EXPECT_EQ(report::to_json_text(*reports.find("f-1")), finished);
  const auto second = reports.find("f-2");
  ASSERT_TRUE(second);
  EXPECT_EQ(second->faults[0].ended_at, std::nullopt);
  ASSERT_EQ(second->notes.size(), 2);
  EXPECT_EQ(second->notes[1], "The recording does not show how the kill of n1 ended.");
}

TEST_F(ReportsTest, AReportKeepsItsWholeReplayWhenTheRecorderHasForgottenIt) {
  for (const auto& dir : {std::string{}, folder_}) {
    second_ = -31;
    const auto check = [&](Reports& reports) {
      const auto made = reports.find("f-1").value();
      const auto again = judge::make_report(reports.recording_of(made)).value();
      EXPECT_EQ(report::to_json_text(again), report::to_json_text(made));
      const auto on_page = reports.read_recording({at(-10), at(900)}).value();
      EXPECT_EQ(judge::make_report(on_page).value().healed_at, made.healed_at);
    };
    {
      const auto recorder = make_recorder(dir);
      judge::Judge judge;
      Reports reports{*recorder, judge, dir, at(-31), make_logger("test")};
      run(*recorder, judge, reports, 0);
      fault("f-1", 0, 400);  // Longer than the recorder's limits.
      run(*recorder, judge, reports, 400);
      end_fault(400);
      run(*recorder, judge, reports, 430);
      snapshot_.faults.clear();
      // The recorder holds the frames until another thread has stored the report.
      while (!recorder->read({at(0), at(410)})->empty()) {
        ASSERT_LT(second_, 1'000'000);
        run(*recorder, judge, reports, second_ + 100);
      }
      check(reports);
    }
    if (dir.empty()) continue;
    const auto recorder = make_recorder(dir);
    judge::Judge judge;
    Reports reports{*recorder, judge, dir, at(second_), make_logger("test")};
    check(reports);
  }
}

TEST_F(ReportsTest, AFailureThatRecursHasOneReportThroughRestartsAndManyTests) {
  const auto live_with_failures = [&](int failures) {
    const auto recorder = make_recorder(folder_);
    judge::Judge judge;
    Reports reports{*recorder, judge, folder_, at(second_), make_logger("test")};
    for (int left = failures; left > 0; --left) {
      run(*recorder, judge, reports, second_ + 10);
      snapshot_.verdict.state = VerdictState::unavailable;
      snapshot_.ranges_unavailable = 3;
      run(*recorder, judge, reports, second_ + 10);
      snapshot_.verdict.state = VerdictState::available;
      snapshot_.ranges_unavailable = 0;
      run(*recorder, judge, reports, second_ + 20);
    }
    return reports.entries();
  };
  const auto first = live_with_failures(2);
  ASSERT_EQ(first.size(), 1);
  ASSERT_EQ(live_with_failures(1).size(), 1);
  Shelf shelf{folder_ + "/reports", make_logger("test")};
  EXPECT_EQ(shelf.find(first[0].id).value_or(report::Report{}).healed_at, at(second_ - 21));

  Shelf in_memory{"", make_logger("test")};
  in_memory.add(shelf.find(first[0].id).value_or(report::Report{}));
  report::Report test;
  test.faults.emplace_back();
  for (std::size_t i = 0; i <= Shelf::kFilesMax; ++i) {
    test.id = "f-" + std::to_string(i);
    in_memory.add(test);
  }
  EXPECT_TRUE(in_memory.find(first[0].id));
  EXPECT_FALSE(in_memory.find("f-0"));
}

TEST_F(ReportsTest, AReportOfAnEarlierReleaseGetsNoHalfReplay) {
  const auto recorder = make_recorder();
  judge::Judge judge;
  Reports reports{*recorder, judge, "", at(-31), make_logger("test")};
  run(*recorder, judge, reports, 30);
  report::Report old;
  old.to = at(20);
  old.from = at(-20);
  EXPECT_NE(reports.recording_of(old), "");
  old.from = at(-50);
  EXPECT_EQ(reports.recording_of(old), "");
}

TEST_F(ReportsTest, AClosedFolderKeepsAnOpenReportAsInterruptedAndNoRecording) {
  {
    const auto recorder = make_recorder(folder_);
    judge::Judge judge;
    Reports reports{*recorder, judge, folder_, at(-31), make_logger("test")};
    run(*recorder, judge, reports, 0);
    fault("f-1", 0, 10);
    run(*recorder, judge, reports, 5);
  }
  ASSERT_TRUE(Reports::close_folder(folder_, at(9), make_logger("test")));
  const auto recorder = make_recorder(folder_);
  judge::Judge judge;
  Reports reports{*recorder, judge, folder_, at(9), make_logger("test")};
  EXPECT_EQ(*recorder->read({at(-31), at(9)}), "");
  ASSERT_EQ(reports.entries().size(), 1);
  EXPECT_EQ(reports.entries()[0].result, YesNo::cannot_tell);
  EXPECT_TRUE(reports.entries()[0].headline.starts_with("Cannot tell"));
  EXPECT_NE(reports.recording_of(*reports.find("f-1")), "");
}

}  // namespace
}  // namespace faultline::reports
