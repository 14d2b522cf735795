#pragma once

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "common/api/chaos_status.hpp"
#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

/// A fault as it is asked for on the command line.
struct FaultWish {
  std::string kind;
  std::vector<std::string> targets;     ///< Any name of a node.
  std::vector<std::string> locality;    ///< Tiers, such as zone=eu-b.
  std::string role;                     ///< Such as most_leases.
  std::string table;                    ///< Of the role leaseholder.
  std::vector<std::string> parameters;  ///< NAME=VALUE
  milliseconds duration{0};
};

/// The InjectOrder of schema/chaos-api.yaml for it. `capabilities` and `targets` are chaosd's
/// answers: which kinds there are, and which parameters each one takes, only chaosd knows.
/// Fails with `invalid`. Pure.
[[nodiscard]] Result<nlohmann::json> fault_order(const FaultWish& wish,
                                                 const api::Capabilities& capabilities,
                                                 const std::vector<api::Target>& targets);

/// What to say when chaosd has no target of this name.
[[nodiscard]] Error unknown_target(const std::string& name,
                                   const std::vector<api::Target>& targets);

/// chaosd's complaint about a field of that order, in terms of the flags.
[[nodiscard]] Error in_terms_of_flags(Error error);

}  // namespace faultline::cli
