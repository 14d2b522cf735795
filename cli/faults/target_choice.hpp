#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "common/api/faults.hpp"

namespace faultline::cli {

// These types hold the fields by which a fault names its targets, as far as the CLI uses them.
// schema/chaos-api.yaml documents each field.

struct TargetSelector {
  std::string mode;
  std::string role = {};
  std::string table = {};
  std::optional<wire::RawJson> locality = {};  ///< A text or a list of tiers.
  std::vector<std::string> names = {};
  std::vector<NodeId> node_ids = {};
  static constexpr std::array kLeftOutIfEmpty{"role", "table", "locality", "names", "node_ids"};
  static constexpr bool kLeavesOutEmptyLists = true;
  FAULTLINE_FIELDS(mode, role, table, locality, names, node_ids);
};

struct TargetChoice : api::FaultRequest {
  using Extends = api::FaultRequest;
  std::optional<TargetSelector> select;
  std::vector<wire::RawJson> peers;  ///< Names and node ids.
  FAULTLINE_FIELDS(select, peers);
};

/// Holds the faults of an InjectOrder, of an ExperimentOrder, or of one step of an experiment.
struct TargetChoices {
  std::vector<TargetChoice> faults;
  std::vector<TargetChoices> steps;
  FAULTLINE_FIELDS(faults, steps);
};

}  // namespace faultline::cli
