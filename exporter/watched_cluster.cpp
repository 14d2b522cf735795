#include "exporter/watched_cluster.hpp"

#include <cstdio>
#include <random>

#include "exporter/metrics/page.hpp"
#include "exporter/observe/ranges.hpp"
#include "exporter/reservations/reservation_config_map.hpp"
#include "exporter/reservations/reservation_files.hpp"

namespace faultline::exporter {

namespace {

std::string make_boot() {
  std::random_device random;
  char text[16];
  std::snprintf(text, sizeof text, "b-%08x", static_cast<unsigned>(random()));
  return text;
}

/// How the names of its loggers begin: a line about a target says which.
std::string logs_of(const std::string& name) {
  return name.empty() ? "exporter" : "exporter." + name;
}

std::shared_ptr<questions::Reservations> load_reservations(const std::string& name,
                                                           const Shared& shared) {
  const auto& dir = shared.reservations_dir;
  const auto folder = name.empty() ? dir : dir + "/target-" + name;
  std::shared_ptr<questions::ReservationStore> store;
  if (!dir.empty()) store = std::make_shared<ReservationFiles>(folder);
  if (!shared.reservations_config_map.empty()) {
    const ReservationConfigMap::Place place{shared.reservations_config_map,
                                            name.empty() ? "" : "target-" + name + "_"};
    store = std::make_shared<ReservationConfigMap>(shared.kubernetes, place, shared.book, store);
  }
  auto reservations = std::make_shared<questions::Reservations>(
      store, shared.clock, make_logger(logs_of(name) + ".reservations"));
  reservations->start_synchronizing();
  return reservations;
}

observe::Observer::Wiring completed(observe::Observer::Wiring wiring, const ClusterConfig& config,
                                    questions::Reservations& reservations) {
  wiring.follow_reservations = [&reservations](const observe::ImpactBasis& basis) {
    return reservations.follow(basis);
  };
  wiring.catch_up_limit = config.catch_up_limit;
  return wiring;
}

}  // namespace

WatchedCluster::WatchedCluster(const std::string& name, ClusterConfig config, const Shared& shared,
                               const WatchedCluster* replaced)
    : config_(std::move(config)),
      clock_(shared.clock),
      boot_(make_boot()),
      roster_(config_.sql, config_.http),
      collectors_(config_, shared.collect,
                  {shared.book, roster_, shared.clock, news_, shared.transport}, boot_,
                  logs_of(name)),
      reservations_(replaced != nullptr ? replaced->reservations_
                                        : load_reservations(name, shared)),
      observer_(boot_, {config_.sql, config_.http},
                completed(collectors_.wiring(), config_, *reservations_), news_, roster_, board_,
                shared.clock, make_logger(logs_of(name) + ".observer")) {}

WatchedCluster::~WatchedCluster() { stop(); }

std::string WatchedCluster::render_metrics(const stream::Collect& collect) const {
  const auto now = clock_.wall();
  return metrics::render_cluster(board_.latest().get(), event_counts(), now, collect,
                                 survival_.now(board_.basis().get(), now));
}

Result<TableLeases> WatchedCluster::leaseholders(const std::string& table) {
  const auto name = sources::parse_table_name(table);
  if (!name) return name.error();
  return observe::table_leases(*name, collectors_.leaseholders(*name), board_.basis().get());
}

void WatchedCluster::read_again(const questions::ImpactQuestion& question) {
  collectors_.read_again(board_.basis().get(), question.asked);
}

void WatchedCluster::start() {
  observer_.start();
  collectors_.start();
}

void WatchedCluster::step(std::string_view source) {
  collectors_.step(source);
  observer_.step();
}

void WatchedCluster::stop() {
  collectors_.request_stop();
  observer_.stop();
}

}  // namespace faultline::exporter
