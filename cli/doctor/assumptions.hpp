#pragma once

#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/client/direct_source.hpp"
#include "cli/doctor/checks.hpp"

namespace faultline::cli {

/// Something that every yes takes for granted about the server, and what `doctor` found.
struct Assumption {
  enum class Outcome : unsigned char { holds, does_not_hold, cannot_be_tested };
  std::string name;   ///< For programs.
  std::string claim;  ///< For people.
  Outcome outcome = Outcome::cannot_be_tested;
  std::string detail = {};
  bool may_change = false;  ///< Watching for longer may still show that it holds.
};

/// Tests each assumption, which only reads and takes 30 seconds at most after `state` was read.
/// `direct` is `cluster` itself. It is null with an exporter, whose readings are out of our reach.
[[nodiscard]] std::vector<Assumption> test_assumptions(ClusterSource& cluster, DirectSource* direct,
                                                       const Result<ClusterSnapshot>& state);

/// Returns a problem if an assumption does not hold, and a warning if a node's release is newer
/// than any that Faultline knows.
[[nodiscard]] std::vector<Check> check_assumptions(const std::vector<Assumption>& assumptions,
                                                   const Result<ClusterSnapshot>& state);

[[nodiscard]] std::string assumptions_text(const std::vector<Assumption>& assumptions, Paint paint);
/// [{"name", "result": "holds"|"does_not_hold"|"cannot_be_tested", "sentence"}]
[[nodiscard]] nlohmann::json assumptions_json(const std::vector<Assumption>& assumptions);

}  // namespace faultline::cli
