#include "judge/nodes/maintenance.hpp"

#include <algorithm>
#include <chrono>
#include <format>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/text.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_history.hpp"
#include "common/report/sentences.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// A run renews its reservation every 3 s, and counts as silent after this long without a renewal.
constexpr milliseconds kRunRenewsWithin = std::chrono::seconds{30};
constexpr milliseconds kNextTurnWithin = std::chrono::minutes{2};
/// A maintenance is shown for this long after its end. The page's time axis reaches as far back.
constexpr milliseconds kMaintenanceIsToldFor = std::chrono::minutes{15};
/// A longer pause between snapshots is a gap, because even an idle exporter publishes more often.
constexpr milliseconds kMaintenanceGap = std::chrono::seconds{15};
constexpr std::size_t kHoldersMax = 100;

/// Returns whether the node is up, but not yet known to have the writes that it missed.
bool is_catching_up(const NodeView& node, const ClusterSnapshot& snapshot) {
  return !node.status.gone && std::ranges::contains(snapshot.healing.catch_up.nodes, node.id);
}

/// Records when the node went down, came back and caught up. A short restart may show only in the
/// node's start time, which may arrive after the node is back.
void time_turn(MaintenanceTurn& turn, const NodeView& node, const ClusterSnapshot& snapshot) {
  auto& shown = turn.shown;
  if (node.status.gone) {
    shown.down_at = shown.down_at.value_or(snapshot.at);
    shown.back_at = shown.caught_up_at = std::nullopt;
    return;
  }
  if (node.up != true || (!shown.down_at && !turn.restart_seen_at)) return;
  shown.back_at = shown.back_at.value_or(snapshot.at);
  const auto& catch_up = snapshot.healing.catch_up;
  const bool may_be_meant = catch_up.is_awaited() && catch_up.nodes.empty();
  if (is_catching_up(node, snapshot) || may_be_meant || node.status.unsure) {
    shown.caught_up_at.reset();
  } else if (turn.restart_seen_at) {
    shown.caught_up_at = shown.caught_up_at.value_or(snapshot.at);
  } else {
    shown.down_at = shown.back_at = std::nullopt;  // The node was only paused or cut off.
  }
}

NodeStage stage_of_turn(const MaintenanceTurn& turn, bool is_behind) {
  const auto& shown = turn.shown;
  if (shown.caught_up_at) return NodeStage::restarted;
  if (shown.back_at) return NodeStage::catching_up;
  if (shown.down_at) return NodeStage::down;
  if (turn.restart_seen_at && !shown.began_at)
    return is_behind ? NodeStage::catching_up : NodeStage::restarted;
  if (turn.claim == TurnClaim::reserved) return NodeStage::reserved;
  return turn.claim == TurnClaim::waits ? NodeStage::waiting : NodeStage::none;
}

std::string text_of_turn(const MaintenanceTurn& turn) {
  const auto& shown = turn.shown;
  std::string times;
  const auto add = [&](std::optional<WallTime> from, std::optional<WallTime> to, const char* what) {
    if (!from || !to || from == to || turn.has_gap) return;
    times += (times.empty() ? ": " : ", ") + report::duration(*to - *from) + what;
  };
  add(shown.down_at, shown.back_at, " down");
  add(shown.back_at, shown.caught_up_at, " catching up");
  if (shown.stage == NodeStage::none) return "not restarted";
  if (shown.stage == NodeStage::catching_up) return "catching up";
  return std::string{to_string(shown.stage)} + times;
}

/// Updates `turn` with the state of `node` in `snapshot`.
void follow_turn(MaintenanceTurn& turn, const NodeView& node, const ClusterSnapshot& snapshot) {
  if (!turn.restart_seen_at && has_restarted(turn.old_start, node.started_at))
    turn.restart_seen_at = snapshot.at;
  // A node may stop again while it is reserved. Later trouble is not part of the maintenance.
  if (turn.shown.began_at && (!turn.shown.caught_up_at || turn.claim == TurnClaim::reserved))
    time_turn(turn, node, snapshot);
  turn.shown.stage = stage_of_turn(turn, is_catching_up(node, snapshot));
  turn.shown.text = text_of_turn(turn);
}

bool shares_nodes(const Reservation& claim, const std::optional<MaintenanceRun>& run) {
  return claim.run && run &&
         std::ranges::find_first_of(claim.run->nodes, run->plan.nodes) != claim.run->nodes.end();
}

/// Knows a run by its nodes and its start, and not by its holder, because anybody can resume it.
bool is_of(const Reservation& claim, const std::optional<MaintenanceRun>& run) {
  return shares_nodes(claim, run) && claim.run->started_before == run->plan.started_before;
}

