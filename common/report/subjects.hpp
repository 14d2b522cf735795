#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline::report {

// These functions name what a sentence is about: nodes, localities, tables and pods. The observer,
// the safety answers and the judge share them. `all` are the nodes of the cluster.

/// Holds the name of a set of nodes: "n2 and n3", or "region us" if they are the whole region.
struct NamedNodes {
  std::string name;
  bool is_one = true;
  /// Returns the name followed by the singular or the plural verb, whichever fits.
  [[nodiscard]] std::string with(const char* one, const char* many) const {
    return name + " " + (is_one ? one : many);
  }
};
[[nodiscard]] NamedNodes named_nodes(const std::vector<NodeId>& nodes,
                                     const std::vector<NodeView>& all);

/// Returns "region eu" for the tiers "region=eu", and "region eu, zone a" for "region=eu,zone=a".
[[nodiscard]] std::string locality_words(const std::string& tiers);

/// Returns "region eu and region us", or an empty string if the nodes may be anywhere.
[[nodiscard]] std::string localities_of(const std::vector<NodesNeeded>& needed);

/// Returns "2 nodes", or "a node in region eu and a node in region us".
[[nodiscard]] std::string more_nodes(const std::vector<NodesNeeded>& needed);

/// Returns "a node", or "2 nodes in region eu".
[[nodiscard]] std::string nodes_in(std::int64_t nodes, const std::string& place);

/// Names up to two tables ("bank.accounts and bank.cards"), or counts more ("11 tables"). Returns
/// an empty string if there is no table to name.
[[nodiscard]] std::string table_words(const std::vector<std::string>& tables, std::int64_t number);

/// Describes a delayed stop, such as "The gate delays cockroachdb-1 (n2)".
[[nodiscard]] std::string delay_words(const DelayedStop& stop);

}  // namespace faultline::report
