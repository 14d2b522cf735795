#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

// The parts of a snapshot that are about planned restarts. schema/stream.schema.json documents each
// field.

/// What a rolling restart says of itself. It is only shown: no answer depends on it.
struct RestartRun {
  /// In the holder of its reservations, between the user and the time.
  static constexpr std::string_view kHolderMark = " (rolling-restart --started-before ";
  std::vector<NodeId> nodes;  ///< All that it has chosen.
  WallTime started_before;    ///< A node that has started since then needs no restart.
  milliseconds pause{0};      ///< It waits at least so long between two batches.
  FAULTLINE_FIELDS(nodes, started_before, pause);
  bool operator==(const RestartRun&) const = default;
};

/// A yes that is kept for its holder: until it ends, its nodes count as gone in other questions.
struct Reservation {
  std::string id;
  std::vector<NodeId> nodes;
  std::string holder;  ///< As the client gave it: text, and no proof of identity.
  WallTime since;
  WallTime until;  ///< It ends earlier if its nodes have restarted and caught up.
  std::optional<RestartRun> run = {};
  static constexpr std::array kLeftOutIfEmpty{"run"};
  FAULTLINE_FIELDS(id, nodes, holder, since, until, run);
  bool operator==(const Reservation&) const = default;
};

/// A pod that Kubernetes wants to stop, and that the gate does not let go yet.
struct DelayedStop {
  std::optional<NodeId> node_id;  ///< Empty: the exporter's own pod, or its node is not known.
  std::string pod;
  std::string holder;
  WallTime since;
  std::string reason;    ///< A clause, such as "n2 is still catching up".
  bool enforced = true;  ///< False: the gate only warns, and has let the pod go.
  FAULTLINE_FIELDS(node_id, pod, holder, since, reason, enforced);
  bool operator==(const DelayedStop&) const = default;
};

/// How far a node is with its restart.
FAULTLINE_ENUM(NodeStage, none, waiting, reserved, down, catching_up, restarted);

/// One node's part in a maintenance. A time is empty unless it was seen.
struct MaintenanceNode {
  NodeId node_id;
  NodeStage stage = NodeStage::none;
  std::optional<WallTime> began_at = {};  ///< It was reserved, or the gate let it go.
  std::optional<WallTime> down_at = {};
  std::optional<WallTime> back_at = {};
  std::optional<WallTime> caught_up_at = {};
  std::string text = {};  ///< "restarted: 4 s down, 12 s catching up".
  FAULTLINE_FIELDS(node_id, stage, began_at, down_at, back_at, caught_up_at, text);
  bool operator==(const MaintenanceNode&) const = default;
};

/// Restarts that belong together. Written by judge; its texts have no number that moves with
/// the clock.
struct MaintenanceView {
  WallTime started_at;
  std::optional<WallTime> ended_at;    ///< It is done, or nothing shows that it goes on.
  std::string title;                   ///< Who restarts, and how far it is.
  std::string text;                    ///< What it waits for.
  bool is_main_story = false;          ///< False: the incident is about something else, or worse.
  std::vector<MaintenanceNode> nodes;  ///< In the order of their turns.
  FAULTLINE_FIELDS(started_at, ended_at, title, text, is_main_story, nodes);
  bool operator==(const MaintenanceView&) const = default;
};

}  // namespace faultline
