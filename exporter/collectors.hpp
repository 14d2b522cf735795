#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/poll/poller.hpp"
#include "exporter/cadences.hpp"
#include "exporter/sources/containers.hpp"
#include "exporter/sources/drains.hpp"
#include "exporter/sources/kv_tier.hpp"
#include "exporter/sources/lease_watch.hpp"
#include "exporter/sources/node_pages.hpp"
#include "exporter/sql/system_cluster.hpp"
#include "exporter/watched_cluster.hpp"

namespace faultline::exporter {

// Statements that answer from memory. A read has room for many, and for one slow login.
inline constexpr milliseconds kQuickAttempt{500};
inline constexpr milliseconds kQuickStatement{1500};
inline constexpr milliseconds kLeaseStatement =
    sources::LeaseholderDesk::kBudget - milliseconds{300};
inline constexpr milliseconds kPatientStatement = kPlacement.budget - milliseconds{500};

/// What the collectors of one cluster share.
struct CollectorLinks {
  const Shared& shared;
  const ObserverClock& clock;                 ///< Dates the readings.
  poll::Wakeup& news;                         ///< Rung after each read.
  std::string logs;                           ///< Begins the names of the loggers.
  std::function<bool()> is_unwatched;         ///< Whether the cluster is calm and unobserved.
  std::function<std::size_t()> count_nodes;   ///< The size of the cluster, as far as it is known.
  std::vector<class AnyCollector*> all = {};  ///< Each adds itself.
};

class AnyCollector {
 public:
  virtual ~AnyCollector() = default;
  virtual void start() = 0;  ///< Does nothing when it is switched off.
  virtual void request_stop() = 0;
  /// Reads once on the caller's thread, if its own thread would have this name.
  virtual void step_if_named(std::string_view name) = 0;
  virtual poll::Pace& pace() = 0;
};

/// A source with its switch and the poller that reads it.
template <class Part>
class Collector final : public AnyCollector {
 public:
  /// `name` is that of the source; its flag has dashes instead of underscores. `is_possible`:
  /// whether the cluster's configuration allows it. `thread` tells two pollers of one collector
  /// apart.
  Collector(CollectorLinks& links, const std::string& name, poll::Source<Part>& source,
            poll::Cadence cadence, bool is_possible = true, const std::string& thread = {})
      : is_on_(is_possible && links.shared.collect.is_on(name)),
        name_(thread.empty() ? name : thread),
        poller_(
            name_, source, links.clock, cadence, [&news = links.news] { news.ring(); },
            make_logger(links.logs + "." + name), links.is_unwatched, links.count_nodes) {
    links.all.push_back(this);
    if (auto* transport = links.shared.transport)
      poller_.report_steps([=, this](SteadyTime began) { transport->read_ended(name_, began); });
  }

  void start() override {
    if (is_on_) poller_.start();
  }
  void request_stop() override { poller_.request_stop(); }
  void step_if_named(std::string_view name) override {
    if (name == name_) poller_.step();
  }
  poll::Pace& pace() override { return poller_; }
  [[nodiscard]] std::optional<poll::Reading<Part>> reading() const {
    return is_on_ ? std::optional{poller_.latest()} : std::nullopt;
  }

 private:
  const bool is_on_;
  const std::string name_;
  poll::Poller<Part> poller_;
};

/// Holds all sources of one cluster, each with its own session and thread, so that a hung database
/// does not delay the news of a stopped container. WatchedCluster owns and controls it. The members
/// are in the order in which they depend on each other: the threads end before what they use.
struct Collectors {
  const ClusterConfig& cluster;
  const Shared shared;
  sources::Roster& roster;
  poll::Wakeup& news;
  const std::string boot;  ///< Names this run in the probe's table.
  const std::string logs;

  const Clock& clock = shared.clock;
  ObserverClock observer_clock{clock};
  const CollectorConfig& collect = shared.collect;
  sources::Audience audience{clock.steady()};
  std::atomic<bool> is_calm{false};
  CollectorLinks links{shared,
                       observer_clock,
                       news,
                       logs,
                       [this] { return is_calm && !audience.is_there(clock.steady()); },
                       [this] { return roster.size(); }};
  poll::Wakeup stop{};  ///< Ends SQL statements and the long poll.
  sql::SystemCluster system_cluster{};
  sql::OpenConnections connections{clock};