bool is_wanted_again(const MaintenanceTurn& turn, const Reservation& claim) {
  return turn.restart_seen_at && claim.since > *turn.restart_seen_at;
}

bool has_gone_on_since(const MaintenanceView& view, WallTime at) {
  return std::ranges::any_of(view.nodes, [&](const MaintenanceNode& node) {
    return node.began_at.value_or(view.started_at) > at;
  });
}

bool is_part_of_restart(const StoryLine& line, const MaintenanceView& view) {
  if (line.code != LineCode::fault_began && line.code != LineCode::node_gone)
    return line.tone != Tone::hurt || line.code == LineCode::clients_fail;
  return std::ranges::all_of(line.nodes, [&](NodeId id) {
    const auto node = std::ranges::find(view.nodes, id, &MaintenanceNode::node_id);
    return node != view.nodes.end() && node->began_at &&
           node->caught_up_at.value_or(line.at) >= line.at;
  });
}

/// Returns whether the maintenance is shown before the incident, which a restart may cause. An
/// incident that concerns other nodes or did harm comes first until a later turn begins.
bool is_main_story(const MaintenanceView& view, const std::optional<IncidentView>& incident) {
  if (!incident || (incident->closed_at && has_gone_on_since(view, *incident->closed_at)))
    return true;
  if (view.ended_at && incident->started_at > *view.ended_at) return false;
  const auto is_detail = [&](const StoryLine& line) {
    return is_part_of_restart(line, view) ||
           (line.code == LineCode::node_gone && has_gone_on_since(view, line.at));
  };
  return incident->expectations.empty() && std::ranges::all_of(incident->story, is_detail);
}

std::vector<NodeId> nodes_at_stage(const MaintenanceView& view, NodeStage stage) {
  std::vector<NodeId> nodes;
  for (const auto& node : view.nodes) {
    if (node.stage == stage) nodes.push_back(node.node_id);
  }
  std::ranges::sort(nodes);
  return nodes;
}

/// Returns the title. It has a total only for a run, which knows how many nodes it will restart.
std::string maintenance_title(const MaintenanceView& view, const std::vector<std::string>& holders,
                              bool is_run) {
  std::vector<std::string> names;
  for (const auto& holder : holders) {
    const auto name = holder.substr(0, holder.rfind(RestartRun::kHolderMark));
    if (!std::ranges::contains(names, name)) names.push_back(name);
  }
  auto title = (is_run ? "Rolling restart by " : "Maintenance by ") + first_names(names, 2);
  const auto done = nodes_at_stage(view, NodeStage::restarted);
  if (is_run && !view.nodes.empty())
    return std::format("{}: {} of {} restarted", title, done.size(),
                       counted(std::ssize(view.nodes), "node"));
  return done.empty() ? title : title + ": " + named_nodes(done, {}).name + " restarted";
}

/// Says which nodes the maintenance waits for. Returns an empty string if no node has its turn.
std::string awaited_nodes_sentence(const MaintenanceView& view) {
  std::vector<std::string> parts;
  const auto add = [&](NodeStage stage, const std::string& awaited, const std::string& state) {
    const auto nodes = nodes_at_stage(view, stage);
    if (nodes.empty()) return;
    const auto who = named_nodes(nodes, {});
    parts.push_back(view.ended_at ? who.with("is", "are") + " still " + state
                                  : "for " + who.name + " to " + awaited);
  };
  add(NodeStage::reserved, "restart", "reserved");
  add(NodeStage::down, "come back", "down");
  add(NodeStage::catching_up, "catch up", "catching up");
  return parts.empty() ? "" : sentence((view.ended_at ? "" : "waiting ") + listed(parts));
}

/// Describes the pod that the gate has known longest. The gate's reason
/// dates from the last attempt, so the caller omits it if it can name the nodes awaited now.
std::string delays_sentence(const std::vector<DelayedStop>& stops, bool with_reason) {
  if (stops.empty()) return "";
  const auto& first = *std::ranges::min_element(stops, {}, &DelayedStop::since);
  const auto more = std::ssize(stops) - 1;
  const auto pods = delay_words(first) + (more > 0 ? " and " + counted(more, "other pod") : "");
  return sentence(with_reason ? pods + ". At the last attempt, " + first.reason : pods);
}

std::string between_turns_sentence(const std::optional<MaintenanceRun>& run,
                                   const ClusterSnapshot& snapshot) {
  if (!snapshot.reservations.empty()) return "Waiting for the reservation to end.";
  if (!run) return "No node is reserved now.";
  if (run->is_done) return "It is done.";
  if (snapshot.at - run->heard_at >= run->plan.pause)
    return "It has not reserved the next node yet.";
  return "It pauses for " + report::duration(run->plan.pause) + " between batches.";
}

