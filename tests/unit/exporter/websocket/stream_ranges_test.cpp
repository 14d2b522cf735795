#include <chrono>
#include <set>
#include <thread>

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "exporter/http/stream_server.hpp"
#include "tests/unit/exporter/good_reading.hpp"
#include "tests/unit/exporter/http/fake_cluster.hpp"
#include "tests/unit/exporter/websocket/stream_peer.hpp"
#include "tests/unit/exporter/websocket/stream_samples.hpp"

namespace faultline::stream {
namespace {

using nlohmann::json;

/// One range of three voters, on nodes of which some are up.
std::shared_ptr<const observe::ImpactBasis> one_range(std::set<std::int64_t> up) {
  static const auto placement = std::make_shared<const sources::PlacementPart>(
      sources::parse_placement({{"7", "1,2,3", "/Table/106"}}).value());
  observe::ImpactBasis basis;
  basis.liveness_known = basis.placement_on = true;
  basis.placement = placement;
  basis.placement_read_at = test::observed(SystemClock{}.wall());
  for (std::int64_t id = 1; id <= 3; ++id) {
    basis.nodes.push_back(
        {NodeId{id}, up.contains(id) ? observe::NodeState::up : observe::NodeState::down});
    basis.stores[StoreId{id}] = NodeId{id};
  }
  return std::make_shared<const observe::ImpactBasis>(std::move(basis));
}

TEST(StreamRanges, GoToThoseWhoSubscribedAndLeasesAreReadWhileSomeoneAsks) {
  FakeCluster cluster;
  cluster.leases = std::make_shared<const sources::RangeLeases>(
      sources::RangeLeases{{{7, StoreId{1}}}, from_ms(5)});
  const auto& reads = cluster.lease_reads;
  StreamOptions options;
  options.listen_addresses = {"127.0.0.1:0"};
  options.ranges_every = milliseconds{0};
  auto& board = cluster.board();
  board.set_basis(one_range({1, 2, 3}));
  const auto server = StreamServer::create(
      options, {cluster}, [](const Collect&) { return std::string{}; }, make_logger("test"));
  ASSERT_TRUE(server);
  board.publish(share(sample_snapshot(1)), {});
  Peer peer{(*server)->port()};
  EXPECT_EQ(peer.upgrade("Sec-WebSocket-Protocol: faultline.v1\r\n").status, 101);
  static_cast<void>(peer.read_frame("snapshot"));
  EXPECT_EQ(reads, 0);
  const auto page = json::parse(Peer{(*server)->port()}.get("/api/v1/ranges").body);
  EXPECT_EQ(page.at("ranges")[0].at("state"), "healthy");
  EXPECT_EQ(page.at("ranges")[0].at("leaseholder"), 1);
  EXPECT_EQ(reads, 1);

  peer.say(R"({"type":"subscribe","ranges":true})");
  const auto whole = json::parse(peer.read_frame("ranges"));
  EXPECT_TRUE(whole.at("whole"));
  EXPECT_EQ(whole.at("ranges"), page);

  // Following a range does not send all of them again.
  peer.say(R"({"type":"subscribe","ranges":true,"follow":7})");
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{30};
  while (cluster.followed != 7 && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(milliseconds{10});
  }
  EXPECT_EQ(cluster.followed, 7);

  board.set_basis(one_range({1}));
  board.publish(share(sample_snapshot(2)), {});
  const auto change = json::parse(peer.read_frame("ranges"));
  EXPECT_FALSE(change.at("whole"));
  EXPECT_EQ(change.at("ranges").at("ranges")[0].at("state"), "unavailable");
  EXPECT_EQ(change.at("ranges").at("tables")[0].at("unavailable"), 1);
  EXPECT_GT(reads, 0);
}

}  // namespace
}  // namespace faultline::stream