  sql::SessionOptions options_with(milliseconds statement_timeout) {
    return {.login = cluster.login,
            .statement_timeout = statement_timeout,
            .settings = cluster.session_settings,
            .connections = &connections};
  }

  /// Returns a factory of read-only sessions for `source`. Set `is_for_outages` for a session that
  /// must stay open during an outage, when no new one can log in.
  sql::SessionFactory dial(const std::string& source, milliseconds statement_timeout,
                           sql::AnswerLimits limits, bool is_for_outages = false) {
    auto options = options_with(statement_timeout);
    options.limits = limits;
    options.is_replaced_by_owner = is_for_outages;
    auto sessions = system_cluster.sessions(options, shared.book, stop);
    return shared.transport != nullptr ? shared.transport->sessions(source, sessions) : sessions;
  }

  /// Sessions that may write. They go where clients go, also in a virtualised cluster.
  sql::AsyncFactory dial_async(milliseconds statement_timeout, const std::string& database = {}) {
    auto options = options_with(statement_timeout);
    options.users_database = database;
    options.read_only = false;
    options.limits = sql::kSmallAnswers;
    return [this, options](const std::string& address) {
      return std::make_unique<sql::PqxxSession>(address, options, shared.book, stop);
    };
  }

  /// Returns a session for table checks. It goes to the virtual cluster that listed the ranges.
  std::unique_ptr<sql::AsyncSession> dial_for_tables(const std::string& address) {
    auto options = options_with(sources::TableChecker::kTimeout);
    options.limits = sql::kSmallAnswers;
    if (system_cluster.is_needed()) options.settings.emplace_back(sql::SystemCluster::kSetting);
    return std::make_unique<sql::PqxxSession>(address, options, shared.book, stop);
  }

  sources::GatewaySession session(const std::string& owner, milliseconds statement,
                                  milliseconds attempt, bool is_witness = false) {
    const auto limits = is_witness ? sql::kSmallAnswers : sql::AnswerLimits{};
    return {owner, roster, dial(owner, statement, limits, is_witness), attempt, is_witness};
  }

  void leave_draining_nodes(const sources::ProcessPart& processes) {
    auto reading = gossip.reading();
    if (reading && !reading->health.ok) reading = witness.reading();
    const sources::GossipView none;
    const auto& view = reading && reading->health.ok ? *reading->part : none;
    auto drains = sources::find_drains(roster.members(), processes, view, cluster.sql);
    // These two replace their connections themselves, when they next read.
    if (drains.any && !drains.balancers.empty()) {
      gossip.pace().hurry();
      witness.pace().hurry();
    }
    connections.leave(std::move(drains));
  }

  sources::NodeHttp nodes{shared.book, cluster.login.http_trust(), clock,
                          &system_cluster.is_needed(), shared.transport};
  sources::StatusTables status_tables{
      roster,
      observer_clock,
      {collect.is_on("kv_status"), collect.is_examination, collect.watchers}};

  std::atomic<SteadyTime> hurried_at{};
  std::atomic<SteadyTime> next_gauges{};
  std::atomic<SteadyTime> scan_asked_at{};
  sources::MetricsSource metrics_source{roster, nodes,
                                        dial("metrics", kQuickStatement, sql::kSmallAnswers),
                                        observer_clock, links.is_unwatched};
  Collector<sources::MetricsPart> metrics{links, "metrics", metrics_source, kMetrics};

  sources::GatewaySession gossip_session = session("gossip", kQuickStatement, kQuickAttempt, true);
  sources::GossipSource gossip_source{gossip_session};
  Collector<sources::GossipView> gossip{links, "gossip", gossip_source, kGossip};

  sources::GatewaySession witness_session =
      session("witness", kQuickStatement, kQuickAttempt, true);
  sources::GossipSource witness_source{witness_session};
  Collector<sources::GossipView> witness{links,    "gossip", witness_source,
                                         kWitness, true,     "witness"};

  sources::ProcessSource process_source{
      roster, nodes, clock,
      [this](const sources::ProcessPart& part) { leave_draining_nodes(part); }, cluster.login};
  Collector<sources::ProcessPart> process{links, "process", process_source, kProcess};

  sources::GatewaySession placement_session =
      session("placement", sources::PlacementSource::kLongRead, kPlacement.budget);
  sources::PlacementSource placement_source{placement_session, status_tables, clock,
                                            collect.is_examination};
  sources::KvTier<sources::PlacementPart> placement_tier{placement_source, placement_session,
                                                         clock};
  Collector<sources::PlacementPart> placement{links, "placement", placement_tier, kPlacement};

