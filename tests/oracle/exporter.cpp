#include "tests/oracle/exporter.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "exporter/cadences.hpp"
#include "exporter/observer.hpp"
#include "exporter/safety/restart_plan.hpp"
#include "exporter/safety/survival.hpp"
#include "exporter/sources/containers.hpp"
#include "exporter/sources/kv_tier.hpp"
#include "tests/oracle/answers.hpp"
#include "tests/unit/common/base/silent_logger.hpp"

namespace faultline::oracle {

namespace {

/// v23.1 gets no yes without --catch-up.limit, so its operator gives one that no wait reaches. A
/// history with a cut goes without, and so shows that the cut is not missed by default.
milliseconds catch_up_limit_of(const History& history) {
  return std::chrono::hours{history.release == model::Release::v23_1 && !has_cut(history) ? 24 : 0};
}

/// In place of a poller's thread. A read is made when it begins, and is seen when it has ended.
template <class Part>
class Turns final : public poll::Pace {
 public:
  Turns(poll::Source<Part>& source, ReadTime& time, poll::Cadence cadence, bool& news,
        std::function<bool()> is_unwatched = {})
      : time_(time),
        news_(news),
        poller_(
            "oracle", source, clock_, cadence, [this] { has_news_ = true; }, silent_logger(),
            std::move(is_unwatched)) {}

  void step(const MachineClock& clock) {
    const auto now = clock.steady();
    if (!ends_ && (hurried_ || now >= due_)) {
      hurried_ = false;
      time_ = {clock};
      due_ = poller_.step() + time_.hung;
      ends_ = now + time_.clock.waited + time_.hung;
    }
    if (!ends_ || now < *ends_) return;
    ends_.reset();
    reading_ = poller_.latest();
    news_ = std::exchange(has_news_, false) || news_;
  }

  void set_fast(bool fast) override {
    hurried_ = (!std::exchange(fast_, fast) && fast) || hurried_;
    poller_.set_fast(fast);
  }
  void hurry() override {
    hurried_ = true;
    poller_.hurry();
  }
  [[nodiscard]] const poll::Reading<Part>& reading() const { return reading_; }

 private:
  ReadTime& time_;
  bool& news_;
  const ObserverClock clock_{time_.clock};
  poll::Poller<Part> poller_;
  poll::Reading<Part> reading_;
  SteadyTime due_;
  std::optional<SteadyTime> ends_;
  bool hurried_ = false;
  bool fast_ = false;
  bool has_news_ = false;
};

/// A source that always answers.
template <class Part>
class CopyOf final : public poll::Source<Part> {
 public:
  explicit CopyOf(const Part* part) : part_(part) {}
  Result<Part> read(Deadline /*deadline*/) override { return *part_; }

 private:
  const Part* part_;
};

}  // namespace

struct Exporter::Parts {
  const std::string boot;
  const Surroundings around;
  bool news = true;
  bool is_calm = false;
  std::function<bool()> is_unwatched = [this] {
    return is_calm && !around.way.world().history().is_watched;
  };
  ObserverClock observer_clock{around.clock};
  sources::Roster roster{around.seeds.sql, around.seeds.http};

  sources::GatewaySession session(const char* owner, ReadTime& time, milliseconds patience,
                                  bool exclusive) {
    return {owner, roster, sessions_over(around.way, time, patience), patience, exclusive};
  }

  ReadTime process_time{around.clock};
  HealthChecks process_source{around.way, roster, process_time.clock};
  Turns<sources::ProcessPart> process{process_source, process_time, exporter::kProcess, news,
                                      is_unwatched};

  ReadTime metrics_time{around.clock};
  GaugeReads metrics_source{around.way, roster, metrics_time.clock};
  Turns<sources::MetricsPart> metrics{metrics_source, metrics_time, exporter::kMetrics, news};

  ReadTime gossip_time{around.clock};
  sources::GatewaySession gossip_session = session("gossip", gossip_time, milliseconds{500}, true);
  sources::GossipSource gossip_source{gossip_session};
  Turns<sources::GossipView> gossip{gossip_source, gossip_time, exporter::kGossip, news,
                                    is_unwatched};

  ReadTime witness_time{around.clock};
  sources::GatewaySession witness_session =
      session("witness", witness_time, milliseconds{500}, true);
  sources::GossipSource witness_source{witness_session};
  Turns<sources::GossipView> witness{witness_source, witness_time, exporter::kWitness, news};

  ReadTime placement_time{around.clock};
  sources::StatusTables status_tables{roster, observer_clock, {.watchers = around.watchers}};
  sources::GatewaySession placement_session =
      session("placement", placement_time, sources::kKvCheckBudget, false);
  sources::PlacementSource placement_source{placement_session, status_tables, placement_time.clock};
  sources::KvTier<sources::PlacementPart> tier{placement_source, placement_session, around.clock};
  Turns<sources::PlacementPart> placement{tier, placement_time, exporter::kPlacement, news};

  ReadTime zones_time{around.clock};
  sources::GatewaySession zones_session =
      session("zones", zones_time, sources::kKvCheckBudget, false);
  sources::ZonesSource zones_source{zones_session, zones_time.clock};
  sources::KvTier<sources::ZonesPart> zones_tier{zones_source, zones_session, around.clock};
  Turns<sources::ZonesPart> zones{zones_tier, zones_time, exporter::kZones, news};

  ReadTime feed_time{around.clock};
  CopyOf<ChaosView> feed{around.chaosd};
  Turns<ChaosView> containers{feed, feed_time, exporter::kContainers, news};

