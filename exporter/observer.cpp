#include "exporter/observer.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "common/base/result.hpp"
#include "common/cluster/fields.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_status.hpp"
#include "exporter/observe/alerts.hpp"
#include "exporter/observe/basis/ranges.hpp"
#include "exporter/observe/events/log_events.hpp"
#include "exporter/reservations/reservation_table.hpp"
#include "exporter/safety/proofs.hpp"

namespace faultline::observe {

Observer::Observer(std::string boot, Seeds seeds, Wiring wiring, poll::Wakeup& news,
                   sources::Roster& roster, SnapshotBoard& board, const ObserverClock& clock,
                   Logger log)
    : boot_(std::move(boot)),
      seeds_(std::move(seeds)),
      wiring_(std::move(wiring)),
      news_(news),
      roster_(roster),
      board_(board),
      clock_(clock),
      log_(std::move(log)),
      next_publish_(clock.steady()) {}

void Observer::start() {
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (!stop.stop_requested()) news_.wait(stop, step());
  });
}

void Observer::stop() {
  thread_.request_stop();
  if (thread_.joinable()) thread_.join();
}

/// Node ids, store ids and addresses repeat between clusters, so nothing is carried over.
Readings Observer::read_present_cluster() {
  auto readings = wiring_.read();
  const auto id = cluster_id_in(readings);
  if (!id.empty() && id != history_.memory.inventory.cluster.cluster_id.value_or(id)) {
    log_.warn("another cluster has taken over", {{"cluster_id", id}});
    history_ = History();
    new_cluster_at_ = clock_.now();
    last_event_at_ = clock_.steady();
    for (auto* poller : wiring_.pollers) poller->hurry();
  }
  if (new_cluster_at_) drop_earlier_clusters(readings, *new_cluster_at_);
  return readings;
}

SteadyTime Observer::step() {
  const auto readings = read_present_cluster();
  auto [snapshot, memory, basis, descriptors_wanted] =
      assemble(readings, history_.memory, seeds_, clock_.now(), wiring_.catch_up);
  const auto previous = memory.previous;
  history_.memory = std::move(memory);

  // The sources first: they must know of a silent gateway before anything else happens.
  if (roster_.set(members_of(history_.memory.inventory.directory, seeds_, snapshot.nodes))) {
    for (auto* poller : wiring_.on_news_of_nodes) poller->hurry();
  }
  roster_.set_status_due(basis.gauges.status_due);
  if (descriptors_wanted) {
    for (auto* poller : wiring_.of_replicas) poller->hurry();
  }
  {
    const std::scoped_lock lock{mutex_};
    snapshot.delayed_stops = delayed_stops_;
  }
  auto events = diff(previous.get(), snapshot, history_.nodes);
  const auto ranges = range_events(history_.range_counts, snapshot);
  // The headline comes last: it follows from them.
  const auto headline = std::ranges::find(events, EventKind::verdict, &ClusterEvent::kind);
  events.insert(headline, ranges.begin(), ranges.end());
  if (!events.empty()) last_event_at_ = clock_.steady();
  // After that: old entries of the cluster's log are no reason to look faster.
  const auto log = read_log(readings, snapshot);
  events.insert(events.end(), log.begin(), log.end());
  const bool fast = unsettled(snapshot);
  // Only a drain that is seen ends a reservation early, so the nodes are watched while one lasts.
  const bool is_reserved = previous && !previous->reservations.empty();
  if (wiring_.set_calm) wiring_.set_calm(!is_reserved && is_calm(snapshot, fast));
  const auto& of_replicas = wiring_.of_replicas;
  const bool copying = is_copying(history_.memory.pace);
  // A reservation is checked again with each read of the descriptors.
  const bool replicas_matter = copying || is_reserved;
  for (auto* poller : wiring_.pollers) {
    const bool follows = std::count(of_replicas.begin(), of_replicas.end(), poller) > 0;
    const bool is_awaited = poller == wiring_.of_status && basis.gauges.status_due;
    poller->set_fast(fast || (replicas_matter && follows) || is_awaited);
  }
  if (wiring_.tables != nullptr)
    wiring_.tables->set_without_quorum(basis.tables.keys_without_quorum);

  basis.boot = boot_;
  basis.origin = {snapshot.cluster.cluster_id, seeds_.sql.empty() ? "" : seeds_.sql.front()};
  if (const auto before = board_.basis()) basis.caches = before->caches;
  if (wiring_.forecast_losses) snapshot.cluster.losses = wiring_.forecast_losses(basis);
  board_.set_basis(std::make_shared<const ImpactBasis>(std::move(basis)));
  if (wiring_.follow_reservations) {
    snapshot.reservations = wiring_.follow_reservations(*board_.basis());
  }
  const auto now = clock_.steady();
  // At rest a page arrives every ten seconds. Its look publishes, so that no other is needed.
  const auto leeway = at_rest(snapshot, fast) ? kLeewayAtRest : milliseconds{0};
  if (!previous || now + 2 * leeway >= next_publish_ || !events.empty() ||
      differs(*previous, snapshot)) {
    next_publish_ = now + leeway + (at_rest(snapshot, fast) ? kPublishAtRest : kPublishEvery);
    publish(std::move(snapshot), std::move(events));
  }
  if (awaits_refill(history_.memory.replacement)) history_.moving_until = now + kRefillFollowedFor;
  if (!copying && now >= history_.moving_until &&
      !may_begin_to_copy(history_.memory.replacement,
                         as_cluster(readings.machine.time_at(clock_.now()))))
    return next_publish_;
  return std::min(next_publish_, follow_copies(readings));
}

