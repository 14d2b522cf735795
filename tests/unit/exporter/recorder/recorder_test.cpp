#include "exporter/recorder/recorder.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "common/base/files.hpp"
#include "common/metrics/registry.hpp"

namespace faultline::recorder {
namespace {

using nlohmann::json;
namespace fs = std::filesystem;

double damaged_files() {
  return metrics::counter("faultline_recorder_damaged_segments_total").Value();
}

class RecorderTest : public testing::Test {
 protected:
  RecorderTest() {
    std::string name = (fs::temp_directory_path() / "recorder-XXXXXX").string();
    folder_ = ::mkdtemp(name.data());
  }
  ~RecorderTest() override { fs::remove_all(folder_); }

  std::unique_ptr<Recorder> make(RecorderOptions options = {}) {
    auto made = Recorder::create(options, make_logger("test"));
    EXPECT_TRUE(made) << made.error().message;
    return std::move(made).value();
  }

  /// As the stream does: a snapshot where one is wanted, else a delta. One a second.
  void record(Recorder& recorder, std::int64_t from_s, std::int64_t to_s) {
    for (std::int64_t s = from_s; s <= to_s; ++s) {
      const bool whole = recorder.wants_snapshot(from_ms(s * 1000));
      snapshots_ += whole ? 1 : 0;
      json frame{{"v", 1}, {"boot", "b"}, {"seq", s}, {"type", whole ? "snapshot" : "delta"}};
      if (whole) {
        frame["snapshot"] = {{"boot", "b"},
                             {"seq", s},
                             {"timestamp", s * 1000},
                             {"noise", noise(s)},
                             {"nodes", json::array()}};
      } else {
        frame["base_seq"] = s - 1;
        frame["set"] = {{"seq", s}, {"timestamp", s * 1000}, {"noise", noise(s)}};
        frame["nodes"] = json::object();
        frame["removed_nodes"] = json::array();
      }
      const auto more = more_ ? more_(s, whole) : std::vector<std::string>{};
      recorder.add(from_ms(s * 1000), frame.dump(), {more.begin(), more.end()}, whole);
    }
    EXPECT_TRUE(recorder.await_files());
  }

  /// The times of the snapshots in an answer, in seconds: first, last, count.
  static std::array<std::int64_t, 3> span_of(const std::string& text) {
    std::array<std::int64_t, 3> span{-1, -1, 0};
    recording::Replay replay;
    recording::each_line(text, [&](std::string_view line) {
      const auto status = replay.feed(line);
      ASSERT_TRUE(status) << status.error().message;
      span[1] = to_ms(replay.at()) / 1000;
      if (span[2]++ == 0) span[0] = span[1];
    });
    return span;
  }

  static std::string noise(std::int64_t seed) {
    std::string text;
    for (std::int64_t i = 0; i < 20; ++i)
      text += std::to_string((seed * 7919 + i * 104729) % 99991);
    return text;
  }

