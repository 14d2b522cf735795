#pragma once

#include <optional>
#include <string>
#include <vector>

#include "chaosd/runtime/node_command.hpp"
#include "chaosd/runtime/runtime.hpp"
#include "chaosd/systemd/shell.hpp"
#include "chaosd/systemd/unit_address.hpp"

namespace faultline::chaos::systemd {

/// What is known of a unit after one reply of its machine.
struct UnitState {
  TargetInfo target;
  /// The node's command line. It is kept while the node is down, and is empty if none was seen.
  NodeCommand command = {};
  Reply reply = {};
  SteadyTime seen_at = {};  ///< When the reply arrived.
};

/// Reads the lines of `look` in machine.sh. A unit that runs anything but one node is `unknown`,
/// so that nothing is done to it. `before` is the last state, if there is one. Pure.
[[nodiscard]] UnitState read_unit_state(const UnitAddress& address, Reply reply,
                                        const std::optional<UnitState>& before, WallTime now);

}  // namespace faultline::chaos::systemd
