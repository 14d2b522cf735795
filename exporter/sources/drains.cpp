#include "exporter/sources/drains.hpp"

#include <algorithm>

#include "exporter/sources/balancers.hpp"

namespace faultline::sources {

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

}  // namespace faultline::sources