  sources::GatewaySession zones_session =
      session("zones", sources::ZonesSource::kSlowRead, sources::kKvCheckBudget);
  sources::ZonesSource zones_source{zones_session, clock};
  sources::KvTier<sources::ZonesPart> zones_tier{zones_source, zones_session, clock};
  Collector<sources::ZonesPart> zones{links, "zones", zones_tier, kZones};

  net::HttpClient http_client{shared.book, stop.descriptor()};
  sources::ContainersSource containers_source{cluster.chaosd_address, cluster.chaosd_token,
                                              http_client, links.is_unwatched};
  Collector<ChaosView> containers{links, "containers", containers_source, kContainers,
                                  !cluster.chaosd_address.empty()};

  sources::AlertsSource alerts_source{
      {cluster.prometheus.value_or(net::HttpService{}), http_client},
      cluster.alert_matchers,
      cluster.evaluation_delay,
      observer_clock};
  Collector<sources::AlertsPart> alerts{links, "alerts", alerts_source, kAlerts,
                                        cluster.prometheus.has_value()};

  sources::GatewaySession log_session =
      session("cluster_log", kQuickStatement, sources::kKvCheckBudget);
  sources::ClusterLogSource log_source{log_session, clock};
  sources::KvTier<sources::ClusterLogPart> log_tier{log_source, log_session, clock};
  Collector<sources::ClusterLogPart> cluster_log{links, "cluster_log", log_tier, kClusterLog};

  sources::GatewaySession status_session =
      session("kv_status", kKvStatus.budget - milliseconds{500}, kKvStatus.budget);
  sources::KvStatusSource status_source{status_session, status_tables, roster, clock};
  sources::KvTier<sources::KvStatusPart> status_tier{status_source, status_session, clock};
  Collector<sources::KvStatusPart> kv_status{links, "kv_status", status_tier, kKvStatus};

  sources::Probe probe{{static_cast<double>(collect.probe_rate), collect.probe_timeout, boot,
                        cluster.collect_tables ? 1U : 0U},
                       {roster, dial_async(collect.probe_timeout * 7 / 8),
                        dial_async(kPatientStatement), clock, [this] { news.ring(); }},
                       make_logger(logs + ".probe")};

  sources::Counter counter{
      {roster, dial_async(sources::Counter::kStatementTimeout, sources::ProbeTable::kDatabase),
       dial_async(kPatientStatement), clock, [this] { return probe.has_table(); }}};

  sources::TableChecker tables{
      cluster.included_tables,
      {roster, observer_clock, [this](const auto& address) { return dial_for_tables(address); },
       [this] {
         const auto reading = placement.reading();
         return reading ? reading->part : nullptr;
       },
       [this] { return audience.is_there(clock.steady()); }, [this] { news.ring(); }},
      make_logger(logs + ".tables")};

  /// A node that is cut off accepts the statement, and lets it time out.
  sources::Roster lease_gateways{{}, {}};
  sources::GatewaySession lease_session{"leaseholders", lease_gateways,
                                        dial("leaseholders", kLeaseStatement, {}),
                                        sources::LeaseholderDesk::kBudget, false};
  sources::LeaseholderDesk lease_desk{
      [this](const sources::LeaseSubject& subject, Deadline deadline) {
        lease_gateways.set(roster.majority());
        return sources::read_leaseholders(lease_session, subject, deadline);
      },
      clock};
  sources::LeaseWatch lease_watch{lease_desk, clock};

  /// Returns copies of the latest readings, and never blocks. Any thread may call it.
  [[nodiscard]] observe::Readings readings() const {
    const auto machine = observer_clock.offset();
    auto of_alerts = alerts.reading();
    if (cluster.is_prometheus_optional && of_alerts && !of_alerts->part) of_alerts.reset();
    return {process.reading(),
            metrics.reading(),
            gossip.reading(),
            witness.reading(),
            placement.reading(),
            containers.reading(),
            cluster_log.reading(),
            kv_status.reading(),
            cluster.collect_probe ? std::optional{probe.latest(machine)} : std::nullopt,
            machine,
            std::move(of_alerts),
            cluster.collect_tables ? std::optional{tables.latest()} : std::nullopt,
            zones.reading()};
  }
};

}  // namespace faultline::exporter
