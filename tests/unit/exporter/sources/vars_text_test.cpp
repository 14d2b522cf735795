// Pages in the shapes that CockroachDB documents for v25.4 and v26.2.
#include "exporter/sources/vars_text.hpp"
#include "tests/unit/exporter/sources/parse_vars.hpp"

#include <array>
#include <cmath>
#include <cstdio>
#include <string>

#include <gmock/gmock.h>

namespace faultline::sources {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

const std::string kNodeIdLine = "node_id{advertise_addr=\"db4:1\",node_id=\"4\"} 4\n";

NodeVars vars_of_n4(const std::string& lines) {
  auto vars = parse_vars(lines + kNodeIdLine);
  EXPECT_TRUE(vars) << vars.error().message;
  return vars ? *vars : NodeVars{};
}

/// 61 buckets from 10 µs to 10 s, with exponents from a million on; `count` took `nanos`.
std::string latency_series(const std::string& labels, double nanos, int count) {
  const std::string before = "sql_service_latency_bucket{" + labels + ",le=\"";
  std::string lines;
  for (int i = 0; i < 60; ++i) {
    const double limit = 1e4 * std::pow(1e6, i / 59.0);
    std::array<char, 40> text{};
    std::snprintf(text.data(), text.size(), limit < 1e6 ? "%.11f" : "%.15e", limit);
    lines += before + text.data() + "\"} " + std::to_string(limit < nanos ? 0 : count) + "\n";
  }
  return lines + before + "+Inf\"} " + std::to_string(count) + "\n";
}

TEST(VarsOfToday, ATotalCountsAloneWhereverItsChildrenStand) {
  const std::string total = "sql_query_started_count{node_id=\"4\"} 2.5e+06\n";
  const std::string child =
      "sql_query_started_count{node_id=\"4\",database=\"shop\",application_name=\"cart\"} 700\n";
  EXPECT_EQ(vars_of_n4(total + child).statements, 2'500'000);
  EXPECT_EQ(vars_of_n4(child + total).statements, 2'500'000);
}

TEST(VarsOfToday, WithoutATotalTheChildrenAreAdded) {
  const auto vars = vars_of_n4(
      "sql_failure_count{node_id=\"4\",database=\"shop\",application_name=\"cart\"} 7\n"
      "sql_failure_count{node_id=\"4\",database=\"\",application_name=\"\"} 2\n");
  EXPECT_EQ(vars.statements_failed, 9);
}

TEST(VarsOfToday, EachStoreHasItsOwnTotal) {
  const auto vars = vars_of_n4(
      "replicas{store=\"4\",node_id=\"4\"} 30\n"
      "replicas{store=\"4\",node_id=\"4\",tenant_id=\"3\"} 12\n"
      "replicas{store=\"9\",node_id=\"4\",tenant_id=\"3\"} 5\n");
  EXPECT_EQ(vars.replicas, 35);
  EXPECT_THAT(vars.stores, ElementsAre(StoreId{4}, StoreId{9}));
}

TEST(VarsOfToday, TheNameOfAnApplicationIsTextWhateverItHolds) {
  const auto vars = vars_of_n4(
      R"(sql_failure_count{application_name="a\"} 900 ,store=\"7\",le=\"1\\",node_id="4"} 3)"
      "\n");
  EXPECT_EQ(vars.statements_failed, 3);
  EXPECT_THAT(vars.stores, testing::IsEmpty());
}

TEST(VarsOfToday, ClientsOfAllTenantsCountAndTheNodeIsTheSystems) {
  const auto vars = vars_of_n4(
      "sql_query_started_count{node_id=\"4\",tenant=\"system\"} 20\n"
      "sql_query_started_count{node_id=\"4\",tenant=\"system\",database=\"d\"} 20\n"
      "sql_query_started_count{node_id=\"4\",tenant=\"shop\",database=\"d\"} 300\n"
      "rpc_connection_healthy{node_id=\"4\",tenant=\"shop\"} 2\n"
      "rpc_connection_healthy{node_id=\"4\",tenant=\"system\"} 10\n"
      "ranges{store=\"4\",node_id=\"4\",tenant=\"system\"} 25\n");
  EXPECT_EQ(vars.statements, 320);
  EXPECT_EQ(vars.connections_good, 10);
  EXPECT_EQ(vars.ranges, 25);
}

