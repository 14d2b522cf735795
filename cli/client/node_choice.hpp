#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/api/chaos_status.hpp"
#include "common/base/result.hpp"
#include "common/cluster/node_names.hpp"

namespace faultline::cli {

/// chaosd's targets for find_named.
[[nodiscard]] std::vector<NamedNode> named_targets(const std::vector<api::Target>& targets);

/// Fails with `invalid` for a URL among the names, without repeating it: a comma in its password
/// may have cut it into parts that are no longer known as secret.
[[nodiscard]] Status check_no_urls(const std::vector<std::string>& names);

/// The nodes of a Snapshot that are named (see find_named), and those in a locality (zone=b). Fails
/// with `invalid` for a name or a locality that no node has, an ambiguous name, and an empty
/// choice.
[[nodiscard]] Result<std::vector<NodeId>> choose_nodes(const ClusterSnapshot& state,
                                                       const std::vector<std::string>& names,
                                                       const std::vector<std::string>& locality);

/// Returns a sentence if `locality` names a zone that several regions have, or else "".
[[nodiscard]] std::string note_on_zones(const ClusterSnapshot& state,
                                        const std::vector<std::string>& locality);

}  // namespace faultline::cli
