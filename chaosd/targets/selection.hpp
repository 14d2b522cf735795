#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "chaosd/runtime/runtime.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/cluster/ranges.hpp"

namespace faultline::chaos {

/// How many of the matching targets are chosen.
FAULTLINE_ENUM(SelectMode, one, all, random, percent);
/// A node's current role, as the exporter reports it.
FAULTLINE_ENUM(NodeRole, most_leases, gateway, leaseholder, quorum);

/// Selects targets. Every criterion that is set must match, and at least one must be set unless a
/// count limits the choice: an empty selector never means "all".
struct Selector {
  std::vector<std::string> names;
  std::vector<NodeId> node_ids;
  std::map<std::string, std::string> labels;  ///< Of the container, with these values.
  std::vector<std::string> locality;          ///< Tiers that the node must have: "region=eu".
  std::optional<NodeRole> role;
  std::string table;  ///< For the role leaseholder: database.schema.table.
  /// The leaseholders of `table`, most leases first; the guard asks the exporter for them.
  std::vector<TableLeases::Holder> holders = {};
  SelectMode mode = SelectMode::one;
  std::int64_t count = 0;             ///< For `random`.
  std::int64_t percent = 0;           ///< For `percent`; rounded up, so it is at least one target.
  std::optional<std::uint64_t> seed;  ///< For every mode but `all`; makes the choice repeatable.
  /// For the role quorum: says whether a range would lose its quorum without these nodes. The guard
  /// sets it, and asks the exporter.
  std::function<Result<bool>(const std::set<NodeId>&)> costs_quorum = {};
};

/// A target with what the exporter reports of its node; empty if it reports nothing.
struct Candidate {
  TargetInfo target;
  std::optional<NodeId> node_id;
  std::string locality;  ///< "region=eu,zone=a".
  std::optional<std::int64_t> leases;
  bool is_gateway = false;  ///< The exporter reads the cluster through it.
};

/// The selected targets, in order of name. Pure: the same candidates, selector and seed give the
/// same answer on every machine. All modes but `all` choose among running targets. Errors have a
/// pointer below "/select": `invalid` (no criterion, a wrong field, no match), `not_found` (an
/// unknown name or node id), `conflict` (the exporter does not report the role, or no matching
/// target is running).
[[nodiscard]] Result<std::vector<TargetInfo>> select_targets(
    const Selector& selector, const std::vector<Candidate>& candidates);

}  // namespace faultline::chaos