  std::string folder_;
  int snapshots_ = 0;
  /// Returns the ranges and events of a second.
  std::function<std::vector<std::string>(std::int64_t, bool is_whole)> more_;
};

using Span = std::array<std::int64_t, 3>;

TEST_F(RecorderTest, KeepsFifteenMinutesInMemoryAndASnapshotForEachMinute) {
  const auto recorder = make();
  record(*recorder, 1, 1800);
  EXPECT_EQ(snapshots_, 30);
  const auto answer = recorder->read({from_ms(0), from_ms(1'800'000)});
  ASSERT_TRUE(answer);
  const auto [first, last, count] = span_of(*answer);
  EXPECT_GE(first, 1800 - 16 * 60);
  EXPECT_LE(first, 1800 - 15 * 60);
  EXPECT_EQ(last, 1800);
  EXPECT_EQ(count, last - first + 1);
}

TEST_F(RecorderTest, AnswersUpToTheLastFrame) {
  const auto recorder = make();
  record(*recorder, 1, 70);
  EXPECT_EQ(span_of(*recorder->read({from_ms(65'000), from_ms(100'000)})), (Span{65, 70, 6}));
}

TEST_F(RecorderTest, StaysWithinItsMemory) {
  RecorderOptions options;
  options.memory_max = 16U << 10U;
  const auto recorder = make(options);
  record(*recorder, 1, 900);
  EXPECT_LE(recorder->stats().memory_bytes, options.memory_max + options.memory_max / 4);
  EXPECT_EQ(span_of(*recorder->read({from_ms(890'000), from_ms(900'000)})), (Span{890, 900, 11}));
}

TEST_F(RecorderTest, DiskAndMemoryAnswerAlike) {
  RecorderOptions on_disk;
  on_disk.dir = folder_;
  on_disk.memory_for = std::chrono::minutes{1};
  const auto with_disk = make(on_disk);
  const auto in_memory = make();
  record(*with_disk, 1, 600);
  record(*in_memory, 1, 600);
  const recording::Window window{from_ms(30'000), from_ms(590'000)};
  EXPECT_EQ(*with_disk->read(window), *in_memory->read(window));
}

TEST_F(RecorderTest, AKilledExporterLosesAtMostASecond) {
  RecorderOptions options;
  options.dir = folder_;
  const auto killed = make(options);
  record(*killed, 1, 100);
  // The files as they are at this moment, which is what a kill leaves.
  const std::string copy = folder_ + "/copy";
  fs::create_directory(copy);
  for (const auto& entry : fs::directory_iterator(folder_)) {
    if (entry.is_regular_file()) fs::copy(entry.path(), copy);
  }
  options.dir = copy;
  const auto next = make(options);
  const auto [first, last, count] = span_of(*next->read({from_ms(0), from_ms(200'000)}));
  EXPECT_EQ(first, 1);
  EXPECT_GE(last, 99);
  EXPECT_EQ(count, last);
}

TEST_F(RecorderTest, TheOldestFilesGoFirst) {
  RecorderOptions options;
  options.dir = folder_;
  options.disk.bytes = 20'000;
  const auto recorder = make(options);
  record(*recorder, 1, 3600);
  std::size_t bytes = 0;
  for (const auto& entry : fs::directory_iterator(folder_)) bytes += entry.file_size();
  EXPECT_EQ(bytes, recorder->stats().disk_bytes);
  EXPECT_LE(bytes, options.disk.bytes + 20'000);
  EXPECT_FALSE(fs::exists(folder_ + "/1000.ndjson.gz"));
}

class OldFiles : public RecorderTest {
 protected:
  static constexpr std::int64_t kDay = 86'400;
  static constexpr std::int64_t kLater = 30 * kDay;

  OldFiles() { record(*start(), 1, 130); }
  std::unique_ptr<Recorder> start() { return make({.dir = folder_}); }
  /// Records at `second`, and returns whether the first file is kept.
  bool is_kept_at(Recorder& recorder, std::int64_t second, std::int64_t cluster_second) {
    record(recorder, second, second);
    recorder.expire_files(from_ms(cluster_second * 1000));
    EXPECT_TRUE(recorder.await_files());
    return fs::exists(folder_ + "/1000.ndjson.gz");
  }
};

TEST_F(OldFiles, GoAfterAPauseOfTheExporter) {
  EXPECT_TRUE(is_kept_at(*start(), 6 * kDay, 6 * kDay));
  EXPECT_FALSE(is_kept_at(*start(), 8 * kDay, 8 * kDay));
  EXPECT_EQ(span_of(*start()->read({from_ms(0), from_ms(kLater * 1000)})),
            (Span{6 * kDay, 8 * kDay, 2}));
}

TEST_F(OldFiles, StayIfOnlyOneClockIsAheadOrBothHaveJumped) {
  EXPECT_TRUE(is_kept_at(*start(), 200, kLater));
  {
    const auto running = start();
    record(*running, 300, 310);
    EXPECT_TRUE(is_kept_at(*running, kLater, kLater));
  }
  EXPECT_TRUE(is_kept_at(*start(), kLater + 100, 400));
}

TEST_F(RecorderTest, AnswersWithWhatCameAfterTheClockJumpedBack) {
  const auto recorder = make();
  record(*recorder, 4001, 4100);
  record(*recorder, 501, 600);
  EXPECT_EQ(span_of(*recorder->read({from_ms(550'000), from_ms(600'000)})), (Span{550, 600, 51}));
  EXPECT_EQ(span_of(*recorder->read({from_ms(0), from_ms(5'000'000)})), (Span{4001, 600, 200}));
  record(*recorder, 601, 1600);
  EXPECT_EQ(*recorder->read({from_ms(4'000'000), from_ms(4'100'000)}),
            *recorder->read({from_ms(1'600'000), from_ms(1'600'000)}));
}

TEST_F(RecorderTest, TimesThatCameTwiceAreReadInTheOrderOfRecordingAlsoAfterARestart) {
  RecorderOptions options;
  options.dir = folder_;
  {
    const auto first = make(options);
    record(*first, 1, 200);
    record(*first, 101, 190);
  }
  const auto next = make(options);
  record(*next, 131, 140);
  EXPECT_EQ(span_of(*next->read({from_ms(120'000), from_ms(180'000)})),
            (Span{120, 140, 61 + 61 + 10}));
  EXPECT_EQ(damaged_files(), 0);
}

TEST_F(RecorderTest, AfterAJumpBackTheFilesThatWereWrittenFirstGoFirst) {
  RecorderOptions options;
  options.dir = folder_;
  options.disk.bytes = 20'000;
  options.memory_for = std::chrono::minutes{1};
  const auto recorder = make(options);
  record(*recorder, 90'001, 91'000);
  record(*recorder, 1, 1000);
  EXPECT_EQ(span_of(*recorder->read({from_ms(0), from_ms(99'000'000)})),
            span_of(*recorder->read({from_ms(0), from_ms(1'000'000)})));
}

TEST_F(RecorderTest, ADamagedFileIsCountedOnceAndTheOthersAreRead) {
  RecorderOptions options;
  options.dir = folder_;
  record(*make(options), 1, 290);
  std::ofstream{folder_ + "/61000.ndjson.gz"} << "not gzip";
  fs::resize_file(folder_ + "/121000.ndjson.gz", 900);
  std::fstream{folder_ + "/181000.ndjson.gz"}.seekp(700) << "changed";
  const auto next = make(options);
  for (int i = 0; i < 2; ++i) {
    const auto lines = *next->read({from_ms(0), from_ms(300'000)});
    EXPECT_NE(lines.find(R"("timestamp":60000)"), std::string::npos);
    EXPECT_NE(lines.find(R"("timestamp":290000)"), std::string::npos);
    EXPECT_EQ(damaged_files(), 3);
  }
}

TEST_F(RecorderTest, AFileOfANewerVersionIsNeitherReadNorRemoved) {
  RecorderOptions options;
  options.dir = folder_;
  options.disk.age = std::chrono::minutes{2};
  GzipWriter writer;
  std::string newer = writer.add(R"({"type": "snapshot", "v": 2})");
  newer += writer.finish();
  std::ofstream{folder_ + "/500.ndjson.gz"} << newer;
  const auto recorder = make(options);
  record(*recorder, 1, 10);
  EXPECT_EQ(span_of(*recorder->read({from_ms(0), from_ms(10'000)})), (Span{1, 10, 10}));
  EXPECT_EQ(damaged_files(), 0);
  record(*recorder, 11, 600);
  EXPECT_FALSE(fs::exists(folder_ + "/1000.ndjson.gz"));
  EXPECT_EQ(*read_file(folder_ + "/500.ndjson.gz"), newer);
}

TEST_F(RecorderTest, TheFilesOfEveryReleaseAreReadWhole) {
  int sets = 0;
  for (const auto& set : fs::directory_iterator(FAULTLINE_SOURCE_DIR "/tests/promises/fixtures")) {
    if (!fs::exists(set.path() / "recorder")) continue;
    RecorderOptions options;
    options.dir = folder_ + "/" + std::to_string(++sets);
    fs::copy(set.path() / "recorder", options.dir);
    std::int64_t lines = 0;
    for (const auto& file : fs::directory_iterator(options.dir)) {
      const auto text = gunzip(*read_file(file.path()), Recorder::kAnswerMax).text;
      recording::each_line(text, [&](std::string_view) { ++lines; });
    }
    const auto recorder = make(options);
    EXPECT_GT(lines, 0);
    EXPECT_EQ(span_of(*recorder->read({from_ms(0), from_ms(4'000'000'000'000)}))[2], lines);
    EXPECT_EQ(damaged_files(), 0);
  }
  EXPECT_GT(sets, 0);
}

/// The ranges change every 100 s, and there is an event every 450 s.
std::vector<std::string> ranges_and_events(std::int64_t s, bool is_whole) {
  std::vector<std::string> lines;
  const json list = json::array({{{"id", 1}, {"leaseholder", s / 100}}});
  const json ranges{
      {"whole", is_whole}, {"removed", json::array()}, {"ranges", {{"ranges", list}}}};
  if (is_whole || s % 100 == 0) lines.push_back(wire::ranges_frame({"b", s}, ranges));
  if (s % 450 == 0) lines.push_back(wire::recorded_event_frame({"b", s}, {{"id", s}}));
  return lines;
}

TEST_F(RecorderTest, SeekingGivesWhatReadingEveryLineGives) {
  more_ = ranges_and_events;
  record(*make({.dir = folder_}), 1, 1000);
  std::ofstream{folder_ + "/601000.ndjson.gz"} << "not gzip";
  fs::resize_file(folder_ + "/961000.ndjson.gz", 0);
  const auto recorder = make({.dir = folder_});
  for (const auto& [from, to, step] : {std::array{0, 2000, 300},
                                       {0, 2000, 5000},
                                       {1, 901, 60},
                                       {30, 630, 200},
                                       {61, 700, 59},
                                       {130, 781, 7},
                                       {400, 900, 221}}) {
    const recording::Window window{from_ms(from * 1000L), from_ms(to * 1000L),
                                   std::chrono::seconds{step}};
    recording::Cutter plain{window};
    for (int first = 1; first < 1000; first += 60) {
      const auto bytes = read_file(folder_ + "/" + std::to_string(first) + "000.ndjson.gz");
      recording::each_line(gunzip(*bytes, Recorder::kAnswerMax).text,
                           [&](std::string_view line) { plain.feed(line); });
    }
    EXPECT_EQ(*recorder->read(window), plain.finish()) << from << " " << to << " " << step;
  }
}

TEST_F(RecorderTest, SegmentsWithoutAFrameOrAnEventToGiveAreNotUnpacked) {
  more_ = ranges_and_events;
  const auto read_count = [](Recorder& recorder) {
    const auto before = recorder.stats().segments_read_total;
    EXPECT_TRUE(recorder.read({from_ms(0), from_ms(1'800'000), std::chrono::hours{1}}));
    return recorder.stats().segments_read_total - before;
  };
  auto recorder = make({.dir = folder_});
  record(*recorder, 1, 1800);
  // The first, the last, and twice each of three with an event.
  EXPECT_EQ(read_count(*recorder), 8);
  recorder.reset();
  recorder = make({.dir = folder_});
  EXPECT_EQ(read_count(*recorder), 33);
  EXPECT_EQ(read_count(*recorder), 8);
}

TEST_F(RecorderTest, AReadStopsWhenItIsAbandoned) {
  const auto recorder = make();
  record(*recorder, 1, 600);
  const auto is_abandoned = [&] { return recorder->stats().segments_read_total >= 2; };
  EXPECT_FALSE(recorder->read({from_ms(0), from_ms(600'000)}, is_abandoned));
  EXPECT_EQ(recorder->stats().segments_read_total, 2);
}

TEST_F(RecorderTest, AFolderThatCannotBeMadeIsRefusedWithTheFlag) {
  std::ofstream{folder_ + "/file"} << "x";
  RecorderOptions options;
  options.dir = folder_ + "/file/below";
  const auto made = Recorder::create(options, make_logger("test"));
  ASSERT_FALSE(made);
  EXPECT_EQ(made.error().field, "--recorder.dir");
}

TEST_F(RecorderTest, AFolderIsForOneExporterAtATime) {
  RecorderOptions options;
  options.dir = folder_;
  const auto first = make(options);
  const auto second = Recorder::create(options, make_logger("test"));
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().message, "another exporter uses " + folder_);
  EXPECT_EQ(second.error().field, "--recorder.dir");
}

TEST_F(RecorderTest, AFolderThatGoesAwayCostsOnlyWhatIsOnDisk) {
  RecorderOptions options;
  options.dir = folder_ + "/gone";
  const auto recorder = make(options);
  record(*recorder, 1, 10);
  fs::remove_all(options.dir);
  record(*recorder, 11, 100);
  EXPECT_GE(metrics::counter("faultline_recorder_disk_errors_total").Value(), 1);
  EXPECT_EQ(span_of(*recorder->read({from_ms(1'000), from_ms(100'000)})), (Span{1, 100, 100}));
}

}  // namespace
}  // namespace faultline::recorder
