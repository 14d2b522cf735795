#pragma once

#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/client/direct_source.hpp"
#include "cli/client/interrupt.hpp"
#include "cli/doctor/checks.hpp"

namespace faultline::cli {

/// Holds one thing that every yes from `can-i` assumes about the server, and what `doctor` found.
struct Assumption {
  std::string name;   ///< The identifier in JSON output.
  std::string claim;  ///< The assumption in words, for people.
  YesNo outcome = YesNo::cannot_tell;
  std::string detail = {};
  bool may_change = false;  ///< Watching for longer may still show that it holds.
};

/// Tests each assumption. It only reads, and takes at most 30 seconds after `state` was read.
/// `direct` is `cluster` itself, or null with an exporter, whose raw readings are not available.
[[nodiscard]] std::vector<Assumption> test_assumptions(ClusterSource& cluster, DirectSource* direct,
                                                       const Result<ClusterSnapshot>& state,
                                                       const Interrupt* interrupt = nullptr);

/// Returns a problem if an assumption does not hold, and a warning if a node's release is newer
/// than any that Faultline knows.
[[nodiscard]] std::vector<Check> check_assumptions(const std::vector<Assumption>& assumptions,
                                                   const Result<ClusterSnapshot>& state);

[[nodiscard]] std::string assumptions_text(const std::vector<Assumption>& assumptions, Paint paint);
/// Returns [{"name", "result": "holds"|"does_not_hold"|"cannot_be_tested", "sentence"}].
[[nodiscard]] nlohmann::json assumptions_json(const std::vector<Assumption>& assumptions);

}  // namespace faultline::cli
