#pragma once

#include <nlohmann/json.hpp>

#include "simulator/cluster/message.hpp"

namespace faultline::sim::cluster {

// JSON conversions for rows, gossiped values and the store. Include only in .cpp files.

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Ballot, round, node)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Descriptor, range, start_key, start_pretty, end_key, end_pretty,
                                   table_id, database, schema, table, factor, replicas, stores,
                                   generation)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Lease, holder, epoch, expiration, sequence)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Liveness, node, epoch, expiration, draining, membership)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RangeState, descriptor, lease, rows, written_at)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Change, at, sets_lease, lease, sets_descriptor,
                                                descriptor, puts, erases)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Copy, promised, accepted, index, state)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(NodeDescriptor, node, address, sql_address, http_address,
                                   locality, started_at, build_tag, server_version)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StoreDescriptor, store, node, ranges, leases, is_full)

/// The value in `text`; nothing if it is invalid. Does not throw.
template <class T>
std::optional<T> from_text(std::string_view text) {
  const auto parsed = nlohmann::json::parse(text, nullptr, false);
  if (parsed.is_discarded()) return std::nullopt;
  try {
    return parsed.get<T>();
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

template <class T>
std::string to_text(const T& value) {
  // Rows may have invalid UTF-8 from clients.
  return nlohmann::json(value).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace faultline::sim::cluster
