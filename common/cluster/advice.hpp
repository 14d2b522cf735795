#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/impact.hpp"
#include "common/cluster/losses.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

// The answers of /api/v1/restart-plan, /survival, /decommission and /overview.
// schema/advice.schema.json documents each field.

/// Holds the fields that all three answers have.
struct Advice {
  YesNo answer = YesNo::cannot_tell;
  std::string reason;
  std::string wait_for;
  std::string note;
  std::optional<std::int64_t> ranges_total;
  std::optional<milliseconds> placement_age;
  bool pending = false;  ///< Evidence is on its way that may change the answer.
  std::vector<SafetyCondition> conditions = {};
  std::optional<AnswerOrigin> origin = {};
  bool waiting_is_useless = false;  ///< The answer stays the same until somebody acts.
  static constexpr auto kYesNo = kAdviceWords;
  static constexpr int kVersion = 1;
};

struct RestartBatch {
  std::vector<NodeId> nodes;
  std::vector<std::string> addresses;  ///< In the order of `nodes`, as is `hosts`.
  std::vector<std::string> hosts;
  std::optional<std::string> zone;  ///< Set if all the nodes are in one zone.
  FAULTLINE_FIELDS(nodes, addresses, hosts, zone);
};

struct RestartPlan : Advice {
  std::vector<RestartBatch> batches;
  std::vector<NodeId> blocked;   ///< Stopping any one of these would cost a range its quorum.
  std::vector<NodeId> left_out;  ///< These nodes already count as gone.
  FAULTLINE_FIELDS(answer, reason, wait_for, note, ranges_total, placement_age, pending, conditions,
                   waiting_is_useless, batches, blocked, left_out, kOnlyIfSet, origin);
};

/// A range that would lose its quorum with a single node, zone or region.
struct WeakRange {
  std::int64_t range_id = 0;
  std::string name;   ///< The range's first key, up to table and index.
  std::string table;  ///< Empty for a system range.
  std::vector<NodeId> voters;
  std::string lost_with;    ///< A node, zone or region; empty if the range has no quorum now.
  std::string system = {};  ///< The kind of a system range, as in Impact::system_ranges.
  FAULTLINE_FIELDS(range_id, name, table, voters, lost_with, system);
};

/// Says whether a database survives the loss of any one node, zone or region.
struct LevelSurvival {
  YesNo survives = YesNo::cannot_tell;
  std::int64_t ranges_at_risk = 0;
  std::vector<std::string> lost_with;  ///< The nodes, zones or regions whose loss is not survived.
  std::vector<WeakRange> ranges;       ///< A sample of the ranges at risk.
  static constexpr auto kYesNo = kAdviceWords;
  FAULTLINE_FIELDS(survives, ranges_at_risk, lost_with, ranges);
};

struct DatabaseSurvival {
  std::string name;  ///< Empty for the group of tables whose names are not known.
  std::int64_t ranges = 0;
  LevelSurvival node;
  LevelSurvival zone;
  LevelSurvival region;
  std::int64_t can_lose_nodes = 0;  ///< So many more nodes at once, whichever they are.
  std::int64_t alike = 0;           ///< See `fold_alike`.
  FAULTLINE_FIELDS(name, ranges, node, zone, region, can_lose_nodes, alike);

  [[nodiscard]] const LevelSurvival& at(SurvivalLevel level) const {
    if (level == SurvivalLevel::node) return node;
    return level == SurvivalLevel::zone ? zone : region;
  }
};

/// Shortens a long list to the first database with each set of answers. Its `alike` counts the
/// others, which are left out.
[[nodiscard]] std::vector<DatabaseSurvival> fold_alike(const std::vector<DatabaseSurvival>& all);

/// Says which losses each database survives.
struct Survival : Advice {
  std::optional<SurvivalLevel> require;
  std::vector<DatabaseSurvival> databases;
  std::optional<std::int64_t> require_nodes = {};
  std::vector<SurvivalLevel> undivided = {};  ///< All nodes are in one zone, or in one region.
  FAULTLINE_FIELDS(answer, reason, wait_for, note, ranges_total, placement_age, pending, conditions,
                   waiting_is_useless, require, databases, require_nodes, undivided, kOnlyIfSet,
                   origin);
};

/// Says whether the other nodes can take the replicas of `nodes`.
struct Decommission : Advice {
  std::vector<NodeId> nodes;
  std::vector<NodeId> takers;  ///< The nodes that can take replicas.
  std::optional<std::int64_t> replicas_to_move;
  std::optional<std::int64_t> ranges_without_place;
  std::optional<std::int64_t> bytes_to_move;
  std::optional<std::int64_t> bytes_free;
  std::vector<std::string> cannot_know;
  FAULTLINE_FIELDS(answer, reason, wait_for, note, ranges_total, placement_age, pending, conditions,
                   waiting_is_useless, nodes, takers, replicas_to_move, ranges_without_place,
                   bytes_to_move, bytes_free, cannot_know, kOnlyIfSet, origin);
};

/// Says whether one node could stop, if no other did.
struct NodeAnswer {
  NodeId node_id;
  YesNo answer = YesNo::cannot_tell;
  std::int64_t ranges = 0;  ///< After a no: the ranges that would lose their quorum with the node.
  std::string reason = {};  ///< Why the answer is no yes.
  static constexpr auto kYesNo = kAdviceWords;
  FAULTLINE_FIELDS(node_id, answer, ranges, reason);
};

/// Holds the answers that the evidence at hand gives, for which nothing was read again.
struct Overview {
  WallTime at;
  std::optional<milliseconds> evidence_age = {};  ///< Of the oldest evidence.
  std::vector<NodeAnswer> nodes = {};
  RestartPlan restart_plan = {};
  Survival survival = {};
  std::optional<AnswerOrigin> origin = {};

  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(at, evidence_age, nodes, restart_plan, survival, kOnlyIfSet, origin);
};

}  // namespace faultline
