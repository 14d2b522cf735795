#include "cli/restart/node_state.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "common/cluster/timings.hpp"

namespace faultline::cli {

namespace {

/// Without --reboot, a command is assumed to affect its node within this time after it ends.
constexpr milliseconds kNodeReactsWithin{30'000};
/// A command that goes on for longer after its node has started is doing something else.
constexpr milliseconds kLongBeforeEnd{3'000};
/// Replaces `kChangeShowsWithin` for a node to which we cannot connect.
constexpr milliseconds kChangeShowsInGossipWithin =
    timings::kRecordExpiredAfter + milliseconds{2'000};

constexpr auto kAddReboot = "; if the command reboots the machine, add --reboot";

void end_command(NodeState& node, const CommandEnded& ended, const RestartRules& rules,
                 SteadyTime now) {
  node.end = ended.how;
  node.ended_at = now;
  const bool is_disconnected = ended.how == CommandEnd::disconnected;
  const bool is_expected = ended.how == CommandEnd::succeeded || (is_disconnected && rules.reboots);
  if (!is_expected) {
    node.failure = "the command for " + node_name(node.id) + " " + ended.words +
                   (is_disconnected ? kAddReboot : "");
    node.watch_until =
        now + (node.sign == RestartEvidence::none ? kNodeReactsWithin : kCommandActsWithin);
  } else if (!rules.reboots && (!node.was_serving || now - node.unchanged_at > kLongBeforeEnd)) {
    node.watch_until = now + kNodeReactsWithin;
  }
}

/// Decides whether a new start is the command's last. A package that restarts the service looks
/// like the reboot that follows it. So a reboot counts only if the node started after the command
/// ended, and the node is watched unless it also stopped after that. That the node serves proves
/// nothing, because a new process may serve before gossip shows its start.
void weigh_start(NodeState& node, WallTime start, const RestartRules& rules, SteadyTime now) {
  // Two clocks are compared only where gossip may have been slow to show an earlier start.
  const bool is_before_end =
      node.state == RestartState::command_running ||
      (start <= node.ran_at && now - node.ended_at <= kChangeShowsInGossipWithin);
  if (!rules.reboots) {
    node.sign = RestartEvidence::likely;
  } else if (is_before_end) {
    node.sign = RestartEvidence::too_early;
  } else if (node.left_after_end) {
    node.sign = RestartEvidence::certain;
    node.watch_until = now;
  } else {
    node.sign = RestartEvidence::likely;
    node.watch_until = node.ended_at + kCommandActsWithin;
  }
}

/// Handles a node that was back and stopped again: unless its command explains that, the run fails.
void weigh_second_stop(NodeState& node, const NodeObservation& seen, const RestartRules& rules,
                       SteadyTime now) {
  const bool is_expected = rules.reboots
                               ? node.sign == RestartEvidence::likely && now <= node.watch_until
                               : !node.served_after_end;
  if (is_expected) {
    node.sign = RestartEvidence::too_early;
    return;
  }
  node.failure = node_name(node.id) + (seen.new_start ? " started once more" : " went down again") +
                 " while it caught up; see whether it crashed or was evicted" +
                 (rules.reboots ? "" : kAddReboot);
}

RestartState state_after_look(NodeState& node, const NodeObservation& seen,
                              const RestartRules& rules, SteadyTime now) {
  using enum RestartState;
  const bool is_well = seen.is_serving && seen.has_caught_up;
  if (node.state == restarted_earlier && is_well) return done;
  if (!must_stay_reserved(node.state)) return node.state;

  const bool stopped_again = node.state == catching_up && (seen.is_down || seen.new_start);
  if (stopped_again) weigh_second_stop(node, seen, rules, now);
  if (seen.new_start) weigh_start(node, *seen.new_start, rules, now);
  if (!seen.is_serving) node.away_at = now;
  if (seen.at && !seen.is_serving) node.left_after_end = node.served_after_end;
  if (node.state == command_running) {
    node.ran_at = seen.at;
    if (seen.at && node.sign == RestartEvidence::none) node.unchanged_at = now;
    return command_running;
  }
  if (!seen.is_serving) return stopped_again ? outcome_unknown : node.state;
  if (now - node.ended_at >= (seen.is_reachable ? kChangeShowsWithin : kChangeShowsInGossipWithin))
    node.served_after_end = true;
  if (node.sign >= RestartEvidence::likely) {
    const bool is_over = node.served_after_end && now >= node.watch_until && node.failure.empty();
    return is_well && is_over && node.state == catching_up ? done : catching_up;
  }
  if (!rules.reboots &&
      now - std::max(node.away_at, node.ended_at) >= std::min(kNodeReactsWithin, rules.wait)) {
    const auto name = node_name(node.id);
    node.failure =
        "the command for " + name + " succeeded, but " + name + " has not restarted" + kAddReboot;
  }
  return outcome_unknown;
}

}  // namespace

NodeState advance(NodeState node, const RestartEvent& event, const RestartRules& rules,
                  SteadyTime now) {
  using enum RestartState;
  if (const auto* seen = std::get_if<NodeObservation>(&event)) {
    node.state = state_after_look(node, *seen, rules, now);
  } else if (const auto* ended = std::get_if<CommandEnded>(&event)) {
    end_command(node, *ended, rules, now);
    node.state = ended->how == CommandEnd::not_started ? waiting : outcome_unknown;
  } else if (const auto* started = std::get_if<CommandStarted>(&event)) {
    node = {.id = node.id,
            .state = command_running,
            .was_serving = started->was_serving,
            .unchanged_at = now};
  } else if (node.state == waiting) {
    node.state = restarted_earlier;
  }
  return node;
}

bool must_stay_reserved(RestartState state) {
  return state == RestartState::command_running || state == RestartState::outcome_unknown ||
         state == RestartState::catching_up;
}

milliseconds hold_for(const NodeState& node, const RestartRules& rules, SteadyTime now) {
  if (!must_stay_reserved(node.state)) return milliseconds{0};
  // The exporter would take any new start for the reboot, even one that we have not seen yet.
  const bool may_be_too_early =
      node.sign == RestartEvidence::too_early ||
      (rules.reboots && node.sign == RestartEvidence::none && !node.served_after_end);
  if (node.state == RestartState::command_running || node.end == CommandEnd::cut_short ||
      may_be_too_early) {
    return milliseconds::max();
  }
  return std::max(std::chrono::ceil<milliseconds>(node.watch_until - now),
                  kChangeShowsInGossipWithin);
}

RestartStage published_stage(RestartState state) {
  switch (state) {
    case RestartState::waiting: return RestartStage::not_restarted;
    case RestartState::command_running:
    case RestartState::outcome_unknown: return RestartStage::restarting;
    case RestartState::catching_up:
    case RestartState::restarted_earlier: return RestartStage::catching_up;
    case RestartState::done: break;
  }
  return RestartStage::restarted;
}

}  // namespace faultline::cli
