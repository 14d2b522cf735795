#pragma once

#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/client/interrupt.hpp"
#include "cli/program/session.hpp"
#include "common/api/faults.hpp"

namespace faultline::cli {

// chaosd learns from the exporter which node each target is. Just after a start it does not know.

/// Says how much it matters to some faults that running targets have no node id yet.
enum class MissingIds {
  harmless,    ///< No id is missing, or the faults do not depend on the missing ids.
  may_matter,  ///< A selection may miss a target, or the guard cannot judge a fault on it.
  needed       ///< Without the ids, it is unclear which target is meant.
};

/// Returns how much the missing ids matter to an order of faults or an experiment. It is pure.
[[nodiscard]] MissingIds missing_ids(const nlohmann::json& order,
                                     const std::vector<api::Target>& targets);

/// Waits for some seconds until chaosd knows the node ids that the order depends on. Fails with
/// `unavailable` if a needed id is still missing then, or after Ctrl-C.
[[nodiscard]] Status await_node_ids(Session& session, const nlohmann::json& order,
                                    const Interrupt* interrupt = nullptr);

// These types hold the fields by which a fault names its targets, as far as the CLI uses them.
// schema/chaos-api.yaml documents each field.

struct TargetSelector {
  std::string mode;
  std::string role = {};
  std::string table = {};
  std::optional<wire::RawJson> locality = {};  ///< A text or a list of tiers.
  std::vector<std::string> names = {};
  std::vector<NodeId> node_ids = {};
  static constexpr bool kLeavesOutEmptyLists = true;
  FAULTLINE_FIELDS(mode, kOnlyIfSet, role, table, locality, names, node_ids);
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
