#pragma once

#include <optional>
#include <string>
#include <vector>

#include "chaosd/faults/fault_params.hpp"
#include "chaosd/systemd/unit_state.hpp"

namespace faultline::chaos::systemd {

/// Returns the `effect` of machine.sh that causes a kind of fault, or nothing if none does.
[[nodiscard]] std::optional<std::string> effect_of(FaultKind kind);

/// Describes a machine whose node is to be cut off from the target's.
struct FarSide {
  std::string name;
  Reply machine;  ///< Its reply to `describe`.
};

/// Holds all that decides what a fault does to a unit.
struct UnitFacts {
  std::string unit;
  Reply examined;  ///< The reply to `examine`.
  Reply machine;   ///< The reply to `describe`.
  std::vector<FarSide> far_sides = {};
};

/// Returns the settings of the fault's drop-in, which are none if it only sends signals. Fails with
/// `unsupported` or `conflict` if the fault would have no effect, could not be undone, or would
/// touch more than the unit. Pure.
[[nodiscard]] Result<std::vector<std::string>> settings_for(FaultKind kind,
                                                            const FaultParams& params,
                                                            const UnitFacts& facts);

/// Returns the stores of a node from the reply to `examine`. Pure.
[[nodiscard]] std::vector<Store> stores_of(const NodeCommand& command, const Reply& examined);

}  // namespace faultline::chaos::systemd
