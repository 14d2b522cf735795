#include "exporter/watched_cluster.hpp"

#include <format>
#include <random>

#include "exporter/collectors.hpp"
#include "exporter/metrics/page.hpp"
#include "exporter/observe/alerts.hpp"
#include "exporter/observe/basis/ranges.hpp"
#include "exporter/reservations/reservation_config_map.hpp"
#include "exporter/reservations/reservation_files.hpp"
#include "exporter/safety/survival.hpp"

namespace faultline::exporter {

namespace {

/// How the names of its loggers begin: a line about a target says which.
std::string logs_of(const std::string& name) {
  return name.empty() ? "exporter" : "exporter." + name;
}

std::shared_ptr<questions::Reservations> load_reservations(const std::string& name,
                                                           const Shared& shared) {
  using Store = std::shared_ptr<questions::ReservationStore>;
  const auto files_in = [&](const std::string& dir) -> Store {
    return std::make_shared<ReservationFiles>(name.empty() ? dir : dir + "/target-" + name);
  };
  // The reservations of a place move into the one that takes over from it.
  Store store;
  Store earlier;
  const auto use = [&](Store better) { earlier = std::exchange(store, std::move(better)); };
  if (!shared.reservations_dir.empty()) {
    use(files_in(shared.reservations_dir));
  } else if (!shared.recorder_dir.empty()) {
    use(files_in(shared.recorder_dir + "/reservations"));
  }
  if (!shared.reservations_config_map.empty()) {
    const ReservationConfigMap::Place place{shared.reservations_config_map,
                                            name.empty() ? "" : "target-" + name + "_"};
    use(std::make_shared<ReservationConfigMap>(shared.kubernetes, place, shared.book));
  } else if (shared.reservations_dir.empty() && !shared.state_dir.empty()) {
    use(std::make_shared<ReservationFiles>(shared.state_dir, ReservationFiles::Layout::by_cluster));
  }
  auto reservations = std::make_shared<questions::Reservations>(
      store, shared.clock, make_logger(logs_of(name) + ".reservations"), earlier);
  reservations->start_synchronizing();
  return reservations;
}

/// Returns what the observer reads and controls the collectors with.
observe::Observer::Wiring wiring_of(Collectors& collectors, questions::Reservations& reservations) {
  std::vector<poll::Pace*> all;
  for (auto* collector : collectors.links.all) all.push_back(&collector->pace());
  std::erase(all, &collectors.alerts.pace());
  if (collectors.cluster.collect_tables) all.push_back(&collectors.tables);
  return {[&collectors] { return collectors.readings(); },
          std::move(all),
          {&collectors.process.pace(), &collectors.metrics.pace(), &collectors.witness.pace()},
          {&collectors.placement.pace()},
          [&collectors](bool calm) { collectors.is_calm = calm; },
          [&reservations](const observe::ImpactBasis& basis) { return reservations.follow(basis); },
          {collectors.cluster.catch_up_limit, collectors.cluster.catch_up_backlog},
          &collectors.kv_status.pace(),
          [&collectors] { return collectors.audience.is_there(collectors.clock.steady()); },
          questions::forecast_losses,
          &collectors.alerts.pace(),
          &collectors.tables};
}

}  // namespace

WatchedCluster::WatchedCluster(const std::string& name, ClusterConfig config, const Shared& shared,
                               const WatchedCluster* replaced)
    : config_(std::move(config)),
      has_counter_(name.empty() && shared.collect.has_counter),
      clock_(shared.clock),
      boot_(std::format("b-{:08x}", std::random_device{}())),
      roster_(config_.sql, config_.http),
      collectors_(new Collectors{config_, shared, roster_, news_, boot_, logs_of(name)}),
      reservations_(replaced != nullptr ? replaced->reservations_
                                        : load_reservations(name, shared)),
      observer_(boot_, {config_.sql, config_.http}, wiring_of(*collectors_, *reservations_), news_,
                roster_, board_, collectors_->observer_clock,
                make_logger(logs_of(name) + ".observer")) {}

WatchedCluster::~WatchedCluster() { stop(); }

std::string WatchedCluster::render_metrics(const stream::Collect& collect) const {
  if (board_.is_frozen()) return metrics::render_frozen(board_.latest().get());
  const auto now = clock_.wall();
  return metrics::render_cluster(board_.latest().get(), event_counts(), now, collect,
                                 questions::survival_gauges(board_.basis().get(), now),
                                 &last_scrape_) +
         *certificate_metrics_.current();
}

Result<TableLeases> WatchedCluster::leaseholders(const std::string& table) {
  const auto name = sources::parse_table_name(table);
  if (!name) return name.error();
  return observe::table_leases(*name, collectors_->lease_desk.ask(*name), board_.basis().get());
}

std::optional<AlertsView> WatchedCluster::alerts(const AlertLabels& match) const {
  const auto last = readings();
  // chaosd asks this before each run that expects alerts.
  collectors_->alerts_source.expect(observe::queries_of(last, match));
  return observe::select_alerts(last, {match});
}

sources::RangeLeasesPtr WatchedCluster::range_leases(bool read) {
  return collectors_->lease_watch.latest(read);
}

void WatchedCluster::follow_ranges(const sources::FollowedRanges& ranges) {
  collectors_->lease_watch.follow(ranges);
}

sources::Counter* WatchedCluster::counter() {
  return has_counter_ ? &collectors_->counter : nullptr;
}

observe::Readings WatchedCluster::readings() const { return collectors_->readings(); }

std::vector<NodeId> WatchedCluster::next_nodes() const {
  const auto feed = collectors_->containers.reading();
  return feed && feed->part ? feed->part->next_nodes : std::vector<NodeId>{};
}

bool WatchedCluster::over_tls(const std::string& address) const {
  return collectors_->nodes.over_tls(address);
}

void WatchedCluster::read_again(const questions::ImpactQuestion& question) {
  const auto basis = board_.basis();
  const auto asked = question.asked;
  const auto now = clock_.steady();
  if (!collectors_->audience.is_there(now)) collectors_->metrics.pace().hurry();
  collectors_->audience.watch(now);
  const auto hurried_at = collectors_->hurried_at.load();
  const bool is_new = asked > hurried_at;
  if (now < hurried_at + (is_new ? kHurryForNew : kHurryForWaiting)) return;
  collectors_->hurried_at = now;
  // This asks every node, so in a large cluster a question waits for the usual reads after the
  // first.
  if (is_new || roster_.size() <= poll::kManyNodes) collectors_->process.pace().hurry();
  collectors_->gossip.pace().hurry();
  collectors_->witness.pace().hurry();
  if (!basis) return;
  if (config_.collect_tables) collectors_->tables.hurry();
  if (basis->looks.lacks_ranges(asked, now)) collectors_->placement.pace().hurry();
  if (question.needs_zones && basis->looks.zones < asked) collectors_->zones.pace().hurry();
  if (question.needs_scan) {
    // To ask while the scan runs would cause a second one.
    const auto last = collectors_->placement.reading();
    if (last && last->health.ok && last->health.began >= collectors_->scan_asked_at.load()) {
      collectors_->scan_asked_at = now;
      collectors_->placement.pace().hurry();
    }
  }
  if (now < collectors_->next_gauges.load()) return;
  const bool pages = basis->lacks_pages(asked);
  const bool status = basis->lacks_status(asked, now);
  if (pages) collectors_->metrics.pace().hurry();
  if (status) collectors_->kv_status.pace().hurry();
  if (pages || status) collectors_->next_gauges = now + kMetrics.fast;
}

void WatchedCluster::look() {
  const auto now = clock_.steady();
  const bool was_there = collectors_->audience.is_there(now);
  collectors_->audience.look(now);
  if (was_there || !collectors_->audience.is_there(now)) return;
  collectors_->metrics.pace().hurry();
  collectors_->process.pace().hurry();
  collectors_->gossip.pace().hurry();
}

void WatchedCluster::start() {
  observer_.start();
  for (auto* collector : collectors_->links.all) collector->start();
  if (config_.collect_probe) collectors_->probe.start();
  if (has_counter_) collectors_->counter.start();
  if (config_.collect_tables) collectors_->tables.start();
  collectors_->lease_desk.start();
}

void WatchedCluster::step(std::string_view source) {
  for (auto* collector : collectors_->links.all) collector->step_if_named(source);
  observer_.step();
}

void WatchedCluster::stop() {
  for (auto* collector : collectors_->links.all) collector->request_stop();
  collectors_->stop.ring();
  collectors_->probe.request_stop();
  collectors_->counter.request_stop();
  collectors_->tables.request_stop();
  collectors_->lease_desk.request_stop();
  observer_.stop();
}

}  // namespace faultline::exporter
