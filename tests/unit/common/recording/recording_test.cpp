#include "common/recording/recording.hpp"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "common/base/files.hpp"
#include "common/base/gzip.hpp"

namespace faultline::recording {
namespace {

using nlohmann::json;

std::string frame(const json& value) { return value.dump(); }

std::string snapshot(std::int64_t seq, std::int64_t at, std::int64_t ranges) {
  return frame({{"v", 1},
                {"boot", "b"},
                {"seq", seq},
                {"type", "snapshot"},
                {"snapshot",
                 {{"boot", "b"},
                  {"seq", seq},
                  {"timestamp", at},
                  {"ranges_total", ranges},
                  {"nodes", json::array({{{"node_id", 1}, {"ranges", ranges}}})}}}});
}

std::string delta(std::int64_t seq, std::int64_t at, std::int64_t ranges) {
  return frame({{"v", 1},
                {"boot", "b"},
                {"seq", seq},
                {"type", "delta"},
                {"base_seq", seq - 1},
                {"set", {{"seq", seq}, {"timestamp", at}, {"ranges_total", ranges}}},
                {"nodes", {{"1", {{"ranges", ranges}}}}},
                {"removed_nodes", json::array()}});
}

std::string event(std::int64_t seq, const char* sentence) {
  return frame({{"v", 1},
                {"boot", "b"},
                {"seq", seq},
                {"type", "event"},
                {"event", {{"id", seq}, {"at_ms", seq * 1000}, {"sentence", sentence}}}});
}

/// One snapshot a second from 1 s on; the number of ranges is the second.
std::vector<std::string> recorded(std::int64_t seconds) {
  std::vector<std::string> lines{snapshot(1, 1000, 1)};
  for (std::int64_t s = 2; s <= seconds; ++s) {
    lines.push_back(delta(s, s * 1000, s));
    if (s % 5 == 0) lines.push_back(event(s, "five seconds"));
  }
  return lines;
}

std::string cut(const std::vector<std::string>& lines, Window window) {
  Cutter cutter{window};
  for (const auto& line : lines) cutter.feed(line);
  return cutter.finish();
}

std::string ranges(std::int64_t seq, bool whole, json list, json removed = json::array()) {
  return frame({{"v", 1},
                {"boot", "b"},
                {"seq", seq},
                {"type", "ranges"},
                {"whole", whole},
                {"removed", std::move(removed)},
                {"ranges", {{"total", seq}, {"read_at_ms", seq}, {"ranges", std::move(list)}}}});
}

json range(std::int64_t id, const char* state) { return {{"id", id}, {"state", state}}; }

/// "1 healthy, 2 moving".
std::string words(const json& ranges) {
  if (ranges.is_null()) return "unknown";
  std::string text;
  for (const auto& each : ranges.at("ranges")) {
    text += (text.empty() ? "" : ", ") + each.at("id").dump() + " " + std::string{each.at("state")};
  }
  return text;
}

struct Read {
  std::vector<std::int64_t> times;  ///< Of the snapshots, in seconds.
  std::vector<std::int64_t> events;
  std::vector<std::string> ranges;
  json last;
};

Read read(const std::string& text) {
  Read out;
  Replay replay;
  each_line(text, [&](std::string_view line) {
    const auto status = replay.feed(line);
    EXPECT_TRUE(status) << status.error().message << ": " << line;
    if (!replay.event().is_null()) {
      out.events.push_back(replay.event().at("id"));
    } else if (replay.has_new_snapshot()) {
      out.times.push_back(to_ms(replay.at()) / 1000);
    } else {
      out.ranges.push_back(words(replay.ranges()));
    }
  });
  out.last = replay.snapshot();
  return out;
}

TEST(Recording, TheFixtureEndsInTheSnapshotThatThePageReadsToo) {
  const std::string folder = FAULTLINE_SOURCE_DIR "/schema/fixtures/";
  const auto text = read_file(folder + "recording.ndjson");
  const auto wanted = read_file(folder + "recording.end.json");
  ASSERT_TRUE(text && wanted);
  const auto got = read(*text);
  EXPECT_EQ(got.last, json::parse(*wanted));
  EXPECT_EQ(got.events, std::vector<std::int64_t>{91});
  EXPECT_EQ(got.ranges,
            (std::vector<std::string>{"1 healthy, 45 underreplicated, 46 underreplicated",
                                      "1 healthy, 45 healthy"}));
}

/// A minute of a recording: all ranges after the first snapshot, then two changes.
std::vector<std::string> recorded_ranges() {
  return {snapshot(1, 1000, 3),
          ranges(1, true, {range(1, "healthy"), range(7, "healthy"), range(3, "healthy")}),
          delta(2, 2000, 3),
          ranges(2, false, json::array({range(7, "unavailable")})),
          delta(3, 3000, 3),
          delta(4, 4000, 3),
          ranges(4, false, json::array({range(7, "healthy")}), {3}),
          delta(5, 5000, 3)};
}

TEST(Recording, AWindowHasTheRangesAsOfItsStartAndWhatChanges) {
  using Texts = std::vector<std::string>;
  const std::string lost = "1 healthy, 7 unavailable, 3 healthy";
  const std::string later = "1 healthy, 7 healthy";
  EXPECT_EQ(read(cut(recorded_ranges(), {from_ms(2500), from_ms(9000)})).ranges,
            (Texts{lost, later}));
  const auto thinned =
      read(cut(recorded_ranges(), {from_ms(0), from_ms(9000), milliseconds{2000}}));
  EXPECT_EQ(thinned.ranges, (Texts{"1 healthy, 7 healthy, 3 healthy", lost, later}));
}

TEST(Recording, RangesAreUnknownAfterADamagedLineUntilTheyComeWhole) {
  Replay replay;
  const auto lines = recorded_ranges();
  for (const std::size_t i : {0U, 1U}) ASSERT_TRUE(replay.feed(lines[i]));
  EXPECT_FALSE(replay.feed(lines[3].substr(0, 60)));
  EXPECT_TRUE(replay.ranges().is_null());
  EXPECT_FALSE(replay.feed(lines[6])) << "a change of what is not known";
  ASSERT_TRUE(replay.feed(lines[1]));
  EXPECT_EQ(words(replay.ranges()), "1 healthy, 7 healthy, 3 healthy");
}

TEST(Recording, AWindowBeginsWithTheSnapshotAsOfItsStart) {
  const auto got = read(cut(recorded(20), {from_ms(7500), from_ms(11000)}));
  EXPECT_EQ(got.times, (std::vector<std::int64_t>{7, 8, 9, 10, 11}));
  EXPECT_EQ(got.events, std::vector<std::int64_t>{10});
  EXPECT_EQ(got.last.at("nodes")[0].at("ranges"), 11);
}

TEST(Recording, AStepThinsOutSnapshotsButNoEvents) {
  const auto got = read(cut(recorded(21), {from_ms(1000), from_ms(21000), milliseconds{5000}}));
  EXPECT_EQ(got.times, (std::vector<std::int64_t>{1, 6, 11, 16, 21}));
  EXPECT_EQ(got.events, (std::vector<std::int64_t>{5, 10, 15, 20}));
  EXPECT_EQ(got.last.at("ranges_total"), 21);
}

TEST(Recording, ADeltaWithinTheSameMillisecondIsThinnedOutAsWell) {
  auto same_time = json::parse(delta(2, 1000, 2));
  same_time["set"].erase("timestamp");
  const std::vector<std::string> lines{snapshot(1, 1000, 1), same_time.dump(), delta(3, 7000, 3)};
  const auto got = read(cut(lines, {from_ms(0), from_ms(9000), milliseconds{5000}}));
  EXPECT_EQ(got.times, (std::vector<std::int64_t>{1, 7}));
  EXPECT_EQ(got.last.at("ranges_total"), 3);
}

TEST(Recording, TheEndOfAThinnedWindowIsAlwaysInIt) {
  const auto got = read(cut(recorded(9), {from_ms(1000), from_ms(60000), milliseconds{5000}}));
  EXPECT_EQ(got.times, (std::vector<std::int64_t>{1, 6, 9}));
}

TEST(Recording, ADamagedLineCostsWhatFollowsUntilTheNextSnapshot) {
  auto lines = recorded(6);
  lines[2] = lines[2].substr(0, lines[2].size() / 2);
  lines.push_back(snapshot(7, 7000, 7));
  lines.push_back(delta(8, 8000, 8));
  Cutter cutter{{from_ms(0), from_ms(60000), milliseconds{1}}};
  for (const auto& line : lines) cutter.feed(line);
  EXPECT_EQ(cutter.unreadable(), 4);  // The damaged one, and three deltas that continue it.
  EXPECT_EQ(read(cutter.finish()).times, (std::vector<std::int64_t>{1, 2, 7, 8}));
}

TEST(Recording, ALineThatIsMissingInAWholeWindowIsCounted) {
  for (const bool is_whole : {true, false}) {
    auto lines = recorded(9);
    if (!is_whole) lines.erase(lines.begin() + 3);
    Cutter cutter{{from_ms(0), from_ms(9000)}};
    for (const auto& line : lines) cutter.feed(line);
    EXPECT_EQ(cutter.unreadable(), is_whole ? 0 : 1);
  }
}

TEST(Recording, ADeltaThatLacksAFieldLeavesNoSnapshotBehind) {
  Replay replay;
  ASSERT_TRUE(replay.feed(snapshot(1, 1000, 1)));
  auto damaged = json::parse(delta(2, 2000, 2));
  damaged["nodes"]["2"] = {{"ranges", 3}};  // A new node without its id.
  EXPECT_EQ(replay.feed(damaged.dump()).error().code, ErrorCode::malformed);
  EXPECT_TRUE(replay.snapshot().is_null());
  EXPECT_TRUE(replay.feed(snapshot(3, 3000, 3)));
}

TEST(Recording, NothingInTheWindowIsAnEmptyText) {
  EXPECT_EQ(cut(recorded(9), {from_ms(0), from_ms(500)}), "");
}

TEST(Gzip, WhatWasFlushedCanBeReadWithoutItsEnd) {
  GzipWriter writer;
  std::string bytes = writer.add("one\n");
  bytes += writer.flush();
  const auto until_now = bytes.size();
  bytes += writer.add("two\n");
  bytes += writer.finish();
  const auto cut_off = gunzip(std::string_view{bytes}.substr(0, until_now), 100);
  EXPECT_EQ(cut_off.text, "one\n");
  EXPECT_FALSE(cut_off.whole);
  const auto whole = gunzip(bytes, 100);
  EXPECT_EQ(whole.text, "one\ntwo\n");
  EXPECT_TRUE(whole.whole);
}

TEST(Gzip, AStreamThatAKilledProgramLeftDoesNotHideTheNext) {
  GzipWriter killed;
  std::string bytes = killed.add("one\ntw");
  bytes += killed.flush();
  GzipWriter next;
  bytes += next.add("three\n");
  bytes += next.finish();
  const auto read = gunzip(bytes, 100);
  EXPECT_EQ(read.text, "one\ntw\nthree\n");
  EXPECT_FALSE(read.whole);
}

TEST(Gzip, OneStreamMayFollowAnotherAndTheLimitHolds) {
  GzipWriter first;
  GzipWriter second;
  std::string bytes = first.add("one\n") + first.finish();
  bytes += second.add("two\n") + second.finish();
  EXPECT_EQ(gunzip(bytes, 100).text, "one\ntwo\n");
  EXPECT_EQ(gunzip(bytes, 5).text, "one\nt");
}

}  // namespace
}  // namespace faultline::recording
