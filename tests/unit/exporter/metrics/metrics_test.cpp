#include "exporter/metrics/page.hpp"

#include <set>

#include <gmock/gmock.h>

#include "common/base/text.hpp"
#include "common/metrics/catalogue.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::metrics {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(Metrics, WithoutAPictureNothingIsUp) {
  const auto page = render_cluster(nullptr, {}, from_ms(0));
  EXPECT_THAT(page, HasSubstr("faultline_up 0\n"));
  EXPECT_THAT(page, Not(HasSubstr("faultline_verdict")));
}

/// The addresses that were given, and no name of a node: no login works.
const ClusterSnapshot& unnamed(test::ToyCluster& cluster, ProcessState second) {
  cluster.seeds = {{"a:1", "b:1"}, {}};
  sources::ProcessPart part;
  part.probes = {{"a:1", {}, ProcessState::unreachable, "refused", {}},
                 {"b:1", {}, second, {}, {}}};
  cluster.readings.process.emplace();
  cluster.readings.process->part = std::make_shared<const sources::ProcessPart>(part);
  cluster.readings.process->health.read_at = test::observed(cluster.now);
  cluster.readings.process->reads = 1;
  return cluster.assemble();
}

TEST(Metrics, UpSaysWhetherAnyProcessAnswersAlthoughNoNodeHasBeenNamed) {
  test::ToyCluster cluster{3, 65};
  EXPECT_THAT(render_cluster(&unnamed(cluster, ProcessState::reachable), {}, cluster.now),
              HasSubstr("faultline_up 1\n"));
  EXPECT_THAT(render_cluster(&unnamed(cluster, ProcessState::unresponsive), {}, cluster.now),
              HasSubstr("faultline_up 0\n"));
}

TEST(Metrics, OfATargetThereIsNothingAboutTheExporterAndOfTheExporterNothingOfACluster) {
  test::ToyCluster cluster{3, 65};
  const auto& snapshot = cluster.look();
  const auto target = render_cluster(&snapshot, {}, cluster.now);
  EXPECT_THAT(target, HasSubstr("faultline_up 1\n"));
  EXPECT_THAT(target, HasSubstr("faultline_events_total{"));
  EXPECT_THAT(target, Not(HasSubstr("process_cpu")));
  EXPECT_THAT(target, Not(HasSubstr("faultline_build_info")));
  EXPECT_THAT(target, Not(HasSubstr("faultline_stream_")));
  const auto exporter = render_exporter({});
  EXPECT_THAT(exporter, HasSubstr("faultline_build_info{"));
  EXPECT_THAT(exporter, HasSubstr("process_cpu_seconds_total"));
  EXPECT_THAT(exporter, Not(HasSubstr("faultline_up"))) << "no cluster is no outage";
  EXPECT_THAT(exporter, Not(HasSubstr("faultline_events_total")));
}

TEST(Metrics, UnknownIsAbsentAndNeverZero) {
  test::ToyCluster cluster{3, 65};
  const auto& snapshot = cluster.assemble();
  const auto page = render_cluster(&snapshot, {}, cluster.now);
  EXPECT_THAT(page, Not(HasSubstr("faultline_ranges ")));
  EXPECT_THAT(page, Not(HasSubstr("faultline_ranges_without_quorum ")));
  EXPECT_THAT(page, Not(HasSubstr("faultline_ranges_unavailable{")));
  EXPECT_THAT(page, HasSubstr("faultline_ranges_unavailable_valid{opinion=\"computed\"} 0\n"));
  EXPECT_THAT(page, HasSubstr("faultline_verdict{state=\"unknown\"} 1\n"));
}

