#include "exporter/observe/nodes/lost_peers.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <functional>
#include <utility>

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

/// Returns whether the node is down, and its peers may still dial it.
bool may_be_dialled_in_vain(const NodeView& node) {
  if (is_member(node)) return !may_be_up(node);
  // Nobody has the address of a node that never got as far as to gossip it.
  return awaits_removal(node) &&
         (node.membership != NodeMembership::never_joined || !node.address.empty());
}

/// Returns when the node's liveness record expires.
std::optional<ClusterTime> expiration_of(const NodeView& node, const Readings& readings) {
  auto at = node.liveness.expires_at;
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
                         ObserverTime now) {
  offset_ = clock_offset(readings).value_or(offset_);
  running_ = dialled_ = 0;
  absences_.clear();
  const auto dead_before = std::exchange(dead_, {});
  for (const auto& node : nodes) {
    if (is_member(node) && node.process.state == ProcessState::reachable)
      answered_at_[node.id] = offset_.time_at(now);
    if (is_member(node) && may_be_up(node)) ++running_;
    if (!may_be_dialled_in_vain(node)) continue;
    const auto has_its_address = [&](const NodeView& other) {
      return may_be_up(other) && other.address == node.address;
    };
    if (is_member(node) && std::ranges::none_of(nodes, has_its_address)) ++dialled_;
    const auto expired_at = expiration_of(node, readings).value_or(ClusterTime{});
    const auto down_at =
        std::max({expired_at, node.started_at.value_or(ClusterTime{}), answered_at_[node.id]});
    absences_.push_back({expired_at, down_at, is_member(node)});
    if (!is_member(node) || node.liveness.state == Liveness::dead) dead_.emplace(down_at, node.id);
  }
  dialled_ += running_;
  std::ranges::sort(absences_, std::greater{}, &Absence::down_at);
  follow_hangs(nodes, now);
  if (dead_ != dead_before) fewest_.clear();
  if (dead_.empty()) return;
  for (const auto& node : nodes) {
    const auto count = latest_connections(node.id, readings, now);
    if (!count || !count->values->connections_good || !count->values->connections_bad) continue;
    const auto known = fewest_.find(node.id);
    if (known != fewest_.end() && known->second.started_at != node.started_at) fewest_.erase(known);
    if (!node.started_at || count->reported_at() < shows_since(node, dead_.rbegin()->first))
      continue;
    const auto lost = all_lost(*count->values).least;
    auto& fewest = fewest_.try_emplace(node.id, Fewest{node.started_at, lost}).first->second;
    fewest.lost = std::min(fewest.lost, lost);
  }
}

/// A node that hangs notices a lost peer only when it runs again, so those failures are younger.
void PeerCounter::follow_hangs(const std::vector<NodeView>& nodes, ObserverTime now) {
  std::erase_if(woke_at_, [&](const auto& each) {
    return std::ranges::count(absences_, each.first.second, &Absence::down_at) == 0;
  });
  for (const auto& node : nodes) {
    const bool hangs = node.process.state == ProcessState::unresponsive ||
                       (is_silent(node.process) && !may_be_up(node));
    auto& hang = hangs_[node.id];
    if (hangs && !hang.goes_on) hang.from = now;
    if (hangs) hang.until = now;
    hang.goes_on = hangs;
    if (hangs) continue;
    for (const auto& absence : absences_) {
      if (hang.until > offset_.to_observer(absence.down_at) &&
          hang.from < shows_since(node, absence.down_at))
        woke_at_[{node.id, absence.down_at}] = hang.until;
    }
  }
}

LostPeers PeerCounter::members_lost(const NodeView& node, const sources::NodeVars& vars,
                                    ObserverTime at) const {
  auto lost = all_lost(vars);
  if (lost.least == 0) return lost;
  auto dead = std::ssize(dead_);
  if (const auto fewest = fewest_.find(node.id); fewest != fewest_.end())
    dead = std::min(dead, fewest->second.lost);
  const auto explained = std::min(explained_by(absences_, node, vars, at),
                                  std::ssize(absences_) - std::ssize(dead_) + dead);
  auto former = absences_;
  std::erase_if(former, [](const Absence& one) { return one.is_member; });
  lost.non_members = std::min({explained_by(former, node, vars, at), dead, explained});
  lost.down = explained - lost.non_members;
  lost.least -= lost.non_members;
  lost.most -= lost.non_members;
  return lost;
}

/// Returns how many of the node's lost peers can be among `absences`, by the age of its failures.
///
/// The gauge is the sum of their ages. It may fall short by a quarter if a connection was first
/// dialled after the peer had gone, as a rangefeed's or a new process's may be. But an old cut
/// would pass for that too, so the age must fit exactly if the node also has too few healthy
/// connections.
std::int64_t PeerCounter::explained_by(const std::vector<Absence>& absences, const NodeView& node,
                                       const sources::NodeVars& vars, ObserverTime at) const {
  constexpr double kShareOfAgeLeast = 0.75;
  constexpr sql::ServerVersion kCurrentModelSince{24, 3};
  using Seconds = std::chrono::duration<double>;
  const auto lost = all_lost(vars).least;
  auto most = std::min(lost, std::ssize(absences));
  const Seconds failed_for = std::chrono::nanoseconds{vars.connections_bad_nanos.value_or(0)};
  if (most == 0 || failed_for.count() <= 0) return most;

  const auto& model = sql::parse_build_tag(node.version) < kCurrentModelSince
                          ? kConnectionModels.back()
                          : kConnectionModels.front();
  const bool has_too_few =
      vars.connections_good < model.own_least + (model.each_least * (running_ - 1));
  const auto bad = static_cast<double>(vars.connections_bad.value_or(0));
  const auto first_gone_at =
      offset_.to_observer(std::ranges::min(absences, {}, &Absence::expired_at).expired_at) -
      timings::kRecordExpiredAfter;
  if (has_too_few && failed_for / bad > at - first_gone_at) most = std::min(most, lost - 1);

  const auto each = bad / static_cast<double>(lost);
  Seconds expected{0};
  std::int64_t explained = 0;
  for (const auto& absence : absences) {
    const auto were_open =
        static_cast<double>(node.started_at < absence.down_at ? model.each_least : 0);
    const auto as_old =
        has_too_few && lost == 1 ? each : std::clamp(were_open, kShareOfAgeLeast * each, each);
    expected += as_old * std::max(milliseconds{0}, at - shows_since(node, absence.down_at));
    if (explained == most || failed_for < expected) break;
    ++explained;
  }
  return explained;
}

LostPeers PeerCounter::all_lost(const sources::NodeVars& vars) const {
  return peers_lost(vars.connections_good.value_or(0), vars.connections_bad.value_or(0),
                    std::max<std::int64_t>(dialled_ - 1, 0),
                    running_ + std::ssize(absences_) - dialled_);
}

/// Returns since when `node` counts a peer that it dials and that went down then.
ObserverTime PeerCounter::shows_since(const NodeView& node, ClusterTime down_at) const {
  auto from = offset_.to_observer(std::max(down_at, node.started_at.value_or(down_at)));
  if (const auto woke = woke_at_.find({node.id, down_at}); woke != woke_at_.end())
    from = std::max(from, woke->second);
  return from + timings::kCutShowsWithin;
}

}  // namespace faultline::observe
