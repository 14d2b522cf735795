#pragma once

#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/client/interrupt.hpp"
#include "cli/program/session.hpp"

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

}  // namespace faultline::cli
