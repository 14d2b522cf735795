#include "exporter/observe/nodes/lost_peers.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <functional>

#include "common/cluster/membership.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/nodes/liveness.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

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

/// Returns the fewest lost peers that fit the model, or 0 if no number does.
std::int64_t fit(const ConnectionModel& model, std::int64_t good, std::int64_t bad,
                 std::int64_t peers) {
  const auto fits = [&](std::int64_t count, std::int64_t nodes, std::int64_t own_least,
                        std::int64_t own_most) {
    return count >= own_least + (model.each_least * nodes) &&
           count <= own_most + (model.each_most * nodes) + std::min(nodes, model.gossip_most);
  };
  for (std::int64_t lost = 1; lost <= std::min(peers, bad); ++lost) {
    if (fits(bad, lost, 0, 0) && fits(good, peers - lost, model.own_least, kOwnConnectionsMax))
      return lost;
  }
  return 0;
}

/// Returns whether the node is down, and its peers may still dial it.
bool may_be_dialled_in_vain(const NodeView& node) {
  if (is_member(node)) return !may_be_up(node);
  // Nobody has the address of a node that never got as far as to gossip it.
  return awaits_removal(node) &&
         (node.membership != NodeMembership::never_joined || !node.address.empty());
}

/// Returns when the node was last known to run, or its liveness record expired if that is later.
ObserverTime went_down_at(const NodeView& node, const Readings& readings, ObserverTime now) {
  auto at = std::max(node.liveness.expires_at, node.started_at);
  for (const auto& one : rows_of(node.id, readings))
    at = std::max(at, std::optional{one.row.expires_at});
  const auto offset = clock_offset(readings);
  return offset ? offset->to_observer(at).value_or(now) : now;
}

}  // namespace

std::int64_t peers_lost(std::int64_t good, std::int64_t bad, std::int64_t peers,
                        std::int64_t more) {
  const auto all = peers + more;
  // One failed connection may be a peer that is just being dialled.
  if (bad <= 0 || all <= 0 || (bad == 1 && good > 0)) return 0;
  if (good <= 0 || (good <= kOwnConnectionsMax && bad >= 2 * peers))
    return std::clamp<std::int64_t>(bad / 3, std::max<std::int64_t>(peers, 1), all);
  for (const auto& model : kConnectionModels) {
    std::int64_t worst = 0;
    for (auto dialled = peers; dialled <= all; ++dialled)
      worst = std::max(worst, fit(model, good, bad, dialled));
    if (worst > 0) return worst;
  }
  // A connection is only made when it is first needed, and releases add classes.
  const auto own = std::clamp<std::int64_t>(good + bad - (3 * all), 0, kOwnConnectionsMax);
  const auto share = static_cast<double>(bad) / static_cast<double>(good + bad - own);
  return std::clamp<std::int64_t>(std::llround(share * static_cast<double>(all)), 1,
                                  std::min(all, bad / 2));
}

PeerCounter::PeerCounter(const std::vector<NodeView>& nodes, FewestLost& fewest,
                         const Readings& readings, ObserverTime now)
    : nodes_(nodes), fewest_(fewest) {
  std::int64_t dead = 0;
  for (const auto& node : nodes) {
    if (is_member(node) && may_be_up(node)) ++running_;
    if (!may_be_dialled_in_vain(node)) continue;
    const auto has_its_address = [&](const NodeView& other) {
      return may_be_up(other) && other.address == node.address;
    };
    if (is_member(node) && std::ranges::none_of(nodes, has_its_address)) ++dialled_;
    if (!is_member(node)) ++non_members_;
    if (!is_member(node) || node.liveness.state == Liveness::dead) ++dead;
    down_at_.push_back(went_down_at(node, readings, now));
  }
  if (dead != fewest.dead) fewest = {dead};
  dialled_ += running_;
  std::ranges::sort(down_at_, std::greater{});
}

// The gauge of ages is the sum over all failed connections. It may fall short by a quarter, because
// a fourth connection may be dialled after the peer has gone. It may be older than every absence
// only if all of them show by now, and the node has enough healthy connections for all peers that
// run.
LostPeers PeerCounter::lost_by(const NodeView& node, const StoreGauges& count,
                               ObserverTime woke_at) const {
  constexpr double kShareOfAgeLeast = 0.75;
  constexpr sql::ServerVersion kCurrentModelSince{24, 3};
  using Seconds = std::chrono::duration<double>;
  const auto& vars = *count.values;
  LostPeers lost;
  for (const auto& [id, bad] : vars.bad_by_peer) {
    const auto* peer = find_node(nodes_, id);
    lost.all += bad > 0 ? 1 : 0;
    lost.down += bad > 0 && peer != nullptr && !may_be_up(*peer) ? 1 : 0;
    lost.non_members += bad > 0 && peer != nullptr && !is_member(*peer) ? 1 : 0;
  }
  if (!vars.bad_by_peer.empty()) return lost;

  const auto bad = vars.connections_bad.value_or(0);
  lost.all =
      peers_lost(vars.connections_good.value_or(0), bad, std::max<std::int64_t>(dialled_ - 1, 0),
                 running_ + std::ssize(down_at_) - dialled_);
  auto& dead = fewest_.by_node.try_emplace(node.id, fewest_.dead).first->second;
  // A node that has just started, or has only just noticed a loss, shows nothing by a low count.
  if (fewest_.dead > 0 &&
      count.reported_at() > std::max(woke_at, down_at_.front()) + timings::kCutShowsWithin)
    dead = std::min(dead, lost.all);
  lost.down = std::min(lost.all, std::ssize(down_at_) - fewest_.dead + dead);
  if (lost.down > 0 && vars.connections_bad_nanos > 0) {
    const Seconds mean_age = std::chrono::nanoseconds{*vars.connections_bad_nanos / bad};
    const auto& model = sql::parse_build_tag(node.version) < kCurrentModelSince
                            ? kConnectionModels.back()
                            : kConnectionModels.front();
    const bool has_too_few =
        vars.connections_good < model.own_least + (model.each_least * (running_ - 1));
    const auto oldest = count.reported_at() - down_at_.back() + timings::kRecordExpiredAfter;
    const bool may_not_show = count.reported_at() < down_at_.front() + timings::kCutShowsWithin;
    const bool is_too_old = mean_age > oldest && (has_too_few || may_not_show);
    const auto most = std::min(lost.down, lost.all - (is_too_old ? 1 : 0));
    auto age_left = mean_age * lost.all;
    for (lost.down = 0; lost.down < most; ++lost.down) {
      const auto shows_from = std::max(down_at_.at(static_cast<std::size_t>(lost.down)), woke_at) +
                              timings::kCutShowsWithin;
      age_left -= ((has_too_few && lost.all == 1) || bad <= model.each_least * lost.all
                       ? 1
                       : kShareOfAgeLeast) *
                  std::max(milliseconds{0}, count.reported_at() - shows_from);
      if (age_left.count() < 0) break;
    }
  }
  const auto members_down = std::ssize(down_at_) - non_members_;
  lost.non_members = std::max<std::int64_t>(lost.down - members_down, 0);
  return lost;
}

}  // namespace faultline::observe
