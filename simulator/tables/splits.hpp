#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/cluster/spans.hpp"
#include "simulator/tables/virtual_table.hpp"

namespace faultline::sim::tables {

// These functions are a gateway's part in finding and splitting the ranges of users' tables.

/// Returns the ranges that have keys with that prefix, as far as this node knows.
[[nodiscard]] std::vector<cluster::Span> spans_of(cluster::Engine& engine,
                                                  const std::string& prefix);
/// Returns the range of one key.
[[nodiscard]] cluster::Span span_at(cluster::Engine& engine, const std::string& key);

/// Sends a request to the span's range. If that has been split meanwhile, it waits until this node
/// knows of the split, and returns nothing.
[[nodiscard]] std::optional<cluster::KvReply> ask_span(cluster::Engine& engine,
                                                       const Context& context,
                                                       const cluster::Span& span,
                                                       cluster::KvRequest request);

/// Makes `right` begin at its start key, unless a range begins there already. Inside a table, the
/// new range keeps the zone configuration of the old one.
void split_range(cluster::Engine& engine, const Context& context, cluster::Descriptor right);

}  // namespace faultline::sim::tables