TEST(Metrics, AnInvalidOpinionHasNoNumber) {
  test::ToyCluster cluster{3, 65};
  cluster.look();
  cluster.set(2, test::ToyCluster::State::killed);
  cluster.set(3, test::ToyCluster::State::killed);
  const auto& snapshot = cluster.look();
  const auto page = render_cluster(&snapshot, {}, cluster.now);
  EXPECT_THAT(page, HasSubstr("faultline_ranges_without_quorum 65\n"));
  EXPECT_THAT(page, HasSubstr("faultline_ranges_unavailable{opinion=\"computed\"} 65\n"));
  EXPECT_THAT(page, Not(HasSubstr("faultline_ranges_unavailable{opinion=\"native\"}")));
  EXPECT_THAT(page, HasSubstr("faultline_verdict{state=\"unavailable\"} 1\n"));
  EXPECT_THAT(page, HasSubstr("faultline_node_process{node_id=\"2\",state=\"unreachable\"} 1\n"));
}

TEST(Metrics, HostileLabelValuesStayInTheirLabel) {
  test::ToyCluster cluster{1, 1, 1};
  auto snapshot = cluster.look();
  snapshot.nodes[0].locality = "a=\"b\\c\"\nfaultline_up 9";
  const auto page = render_cluster(&snapshot, {}, cluster.now);
  EXPECT_THAT(page, HasSubstr("locality=\"a=\\\"b\\\\c\\\"\\nfaultline_up 9\""));
  EXPECT_THAT(page, Not(HasSubstr("\nfaultline_up 9")));
}

TEST(Metrics, OnlyWhatTheWantedCollectorsGave) {
  test::ToyCluster cluster{3, 65};
  const auto& snapshot = cluster.look();
  const auto page = render_cluster(&snapshot, {}, cluster.now, {"gossip"});
  EXPECT_THAT(page, HasSubstr("faultline_node_liveness{"));
  EXPECT_THAT(page, HasSubstr("faultline_scrape_collector_success{collector=\"gossip\"}"));
  EXPECT_THAT(page, HasSubstr("faultline_verdict{"));
  EXPECT_THAT(page, HasSubstr("faultline_up 1\n"));
  EXPECT_THAT(page, Not(HasSubstr("faultline_node_process")));
  EXPECT_THAT(page, Not(HasSubstr("collector=\"process\"")));
}

TEST(Metrics, EveryCollectorKeepsWhatIsFromSeveralAndWhatIsItsOwn) {
  test::ToyCluster cluster{3, 65};
  const auto& snapshot = cluster.watch(std::chrono::seconds{11});
  for (const std::string collector : {"process", "metrics", "gossip", "placement"}) {
    const auto page = render_cluster(&snapshot, {}, cluster.now, {collector});
    for (const auto* name : {"faultline_up", "faultline_node_peers_lost", "faultline_node_replicas",
                             "faultline_node_leaseholders", "faultline_node_stores_missing"}) {
      EXPECT_THAT(page, HasSubstr("\n" + std::string{name})) << collector;
    }
    for (const auto& metric : kCatalogue) {
      const bool others = !metric.collector.empty() && metric.collector != collector;
      const auto type = "# TYPE " + std::string{metric.name} + " ";
      if (others) EXPECT_THAT(page, Not(HasSubstr(type))) << collector;
    }
  }
}

TEST(Catalogue, EveryCollectorThatAMetricNamesExists) {
  const std::set<std::string_view> collectors{"process",     "metrics",    "gossip",
                                              "placement",   "containers", "kv_status",
                                              "cluster_log", "probe",      "tables"};
  for (const auto& metric : kCatalogue) {
    EXPECT_TRUE(metric.collector.empty() || collectors.contains(metric.collector)) << metric.name;
  }
}

TEST(Metrics, ANodeThatIsGoneTakesItsSeriesWithIt) {
  test::ToyCluster cluster{3, 65};
  auto snapshot = cluster.look();
  EXPECT_THAT(render_cluster(&snapshot, {}, cluster.now), HasSubstr("node_id=\"3\""));
  snapshot.nodes.pop_back();
  EXPECT_THAT(render_cluster(&snapshot, {}, cluster.now), Not(HasSubstr("node_id=\"3\"")));
}