std::string stall_sentence(const std::optional<MaintenanceRun>& run) {
  if (!run || run->is_done || !run->is_silent) return "";
  return "The rolling restart has stalled. If its command has exited, resume it with "
         "--started-before " +
         report::iso_time(run->plan.started_before) + ".";
}

}  // namespace

std::vector<NodeId> unsafe_to_stop(const Reservation& reservation,
                                   const ClusterSnapshot& snapshot) {
  return ids_where(snapshot.nodes, [&](const NodeView& node) {
    return !reservation.unsafe.empty() && !node.status.gone &&
           std::ranges::contains(reservation.nodes, node.id);
  });
}

void MaintenanceStory::follow(ClusterSnapshot& snapshot) {
  snapshot.judgement.maintenance.reset();
  if (!snapshot.cluster.nodes_known || snapshot.nodes.empty()) return;
  notice_gap(snapshot);
  const bool is_listed = take_claims(snapshot);
  follow_turns(snapshot);
  find_end(is_listed);
  const bool is_over = ended_at_ && (!run_ || run_->is_done);
  for (auto& node : snapshot.nodes) {
    const auto turn = turns_.find(node.id);
    auto stage = turn == turns_.end() ? NodeStage::none : turn->second.shown.stage;
    if (is_over && stage == NodeStage::restarted) stage = NodeStage::none;
    node.status.stage = is_catching_up(node, snapshot) ? NodeStage::catching_up : stage;
    if (node.started_at) starts_[node.id] = std::max(starts_[node.id], *node.started_at);
  }
  if (holders_.empty()) return;

  auto& view = snapshot.judgement.maintenance.emplace();
  view.started_at = started_at_;
  view.ended_at = ended_at_;
  for (const auto& [id, turn] : turns_) view.nodes.push_back(turn.shown);
  std::ranges::stable_sort(view.nodes, {}, [](const MaintenanceNode& node) {
    return node.began_at.value_or(node.stage > NodeStage::down ? WallTime::min() : WallTime::max());
  });
  view.is_main_story = is_main_story(view, snapshot.judgement.incident);
  view.title = maintenance_title(view, holders_, run_.has_value());
  const auto awaited = awaited_nodes_sentence(view);
  view.text = joined(" ", {stall_sentence(run_), awaited,
                           delays_sentence(snapshot.delayed_stops, awaited.empty())});
  if (view.text.empty()) view.text = between_turns_sentence(run_, snapshot);
}

void MaintenanceStory::notice_gap(const ClusterSnapshot& snapshot) {
  if (snapshot.at < now_) *this = {};  // The clock was set back, so the stored times are wrong.
  const auto unseen = snapshot.at - std::exchange(now_, snapshot.at);
  if (std::exchange(boot_, snapshot.boot) == snapshot.boot && unseen <= kMaintenanceGap) return;
  for (auto& [id, turn] : turns_) {
    if (!turn.shown.began_at || turn.shown.caught_up_at) continue;
    turn.has_gap = true;
    turn.shown.down_at = turn.shown.back_at = std::nullopt;
  }
  // Nobody can renew while the exporter is away.
  if (run_ && run_->is_listed && !run_->is_silent) run_->heard_at = now_;
}

/// Returns whether there is any claim.
bool MaintenanceStory::take_claims(const ClusterSnapshot& snapshot) {
  std::vector<std::pair<Reservation, TurnClaim>> claims;
  for (const auto& one : snapshot.reservations) {
    if (!one.nodes.empty()) claims.emplace_back(one, TurnClaim::reserved);
  }
  for (const auto& stop : snapshot.delayed_stops) {
    const auto nodes = stop.node_id ? std::vector{*stop.node_id} : std::vector<NodeId>{};
    claims.emplace_back(Reservation{"", nodes, stop.holder, stop.since, now_},
                        stop.enforced ? TurnClaim::waits : TurnClaim::let_go);
  }
  if (std::ranges::any_of(claims, [&](auto& each) { return is_another_story(each.first); }))
    holders_.clear();
  if (holders_.empty()) {
    started_at_ = now_;
    claimed_at_ = {};
    run_.reset();
    std::erase_if(turns_, [](const auto& each) {
      return each.second.claim < TurnClaim::let_go || each.second.shown.caught_up_at;
    });
  }
  if (run_) run_->is_listed = false;
  for (auto& [id, turn] : turns_) turn.claim = TurnClaim::none;
  // Of two runs, the story follows the newer one.
  for (const auto& [claim, kind] : claims | std::views::reverse) take_claim(claim, kind);
  return !claims.empty();
}

