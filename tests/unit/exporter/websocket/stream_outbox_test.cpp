#include "exporter/websocket/outbox.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/unit/exporter/sources/placed.hpp"
#include "tests/unit/exporter/websocket/stream_samples.hpp"

namespace faultline::stream {
namespace {

/// A row of publications, each knowing the one before, as the hub makes them.
class Row {
 public:
  const Publication& next(const std::vector<ClusterEvent>& events = {}) {
    const Publication* before = all_.empty() ? nullptr : all_.back().get();
    const auto seq = static_cast<std::int64_t>(all_.size()) + 1;
    all_.push_back(std::make_unique<Publication>(share(sample_snapshot(seq, 8)), events, before));
    return *all_.back();
  }

 private:
  std::vector<std::unique_ptr<Publication>> all_;
};

/// Sends everything; the types of the frames in order.
std::vector<std::string> types_sent(Outbox& outbox) {
  std::vector<std::string> types;
  while (!outbox.empty()) {
    types.push_back(nlohmann::json::parse(*outbox.take()).value("type", "bare"));
  }
  return types;
}

using Types = std::vector<std::string>;

TEST(Outbox, AReaderThatKeepsUpIsSentDeltas) {
  Row row;
  Outbox outbox{Protocol::faultline_v1, 10};
  EXPECT_TRUE(outbox.offer(row.next()));
  EXPECT_EQ(types_sent(outbox), Types{"snapshot"});
  EXPECT_TRUE(outbox.offer(row.next({sample_event(1)})));
  EXPECT_EQ(types_sent(outbox), (Types{"event", "delta"}));
}

TEST(Outbox, WhoSkippedADeltaIsSentTheSnapshotWhole) {
  Row row;
  Outbox outbox{Protocol::faultline_v1, 10};
  EXPECT_TRUE(outbox.offer(row.next()));
  static_cast<void>(types_sent(outbox));
  EXPECT_TRUE(outbox.offer(row.next({sample_event(1)})));
  EXPECT_TRUE(outbox.offer(row.next({sample_event(2)})));
  EXPECT_EQ(types_sent(outbox), (Types{"event", "event", "snapshot"}));
  EXPECT_TRUE(outbox.offer(row.next()));
  EXPECT_EQ(types_sent(outbox), Types{"delta"}) << "and deltas again from there";
}

TEST(Outbox, WhoSkippedAChangeOfTheRangesIsSentAllOfThem) {
  RangesNews ranges{milliseconds{0}};
  const auto update = [&](std::int64_t total) {
    // So many that only their sums are sent.
    const auto part = test::with_ranges({}, {{{StoreId{1}}, 3'000 + total}});
    observe::ImpactBasis basis;
    basis.placement = std::make_shared<const sources::PlacementPart>(part);
    return ranges.update({std::make_shared<const observe::ImpactBasis>(basis), nullptr}, {"b", 1},
                         from_ms(0), SteadyTime{});
  };
  const auto whole_ones = [](Outbox& outbox) {
    std::vector<bool> list;
    while (!outbox.empty())
      list.push_back(outbox.take()->find(R"("whole":true)") != std::string::npos);
    return list;
  };
  EXPECT_TRUE(update(1));
  Outbox outbox{Protocol::faultline_v1, 10};
  outbox.offer_whole(ranges);
  EXPECT_EQ(whole_ones(outbox), std::vector{true});
  EXPECT_TRUE(update(2));
  outbox.offer_change(ranges);
  EXPECT_EQ(whole_ones(outbox), std::vector{false});
  EXPECT_TRUE(update(3));
  outbox.offer_change(ranges);
  EXPECT_TRUE(update(4));
  outbox.offer_change(ranges);
  EXPECT_EQ(whole_ones(outbox), std::vector{true});
}

TEST(Outbox, SnapshotsThatWaitBehindTheOneOnItsWayReplaceEachOther) {
  Row row;
  Outbox outbox{Protocol::bare, 10};
  EXPECT_TRUE(outbox.offer(row.next()));
  EXPECT_NE(outbox.take()->find("\"seq\":1"), std::string::npos);
  EXPECT_TRUE(outbox.offer(row.next()));
  EXPECT_TRUE(outbox.offer(row.next()));
  EXPECT_NE(outbox.take()->find("\"seq\":3"), std::string::npos);
  EXPECT_TRUE(outbox.empty());
}

TEST(Outbox, EventsAreNeverReplacedAndTooManyOfThemEndTheClient) {
  Row row;
  Outbox outbox{Protocol::faultline_v1, 3};
  EXPECT_TRUE(outbox.offer(row.next({sample_event(1), sample_event(2), sample_event(3)})));
  EXPECT_FALSE(outbox.offer(row.next({sample_event(4)})));
}

TEST(Outbox, ABareReaderIsSentNoEvents) {
  Row row;
  Outbox outbox{Protocol::bare, 1};
  EXPECT_TRUE(outbox.offer(row.next({sample_event(1), sample_event(2)})));
  EXPECT_EQ(types_sent(outbox), Types{"bare"});
}

TEST(Outbox, AResyncWhileABroadcastGoesRoundBringsTheSnapshotOnceNotTwice) {
  Row row;
  Outbox outbox{Protocol::faultline_v1, 10};
  const Publication& publication = row.next();
  outbox.offer_whole(publication);
  EXPECT_TRUE(outbox.offer(publication));
  EXPECT_EQ(types_sent(outbox), Types{"snapshot"});
}

TEST(Publication, EachFrameIsEncodedOnceHoweverOftenItIsAskedFor) {
  Row row;
  static_cast<void>(row.next());
  const Publication& publication = row.next();
  EXPECT_EQ(publication.whole().get(), publication.whole().get());
  EXPECT_EQ(publication.bare().get(), publication.bare().get());
  EXPECT_EQ(publication.delta().get(), publication.delta().get());
}

TEST(Publication, ADeltaThatSavesLessThanHalfIsNotMade) {
  const Publication before{share(sample_snapshot(1, 2)), {}, nullptr};
  const Publication after{share(sample_snapshot(2, 40)), {}, &before};
  EXPECT_EQ(before.delta(), nullptr);
  EXPECT_EQ(after.delta(), nullptr);
}

}  // namespace
}  // namespace faultline::stream
