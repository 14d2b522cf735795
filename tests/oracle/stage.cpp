#include "tests/oracle/stage.hpp"

#include <algorithm>
#include <iterator>
#include <span>
#include <string>
#include <utility>

#include "judge/recorded.hpp"
#include "tests/oracle/truth.hpp"

namespace faultline::oracle {

namespace {

std::string target_name(int host) { return "crdb-" + std::to_string(host); }

}  // namespace

Stage::Stage(const History& history)
    : history_(history), world_(history), start_(world_.now()), way_(world_, history.one_address) {
  list_targets();
  start_exporter();
}

void Stage::advance() {
  now_ += history_.step;
  if (now_ >= history_.moves_from && now_ < history_.moves_until) world_.move_some_replicas(dice_);
  world_.advance(history_.step);
  if (history_.blindness && now_ >= history_.blindness->from)
    way_.blinding.blindness = history_.blindness;
  way_.lacks_password = now_ < history_.lacks_password_until;
  if (history_.run_begins == now_) begin_run();
  for (const auto& each : happenings_) {
    if (each.at == now_) begin(each);
    if (each.at == now_ && each.by_chaosd) open_fault(each);
    if (end_of(each) == now_) end(each);
    if (end_of(each) == now_ && each.by_chaosd) close_fault(each);
  }
  list_targets();
  const auto lost = truly_without_quorum(world_);
  moments_.push_back({now_, std::ssize(lost),
                      std::distance(lost.lower_bound(kFirstProbeRange), lost.end()),
                      is_truly_whole(world_), exporter() == nullptr || way_.cut_off,
                      has_liveness_lapsed(world_, way_.gossip_host), any_needs_snapshot(world_)});
  Moment& moment = moments_.back();
  moment.users_table_lost = std::ranges::any_of(kUserTables, [&](const auto& table) {
    return lost.lower_bound(table.first_range) != lost.upper_bound(table.last_range);
  });
  moment.only_probe_lost =
      !lost.empty() && *lost.begin() >= kFirstProbeRange && !moment.users_table_lost;
}

void Stage::observe() {
  if (exporter() == nullptr) return;
  exporter_->reservations().synchronize();
  exporter_->step();
}

void Stage::stop_mending() {
  std::erase_if(happenings_, [&](const Happening& each) {
    return each.at > now_ || (each.host != 0 && !each.by_chaosd && each.what != Mishap::crash &&
                              each.what != Mishap::upgrade);
  });
  world_.non_voters_leave = true;
}

void Stage::heal() {
  for (auto& each : happenings_) {
    if (each.by_chaosd && end_of(each) > now_) each.lasts = now_ + history_.step - each.at;
  }
}

milliseconds Stage::since_start(model::Time time) const {
  return milliseconds{(time - start_) / model::kMillisecond};
}

std::string Stage::recording() const {
  return recording_of(std::span{published_}.subspan(recorded_from_));
}

void Stage::begin(const Happening& happening) {
  const int host = happening.host;
  switch (happening.what) {
    case Mishap::latency: return;
    case Mishap::unmounted_disk:
      world_.kill(host);
      world_.swap_disk(host);
      return world_.start(host);
    case Mishap::crash:
    case Mishap::kill: return world_.kill(host);
    case Mishap::pause: return world_.pause(host, true);
    case Mishap::isolate: return world_.isolate(host, true);
    case Mishap::cut: return world_.cut(host, happening.peer, happening.one_way);
    case Mishap::upgrade:
    case Mishap::drain: return world_.awake(host)->start_draining(world_.now());
    case Mishap::decommission: return world_.set_membership(host, "decommissioning");
    case Mishap::replace:
    case Mishap::empty_disk:
      world_.kill(host);
      if (happening.what == Mishap::replace) world_.set_membership(host, "decommissioning");
      world_.erase(host);
      return world_.start(host);
    case Mishap::lose_store: world_.kill(host); return world_.start(host, true);
    case Mishap::wipe: world_.wipe(); return table_.drop();
    case Mishap::delete_newest_row: return table_.delete_newest_row();
    case Mishap::delete_all_rows: return table_.delete_all_rows();
    case Mishap::drop_table: return table_.drop();
    case Mishap::exporter_killed: return exporter_.reset();
    case Mishap::exporter_frozen: frozen_ = true; return;
    case Mishap::exporter_cut_off: way_.cut_off = true; return;
    case Mishap::clock_back: clock_.jumped -= happening.lasts; return;
    case Mishap::clock_forward: clock_.jumped += happening.lasts; return;
  }
}

void Stage::end(const Happening& happening) {
  const int host = happening.host;
  switch (happening.what) {
    case Mishap::upgrade:
      world_.kill(host);
      world_.set_upgraded(host, true);
      return world_.start(host);
    case Mishap::crash:
    case Mishap::kill: return world_.start(host);
    case Mishap::pause: return world_.pause(host, false);
    case Mishap::isolate: return world_.isolate(host, false);
    case Mishap::cut: return world_.mend(host, happening.peer);
    case Mishap::drain:
    case Mishap::lose_store: world_.kill(host); return world_.start(host);
    case Mishap::decommission: return world_.set_membership(host, "active");
    case Mishap::exporter_killed: return start_exporter();
    case Mishap::exporter_frozen: frozen_ = false; return;
    case Mishap::exporter_cut_off: way_.cut_off = false; return;
    default: return;  // The others are not undone.
  }
}

void Stage::start_exporter() {
  observe::Seeds seeds;
  for (int host = 1; host <= history_.hosts; ++host) seeds.sql.push_back(World::sql_address(host));
  if (history_.lacks_password_until.count() > 0) seeds.sql.resize(2);
  if (history_.one_address) seeds.sql = {Way::kBalancer};
  const bool has_chaosd =
      history_.has_chaosd || std::ranges::any_of(history_.happenings, &Happening::by_chaosd);
  const auto keep = [this](const SnapshotPtr& snapshot, const std::vector<ClusterEvent>& events) {
    published_.push_back({now_, snapshot, events});
  };
  exporter_ = std::make_unique<Exporter>(
      "b-" + std::to_string(++boots_),
      Exporter::Surroundings{way_, clock_, std::move(seeds), has_chaosd ? &chaosd_ : nullptr,
                             history_.expect ? &table_ : nullptr, keep, reservations_});
  exporter_->reservations().synchronize();
  if (!history_.records_to_disk) recorded_from_ = published_.size();
  judge::read_into(exporter_->judge(), judge::lines_of(recording()));
}

void Stage::open_fault(const Happening& happening) {
  const auto now = clock_.wall();
  auto& fault = chaosd_.faults.emplace_back();
  fault.id = {"f-" + std::to_string(chaosd_.faults.size())};
  fault.kind = FaultKind::net_isolate;
  if (happening.what == Mishap::kill) fault.kind = FaultKind::kill;
  if (happening.what == Mishap::pause) fault.kind = FaultKind::pause;
  if (happening.what == Mishap::latency) {
    fault.kind = FaultKind::net_latency;
    fault.delay = kMildDelay;
  }
  if (happening.what == Mishap::cut) {
    fault.kind = FaultKind::net_partition;
    fault.peers = {target_name(happening.peer)};
  }
  fault.state = FaultState::active;
  fault.target = target_name(happening.host);
  fault.node_id = NodeId{world_.node_on(happening.host)};
  fault.created_at = now;
  fault.active_at = now;
  fault.expires_at = now + happening.lasts;
  // Its plan was right.
  const auto lost = std::ssize(truly_without_quorum(world_)) - moments_.back().without_quorum;
  fault.forecast = FaultForecast{lost, {}, {}};
  if (!history_.expect) return;
  fault.experiment = {"e-1", 1, std::ssize(chaosd_.faults)};
  if (chaosd_.experiments.empty()) begin_run();
}

void Stage::begin_run() {
  chaosd_.experiments.push_back({"e-1",
                                 "oracle",
                                 "running",
                                 "",
                                 1,
                                 1,
                                 1,
                                 clock_.wall(),
                                 {},
                                 history_.expect.value_or(Expectations{})});
}

void Stage::close_fault(const Happening& happening) {
  auto& fault = *std::ranges::find(chaosd_.faults, target_name(happening.host), &FaultView::target);
  fault.state = FaultState::reverted;
  fault.ended_at = clock_.wall();
  if (std::ranges::any_of(chaosd_.faults, is_open, &FaultView::state)) return;
  for (auto& experiment : chaosd_.experiments) {
    experiment.state = "done";
    experiment.ended_at = fault.ended_at;
  }
}

void Stage::list_targets() {
  chaosd_.targets.resize(world_.hosts().size());
  auto target = chaosd_.targets.begin();
  for (const auto& [number, host] : world_.hosts()) {
    auto state = host.paused ? ContainerState::paused : ContainerState::running;
    if (!host.node && !host.is_loading) state = ContainerState::exited;
    if (target->state != state) {
      const auto name = target_name(number);
      *target = {name,  "process:" + name, RuntimeKind::process,
                 state, clock_.wall(),     {World::sql_address(number)},
                 {}};
    }
    ++target;
  }
}

}  // namespace faultline::oracle