  ReadTime status_time{around.clock};
  sources::GatewaySession status_session =
      session("kv_status", status_time, sources::kKvCheckBudget, false);
  sources::KvStatusSource status_source{status_session, status_tables, roster, around.clock};
  Turns<sources::KvStatusPart> kv_status{status_source, status_time, exporter::kKvStatus, news,
                                         is_unwatched};

  std::optional<sources::Probe> probe = {};

  [[nodiscard]] observe::Readings readings() const {
    observe::Readings all;
    all.process = process.reading();
    all.metrics = metrics.reading();
    all.gossip = gossip.reading();
    all.second_gossip = witness.reading();
    if (around.way.world().history().reads_placement) all.placement = placement.reading();
    if (around.chaosd != nullptr) all.containers = containers.reading();
    all.zones = zones.reading();
    all.kv_status = kv_status.reading();
    all.machine = observer_clock.offset();
    if (probe) all.probe = probe->latest(all.machine);
    return all;
  }

  poll::Wakeup unused{};
  observe::SnapshotBoard board{};
  questions::Reservations reservations{around.reservations, around.clock, silent_logger()};
  observe::Observer observer{
      boot,
      around.seeds,
      {[this] { return readings(); },
       {&process, &metrics, &gossip, &witness, &placement, &containers, &kv_status, &zones},
       {&process, &metrics, &witness},
       {&placement},
       [this](bool calm) { is_calm = calm; },
       [this](const observe::ImpactBasis& basis) { return reservations.follow(basis); },
       {catch_up_limit_of(around.way.world().history())},
       &kv_status,
       {},
       [this](const observe::ImpactBasis& basis) {
         const bool is_wanted = around.way.world().history().forecasts_losses;
         return is_wanted ? questions::forecast_losses(basis) : std::vector<PlaceLoss>{};
       }},
      unused,
      roster,
      board,
      observer_clock,
      silent_logger()};
  SteadyTime look_due{};
  SteadyTime pages_due{};
};

Exporter::Exporter(const std::string& boot, const Surroundings& surroundings)
    : parts_(new Parts{boot, surroundings}) {
  auto& parts = *parts_;
  parts.board.subscribe(surroundings.on_publish);
  if (surroundings.table == nullptr) return;
  const auto dial = surroundings.table->sessions();
  parts.probe.emplace(sources::ProbeOptions{.writer = boot},
                      sources::Probe::Wiring{parts.roster, dial, dial, surroundings.clock,
                                             [&parts] { parts.news = true; }},
                      silent_logger());
}

Exporter::~Exporter() = default;

void Exporter::step() {
  auto& parts = *parts_;
  const auto& clock = parts.around.clock;
  parts.process.step(clock);
  parts.metrics.step(clock);
  parts.gossip.step(clock);
  parts.witness.step(clock);
  if (parts.around.way.world().history().reads_placement) parts.placement.step(clock);
  parts.kv_status.step(clock);
  parts.zones.step(clock);
  if (parts.around.chaosd != nullptr) parts.containers.step(clock);
  if (parts.probe) parts.probe->step();
  if (std::exchange(parts.news, false) || clock.steady() >= parts.look_due) {
    parts.look_due = parts.observer.step();
  }
}

void Exporter::read_again(SteadyTime asked) {
  auto& parts = *parts_;
  const auto now = parts.around.clock.steady();
  parts.process.hurry();
  parts.gossip.hurry();
  parts.witness.hurry();
  const auto basis = parts.board.basis();
  if (basis && basis->looks.lacks_ranges(asked, now)) parts.placement.hurry();
  if (now == asked || (basis && basis->lacks_pages(asked) && now >= parts.pages_due)) {
    parts.metrics.hurry();
    parts.pages_due = now + exporter::kMetrics.fast;
  }
  if (basis && basis->lacks_status(asked, now)) parts.kv_status.hurry();
}

void Exporter::read_again(const questions::ImpactQuestion& question) {
  read_again(question.asked);
  const auto basis = parts_->board.basis();
  if (question.needs_zones && basis && basis->looks.zones < question.asked) parts_->zones.hurry();
}

Result<api::Reserved> Exporter::reserve(const questions::ImpactQuestion& question, bool is_due) {
  const auto basis = parts_->board.basis();
  if (!basis) return Error{ErrorCode::unavailable, "nothing has been read"};
  // The operators kill their nodes without a drain, so any restart is theirs.
  const api::ReserveRequest request{question.nodes, std::chrono::minutes{10}, "oracle", "",
                                    milliseconds{0}};
  return parts_->reservations.reserve(*basis, question, request, is_due);
}

RestartPlan Exporter::restart_plan(const questions::ImpactQuestion& question) const {
  const auto basis = parts_->board.basis();
  if (!basis) return {};
  return questions::restart_plan(*basis, question, SIZE_MAX, parts_->around.clock.wall());
}

judge::Judge& Exporter::judge() { return parts_->observer.judge(); }
observe::SnapshotBoard& Exporter::board() { return parts_->board; }
questions::Reservations& Exporter::reservations() { return parts_->reservations; }
const Clock& Exporter::clock() const { return parts_->around.clock; }

Result<Impact> Exporter::answer(const questions::ImpactQuestion& question) const {
  const auto basis = parts_->board.basis();
  if (!basis) return Error{ErrorCode::unavailable, "nothing has been read"};
  return questions::impact(*basis, question, parts_->around.clock.wall());
}

}  // namespace faultline::oracle
