#pragma once

#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/client/interrupt.hpp"
#include "cli/program/session.hpp"

namespace faultline::cli {

// chaosd learns from the exporter which node each target is. Just after a start it does not know.

/// What the running targets without a node id mean for some faults.
enum class MissingIds {
  harmless,    ///< There are none, or the faults do not depend on them.
  may_matter,  ///< A selection may leave one out, or the guard cannot judge a fault on it.
  needed       ///< It cannot be told which target is meant.
};

/// `order` is that of faults or of an experiment. Pure.
[[nodiscard]] MissingIds missing_ids(const nlohmann::json& order,
                                     const std::vector<api::Target>& targets);

/// Waits for some seconds until chaosd knows the ids that the order depends on. Fails with
/// `unavailable` if they are still needed then, or after Ctrl-C.
[[nodiscard]] Status await_node_ids(Session& session, const nlohmann::json& order,
                                    const Interrupt* interrupt = nullptr);

}  // namespace faultline::cli
