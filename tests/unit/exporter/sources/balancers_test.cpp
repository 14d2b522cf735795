#include "exporter/sources/drains.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/safety/asked_cluster.hpp"

namespace faultline::observe {
namespace {

using namespace std::chrono_literals;

TEST(AdvertisedBalancers, NodesThatShareOneAreReliedOnWhileTheyLive) {
  test::AskedCluster cluster;
  cluster.bend_gossip([started = as_cluster(cluster.toy.now) - 1h](sources::GossipView& view) {
    for (auto& row : view.rows) {
      row.sql_address = "balancer:26257";
      row.started_at = started + row.id.value * 1s;
    }
  });
  cluster.watch(2s);
  EXPECT_EQ(cluster.ask({NodeId{3}}).answer, YesNo::yes);
  cluster.toy.set(2, test::ToyCluster::State::killed);
  EXPECT_NE(cluster.ask({NodeId{3}}).answer, YesNo::yes);
}

TEST(AdvertisedBalancers, AnAddressThatPassesFromOneNodeToTheNextIsNone) {
  sources::GossipView view;
  for (const int id : {1, 2}) {
    auto& row = view.rows.emplace_back();
    row.id = NodeId{id};
    row.address = "10.0.0." + std::to_string(id) + ":26357";
    row.sql_address = "db:26257";
    row.started_at = as_cluster(from_ms(0)) + id * 1h;
    row.expires_at = *row.started_at + 1h + 9s;
  }
  EXPECT_THAT(sources::advertised_balancers(view), testing::IsEmpty());
  view.rows[0].expires_at += 3s;
  EXPECT_THAT(sources::advertised_balancers(view), testing::ElementsAre("db:26257"));
}

}  // namespace
}  // namespace faultline::observe