/// Has the descriptors read every second while somebody watches replicas being copied in a cluster
/// whose ranges are listed. These reads take a fifth of one session's time at most, and stop after
/// a read that failed. Returns when the next one is due.
SteadyTime Observer::follow_copies(const Readings& readings) {
  constexpr milliseconds kEvery{1'000};
  constexpr int kTimesTheRead = 5;
  const auto& placement = readings.placement;
  if (!wiring_.is_watched || !wiring_.is_watched() || !placement || !placement->health.ok ||
      placement->part->groups.ranges() > kRangesListed) {
    return SteadyTime::max();
  }
  const auto pause = std::max(kEvery, kTimesTheRead * time_taken(placement->health));
  const auto now = clock_.steady();
  const auto due = std::max(placement->health.began, copies_asked_at_) + pause;
  if (now < due) return due;
  // The read that was asked for last has not ended yet.
  if (placement->health.began < copies_asked_at_) return now + kEvery;
  copies_asked_at_ = now;
  for (auto* poller : wiring_.of_replicas) poller->hurry();
  return now + pause;
}

void Observer::publish(ClusterSnapshot snapshot, std::vector<ClusterEvent> events) {
  snapshot.boot = boot_;
  snapshot.seq = ++seq_;
  {
    const std::lock_guard lock(mutex_);
    for (auto& event : events) {
      event.id = ++last_event_id_;
      ++counts_[static_cast<std::size_t>(event.kind)];
    }
  }
  link_causes(events, history_.container_events);
  const auto& reserved = snapshot.reservations;
  snapshot.problems = reserved.empty()
                          ? questions::problems_with_proofs(*board_.basis())
                          : questions::problems_with_proofs(
                                questions::with_reservations(*board_.basis(), reserved));
  judge_.see(snapshot);
  if (wiring_.of_alerts != nullptr) wiring_.of_alerts->set_fast(are_alerts_awaited(snapshot));
  roster_.set_out_of_reach(nodes_out_of_reach(snapshot));
  for (const auto& event : events) {
    judge_.hear(event);
    log_.info("event", {{"id", event.id},
                        {"seq", snapshot.seq},
                        {"kind", to_string(event.kind)},
                        {"fault", event.fault_id ? event.fault_id->value : ""},
                        {"sentence", event.sentence}});
  }
  auto shared = std::make_shared<const ClusterSnapshot>(std::move(snapshot));
  history_.memory.previous = shared;
  board_.publish(std::move(shared), events);
}

std::vector<ClusterEvent> Observer::read_log(const Readings& readings,
                                             const ClusterSnapshot& snapshot) {
  if (!readings.cluster_log || !readings.cluster_log->part) return {};
  const auto& log = *readings.cluster_log->part;
  if (log.entries.empty()) return {};
  auto events = log_events(log, last_log_serial_, snapshot);
  last_log_serial_ = log.entries.back().serial;
  return events;
}

bool Observer::unsettled(const ClusterSnapshot& snapshot) const {
  const bool fault_open =
      std::any_of(snapshot.faults.begin(), snapshot.faults.end(), [&](const FaultView& fault) {
        // One that chaosd never reports as ended does not keep us busy for ever.
        return is_open(fault.state) && snapshot.at < fault.expires_at + kOutageWatch;
      });
  // A cut is reported as soon as it has lasted, if it is still there.
  const auto& links = snapshot.connectivity.links;
  const bool cut_lately = links && std::ranges::any_of(*links, [](const LinkRecord& link) {
                            return link.fails && !link.has_lasted;
                          });
  const bool is_back = snapshot.healing.catch_up.state == CatchUpState::checking;
  const bool event_lately = cut_lately || is_back ||
                            (last_event_at_ && clock_.steady() - *last_event_at_ < kUnsettledFor);
  switch (snapshot.verdict.state) {
    case VerdictState::settling: return true;
    case VerdictState::unavailable:
    case VerdictState::unreachable:
    case VerdictState::unknown:
      // An outage that lasts is watched at the slower pace.
      return fault_open || event_lately || snapshot.at - snapshot.verdict.since < kOutageWatch;
    case VerdictState::available:
    case VerdictState::degraded: return fault_open || event_lately;
  }
  FAULTLINE_ENSURE(false, "the switch covers every verdict");
}

/// No node reports anything that may become an event.
bool Observer::is_calm(const ClusterSnapshot& snapshot, bool fast) {
  const auto reports_trouble = [](const NodeView& node) {
    return node.connectivity.peers_lost > 0 || node.replication.ranges_unavailable > 0;
  };
  return !fast && snapshot.verdict.state == VerdictState::available &&
         std::none_of(snapshot.nodes.begin(), snapshot.nodes.end(), [&](const NodeView& node) {
           return node.replication.valid && reports_trouble(node);
         });
}

/// Nothing counts down, and no client's figures change every second.
bool Observer::at_rest(const ClusterSnapshot& snapshot, bool fast) {
  const bool heals = snapshot.healing.state != HealingState::healed &&
                     snapshot.healing.state != HealingState::unknown;
  return !fast && !heals && snapshot.verdict.state == VerdictState::available && !snapshot.ledger &&
         snapshot.reservations.empty();
}

void Observer::show_delayed_stops(std::vector<DelayedStop> stops) {
  {
    const std::scoped_lock lock{mutex_};
    delayed_stops_ = std::move(stops);
  }
  news_.ring();
}

EventCounts Observer::event_counts() const {
  const std::lock_guard lock(mutex_);
  return counts_;
}

}  // namespace faultline::observe
