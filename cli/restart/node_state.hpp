#pragma once

#include <optional>
#include <string>
#include <variant>

#include "common/api/rolling_restart.hpp"
#include "common/base/clock.hpp"

namespace faultline::cli {

/// Says where one node is in a rolling restart. Once its command has started, the node may stop at
/// any time, whatever the command reports, until it is seen to restart and catch up.
///
///   waiting ─▶ command_running ─▶ outcome_unknown ◀─▶ catching_up ─▶ done
///      └─▶ restarted_earlier ───────────────────────────────────────▶ done
enum class RestartState {
  waiting,
  command_running,
  outcome_unknown,    ///< The command has ended, and the node is not back from a restart.
  catching_up,        ///< The node is back. It is watched in this state if it may stop again.
  restarted_earlier,  ///< The node needs no command, but may still have to catch up.
  done,
};

/// Says how sure it is that the node's latest start is the last one that its command causes.
enum class RestartEvidence {
  none,
  too_early,  ///< Another start is still to come.
  likely,     ///< The start came with the command, or the node was away when the command ended.
  certain,    ///< The node still served after the command had ended, and was then seen to go.
};

enum class CommandEnd {
  succeeded,
  failed,
  disconnected,  ///< Exit code 255, with which ssh reports a lost connection.
  cut_short,     ///< Faultline ended the command, which may go on at the remote end.
  not_started,
};

/// How late a command is assumed to act when nothing shows whether it will. This covers `shutdown
/// -r +1` and the time that it takes to see the node stop.
inline constexpr milliseconds kCommandActsWithin{75'000};
/// How soon a snapshot shows that a node has stopped or started.
inline constexpr milliseconds kChangeShowsWithin{5'000};

struct RestartRules {
  bool reboots = false;
  milliseconds wait = std::chrono::minutes{10};  ///< Limits the wait for a yes or a catch-up.
};

struct CommandStarted {
  bool was_serving = true;
};
struct CommandEnded {
  CommandEnd how = CommandEnd::succeeded;
  std::string words = {};  ///< Such as "ended with exit code 7".
};
/// The event that the node has already restarted without a command of this run.
struct FoundRestarted {};
/// Holds what one snapshot of the cluster shows of the node. The default value shows nothing.
struct NodeObservation {
  std::optional<WallTime> at = {};  ///< Empty: the cluster cannot be seen.
  bool is_serving = false;
  bool is_down = false;
  bool is_reachable = false;  ///< If false, only the liveness record shows a stop.
  bool has_caught_up = false;
  std::optional<WallTime> new_start = {};  ///< Set only in the first snapshot with this start.
};
using RestartEvent = std::variant<CommandStarted, CommandEnded, FoundRestarted, NodeObservation>;

/// Tracks the restart of one node. advance() computes each next value.
struct NodeState {
  NodeId id;
  RestartState state = RestartState::waiting;
  RestartEvidence sign = RestartEvidence::none;
  std::string failure = {};  ///< Why the run must stop. The state still says what the node may do.

  /// If the node did not serve when its command started, it may also restart for another reason.
  bool was_serving = true;
  CommandEnd end = CommandEnd::succeeded;
  SteadyTime ended_at = {};
  std::optional<WallTime> ran_at = {};  ///< The last snapshot before the command ended.
  SteadyTime unchanged_at = {};         ///< The last snapshot that showed no restart.
  SteadyTime away_at = {};              ///< The last snapshot in which the node did not serve.
  bool served_after_end = false;        ///< The node served so late that a stop would have shown.
  bool left_after_end = false;          ///< The node was seen to stop after `served_after_end`.
  SteadyTime watch_until = {};
};

/// Returns the node's state after `event`. This pure function makes every transition.
[[nodiscard]] NodeState advance(NodeState node, const RestartEvent& event,
                                const RestartRules& rules, SteadyTime now);

/// Returns whether the run must keep the reservation of a node in this state.
[[nodiscard]] bool must_stay_reserved(RestartState state);

/// Returns for how long the exporter must keep the reservation even if it sees the node restart.
/// This protects the node if the run ends or dies now.
[[nodiscard]] milliseconds hold_for(const NodeState& node, const RestartRules& rules,
                                    SteadyTime now);

/// Returns the stage that the command's output shows for a node in this state.
[[nodiscard]] RestartStage published_stage(RestartState state);

}  // namespace faultline::cli