/// Returns whether the claim begins a new story. While a run is at work, only another run on its
/// nodes does. Otherwise so does a new run, a node's second turn, or a new holder after the end.
bool MaintenanceStory::is_another_story(const Reservation& claim) const {
  const bool is_known = is_of(claim, run_) || std::ranges::contains(holders_, claim.holder);
  if (run_ && run_->is_at_work()) return !is_known && shares_nodes(claim, run_);
  if (claim.run) return !is_known;
  return (!is_known && ended_at_) || std::ranges::any_of(claim.nodes, [&](NodeId id) {
           return turns_.contains(id) && is_wanted_again(turns_.at(id), claim);
         });
}

void MaintenanceStory::take_claim(const Reservation& claim, TurnClaim kind) {
  if (!std::ranges::contains(holders_, claim.holder) && holders_.size() < kHoldersMax)
    holders_.push_back(claim.holder);
  const bool is_renewed = is_of(claim, run_) && run_->reserved_until != claim.until;
  if (is_renewed || (claim.run && (!run_ || run_->is_done))) run_ = {*claim.run, now_, claim.until};
  if (is_of(claim, run_)) {
    run_->is_listed = true;
  } else {
    claimed_at_ = now_;
  }
  started_at_ = std::min(started_at_, claim.since);

  for (const auto id : claim.nodes) {
    if (turns_.contains(id) && is_wanted_again(turns_.at(id), claim)) turns_.erase(id);
    auto& turn = turn_of(id, claim.since);
    turn.claim = std::max(turn.claim, kind);
    if (kind == TurnClaim::waits || turn.shown.began_at) continue;
    turn.shown.began_at = std::min(claim.since, now_);
    turn.has_gap = !starts_.contains(id) || now_ - claim.since > kMaintenanceGap;
  }
}

/// Finds or adds a node's turn. Our clock (`since`) is used only if no earlier start was seen.
MaintenanceTurn& MaintenanceStory::turn_of(NodeId id, WallTime since) {
  const auto old_start = starts_.contains(id) ? starts_.at(id) : as_cluster(since);
  return turns_.try_emplace(id, MaintenanceTurn{{id}, old_start}).first->second;
}

void MaintenanceStory::follow_turns(const ClusterSnapshot& snapshot) {
  if (run_) {
    const auto patience = run_->is_listed ? kRunRenewsWithin : kNextTurnWithin + run_->plan.pause;
    run_->is_silent |= now_ - run_->heard_at > patience;
  }
  for (const auto& node : snapshot.nodes) {
    if (run_ && std::ranges::contains(run_->plan.nodes, node.id)) {
      auto& turn = turn_of(node.id, now_);
      if (!turn.shown.began_at)
        turn.old_start = as_cluster(run_->plan.started_before) - milliseconds{1};
      turn.claim = std::max(turn.claim, run_->is_silent ? TurnClaim::left : TurnClaim::waits);
    }
    if (!turns_.contains(node.id)) continue;
    auto& turn = turns_.at(node.id);
    follow_turn(turn, node, snapshot);
    const auto code = node.status.code;
    const bool is_given_back = turn.claim < TurnClaim::let_go && code != NodeCode::draining &&
                               turn.shown.stage <= NodeStage::waiting && node.up.has_value();
    if (is_given_back) turn.shown.began_at.reset();
    if (!is_member(node) || (is_given_back && turn.claim == TurnClaim::none)) turns_.erase(node.id);
  }
  std::erase_if(turns_,
                [&](auto& each) { return find_node(snapshot.nodes, each.first) == nullptr; });
}

void MaintenanceStory::find_end(bool is_listed) {
  const auto needs_restart = [&](NodeId id) {
    return turns_.contains(id) && turns_.at(id).shown.stage != NodeStage::restarted;
  };
  if (run_ && !run_->is_listed)
    run_->is_done |= std::ranges::none_of(run_->plan.nodes, needs_restart);
  const bool goes_on = (run_ && run_->is_at_work()) || now_ - claimed_at_ <= kNextTurnWithin;
  WallTime last = run_ ? std::max(run_->heard_at, claimed_at_) : claimed_at_;
  for (const auto& [id, turn] : turns_)
    last = std::max(last, turn.shown.caught_up_at.value_or(last));
  ended_at_ = goes_on ? std::nullopt : std::optional{last};

  const auto pause = run_ && !run_->is_done ? run_->plan.pause : milliseconds{0};
  const bool is_old = !goes_on && now_ - last > pause + kMaintenanceIsToldFor;
  if (!is_listed && (is_old || turns_.empty())) {
    holders_.clear();
    turns_.clear();
  }
}

}  // namespace faultline::judge
