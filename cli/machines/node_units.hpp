#pragma once

#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "common/base/result.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

/// Holds --ssh and --unit, which say where the unit of each node is. Both may have placeholders.
struct UnitChoice {
  std::string ssh;   ///< If empty, the units are on this machine.
  std::string unit;  ///< If empty, no unit is asked for.

  void add_to(CLI::App& command, const std::string& heading);
};

/// Says whether Faultline can break a node through its unit.
struct NodeUnit {
  NodeId node;
  bool is_live = false;
  std::string place = {};    ///< As "cockroach.service on ops@db1".
  std::string target = {};   ///< The value for chaosd's --systemd.target.
  std::string problem = {};  ///< Empty if the unit was seen to be that node's.
};

/// Logs in to the machine of each member, and checks that the unit there runs that node, or is
/// set up to. It changes nothing. Fails with `invalid` if the choice is wrong.
[[nodiscard]] Result<std::vector<NodeUnit>> find_units(const UnitChoice& choice,
                                                       const ClusterSnapshot& state);

/// Lists the units that may be broken, and the nodes that are left out. Fails with `unavailable` if
/// a live node is not among them, because no other could be isolated from it. Pure.
[[nodiscard]] Result<std::string> units_text(const std::vector<NodeUnit>& units);

}  // namespace faultline::cli
