#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/names.hpp"
#include "common/cluster/yes_no.hpp"

namespace faultline {

/// What is imagined to happen to nodes. The first three take them away; `partition`
/// cuts them off together, `isolate` each one for itself.
FAULTLINE_ENUM(ImpactFault, kill, stop, pause, partition, isolate);

/// The worst that would happen to a range that has its quorum now.
FAULTLINE_ENUM(RangeLoss, quorum, lease, replica);

struct RangeImpact {
  std::int64_t range_id = 0;
  std::string name;  ///< start_pretty.
  RangeLoss loses = RangeLoss::replica;
  std::int64_t voters = 0;
  std::int64_t left = 0;   ///< Voters that would still be there.
  std::string table = {};  ///< "database.table"; empty for the system's, or if it is not known.
  FAULTLINE_FIELDS(range_id, name, loses, voters, left, kOnlyIfSet, table);
};

/// The first seven decide the answer. The others name nodes that count as gone.
FAULTLINE_ENUM(ReasonCode, quorum_kept, quorum_lost, outage, not_heard, not_known, unsettled,
               catching_up, down, draining, decommissioning, fault_open, next_in_scenario, reserved,
               pod_may_stop);

struct ImpactReason {
  ReasonCode code = ReasonCode::not_known;
  std::string sentence;
  std::vector<NodeId> nodes = {};
  std::optional<std::int64_t> count = {};  ///< Ranges.
  FAULTLINE_FIELDS(code, sentence, nodes, count);
};

/// Names the condition that an answer has only while its range descriptors are too old for it.
inline constexpr auto kPlacementCurrent = "placement_current";

/// One of the conditions of a yes, which exporter/safety/conditions.cpp lists.
struct SafetyCondition {
  std::string name;
  std::string claim;                     ///< The condition in words, for people.
  YesNo state = YesNo::cannot_tell;      ///< Only `yes` and `assumed` allow an approval.
  std::string evidence = {};             ///< What was seen, or what is assumed and why.
  std::optional<milliseconds> age = {};  ///< Of the oldest evidence; empty if it has no time.
  std::optional<bool> checked = {};      ///< False if the answer was decided without it.
  static constexpr auto kYesNo = kConditionWords;
  FAULTLINE_FIELDS(name, claim, state, evidence, age, kOnlyIfSet, checked);
};

/// Says which cluster an answer is about, and where it was read.
struct AnswerOrigin {
  std::optional<std::string> cluster_id = {};
  std::string address = {};   ///< An SQL address of the cluster, without a login.
  std::string exporter = {};  ///< The URL of the exporter that the command line has asked, if any.
  FAULTLINE_FIELDS(cluster_id, address, kOnlyIfSet, exporter);
};

/// What would become of the ranges: the answer of GET /api/v1/impact, field by field
/// schema/impact.schema.json, which documents each one. An empty optional is null there
/// and means unknown, never zero.
struct Impact {
  std::string boot;
  WallTime at;
  bool valid = false;
  std::string reason;  ///< Why it is not valid.
  std::optional<milliseconds> placement_age;
  std::vector<NodeId> nodes;
  ImpactFault fault = ImpactFault::kill;
  std::vector<NodeId> from;
  std::optional<std::int64_t> ranges_total;
  std::optional<std::int64_t> lease_lost;
  std::optional<std::int64_t> quorum_lost;
  std::optional<std::int64_t> quorum_lost_already;
  std::optional<std::int64_t> under_replicated;
  std::vector<std::string> system_ranges;
  std::vector<RangeImpact> ranges;
  bool truncated = false;
  std::optional<std::int64_t> can_lose_nodes_after;
  std::string sentence;
  std::vector<std::string> tables;
  YesNo answer = YesNo::cannot_tell;  ///< Whether it can be done without an outage.
  std::string answer_sentence;
  std::vector<ImpactReason> reasons;
  std::string wait_for;
  std::string note;
  bool pending = false;  ///< Evidence is on its way that may change the answer.
  std::vector<SafetyCondition> conditions = {};
  /// The replicas of these nodes that could not be rebuilt on others, if the nodes stayed down.
  std::optional<std::int64_t> without_free_node = {};
  std::optional<milliseconds> time_until_store_dead = {};
  std::string rebuild = {};         ///< Says what happens to their replicas if the nodes stay down.
  bool waiting_is_useless = false;  ///< The answer stays the same until somebody acts.
  /// How long the largest store takes to look at each of its replicas once.
  std::optional<milliseconds> scanner_pass = {};
  std::optional<AnswerOrigin> origin = {};
  std::optional<std::int64_t> quorum_lost_min = {};  ///< Set if running nodes count as lost.
  static constexpr int kVersion = 1;
  static constexpr auto kYesNo = kImpactWords;
  FAULTLINE_FIELDS(boot, at, valid, reason, placement_age, nodes, fault, from, ranges_total,
                   lease_lost, quorum_lost, quorum_lost_already, under_replicated, system_ranges,
                   ranges, truncated, can_lose_nodes_after, sentence, tables, answer,
                   answer_sentence, reasons, wait_for, note, pending, conditions, without_free_node,
                   time_until_store_dead, rebuild, waiting_is_useless, scanner_pass, kOnlyIfSet,
                   origin, quorum_lost_min);
};

}  // namespace faultline
