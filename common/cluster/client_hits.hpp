#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/cluster/names.hpp"

namespace faultline {

/// What a fault of clients has hit. Faultline's own connections do not count.
struct ClientHits {
  std::int64_t connections = 0;
  std::int64_t commits = 0;  ///< Their replies were lost.
  /// Those of `connections` that were not in use, and whose client did not connect again.
  std::optional<std::int64_t> idle = {};
  /// Connections whose application could not be read. Those that may be Faultline's own, and those
  /// that passed without a hit, are not among `connections`.
  std::optional<std::int64_t> unread = {};
  std::vector<std::string> applications = {};  ///< Each application_name that was hit, up to 16.
  /// Connections that reached the node past the relay, although it was in place.
  std::optional<std::int64_t> bypassed = {};
  static constexpr bool kLeavesOutEmptyLists = true;
  FAULTLINE_FIELDS(connections, commits, kOnlyIfSet, idle, unread, applications, bypassed);
};

}  // namespace faultline
