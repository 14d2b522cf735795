#pragma once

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

/// Describes a rolling restart, as reported by the command. It is for display: no answer uses it.
struct RestartRun {
  /// Stands between the user and the time in the `holder` of the run's reservations.
  static constexpr std::string_view kHolderMark = " (rolling-restart --started-before ";
  std::vector<NodeId> nodes;  ///< All the nodes that the run has chosen.
  WallTime started_before;    ///< A node that has started after this time needs no restart.
  milliseconds pause{0};      ///< The minimum wait between two batches.
  FAULTLINE_FIELDS(nodes, started_before, pause);
};

/// A holder's permission to stop nodes. Until it ends, the nodes count as gone in other questions.
struct Reservation {
  std::string id;
  std::vector<NodeId> nodes;
  std::string holder;  ///< Free text from the client, and no proof of identity.
  WallTime since;
  WallTime until;  ///< The reservation ends earlier if its nodes have restarted and caught up.
  std::optional<RestartRun> run = {};
  std::string unsafe = {};  ///< If not empty: why the nodes are not safe to stop any more.
  FAULTLINE_FIELDS(id, nodes, holder, since, until, kOnlyIfSet, run, unsafe);
};

/// A pod that Kubernetes wants to stop, and that the gate does not let go yet.
struct DelayedStop {
  std::optional<NodeId> node_id;  ///< Empty for the exporter's own pod, or an unknown node.
  std::string pod;
  std::string holder;
  WallTime since;
  std::string reason;    ///< A clause, such as "n2 is still catching up".
  bool enforced = true;  ///< False if the gate only warns, and has let the pod go.
  FAULTLINE_FIELDS(node_id, pod, holder, since, reason, enforced);
};

/// Says how far a node's restart has come.
FAULTLINE_ENUM(NodeStage, none, waiting, reserved, down, catching_up, restarted);

/// Describes one node's part in a maintenance. A time is empty unless that event was observed.
struct MaintenanceNode {
  NodeId node_id;
  NodeStage stage = NodeStage::none;
  std::optional<WallTime> began_at = {};  ///< When the node was reserved, or the gate let it go.
  std::optional<WallTime> down_at = {};
  std::optional<WallTime> back_at = {};
  std::optional<WallTime> caught_up_at = {};
  std::string text = {};  ///< "restarted: 4 s down, 12 s catching up".
  FAULTLINE_FIELDS(node_id, stage, began_at, down_at, back_at, caught_up_at, text);
};

/// Describes a maintenance: restarts that belong together, such as a rolling restart. judge/ writes
/// it. Its texts contain no number that changes merely because time passes.
struct MaintenanceView {
  WallTime started_at;
  std::optional<WallTime> ended_at;    ///< Set when done, or when nothing shows that it goes on.
  std::string title;                   ///< Says who restarts nodes, and how far that has come.
  std::string text;                    ///< Says what the maintenance waits for.
  bool is_main_story = false;          ///< False if the incident has another cause, or did harm.
  std::vector<MaintenanceNode> nodes;  ///< In the order in which they restart.
  FAULTLINE_FIELDS(started_at, ended_at, title, text, is_main_story, nodes);
};

}  // namespace faultline
