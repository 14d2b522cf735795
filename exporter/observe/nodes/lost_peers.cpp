#include "exporter/observe/nodes/lost_peers.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <functional>
#include <utility>

#include "common/cluster/membership.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/evidence/store_gauges.hpp"
#include "exporter/observe/nodes/liveness.hpp"

namespace faultline::observe {

namespace {

constexpr std::int64_t kOwnConnectionsMax = 3;

/// Describes how many connections a node has: to each peer, to itself, and for gossip.
struct ConnectionModel {
  std::int64_t each_least;
  std::int64_t each_most;
  std::int64_t own_least;
  std::int64_t gossip_most;  ///< At most one of them goes to any one peer.
};

/// The first model that fits the counts decides. Current releases document three connections to the
/// node itself, and make a fourth to a peer for rangefeeds. Older ones were recorded with two.
constexpr std::array kConnectionModels{ConnectionModel{3, 4, kOwnConnectionsMax, 3},
                                       ConnectionModel{3, 4, 1, 3}, ConnectionModel{2, 2, 1, 1}};

std::optional<LostPeers> fit(const ConnectionModel& model, std::int64_t good, std::int64_t bad,
                             std::int64_t peers) {
  const auto fits = [&](std::int64_t count, std::int64_t nodes, std::int64_t own_least,
                        std::int64_t own_most) {
    return count >= own_least + (model.each_least * nodes) &&
           count <= own_most + (model.each_most * nodes) + std::min(nodes, model.gossip_most);
  };
  std::optional<LostPeers> found;
  for (std::int64_t lost = 1; lost <= std::min(peers, bad); ++lost) {
    if (fits(bad, lost, 0, 0) && fits(good, peers - lost, model.own_least, kOwnConnectionsMax))
      found = LostPeers{found ? found->least : lost, lost};
  }
  return found;
}

/// Returns when a non-member that its peers may still dial went down, by the cluster's clock.
std::optional<WallTime> down_since(const NodeView& node, const Readings& readings) {
  // Nobody has the address of a node that never got as far as to gossip it.
  if (!awaits_removal(node) ||
      (node.membership == NodeMembership::never_joined && node.address.empty()))
    return std::nullopt;
  auto at = node.started_at;
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    const auto* view = last_good(*reading);
    if (const auto* row = view == nullptr ? nullptr : row_of(*view, node.id))
      at = std::max(at, std::optional{row->expires_at});
  }
  return at;
}

}  // namespace

LostPeers peers_lost(std::int64_t good, std::int64_t bad, std::int64_t peers, std::int64_t more) {
  const auto all = peers + more;
  if (bad <= 0 || all <= 0) return {};
  // One failed connection may be a peer that is just being dialled.
  if (bad == 1 && good > 0) return {};
  if (good <= 0 || (good <= kOwnConnectionsMax && bad >= 2 * peers)) {
    const auto lost = std::clamp<std::int64_t>(bad / 3, std::max<std::int64_t>(peers, 1), all);
    return {lost, lost};
  }
  for (const auto& model : kConnectionModels) {
    LostPeers worst;
    for (auto dialled = peers; dialled <= all; ++dialled) {
      const auto one = fit(model, good, bad, dialled).value_or(LostPeers{});
      worst = {std::max(worst.least, one.least), std::max(worst.most, one.most)};
    }
    if (worst.least > 0) return worst;
  }
  // A connection is only made when it is first needed, and releases add classes.
  const auto own = std::clamp<std::int64_t>(good + bad - (3 * all), 0, kOwnConnectionsMax);
  const auto share = static_cast<double>(bad) / static_cast<double>(good + bad - own);
  const auto lost = std::clamp<std::int64_t>(std::llround(share * static_cast<double>(all)), 1,
                                             std::min(all, bad / 2));
  return {lost, lost};
}

void PeerCounter::follow(const std::vector<NodeView>& nodes, const Readings& readings,
                         WallTime now) {
  members_ = std::ranges::count_if(nodes, is_member);
  offset_ = clock_offset(readings).value_or(offset_);
  std::vector<WallTime> down_at;
  for (const auto& node : nodes) {
    if (const auto at = down_since(node, readings)) down_at.push_back(*at);
  }
  std::ranges::sort(down_at, std::greater{});
  if (down_at != down_at_) fewest_.clear();
  down_at_ = std::move(down_at);
  if (down_at_.empty()) return;
  for (const auto& node : nodes) {
    const auto count = latest_connections(node.id, readings, now);
    if (!count || !count->values->connections_good || !count->values->connections_bad) continue;
    const auto known = fewest_.find(node.id);
    if (known != fewest_.end() && known->second.started_at != node.started_at) fewest_.erase(known);
    if (!node.started_at || count->reported_at() < shows_since(node, down_at_.front())) continue;
    const auto lost = all_lost(*count->values).least;
    auto& fewest = fewest_.try_emplace(node.id, Fewest{node.started_at, lost}).first->second;
    fewest.lost = std::min(fewest.lost, lost);
  }
}

LostPeers PeerCounter::members_lost(const NodeView& node, const sources::NodeVars& vars,
                                    WallTime at) const {
  // A connection of some class may have been dialled later than the others.
  constexpr double kShareOfAgeLeast = 0.75;
  using Seconds = std::chrono::duration<double>;
  auto lost = all_lost(vars);
  auto most = std::min<std::int64_t>(lost.least, std::ssize(down_at_));
  if (const auto fewest = fewest_.find(node.id); fewest != fewest_.end())
    most = std::min(most, fewest->second.lost);
  const Seconds failed_for = std::chrono::nanoseconds{vars.connections_bad_nanos.value_or(0)};
  Seconds expected{0};
  for (const auto down_at : down_at_) {
    if (lost.non_members == most) break;
    const auto each =
        static_cast<double>(vars.connections_bad.value_or(0)) / static_cast<double>(lost.least);
    expected += each * std::max(milliseconds{0}, at - shows_since(node, down_at));
    if (failed_for.count() > 0 && failed_for < kShareOfAgeLeast * expected) break;
    ++lost.non_members;
  }
  lost.least -= lost.non_members;
  lost.most -= lost.non_members;
  return lost;
}

LostPeers PeerCounter::all_lost(const sources::NodeVars& vars) const {
  return peers_lost(vars.connections_good.value_or(0), vars.connections_bad.value_or(0),
                    std::max<std::int64_t>(members_ - 1, 0), std::ssize(down_at_));
}

/// Returns since when, by our clock, `node` counts a peer that it dials and that went down then.
WallTime PeerCounter::shows_since(const NodeView& node, WallTime down_at) const {
  return std::max(down_at, node.started_at.value_or(down_at)) + offset_ + timings::kCutShowsWithin;
}

}  // namespace faultline::observe
