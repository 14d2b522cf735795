#include "exporter/tables/check_gateways.hpp"

#include <algorithm>
#include <cstdlib>

#include "common/cluster/timings.hpp"

namespace faultline::sources {

namespace {

/// Returns those of `members` that are best to ask. A node that is cut off stops being ready long
/// before the cut is known, so ready nodes come first, and addresses of no node come last.
std::vector<Member> best_to_ask(std::vector<Member> members) {
  const auto rank = [](const Member& one) { return std::pair{!one.id, one.answering}; };
  if (members.empty()) return members;
  const auto best = rank(std::ranges::min(members, {}, rank));
  std::erase_if(members, [&](const Member& one) { return rank(one) != best; });
  return members;
}

}  // namespace

void CheckGateways::update() {
  const auto now = clock_.steady();
  const auto majority = roster_.majority();
  auto answering = majority;
  std::erase_if(answering, [&](const Member& one) {
    return one.sql.empty() || one.answering == Answering::silent ||
           roster_.belonging(one.sql) == Belonging::foreign;
  });
  const auto usable = best_to_ask(answering);
  for (auto& gateway : gateways_) {
    const auto& address = gateway.session.address();
    gateway.is_usable = std::ranges::any_of(usable, [&](const Member& one) {
      if (one.sql != address) return false;
      if (!gateway.is_balanced) return one.id == gateway.node;
      return !one.id &&
             (!gateway.node || std::ranges::count(majority, gateway.node, &Member::id) > 0);
    });
    if (gateway.is_usable) gateway.usable_at = now;
    if (gateway.is_broken) broken_at_[address] = now;
  }
  // Without quorum the nodes stop being ready one after another, and may allow no new login. So a
  // session is kept until it is clear that other nodes stay ready.
  gateways_.remove_if([&](const Gateway& one) {
    return one.session.open() == 0 &&
           (one.is_broken || now - one.usable_at > timings::kLivenessLapseMax ||
            std::ranges::count(answering, one.session.address(), &Member::sql) == 0);
  });
  std::erase_if(broken_at_, [&](const auto& one) {
    return std::ranges::count(majority, one.first, &Member::sql) == 0;
  });
  if (now >= add_at_) add(usable);
}

// Nodes with neighbouring ids are often in one region, so distant ids are less often lost together.
void CheckGateways::add(std::vector<Member> usable) {
  constexpr milliseconds kBetweenLogins{1'000};
  const auto now = clock_.steady();
  const auto address_of = [](const Gateway& one) { return one.session.address(); };
  const auto is_full = [&](const Member& one) {
    return std::ranges::count(gateways_, one.sql, address_of) >= (one.id ? 1 : 2);
  };
  const auto rank = [&](const Member& one) {
    std::int64_t distance = INT32_MAX;
    for (const auto& gateway : gateways_) {
      if (one.id && gateway.node)
        distance = std::min(distance, std::abs(one.id->value - gateway.node->value));
    }
    const auto broken = broken_at_.find(one.sql);
    return std::pair{broken == broken_at_.end() ? SteadyTime::min() : broken->second, -distance};
  };
  while (gateways_.size() < kSessionsMax) {
    std::erase_if(usable, is_full);
    if (usable.empty()) return;
    const auto& best = *std::ranges::min_element(usable, {}, rank);
    gateways_.push_back({++serials_, {best.sql, dial_, 1, clock_}, !best.id, best.id, now});
    add_at_ = now + kBetweenLogins;
  }
}

}  // namespace faultline::sources
