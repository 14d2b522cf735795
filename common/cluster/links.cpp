#include "common/cluster/links.hpp"

#include <algorithm>

#include "common/cluster/membership.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"

namespace faultline {

namespace {

/// A link is cut when it has failed for this long. By then a node that has returned is connected
/// again, and one that has died is known to be down.
constexpr milliseconds kCutHold = timings::kRecordExpiredAfter;
/// After a fault, the nodes must dial again, and their next counts must reach us.
constexpr milliseconds kReconnectsWithin = kCutHold + timings::kGaugesCountedEvery;

/// Returns when the fault stopped cutting links, if it has.
std::optional<WallTime> end_of_cutting(const FaultView& fault, WallTime now) {
  if (!cuts_connections(fault) || !fault.active_at) return std::nullopt;
  if (fault.state == FaultState::reverting) return now;
  return fault.ended_at;
}

std::vector<Cut> cuts_that(const ClusterSnapshot& snapshot, bool (*fits)(LinkPhase)) {
  const auto& counted = snapshot.connectivity;
  if (counted.cuts.empty()) return {};
  const auto links = counted.links ? *counted.links
                                   : LinkTracker{}.follow(counted, snapshot.nodes, snapshot.faults,
                                                          {}, snapshot.at);
  std::vector<Cut> cuts;
  for (const auto& link : links) {
    if (link.fails && fits(link.state)) cuts.push_back({link.a, link.b, link.since});
  }
  return cuts;
}

}  // namespace

bool may_still_reconnect(WallTime cut_until, WallTime now) {
  return now - cut_until < kReconnectsWithin;
}

// Only a count makes a link whole. A return excuses no failure that has lasted, so a node in a
// crash loop cannot hide a cut between two others.
LinkRecord next_link(LinkRecord link, const LinkSigns& signs, WallTime now) {
  link.fails = signs.fails_since.has_value();
  if (signs.fails_since) {
    link.since = *signs.fails_since;
    link.has_lasted = now - link.since >= kCutHold;
  }
  link.state = [&] {
    if (!link.fails) return signs.works ? LinkPhase::whole : LinkPhase::unknown;
    if (!signs.has_fault && signs.healed_at && may_still_reconnect(*signs.healed_at, now))
      return LinkPhase::reconnecting;
    if (link.has_lasted) return LinkPhase::cut;
    if (signs.has_fault) return LinkPhase::suspected;
    if (signs.returned_at > now - kCutHold) return LinkPhase::reconnecting;
    // Two nodes that each still miss a third one look as if they missed each other.
    const bool may_be_another =
        link.state != LinkPhase::suspected && signs.disturbed_at > now - kCutHold;
    return may_be_another ? LinkPhase::unknown : LinkPhase::suspected;
  }();
  return link;
}

// Pages are read rarely at rest, so a cut may have lasted when it is first seen. But the ends may
// also report the age of failures from before some node changed its state.
WallTime LinkTracker::fails_since(const LinkPair& pair, std::optional<WallTime> reported,
                                  const std::vector<NodeView>& nodes, MachineOffset machine,
                                  WallTime now) const {
  if (const auto* link = find(pair); link != nullptr && (link->fails || link->has_lasted))
    return machine.time_at(links_.at(pair).since);
  auto since = reported.value_or(now);
  for (const auto& node : nodes)
    since = std::max({since, node.liveness.since.value_or(now), node.process.since.value_or(now)});
  return std::min(since, now);
}

std::vector<LinkRecord> LinkTracker::follow(const Connectivity& counted,
                                            const std::vector<NodeView>& nodes,
                                            const std::vector<FaultView>& faults,
                                            ClockOffsets offsets, WallTime now) {
  const auto machine = offsets.machine;
  follow_ends(nodes, offsets.cluster, machine.to_observer(now));
  std::map<LinkPair, LinkSigns> all;
  for (const auto& cut : counted.cuts) all[std::minmax(cut.a, cut.b)].fails_since = cut.since;
  for (const auto& [pair, link] : links_) {
    if (all.contains(pair)) continue;
    if (is_broken(link.record)) disturbed_at_ = machine.to_observer(now);
    const auto& a = ends_[pair.first];
    const auto& b = ends_[pair.second];
    if (!a.is_down && !b.is_down)
      all[pair].works = counted.valid || (a.reaches_all && b.reaches_all);
  }
  for (const auto& fault : faults) {
    const auto healed_at = end_of_cutting(fault, now);
    if (healed_at <= now) disturbed_at_ = std::max(disturbed_at_, machine.to_observer(healed_at));
    if (all.empty()) continue;
    for (const auto& pair : links_cut_by(fault, nodes)) {
      if (!all.contains(pair)) continue;
      auto& signs = all.at(pair);
      signs.has_fault = signs.has_fault || fault.state == FaultState::active;
      signs.healed_at = std::max(signs.healed_at, healed_at);
    }
  }
  const auto before = std::exchange(links_, {});
  std::vector<LinkRecord> links;
  for (auto& [pair, signs] : all) {
    signs.returned_at =
        machine.time_at(std::max(ends_[pair.first].returned_at, ends_[pair.second].returned_at));
    signs.disturbed_at = machine.time_at(disturbed_at_);
    LinkRecord link{pair.first, pair.second};
    if (const auto known = before.find(pair); known != before.end()) {
      link = known->second.record;
      link.since = machine.time_at(known->second.since);
    }
    link = next_link(link, signs, now);
    if (link.state == LinkPhase::whole) continue;
    links_.emplace(pair, Link{links.emplace_back(link), machine.to_observer(link.since)});
  }
  return links;
}

void LinkTracker::follow_ends(const std::vector<NodeView>& nodes, ClusterOffset cluster,
                              ObserverTime now) {
  for (auto& [id, end] : ends_) end.is_down = true;
  for (const auto& node : nodes) {
    if (!is_member(node)) continue;
    const bool is_known = ends_.contains(node.id);
    auto& end = ends_[node.id];
    const bool answers = node.process.state == ProcessState::reachable;
    end.has_answered = end.has_answered || answers;
    end.is_down = node.up == false;
    end.reaches_all = node.connectivity.peers_lost == 0;
    const bool is_away = end.is_down || (!node.up && end.has_answered && !answers);
    if (std::exchange(end.is_away, is_away) != is_away && is_known) {
      if (!is_away) end.returned_at = now;
      if (end.has_answered) disturbed_at_ = now;
    }
    if (const auto started_at = cluster.to_observer(node.started_at); started_at <= now)
      end.returned_at = std::max(end.returned_at, started_at);
    disturbed_at_ = std::max(disturbed_at_, end.returned_at);
  }
}

void LinkTracker::complete(ClusterSnapshot& snapshot) {
  auto& connectivity = snapshot.connectivity;
  if (connectivity.links) return;
  if (MachineOffset{}.time_at(disturbed_at_) > snapshot.at) *this = {};  // The clock was set back.
  connectivity.links = follow(connectivity, snapshot.nodes, snapshot.faults, {}, snapshot.at);
}

const LinkRecord* LinkTracker::find(const LinkPair& pair) const {
  const auto found = links_.find(pair);
  return found == links_.end() ? nullptr : &found->second.record;
}

ObserverTime LinkTracker::settled_at() const {
  return disturbed_at_.value_or(ObserverTime{}) + kCutHold;
}

std::vector<Cut> failing_links(const Connectivity& connectivity) {
  if (!connectivity.links) return connectivity.cuts;
  std::vector<Cut> failing;
  for (const auto& link : *connectivity.links) {
    if (link.fails) failing.push_back({link.a, link.b, link.since});
  }
  return failing;
}

std::vector<Cut> real_cuts(const ClusterSnapshot& snapshot) {
  return cuts_that(snapshot, [](LinkPhase state) { return state == LinkPhase::cut; });
}

std::vector<Cut> possible_cuts(const ClusterSnapshot& snapshot) {
  return cuts_that(snapshot, [](LinkPhase state) { return state != LinkPhase::reconnecting; });
}

std::set<LinkPair> links_cut_by(const FaultView& fault, const std::vector<NodeView>& nodes) {
  if (!cuts_connections(fault)) return {};
  const auto target =
      std::ranges::find_if(nodes, [&](const NodeView& node) { return is_on(fault, node); });
  if (target == nodes.end()) return {};
  std::set<LinkPair> pairs;
  for (const auto& node : nodes) {
    const bool is_cut = row_of(fault.kind).share == Share::isolation || names_as_peer(fault, node);
    if (is_cut && node.id != target->id) pairs.insert(std::minmax(node.id, target->id));
  }
  return pairs;
}

bool names_as_peer(const FaultView& fault, const NodeView& node) {
  return fault.peers && std::ranges::count(*fault.peers, node.container.name.value_or("")) > 0;
}

}  // namespace faultline
