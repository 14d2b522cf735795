#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

using NodeCommands = std::map<NodeId, std::vector<std::string>>;

/// Replaces placeholders. Other braces stay: ${HOME}, {{end}}, {.metadata.name} and {print $1}.
[[nodiscard]] Result<std::string> with_values(const std::string& word, const NodeView& node);

/// Returns the user's command for each node, with {id}, {host}, {pod}, {namespace} and
/// {locality.KEY} replaced. A node that is down and has no known address gets an empty command.
/// Fails with `invalid` for an unknown placeholder, a value that is missing or is not a plain name,
/// and two equal commands.
[[nodiscard]] Result<NodeCommands> commands_for(const std::vector<std::string>& pattern,
                                                const std::vector<NodeView>& nodes);

struct PlannedCommands {
  NodeCommands commands;
  std::vector<std::string> warnings;  ///< One for each host that a chosen node shares.
};

/// Returns the commands for the `members` that are `chosen`. Fails as commands_for() does, and also
/// if a command would evidently stop another node on the same host.
[[nodiscard]] Result<PlannedCommands> plan_commands(const std::vector<std::string>& pattern,
                                                    const std::vector<NodeView>& members,
                                                    const std::vector<NodeId>& chosen,
                                                    bool reboots);

}  // namespace faultline::cli
