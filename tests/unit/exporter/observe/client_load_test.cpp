#include "exporter/observe/client_load.hpp"

#include <gmock/gmock.h>

#include "exporter/sources/vars_text.hpp"
#include "tests/unit/exporter/good_reading.hpp"
#include "tests/unit/exporter/sources/parse_vars.hpp"

namespace faultline::observe {
namespace {

using sources::Latencies;
using sources::StatementCounts;
using std::chrono::seconds;
using testing::HasSubstr;

TEST(Latencies, QuantilesAreThoseOfAllStatementsTogetherWithinFivePercent) {
  Latencies fast;
  Latencies slow;
  for (int i = 0; i < 98; ++i) fast.add(2.0);
  for (int i = 0; i < 2; ++i) slow.add(500.0);
  EXPECT_NEAR(*fast.quantile(0.99), 2.0, 0.1);
  fast += slow;
  EXPECT_NEAR(*fast.quantile(0.5), 2.0, 0.1);
  EXPECT_NEAR(*fast.quantile(0.99), 500.0, 25.0);
  EXPECT_EQ(Latencies{}.quantile(0.5), std::nullopt);
}

TEST(Latencies, ExtremeDurationsAreCountedInTheFirstAndTheLastBucket) {
  Latencies latencies;
  latencies.add(0);
  EXPECT_LT(*latencies.quantile(1), 0.11);
  latencies.add(1e12);
  EXPECT_GT(*latencies.quantile(1), 300'000.0);
}

TEST(Latencies, ReachAsFarAsTheBucketsOfCurrentReleases) {
  for (const double ms : {30'000.0, 300'000.0}) {
    Latencies latencies;
    latencies.add(ms);
    EXPECT_NEAR(latencies.quantile(1).value(), ms, ms / 20);
  }
}

/// Metrics of nodes as they are read one after the other.
struct Traffic : testing::Test {
  void read(std::map<std::int64_t, std::int64_t> statements, std::int64_t failed = 0) {
    sources::MetricsPart part;
    for (const auto& [id, count] : statements) {
      sources::NodeVars vars;
      vars.node_id = NodeId{id};
      vars.statements = count;
      vars.statements_failed = failed;
      vars.latencies.add(static_cast<double>(id), count);
      part.pages.push_back({"", vars, "", test::observed(now)});
    }
    readings.metrics = poll::Reading<sources::MetricsPart>{
        std::make_shared<const sources::MetricsPart>(part), {}, 1};
    memory = measure_load(readings, memory, test::observed(now));
  }
  ClientLoad node(std::int64_t id) {
    ClusterSnapshot snapshot;
    snapshot.nodes.resize(1);
    snapshot.nodes[0].id = NodeId{id};
    return with_load(snapshot, memory, nullptr, test::observed(now)).nodes[0].traffic;
  }
  Readings readings;
  LoadMemory memory;
  WallTime now = from_ms(1'000'000);
};

TEST_F(Traffic, IsTheDifferenceOfTwoReadings) {
  read({{1, 100}, {2, 50}});
  EXPECT_FALSE(memory.traffic.all.valid);
  EXPECT_THAT(node(1).reason, HasSubstr("only once"));
  now += seconds{10};
  read({{1, 200}, {2, 80}}, 5);
  EXPECT_DOUBLE_EQ(*node(1).rate, 10);
  EXPECT_DOUBLE_EQ(*node(1).errors, 0.5);
  EXPECT_NEAR(*node(2).p99_ms, 2, 0.1);
  EXPECT_DOUBLE_EQ(*memory.traffic.all.rate, 13);
  EXPECT_DOUBLE_EQ(*memory.traffic.all.errors, 1);
  EXPECT_NEAR(*memory.traffic.all.p50_ms, 1, 0.05);
  EXPECT_NEAR(*memory.traffic.all.p99_ms, 2, 0.1);
  EXPECT_EQ(memory.traffic.all.period, seconds{10});
}

TEST_F(Traffic, OfANodeThatRestartedIsUnknownUntilItWasReadTwice) {
  read({{1, 100}, {2, 100}});
  now += seconds{10};
  read({{1, 200}, {2, 3}});
  EXPECT_FALSE(node(2).valid);
  EXPECT_EQ(node(2).rate, std::nullopt);
  EXPECT_DOUBLE_EQ(*memory.traffic.all.rate, 10);
  now += seconds{10};
  read({{1, 300}, {2, 23}});
  EXPECT_DOUBLE_EQ(*node(2).rate, 2);
}

TEST_F(Traffic, OfANodeThatDoesNotGiveItsMetricsIsUnknown) {
  read({{1, 100}, {2, 100}});
  now += seconds{10};
  read({{1, 200}});
  EXPECT_FALSE(node(2).valid);
  EXPECT_THAT(node(2).reason, HasSubstr("no measurements of this node"));
}

TEST_F(Traffic, ExpiresWithItsReading) {
  read({{1, 100}});
  now += seconds{10};
  read({{1, 200}});
  now += kMetricsAgeMax + seconds{1};
  memory = measure_load(readings, memory, test::observed(now));
  EXPECT_FALSE(memory.traffic.all.valid);
  EXPECT_THAT(node(1).reason, HasSubstr("too old"));
}

TEST(BalancedClients, LeaveOutANodeUntilItHasBeenReadyForThreeSeconds) {
  const auto per_second = [](double rate, double errors) {
    return ClientLoad{true, "", {}, {}, rate, errors, {}, {}};
  };
  LoadMemory load;
  load.clients.nodes = {{NodeId{1}, per_second(4, 0)}, {NodeId{2}, per_second(4, 4)}};
  load.clients.all = per_second(8, 4);
  std::optional<ClusterSnapshot> last;
  const auto errors_at = [&](std::int64_t second, ProcessState n1, ProcessState n2) {
    ClusterSnapshot snapshot;
    snapshot.at = from_ms(1'000'000) + seconds{second};
    for (const auto state : {n1, n2}) {
      auto& node = snapshot.nodes.emplace_back();
      node.id = NodeId{std::ssize(snapshot.nodes)};
      node.process.state = state;
    }
    last = with_load(snapshot, load, last ? &*last : nullptr, test::observed(snapshot.at));
    return last->clients_balanced.errors;
  };
  constexpr auto kUp = ProcessState::reachable;
  constexpr auto kDown = ProcessState::unreachable;
  EXPECT_EQ(errors_at(0, kUp, kDown), 0);
  EXPECT_EQ(errors_at(1, kUp, kUp), 0) << "its figures are of the time before";
  EXPECT_EQ(errors_at(3, kUp, kUp), 0);
  EXPECT_EQ(errors_at(4, kUp, kUp), 4);
  EXPECT_EQ(errors_at(5, kDown, kDown), 4) << "clients have nowhere else to go";
}

TEST_F(Traffic, OfANodeWhoseTurnItWasNotStaysAsItWas) {
  read({{1, 100}, {2, 50}});
  now += seconds{10};
  read({{1, 200}, {2, 80}});
  auto part = *readings.metrics->part;
  part.pages[0].read_at = test::observed(now += seconds{10});
  part.pages[0].vars->statements = 400;
  readings.metrics->part = std::make_shared<const sources::MetricsPart>(part);
  memory = measure_load(readings, memory, test::observed(now));
  EXPECT_DOUBLE_EQ(*node(1).rate, 20);
  EXPECT_EQ(node(2).rate, 3);
  EXPECT_EQ(node(2).at, now - seconds{10});
  EXPECT_EQ(memory.traffic.all.rate, 23);
  EXPECT_NEAR(memory.traffic.all.p99_ms.value_or(0), 2, 0.1);
}

TEST(VarsText, TheHistogramOfStatementsIsReadFromCumulativeBucketsOfEachTenant) {
  const auto vars = sources::parse_vars(
      "node_id{advertise_addr=\"n1:1\"} 1\n"
      "sql_query_started_count{node_id=\"1\"} 12\n"
      "sql_query_started_count_internal{node_id=\"1\"} 900\n"
      "sql_failure_count{node_id=\"1\"} 2\n"
      "sql_service_latency_bucket{node_id=\"1\",le=\"1e+06\"} 4\n"
      "sql_service_latency_bucket{node_id=\"1\",le=\"1e+07\"} 4\n"
      "sql_service_latency_bucket{node_id=\"1\",le=\"+Inf\"} 5\n"
      "sql_service_latency_bucket{tenant=\"b\",le=\"1e+06\"} 5\n"
      "sql_service_latency_bucket{tenant=\"b\",le=\"+Inf\"} 5\n"
      "sql_service_latency_internal_bucket{le=\"1e+08\"} 900\n");
  ASSERT_TRUE(vars);
  EXPECT_EQ(vars->statements, 12);
  EXPECT_EQ(vars->statements_failed, 2);
  EXPECT_NEAR(*vars->latencies.quantile(0.9), 1, 0.05);
  EXPECT_GT(*vars->latencies.quantile(1), 10'000) << "over the last limit";
}

}  // namespace
}  // namespace faultline::observe
