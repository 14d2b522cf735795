#include "cli/restart/obstacles.hpp"

#include <algorithm>
#include <functional>

#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/cluster/upgrade.hpp"

namespace faultline::cli {

namespace {

/// Decommissioning a node that is down can cost a quorum, so it is never advised without asking.
constexpr auto kIfLost = ". If a node is permanently lost, ask `faultline can-i decommission`";

std::string advice_without_restart(const RestartTracker::Node& node) {
  const auto name = node_name(node.course.id);
  if (node.is_drained()) return {};  // `what_is_left` reports a drained node.
  if (!node.seen.is_serving) {
    return "Start " + name + kIfLost;
  }
  if (node.course.sign == RestartEvidence::too_early) {
    return name + " restarted only before its command ended, so leave out --reboot if the " +
           "command waits for the machine or does not reboot it";
  }
  return "Check that the command reaches " + name;
}

/// Mentions new nodes. At a new address, a node that lost its store looks like an added node.
std::string newcomers(const RestartTracker& tracker, NodeId away) {
  const auto joined = tracker.all_that(std::mem_fn(&RestartTracker::Node::has_joined));
  if (joined.empty() || tracker.node(away).seen.is_serving) return {};
  return "; " + nodes_with_verb(joined, "has", "have") +
         " joined, so if nobody has added a node, " + node_name(away) +
         " has lost its store and must be decommissioned";
}

/// Says how to keep the nodes up whose commands have not stopped them yet, if there are any.
std::string how_to_cancel(const RestartTracker& tracker) {
  const auto running =
      nodes_in_both(tracker.in_state(RestartState::command_running),
                    tracker.all_that(std::not_fn(&RestartTracker::Node::has_stopped)));
  if (running.empty()) return {};
  return "To keep " + node_names(running) +
         " from stopping, press Ctrl-C twice and cancel the restart on the machine too";
}

}  // namespace

Obstacle obstacle_from(const Error& error) {
  const bool is_final = error.code == ErrorCode::forbidden || error.code == ErrorCode::unsupported;
  return {error.message, RestartResult::cannot_tell,
          is_final ? Obstacle::Lasts::for_good : Obstacle::Lasts::perhaps};
}

std::optional<Obstacle> obstacle_to_return(const RestartTracker& tracker, const CatchUp& catch_up,
                                           SteadyTime now) {
  using Node = RestartTracker::Node;
  if (const auto away = tracker.in_state(RestartState::outcome_unknown); !away.empty()) {
    return Obstacle{nodes_with_verb(away, "has", "have") + " not come back with a new start time" +
                        newcomers(tracker, away.front()),
                    RestartResult::failed, Obstacle::Lasts::perhaps,
                    advice_without_restart(tracker.node(away.front()))};
  }
  const auto back = tracker.all_that([](const Node& node) {
    return node.is_chosen && node.shown.stage == RestartStage::catching_up;
  });
  if (back.empty()) return std::nullopt;
  if (!catch_up.sentence.empty()) {
    return Obstacle{
        .reason = catch_up.sentence,
        .advice = "Resume with a longer --wait, or see --catch-up.limit if that never ends"};
  }
  const auto watched = nodes_in_both(back, tracker.all_that([&](const Node& node) {
    return node.seen.is_serving && (now < node.course.watch_until || !node.course.served_after_end);
  }));
  if (watched.empty()) return Obstacle{nodes_with_verb(back, "is", "are") + " not ready"};
  return Obstacle{nodes_with_verb(watched, "is", "are") +
                      " back, and being watched in case the command causes another stop",
                  RestartResult::cannot_tell, Obstacle::Lasts::for_a_time};
}

Obstacle obstacle_from(const Impact& refusal) {
  return {printable(refusal.answer_sentence),
          refusal.answer == YesNo::no ? RestartResult::failed : RestartResult::cannot_tell,
          Obstacle::Lasts::perhaps, printable(refusal.wait_for)};
}

Obstacle obstacle_to_asking(const RestartTracker& tracker, const std::vector<Reservation>& others,
                            const std::vector<NodeId>& held, SteadyTime now) {
  using Node = RestartTracker::Node;
  using enum Obstacle::Lasts;
  const auto left = tracker.in_state(RestartState::waiting);
  const auto because = [](const std::vector<NodeId>& nodes, const char* one, const char* many) {
    return node_names(nodes) + " cannot be restarted now, because " +
           (nodes.size() == 1 ? one : many);
  };
  for (const auto& other : others) {
    const auto reserved = nodes_in_both(left, other.nodes);
    if (reserved.empty()) continue;
    return {because(reserved, "it is", "they are") + " reserved by " + other.holder,
            RestartResult::failed, perhaps,
            "Resume when that reservation has ended, or end it with `faultline release " +
                other.id + "`"};
  }
  if (const auto reserved = nodes_in_both(left, held); !reserved.empty()) {
    return {because(reserved, "its", "their") + " batch is not back from the earlier run",
            RestartResult::failed, perhaps, std::string{"Start the nodes that are down"} + kIfLost};
  }
  const auto watched = nodes_in_both(left, tracker.all_that([&](const Node& node) {
    return node.can_restart() && !node.seen.is_serving && now < node.left_alone_until;
  }));
  if (!watched.empty()) {
    return {nodes_with_verb(watched, "is not serving, and is", "are not serving, and are") +
                " left alone for " + duration_text(kCommandActsWithin) +
                " in case somebody else is working there",
            RestartResult::cannot_tell, for_a_time};
  }
  const auto down = nodes_in_both(left, tracker.all_that([](const Node& node) {
    return node.seen.is_down && !node.can_restart();
  }));
  if (down.empty()) {
    const auto unknown = nodes_in_both(left, tracker.all_that(std::not_fn(&Node::can_restart)));
    return {.reason = "it is not known whether " + nodes_with_verb(unknown, "runs", "run"),
            .advice = "`faultline doctor` says more"};
  }
  const bool naming_helps = std::ranges::all_of(down, [&](NodeId id) {
    const auto& node = tracker.node(id);
    return !node.is_named && node.history.started_at && !node.shown.command.empty();
  });
  // A node that has been away during a whole batch is not about to return.
  const bool stay_away = tracker.batches() > 0 && others.empty() && down == left;
  const auto names = node_names(down);
  return {because(down, "it is", "they are") + " down", RestartResult::failed,
          stay_away ? for_good : perhaps,
          "Start " + names + kIfLost +
              (naming_helps ? ". A node that is down gets its command only if you name it" : "")};
}

std::string while_commands_run(const Obstacle& obstacle, const RestartTracker& tracker) {
  if (obstacle.result == RestartResult::interrupted) {
    return with_note(
        "Stopping when the running commands have finished; press Ctrl-C again to end them now",
        obstacle.advice);
  }
  return with_note("Stopping when the running commands have finished, because " + obstacle.reason +
                       ". It may no longer be safe to stop. Bring back any other node that is down",
                   how_to_cancel(tracker));
}

std::string approval_has_lapsed(const std::string& why, const RestartTracker& tracker) {
  return with_note("The approval no longer holds: " + printable(why), how_to_cancel(tracker));
}

std::string what_is_left(const RestartTracker& tracker,
                         const std::vector<std::string>& reservations) {
  std::string text;
  const auto open = tracker.all_that([](const RestartTracker::Node& node) {
    return must_stay_reserved(node.course.state) && !node.has_stopped() &&
           (node.course.sign < RestartEvidence::likely || node.course.end != CommandEnd::succeeded);
  });
  if (!open.empty()) {
    text = node_names(open) +
           " may still stop at any time, so do not stop another node, and cancel the restart on "
           "the machine if another is down";
  }
  for (const auto id : tracker.in_state(RestartState::outcome_unknown)) {
    if (!tracker.node(id).is_drained()) continue;
    text = with_note(node_name(id) + " is drained, and a resumed run repeats its command", text);
  }
  for (const auto& id : reservations) {
    text.append(text.empty() ? "" : ". ").append("The reservation ").append(id);
    text.append(" stays; when no command can act any more, `faultline release ").append(id);
    text.append("` ends it");
  }
  return text;
}

std::vector<NodeId> nodes_in_both(std::vector<NodeId> some, const std::vector<NodeId>& others) {
  std::erase_if(some, [&](NodeId id) { return std::ranges::count(others, id) == 0; });
  return some;
}

std::string with_note(const std::string& reason, const std::string& note) {
  return note.empty() ? reason : reason + ". " + note;
}

std::string finalization_warning(const ClusterSnapshot& state, std::string_view expected_version) {
  std::vector<std::string> versions;
  for (const auto& node : state.nodes) {
    if (node.liveness.state != Liveness::decommissioned) versions.push_back(node.version);
  }
  return finalization_warning(open_upgrade(state.cluster.upgrade, versions, expected_version));
}

}  // namespace faultline::cli
