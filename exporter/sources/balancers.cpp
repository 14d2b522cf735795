#include "exporter/sources/balancers.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include "common/cluster/timings.hpp"

namespace faultline::sources {

namespace {

/// Returns whether each node renewed its liveness record after both had started. That stays true
/// when one of them dies, and is never true of a node and the node that has replaced it.
bool ran_together(const GossipRow& one, const GossipRow& other) {
  return one.address != other.address &&
         std::min(one.expires_at, other.expires_at) >
             std::max(*one.started_at, *other.started_at) + timings::kRecordExpiredAfter;
}

}  // namespace

std::set<std::string> advertised_balancers(const GossipView& view) {
  std::set<std::string> balancers;
  std::map<std::string_view, std::vector<const GossipRow*>> by_address;
  for (const auto& row : view.rows) {
    if (!row.address || !row.sql_address || !row.started_at) continue;
    auto& others = by_address[*row.sql_address];
    if (std::ranges::any_of(others, [&](const auto* other) { return ran_together(row, *other); })) {
      balancers.insert(*row.sql_address);
    }
    others.push_back(&row);
  }
  return balancers;
}

}  // namespace faultline::sources
