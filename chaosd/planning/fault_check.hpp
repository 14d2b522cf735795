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
  std::optional<std::string> reply = {};
  std::map<std::string, std::int64_t> numbers = {};
};

/// Checks the parameters against the row of their kind. An error names the parameter that is
/// unknown, missing or out of range. `find` returns the target of a peer. Pure.
using FindPeer = std::function<Result<TargetInfo>(const std::variant<std::string, NodeId>&)>;
[[nodiscard]] Result<FaultParams> check_params(const ParamRequest& request, FaultKind kind,
                                               const TargetInfo& target, const FindPeer& find);

}  // namespace faultline::chaos
