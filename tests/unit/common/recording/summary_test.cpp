#include "common/recording/summary.hpp"

#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "common/recording/recording.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::recording {
namespace {

constexpr std::chrono::minutes kKeep{15};

nlohmann::json snapshot_at(std::int64_t second, std::int64_t unavailable, std::size_t nodes = 3) {
  ClusterSnapshot snapshot;
  snapshot.boot = "b";
  snapshot.seq = second;
  snapshot.at = from_ms(second * 1'000);
  snapshot.verdict.state = unavailable > 0 ? VerdictState::unavailable : VerdictState::available;
  snapshot.verdict.computed.read_at = snapshot.at;
  snapshot.ranges_unavailable = unavailable;
  snapshot.nodes.resize(nodes);
  return wire::to_json(snapshot);
}

nlohmann::json outage_at(std::int64_t second, std::size_t nodes = 3) {
  return snapshot_at(second, second + 1, nodes);
}

/// What the reader of recordings makes of a summary.
struct ReadSummary {
  explicit ReadSummary(const Summary& summary, std::int64_t from_s = 0, std::int64_t to_s = 9'999) {
    Replay replay;
    const auto text = summary.read(from_ms(from_s * 1'000), from_ms(to_s * 1'000));
    each_line(text, [&](std::string_view line) {
      ASSERT_TRUE(replay.feed(line)) << line;
      if (!replay.event().is_null()) events.push_back(replay.event().at("sentence"));
      if (!replay.has_new_snapshot()) return;
      seconds.push_back(to_ms(replay.at()) / 1'000);
      unavailable.push_back(replay.snapshot().at("ranges_unavailable"));
    });
  }
  std::vector<std::int64_t> seconds;
  std::vector<std::int64_t> unavailable;
  std::vector<std::string> events;
};

TEST(Summary, HasEveryChangeAndOtherwiseASnapshotEveryFewSeconds) {
  Summary summary{kKeep};
  for (std::int64_t s = 0; s <= 15; ++s) summary.add(snapshot_at(s, s == 7 || s == 8 ? 4 : 0));
  const ReadSummary read{summary};
  EXPECT_EQ(read.seconds, (std::vector<std::int64_t>{0, 5, 7, 9, 14}));
  EXPECT_EQ(read.unavailable, (std::vector<std::int64_t>{0, 0, 4, 0, 0}));
}

TEST(Summary, HasEveryFigureOfClientsOnlyWhileSomethingIsWrong) {
  const auto snapshots = [](std::int64_t unavailable) {
    Summary summary{kKeep};
    for (std::int64_t s = 0; s < 10; ++s) {
      auto snapshot = snapshot_at(s, unavailable);
      snapshot["traffic"]["p99_ms"] = s;
      summary.add(snapshot);
    }
    return ReadSummary{summary}.seconds.size();
  };
  EXPECT_EQ(snapshots(0), 2);
  EXPECT_EQ(snapshots(4), 10);
}

TEST(Summary, HasEventsButNotThoseOfSingleReplicas) {
  Summary summary{kKeep};
  summary.add(snapshot_at(0, 0));
  summary.add_event({{"kind", "replica_change"}, {"sentence", "r4 moved"}});
  summary.add_event({{"kind", "node_joined"}, {"sentence", "n4 joined"}});
  EXPECT_EQ(ReadSummary{summary}.events, std::vector<std::string>{"n4 joined"});
}

TEST(Summary, IsNoLargerWithMoreNodes) {
  Summary small{kKeep};
  Summary large{kKeep};
  for (std::int64_t s = 0; s < 100; ++s) {
    small.add(outage_at(s, 3));
    large.add(outage_at(s, 200));
  }
  EXPECT_EQ(large.bytes(), small.bytes());
}

TEST(Summary, AnswersInWholeMinutesAndForgetsThoseThatAreTooOld) {
  Summary summary{kKeep};
  for (std::int64_t s = 0; s < 1'200; ++s) summary.add(outage_at(s));
  EXPECT_EQ(ReadSummary{summary}.seconds.front(), 240);
  const ReadSummary part{summary, 610, 670};
  EXPECT_EQ(part.seconds.front(), 600);
  EXPECT_EQ(part.seconds.back(), 719);
}

TEST(Summary, StaysWithinItsMemoryAndKeepsTheNewest) {
  constexpr std::size_t kBytesMax = 32'000;
  Summary summary{kKeep, kBytesMax};
  for (std::int64_t s = 0; s < 600; ++s) summary.add(outage_at(s));
  EXPECT_LE(summary.bytes(), kBytesMax);
  EXPECT_EQ(ReadSummary{summary}.seconds.back(), 599);
}

TEST(Summary, HasEachFieldOfTheSnapshotThatIsNotLeftOutOnPurpose) {
  const std::set<std::string> left_out{"alerts",        "clients", "clients_balanced",
                                       "delayed_stops", "healing", "ledger",
                                       "outage",        "outlook", "reservations"};
  const auto whole = snapshot_at(0, 0);
  Summary summary{kKeep};
  summary.add(whole);
  Replay replay;
  each_line(summary.read(from_ms(0), from_ms(1'000)),
            [&](std::string_view line) { ASSERT_TRUE(replay.feed(line)); });
  for (const auto& field : whole.items()) {
    EXPECT_NE(replay.snapshot().contains(field.key()), left_out.contains(field.key()))
        << "If a chart shows " << field.key()
        << ", add it to Summary::entry_of in common/recording/summary.cpp. Otherwise list it here.";
  }
}

}  // namespace
}  // namespace faultline::recording
