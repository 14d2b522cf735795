#include "exporter/sources/drains.hpp"

#include <array>

#include <gmock/gmock.h>

#include <poll.h>
#include <sys/socket.h>

namespace faultline::sources {
namespace {

using sql::OpenConnections;

/// One connection, with the server's end of it.
struct Draining : testing::Test, Clock {
  [[nodiscard]] WallTime wall() const override { return {}; }
  [[nodiscard]] SteadyTime steady() const override { return now; }

  void open(const std::string& address, bool is_replaced_by_owner = false) {
    std::array<int, 2> ends{};
    ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
    ours = Descriptor{ends[0]};
    servers = Descriptor{ends[1]};
    entry.emplace(all, OpenConnections::Connection{address, ends[0], {}, is_replaced_by_owner});
    entry->set_in_use(false);
  }

  /// `status` and `body` are n1's answer to the readiness check; 0: it cannot be reached.
  bool is_closed_after(milliseconds time, int status, const std::string& body = "") {
    now += time;
    const Member node{NodeId{1}, "n1:1", "n1:2"};
    net::HttpResponse response;
    response.status = status;
    response.body = body;
    GossipView gossip;
    auto& row = gossip.rows.emplace_back();
    row.id = NodeId{1};
    row.sql_address = node.sql;
    row.expires_at = as_cluster(from_ms(1));
    const auto probe =
        judge_process(node, status == 0 ? HttpAnswer{} : HttpAnswer{response}, {}, 0);
    all.leave(find_drains({node, {{}, "lb:1", {}}}, {{probe}}, gossip, {"lb:1"}));
    pollfd end{servers.get(), POLLIN, 0};
    return ::poll(&end, 1, 0) > 0;
  }

  const std::string drains = R"({"error": "node is shutting down"})";
  SteadyTime now;
  OpenConnections all{*this};
  Descriptor ours;
  Descriptor servers;
  std::optional<OpenConnections::Entry> entry;
};

TEST_F(Draining, ANodeIsLeftWhenItDrainsAndNotWhenItHasLostQuorum) {
  open("n1:1");
  EXPECT_FALSE(is_closed_after(std::chrono::hours{1}, 503, R"({"error": "node is not healthy"})"));
  EXPECT_FALSE(is_closed_after({}, 0));
  EXPECT_TRUE(is_closed_after({}, 503, drains));
}

TEST_F(Draining, AStatementMayEndUnlessItTakesLong) {
  open("n1:1");
  entry->set_in_use(true);
  EXPECT_FALSE(is_closed_after({}, 503, drains));
  EXPECT_TRUE(is_closed_after(OpenConnections::kGrace, 503, drains));
}

TEST_F(Draining, ALoadBalancerIsLeftWhenAnyNodeDrains) {
  open("lb:1");
  EXPECT_FALSE(is_closed_after(std::chrono::hours{1}, 200));
  EXPECT_TRUE(is_closed_after({}, 503, drains));
}

TEST_F(Draining, WhereADrainWouldNotBeSeenAConnectionHasALifetime) {
  open("lb:1");
  EXPECT_FALSE(is_closed_after(OpenConnections::kLifetime / 2, 0));
  EXPECT_TRUE(is_closed_after(OpenConnections::kLifetime / 2, 0));
}

TEST_F(Draining, ASessionForOutagesIsOnlyToldThatItHasExpired) {
  open("lb:1", true);
  EXPECT_FALSE(is_closed_after(OpenConnections::kLifetime, 0));
  EXPECT_TRUE(entry->is_expired());
}

}  // namespace
}  // namespace faultline::sources