TEST(VarsOfToday, ThePageOfAVirtualClusterAloneIsRefusedAsThat) {
  const auto vars = parse_vars("sql_failure_count{node_id=\"4\",tenant=\"shop\"} 3\n");
  ASSERT_FALSE(vars);
  EXPECT_THAT(vars.error().message, HasSubstr("virtual cluster"));
}

TEST(VarsOfToday, ConnectionsAreCountedWithOrWithoutTheirTotalAndPeersAreNamed) {
  for (const std::string protocol : {"", ",protocol=\"grpc\""}) {
    std::string children;
    // To itself, for gossip without an id, and to two peers.
    for (const auto& [peer, bad] : {std::pair{4, 1}, {0, 1}, {5, 0}, {6, 1}, {6, 1}, {6, 1}}) {
      children += "rpc_connection_unhealthy{node_id=\"4\",remote_node_id=\"" +
                  std::to_string(peer) + R"(",remote_addr="db:1",class="system")" + protocol +
                  "} " + std::to_string(bad) + "\n";
    }
    for (const std::string total : {"", "rpc_connection_unhealthy{node_id=\"4\"} 5\n"}) {
      const auto vars = vars_of_n4(total + children);
      EXPECT_EQ(vars.connections_bad, 5);
      EXPECT_THAT(vars.bad_by_peer, ElementsAre(Pair(NodeId{5}, 0), Pair(NodeId{6}, 3)));
    }
  }
}

TEST(VarsOfToday, LatenciesAreThoseOfTheTotalElseOfAllChildren) {
  const auto children = latency_series(R"(node_id="4",database="fast")", 2e6, 90) +
                        latency_series(R"(node_id="4",database="slow")", 3e9, 10);
  const auto without = vars_of_n4(children).latencies;
  // A bucket is 26 % wide, and a statement counts at its upper limit.
  EXPECT_NEAR(*without.quantile(0.9), 2.3, 0.4);
  EXPECT_NEAR(*without.quantile(0.91), 3400, 600);
  const auto with = vars_of_n4(latency_series(R"(node_id="4")", 5e7, 100) + children).latencies;
  EXPECT_NEAR(*with.quantile(0.01), 57, 10);
  EXPECT_NEAR(*with.quantile(1), 57, 10);
}

TEST(VarsInPieces, GiveTheSameWhereverTheyEnd) {
  const std::string page = "# TYPE ranges gauge\nranges{store=\"4\"} 31\n\n" + kNodeIdLine +
                           "rangekeybytes 7\nliveness_livenodes 3";
  for (std::size_t size = 1; size <= page.size(); ++size) {
    VarsReader reader;
    for (std::size_t at = 0; at < page.size(); at += size) reader.put(page.substr(at, size));
    const auto vars = reader.finish();
    ASSERT_TRUE(vars) << size;
    EXPECT_EQ(vars->ranges, 31) << size;
    EXPECT_EQ(vars->live_nodes, 3) << size;
    EXPECT_EQ(vars->advertise_address, "db4:1") << size;
  }
}

TEST(VarsInPieces, OnlyLinesThatAreNeededHaveALimit) {
  const auto read_with = [](const std::string& name) {
    VarsReader reader;
    reader.put(name + "{fingerprint=\"");
    for (int i = 0; i < 100; ++i) reader.put(std::string(1000, 'x'));
    reader.put("\"} 1\n" + kNodeIdLine);
    return reader.finish();
  };
  EXPECT_TRUE(read_with("sql_exec_latency_detail_count"));
  EXPECT_THAT(read_with("sql_failure_count").error().message, HasSubstr("over 65536 bytes"));
}

TEST(VarsInPieces, StoresWithoutEndAreRefused) {
  std::string page = kNodeIdLine;
  for (int i = 0; i < 5000; ++i) page += "ranges{store=\"" + std::to_string(i) + "\"} 1\n";
  EXPECT_EQ(parse_vars(page).error().code, ErrorCode::too_large);
}

TEST(WantedGauges, EachIsReadFromAPage) {
  for (const auto& gauge : kWantedGauges) {
    std::string name{gauge.name};
    std::ranges::replace(name, '.', '_');
    std::ranges::replace(name, '-', '_');
    for (const auto* rest : {" 1\n", "{store=\"1\"} 1\n"})
      EXPECT_EQ(parse_vars("node_id 1\n" + name + rest).value().*gauge.field, 1) << name << rest;
  }
}

}  // namespace
}  // namespace faultline::sources