TEST(Metrics, WhatIsKeptOfTheLastScrapeNeverChangesTheNext) {
  test::ToyCluster cluster{3, 65};
  auto snapshot = cluster.look();
  auto now = cluster.now;
  LastScrape last;
  std::set<std::string> seen;
  const auto scrape = [&](const std::vector<std::string>& collect = {}) {
    const auto fresh = render_cluster(&snapshot, {}, now, collect);
    EXPECT_TRUE(seen.insert(fresh).second) << "this step has changed nothing";
    for (int i = 0; i < 2; ++i)
      EXPECT_EQ(render_cluster(&snapshot, {}, now, collect, {}, &last), fresh);
  };
  scrape();
  now += milliseconds{1};
  scrape();
  snapshot.nodes[0].locality = "region=\"far\"";
  scrape();
  snapshot.nodes[1].process.state = ProcessState::unresponsive;
  scrape();
  snapshot.nodes[0].probe.read_at = now;
  scrape();
  snapshot.nodes[0].probe.operations[1].buckets[2] += 1;
  scrape();
  snapshot.nodes[0].probe.operations[1].seconds_sum += 0.5;
  scrape();
  scrape({"gossip"});
  snapshot.nodes[0].version = "not UTF-8: \xff";
  scrape();
  snapshot.nodes.pop_back();
  scrape();
  snapshot.nodes.clear();
  scrape();
}

TEST(Metrics, AFaultPastItsDeadlineIsOverdueAndNotActive) {
  test::ToyCluster cluster{1, 1, 1};
  auto snapshot = cluster.look();
  FaultView fault;
  fault.state = FaultState::active;
  fault.target = "crdb-1";
  snapshot.faults = {fault};
  const auto within = render_cluster(&snapshot, {}, cluster.now);
  EXPECT_THAT(within, HasSubstr("faultline_fault_active{"));
  EXPECT_THAT(within, Not(HasSubstr("faultline_fault_overdue{")));
  snapshot.faults[0].overdue = true;
  const auto past = render_cluster(&snapshot, {}, cluster.now);
  EXPECT_THAT(past, Not(HasSubstr("faultline_fault_active{")));
  EXPECT_THAT(past, HasSubstr("faultline_fault_overdue{"));
}

TEST(Metrics, OneSeriesPerFaultEvenWhenItsTargetHadTwo) {
  test::ToyCluster cluster{1, 1, 1};
  auto snapshot = cluster.look();
  FaultView fault;
  fault.state = FaultState::active;
  fault.target = "crdb-1";
  fault.overdue = true;
  snapshot.faults = {fault, fault};
  const auto page = render_cluster(&snapshot, {}, cluster.now);
  EXPECT_THAT(page, HasSubstr("faultline_fault_overdue{"));
  std::set<std::string_view> series;
  for (const auto line : split(page, '\n')) {
    if (line.starts_with('#')) continue;
    EXPECT_TRUE(series.insert(line.substr(0, line.rfind(' '))).second) << line;
  }
}

TEST(Catalogue, HelpIsOneLineAndNamesAreUnique) {
  std::set<std::string_view> names;
  for (const auto& metric : kCatalogue) {
    EXPECT_TRUE(names.insert(metric.name).second) << metric.name;
    EXPECT_EQ(metric.help.find_first_of("\n\\"), std::string_view::npos) << metric.name;
    EXPECT_EQ(metric.kind == Kind::counter, metric.name.ends_with("_total")) << metric.name;
  }
}

TEST(SelfStatsTest, TheKernelTellsAboutUs) {
  const auto stats = read_process_stats();
  EXPECT_GT(stats.resident_bytes, 1e6);
  EXPECT_GT(stats.virtual_bytes, stats.resident_bytes);
  EXPECT_GE(stats.open_fds, 3);
  EXPECT_GT(stats.max_fds, stats.open_fds);
  EXPECT_GT(stats.start_time_seconds, 1.6e9);
}

}  // namespace
}  // namespace faultline::metrics
