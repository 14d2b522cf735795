#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/tables/virtual_table.hpp"

namespace faultline::sim::tables {

/// Raw bytes of hex digits.
[[nodiscard]] std::string bytes_of(const std::string& hex);
/// The locality of each replica's node, in the descriptor's order; "" if unknown.
[[nodiscard]] sql::TextArray localities_of(cluster::Node& node, const cluster::Descriptor& range);
/// Of the node whose store it is.
[[nodiscard]] std::string locality_of(cluster::Node& node, const cluster::Descriptor& range,
                                      std::int64_t store);

/// A range's lease as reported by its holder, or an error.
struct LeaseAnswer {
  std::int64_t holder = 0;  ///< A store id.
  std::int64_t bytes = 0;
  std::string error;  ///< Only of releases with errors per range (25.1 and later).
};

/// The lease of each range, in their order. A range without a valid lease gets one. Before 25.1,
/// one unavailable range makes the whole call fail or hang. Later, that range has an error.
[[nodiscard]] std::vector<LeaseAnswer> ask_each_lease(
    cluster::Engine& engine, const cluster::Profile& profile, const Context& context,
    const std::vector<cluster::Descriptor>& descriptors);

}  // namespace faultline::sim::tables
