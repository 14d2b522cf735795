#pragma once

#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "chaosd/faults/fault.hpp"

namespace faultline::chaos {

/// The requested parameters of a fault, unchecked.
struct ParamRequest {
  std::vector<std::variant<std::string, NodeId>> peers = {};
  std::optional<std::string> direction = {};
  std::optional<std::string> on_restart = {};
  std::optional<std::string> path = {};
  std::map<std::string, std::int64_t> numbers = {};
};

/// The names of all numbers that faults take.
[[nodiscard]] std::vector<std::string> number_names();

/// Checks the parameters against the fault's shape and its target. An error names the parameter
/// that is unknown, missing or out of range. `find` returns the target of a peer. Pure.
using FindPeer = std::function<Result<TargetInfo>(const std::variant<std::string, NodeId>&)>;
[[nodiscard]] Result<FaultParams> check_params(const ParamRequest& request, const Fault& fault,
                                               const TargetInfo& target, const FindPeer& find);

}  // namespace faultline::chaos
