#include "exporter/collectors.hpp"

#include <algorithm>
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
#include "exporter/sources/node_pages.hpp"
#include "exporter/sql/system_cluster.hpp"

namespace faultline::exporter {

namespace {

// Statements that answer from memory. A read has room for many, and for one slow login.
constexpr milliseconds kQuickAttempt{500};
constexpr milliseconds kQuickStatement{1500};
constexpr milliseconds kLeaseStatement = sources::LeaseholderDesk::kBudget - milliseconds{300};
constexpr milliseconds kPatientStatement = kPlacement.budget - milliseconds{500};

}  // namespace

/// What the collectors of one cluster share.
struct CollectorLinks {
  const CollectorConfig& config;
  const Clock& clock;
  poll::Wakeup& news;                    ///< Rung after each read.
  std::string logs;                      ///< Begins the names of the loggers.
  std::function<bool()> is_unwatched;    ///< Nothing happens, and nobody watches.
  std::vector<class AnyCollector*> all;  ///< Each adds itself.
  sources::Transport* transport = nullptr;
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
      : is_on_(is_possible && links.config.is_on(name)),
        name_(thread.empty() ? name : thread),
        poller_(
            name_, source, links.clock, cadence, [&news = links.news] { news.ring(); },
            make_logger(links.logs + "." + name), links.is_unwatched) {
    links.all.push_back(this);
    if (auto* transport = links.transport)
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

/// In the order in which they depend on each other. The threads end before what they use.
struct Collectors::Impl {
  const ClusterConfig& cluster;
  const CollectorConfig& collect;
  Links links;
  const std::string boot;
  const std::string logs;
  sources::Audience audience{links.clock.steady()};
  std::atomic<bool> is_calm{false};
  CollectorLinks shared{collect,
                        links.clock,
                        links.news,
                        logs,
                        [this] { return is_calm && !audience.is_there(links.clock.steady()); },
                        {},
                        links.transport};
  poll::Wakeup stop{};  ///< Ends SQL statements and the long poll.
  sql::SystemCluster system_cluster{};
  sql::OpenConnections connections{links.clock};

  sql::SessionOptions options_with(milliseconds statement_timeout) {
    return {.login = cluster.login,
            .statement_timeout = statement_timeout,
            .settings = cluster.session_settings,
            .connections = &connections};
  }

  /// `is_for_outages`: the session must still be there when nobody can log in.
  sql::SessionFactory dial(const std::string& source, milliseconds statement_timeout,
                           sql::AnswerLimits limits, bool is_for_outages = false) {
    auto options = options_with(statement_timeout);
    options.limits = limits;
    options.is_replaced_by_owner = is_for_outages;
    auto sessions = system_cluster.sessions(options, links.book, stop);
    return links.transport != nullptr ? links.transport->sessions(source, sessions) : sessions;
  }

  /// Sessions that may write. They go where clients go, also in a virtualised cluster.
  sql::AsyncFactory dial_async(milliseconds statement_timeout) {
    auto options = options_with(statement_timeout);
    options.read_only = false;
    options.limits = sql::kSmallAnswers;
    return [this, options](const std::string& address) {
      return std::make_unique<sql::PqxxSession>(address, options, links.book, stop);
    };
  }

  sources::GatewaySession session(const std::string& owner, milliseconds statement,
                                  milliseconds attempt, bool is_witness = false) {
    const auto limits = is_witness ? sql::kSmallAnswers : sql::AnswerLimits{};
    return {owner, links.roster, dial(owner, statement, limits, is_witness), attempt, is_witness};
  }

  void leave_draining_nodes(const sources::ProcessPart& processes) {
    auto reading = gossip.reading();
    if (reading && !reading->health.ok) reading = witness.reading();
    const sources::GossipView none;
    const auto& view = reading && reading->health.ok ? *reading->part : none;
    auto drains = sources::find_drains(links.roster.members(), processes, view, cluster.sql);
    // These two replace their connections themselves, when they next read.
    if (drains.any && !drains.balancers.empty()) {
      gossip.pace().hurry();
      witness.pace().hurry();
    }
    connections.leave(std::move(drains));
  }

  sources::NodeHttp nodes{links.book, cluster.login.http_trust(), links.clock,
                          &system_cluster.is_needed(), links.transport};
  sources::StatusTables status_tables{
      links.roster,
      links.clock,
      {collect.is_on("kv_status"), collect.is_examination, collect.watchers}};

  std::atomic<SteadyTime> hurried_at{};
  std::atomic<SteadyTime> next_gauges{};
  sources::MetricsSource metrics_source{links.roster, nodes,
                                        dial("metrics", kQuickStatement, sql::kSmallAnswers),
                                        links.clock, shared.is_unwatched};
  Collector<sources::MetricsPart> metrics{shared, "metrics", metrics_source, kMetrics};

  sources::GatewaySession gossip_session = session("gossip", kQuickStatement, kQuickAttempt, true);
  sources::GossipSource gossip_source{gossip_session};
  Collector<sources::GossipView> gossip{shared, "gossip", gossip_source, kGossip};

  sources::GatewaySession witness_session =
      session("witness", kQuickStatement, kQuickAttempt, true);
  sources::GossipSource witness_source{witness_session};
  Collector<sources::GossipView> witness{shared,   "gossip", witness_source,
                                         kWitness, true,     "witness"};

  sources::ProcessSource process_source{
      links.roster, nodes, links.clock,
      [this](const sources::ProcessPart& part) { leave_draining_nodes(part); }};
  Collector<sources::ProcessPart> process{shared, "process", process_source, kProcess};

  sources::GatewaySession placement_session =
      session("placement", sources::PlacementSource::kLongRead, kPlacement.budget);
  sources::PlacementSource placement_source{placement_session, status_tables, links.clock,
                                            collect.is_examination};
  sources::KvTier<sources::PlacementPart> placement_tier{placement_source, placement_session,
                                                         links.clock};
  Collector<sources::PlacementPart> placement{shared, "placement", placement_tier, kPlacement};

  net::HttpClient chaosd_client{links.book, stop.descriptor()};
  sources::ContainersSource containers_source{cluster.chaosd_address, cluster.chaosd_token,
                                              chaosd_client};
  Collector<ChaosView> containers{shared, "containers", containers_source, kContainers,
                                  !cluster.chaosd_address.empty()};

  sources::GatewaySession log_session =
      session("cluster_log", kQuickStatement, sources::kKvCheckBudget);
  sources::ClusterLogSource log_source{log_session, links.clock};
  sources::KvTier<sources::ClusterLogPart> log_tier{log_source, log_session, links.clock};
  Collector<sources::ClusterLogPart> cluster_log{shared, "cluster_log", log_tier, kClusterLog};

  sources::GatewaySession status_session =
      session("kv_status", kKvStatus.budget - milliseconds{500}, kKvStatus.budget);
  sources::KvStatusSource status_source{status_session, status_tables, links.roster, links.clock};
  sources::KvTier<sources::KvStatusPart> status_tier{status_source, status_session, links.clock};
  Collector<sources::KvStatusPart> kv_status{shared, "kv_status", status_tier, kKvStatus};

  sources::Probe probe{
      {collect.probe_writes_per_second(), collect.probe_timeout, boot},
      {links.roster, dial_async(collect.probe_timeout * 7 / 8), dial_async(kPatientStatement),
       links.clock, [&news = links.news] { news.ring(); }},
      make_logger(logs + ".probe")};

  /// A node that is cut off accepts the statement, and lets it time out.
  sources::Roster lease_gateways{{}, {}};
  sources::GatewaySession lease_session{"leaseholders", lease_gateways,
                                        dial("leaseholders", kLeaseStatement, {}),
                                        sources::LeaseholderDesk::kBudget, false};
  sources::LeaseholdersSource lease_source{lease_session};
  sources::LeaseholderDesk lease_desk{
      [this](const sources::LeaseSubject& subject, Deadline deadline) {
        return read_leases(subject, deadline);
      },
      links.clock};
  sources::LeaseWatch lease_watch{lease_desk, links.clock};

  Result<sources::LeaseholdersPart> read_leases(const sources::LeaseSubject& subject,
                                                Deadline deadline) {
    lease_gateways.set(links.roster.majority());
    return std::visit([&](const auto& one) { return lease_source.read(one, deadline); }, subject);
  }
};

Collectors::Collectors(const ClusterConfig& cluster, const CollectorConfig& collect, Links links,
                       const std::string& boot, const std::string& logs)
    : impl_(new Impl{cluster, collect, links, boot, logs}) {}

Collectors::~Collectors() = default;

void Collectors::start() {
  for (auto* collector : impl_->shared.all) collector->start();
  if (impl_->cluster.collect_probe) impl_->probe.start();
  impl_->lease_desk.start();
}

void Collectors::step(std::string_view source) {
  for (auto* collector : impl_->shared.all) collector->step_if_named(source);
}

void Collectors::request_stop() {
  for (auto* collector : impl_->shared.all) collector->request_stop();
  impl_->stop.ring();
  impl_->probe.request_stop();
  impl_->lease_desk.request_stop();
}

observe::Readings Collectors::readings() const {
  return {impl_->process.reading(),
          impl_->metrics.reading(),
          impl_->gossip.reading(),
          impl_->witness.reading(),
          impl_->placement.reading(),
          impl_->containers.reading(),
          impl_->cluster_log.reading(),
          impl_->kv_status.reading(),
          impl_->cluster.collect_probe ? std::optional{impl_->probe.latest()} : std::nullopt};
}

observe::Observer::Wiring Collectors::wiring() {
  std::vector<poll::Pace*> all;
  for (auto* collector : impl_->shared.all) all.push_back(&collector->pace());
  return {[this] { return readings(); },
          std::move(all),
          {&impl_->process.pace(), &impl_->metrics.pace(), &impl_->witness.pace()},
          {&impl_->placement.pace()},
          [this](bool calm) { impl_->is_calm = calm; }};
}

std::optional<sources::LeaseholderDesk::Answer> Collectors::leaseholders(
    const sources::TableName& table) {
  return impl_->lease_desk.ask(table);
}

sources::RangeLeasesPtr Collectors::range_leases(bool read) {
  return impl_->lease_watch.latest(read);
}

void Collectors::follow_ranges(const sources::FollowedRanges& ranges) {
  impl_->lease_watch.follow(ranges);
}

void Collectors::read_again(const observe::ImpactBasis* basis, SteadyTime asked) {
  const auto now = impl_->links.clock.steady();
  if (!impl_->audience.is_there(now)) impl_->metrics.pace().hurry();
  impl_->audience.watch(now);
  const auto hurried_at = impl_->hurried_at.load();
  if (now < hurried_at + (asked > hurried_at ? kHurryForNew : kHurryForWaiting)) return;
  impl_->hurried_at = now;
  impl_->process.pace().hurry();
  impl_->gossip.pace().hurry();
  impl_->witness.pace().hurry();
  if (basis == nullptr) return;
  if (basis->looks.lacks_ranges(asked, now)) impl_->placement.pace().hurry();
  if (now < impl_->next_gauges.load()) return;
  const bool pages = basis->followers.pages_until < asked;
  const bool status = basis->followers.lacks_status(asked, now);
  if (pages) impl_->metrics.pace().hurry();
  if (status) impl_->kv_status.pace().hurry();
  if (pages || status) impl_->next_gauges = now + kMetrics.fast;
}

std::vector<NodeId> Collectors::next_nodes() const { return impl_->containers_source.next_nodes(); }

void Collectors::look() {
  const auto now = impl_->links.clock.steady();
  const bool was_there = impl_->audience.is_there(now);
  impl_->audience.look(now);
  if (was_there || !impl_->audience.is_there(now)) return;
  impl_->metrics.pace().hurry();
  impl_->process.pace().hurry();
  impl_->gossip.pace().hurry();
}

bool Collectors::over_tls(const std::string& address) const {
  return impl_->nodes.over_tls(address);
}

}  // namespace faultline::exporter
