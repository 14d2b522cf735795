#include "exporter/sources/drains.hpp"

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

sql::Drains find_drains(const std::vector<Member>& members, const ProcessPart& processes,
                        const GossipView& gossip, const std::vector<std::string>& given) {
  sql::Drains drains;
  if (given.size() == 1) drains.balancers.insert(given.front());
  for (const auto& member : members) {
    if (!member.id) drains.balancers.insert(member.sql);
  }
  for (const auto& row : gossip.rows) drains.balancers.erase(row.sql_address.value_or(""));
  drains.balancers.merge(advertised_balancers(gossip));
  for (const auto& member : members) {
    if (!member.id) continue;
    const auto row = std::ranges::find(gossip.rows, *member.id, &GossipRow::id);
    const auto probe = std::ranges::find(processes.probes, member.sql, &ProcessProbe::sql);
    const bool is_live = row != gossip.rows.end() && row->expires_at > gossip.database_now;
    const bool is_seen = probe != processes.probes.end() && probe->ready.has_value();
    if (is_live && !is_seen) drains.may_be_unseen = true;
    if (!(is_seen && probe->is_draining) && !(is_live && row->draining)) continue;
    drains.any = true;
    if (!drains.balancers.contains(member.sql)) drains.nodes.insert(member.sql);
  }
  return drains;
}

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
