#include "exporter/sources/kv_tier.hpp"

#include <algorithm>

#include "exporter/sources/gossip.hpp"

namespace faultline::sources {

Status check_kv_layer(GatewaySession& session, Deadline deadline) {
  const std::string off = "off while the key-value layer does not answer: ";
  const auto soon = std::chrono::steady_clock::now() + kKvCheckBudget;
  const auto rows = session.query(GossipSource::kStatement, std::min(deadline, soon), deadline);
  if (!rows) {
    auto why = rows.error();
    if (why.code == ErrorCode::forbidden) return kDone;
    // Who does not get in at all learns nothing about the layer.
    if (why.code == ErrorCode::unauthorized) return why;
    why.code = ErrorCode::unavailable;
    why.message.insert(0, off);
    return why;
  }
  const auto now = parse_database_now(*rows);
  const auto records = parse_gossip(*rows);
  if (!now || !records) return kDone;
  if (std::ranges::any_of(*records, [&](const auto& one) { return one.expires_at > *now; }))
    return kDone;
  session.move_on();  // It may be cut off from nodes that do answer.
  return Error{ErrorCode::unavailable, off + "all liveness records have expired"};
}

}  // namespace faultline::sources
