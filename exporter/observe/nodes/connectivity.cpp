#include "exporter/observe/nodes/connectivity.hpp"

#include <algorithm>
#include <ranges>

#include "common/base/maps.hpp"
#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/nodes/nodes.hpp"

namespace faultline::observe {

namespace {

constexpr std::size_t kWholeRowsMax = 16;  ///< Nodes; beyond, a row lists its problems only.

struct Reports {
  std::map<NodeId, std::int64_t> lost;   ///< Peers lost that are not down, by who reported.
  std::set<LinkPair> named;              ///< Pairs of running nodes that one of them named itself.
  std::map<NodeId, WallTime> bad_since;  ///< Of those that report for how long.
  std::optional<NodeId> missing;         ///< The first node that has not reported.
};

/// Takes what each node reports into its row, and all of it together without nodes that are down.
Reports read_reports(Nodes& nodes, const PeerCounter& counter, const Readings& readings,
                     ObserverTime now) {
  Reports reports;
  for (auto& node : nodes.views) {
    if (!is_member(node) || !may_be_up(node)) continue;
    const auto page = gauges_on_page(node.id, readings, now);
    if (!page || !page->values->connections_good || !page->values->connections_bad) {
      if (!reports.missing) reports.missing = node.id;
      continue;
    }
    const auto& vars = *page->values;
    const auto lost = counter.lost_by(node, *page, nodes.kept.contacts.at(node.id).woke_at);
    const auto read_at = readings.machine.time_at(page->reported_at());
    const bool is_over_sql = page_of(node.id, readings, now)->http.empty();
    node.connectivity = {.peers_lost = lost.all - lost.non_members,
                         .peers = {},
                         .source = is_over_sql ? "node_metrics" : "/_status/vars",
                         .read_at = read_at};
    reports.lost[node.id] = lost.unexplained();
    // The time of connections to a node that is down would be in the average.
    if (lost.down == 0 && vars.connections_bad_nanos && *vars.connections_bad > 0) {
      const std::chrono::nanoseconds each{*vars.connections_bad_nanos / *vars.connections_bad};
      reports.bad_since[node.id] = read_at - std::chrono::floor<milliseconds>(each);
    }
    for (const auto& [id, bad] : vars.bad_by_peer) {
      const auto* peer = find_node(nodes.views, id);
      if (bad > 0 && peer != nullptr && may_be_up(*peer))
        reports.named.insert(std::minmax(node.id, id));
    }
  }
  return reports;
}

/// The pairs behind the counts, if only one set of pairs fits.
std::optional<std::vector<LinkPair>> explain(const Reports& reports,
                                             const std::vector<NodeView>& nodes) {
  if (auto pairs = only_explanation(reports.lost)) return pairs;
  // A split: those that are live against those that are not.
  std::set<NodeId> live;
  std::set<NodeId> not_live;
  for (const auto& node : nodes) {
    if (reports.lost.contains(node.id)) (is_given_up(node) ? not_live : live).insert(node.id);
  }
  return between(not_live, live, reports.lost);
}

using LinksByPair = std::map<LinkPair, LinkRecord>;

/// Returns since when a link has failed. Pages are read rarely at rest, so a cut may have lasted
/// when it is first seen, if both ends say so. But they may also report the age of failures from
/// before some node changed its state, which was at `changed_at`.
WallTime fails_since(const LinkPair& pair, const LinksByPair& before, const Reports& reports,
                     WallTime changed_at, WallTime now) {
  const auto known = before.find(pair);
  if (known != before.end() && (known->second.fails || known->second.has_lasted))
    return known->second.since;
  const auto& since = reports.bad_since;
  if (!since.contains(pair.first) || !since.contains(pair.second)) return now;
  return std::min(std::max({since.at(pair.first), since.at(pair.second), changed_at}), now);
}

/// Returns the records of the links that fail. Only a count makes a link whole, so it adds as
/// unknown those that failed before and whose ends have not both reported that they reach all.
LinksByPair follow_records(const Connectivity& counted, const LinksByPair& before,
                           const Nodes& nodes, const Readings& readings, ObserverTime now) {
  const auto has_woken = [&](const Contact& contact) { return now - contact.woke_at < kCutHold; };
  const RecentChanges recent{.returned = ids_where<std::set>(nodes.kept.contacts, has_woken),
                             .changed = disturbed_after(nodes.kept.proofs, now - kCutHold)};
  LinksByPair links;
  for (const auto& link : links_of(counted.cuts, nodes.views, faults_of(readings, now), recent,
                                   readings.machine.time_at(now)))
    links.emplace(LinkPair{link.a, link.b}, link);
  for (auto [pair, link] : before) {
    const auto* a = find_node(nodes.views, link.a);
    const auto* b = find_node(nodes.views, link.b);
    if (counted.valid || a == nullptr || b == nullptr || !may_be_up(*a) || !may_be_up(*b) ||
        (a->connectivity.peers_lost == 0 && b->connectivity.peers_lost == 0))
      continue;
    link.state = LinkPhase::unknown;
    link.fails = false;
    links.try_emplace(pair, link);
  }
  return links;
}

void fill_row(NodeView& node, const std::vector<NodeView>& nodes,
              const sources::KvStatusPart* statuses, const LinksByPair& links, bool clear) {
  const bool whole = nodes.size() <= kWholeRowsMax;
  std::map<NodeId, double> latencies;
  for (std::size_t i = 0; whole && statuses != nullptr && i < statuses->nodes.size(); ++i) {
    if (statuses->nodes[i].node == node.id) latencies = statuses->nodes[i].latency_ms;
  }
  for (const auto& peer : nodes) {
    if (peer.id == node.id || !is_member(peer)) continue;
    PeerLink link{peer.id, LinkState::unknown, {}};
    if (!may_be_up(peer)) {
      link.state = LinkState::down;
    } else if (const auto record = links.find(std::minmax(node.id, peer.id));
               record != links.end()) {
      if (is_broken(record->second)) link.state = LinkState::cut;
    } else if (node.connectivity.peers_lost && (clear || *node.connectivity.peers_lost == 0)) {
      link.state = LinkState::connected;
    }
    if (link.state == LinkState::connected) link.latency_ms = value_at(latencies, peer.id);
    if (whole || link.state != LinkState::connected) node.connectivity.peers.push_back(link);
  }
}

/// The cuts that have lasted between nodes that the cluster counts on: one that is not live is
/// reported as such. Only the counts of a link's own ends can end it.
std::vector<LinkPair> lasting_cuts(const LinksByPair& links, const Reports& reports,
                                   const std::vector<NodeView>& nodes) {
  const auto serves = [&](NodeId id) {
    const auto* node = find_node(nodes, id);
    return node != nullptr && !is_given_up(*node);
  };
  const auto misses_one = [&](NodeId id) { return value_at(reports.lost, id) > 0; };
  std::vector<LinkPair> lasting;
  for (const auto& [pair, link] : links) {
    const bool goes_on = link.fails ? is_broken(link) : misses_one(link.a) && misses_one(link.b);
    if (goes_on && link.has_lasted && serves(link.a) && serves(link.b)) lasting.push_back(pair);
  }
  return lasting;
}

}  // namespace

Connectivity fill_connectivity(Nodes& nodes, const PeerCounter& counter,
                               const std::vector<LinkRecord>& before, const Readings& readings,
                               ObserverTime now) {
  const auto wall = readings.machine.time_at(now);
  const auto reports = read_reports(nodes, counter, readings, now);
  const auto cuts = reports.named.empty() && !reports.missing
                        ? explain(reports, nodes.views)
                        : std::vector(std::from_range, reports.named);
  const bool clear = cuts && !reports.missing;
  Connectivity connectivity{clear && !reports.lost.empty(), "", {}, ""};
  if (!cuts) connectivity.reason = words_of({FactCode::counts_unclear});
  if (reports.missing)
    connectivity.reason = words_of({FactCode::connections_unreported, {*reports.missing}});
  if (reports.lost.empty()) connectivity.reason = words_of({FactCode::connections_unknown});

  LinksByPair links;
  for (const auto& link : before) links.emplace(LinkPair{link.a, link.b}, link);
  WallTime changed_at;
  for (const auto& node : nodes.views) {
    changed_at = std::max(
        {changed_at, node.liveness.since.value_or(wall), node.process.since.value_or(wall)});
  }
  for (const auto& [a, b] : cuts.value_or(std::vector<LinkPair>{}))
    connectivity.cuts.push_back({a, b, fails_since({a, b}, links, reports, changed_at, wall)});
  links = follow_records(connectivity, links, nodes, readings, now);
  connectivity.links = links | std::views::values | std::ranges::to<std::vector>();
  const auto* statuses = fresh(readings.kv_status, now, kKvStatusAgeMax);
  for (auto& node : nodes.views) fill_row(node, nodes.views, statuses, links, clear);
  const auto& lasting = connectivity.lasting = lasting_cuts(links, reports, nodes.views);
  if (!lasting.empty()) connectivity.sentence = words_of(fact_of_cuts(lasting));
  return connectivity;
}

std::optional<std::vector<LinkPair>> only_explanation(std::map<NodeId, std::int64_t> lost) {
  // Counts that fit one graph only are those of threshold graphs: some node is always
  // joined to all that are left, or to none. Take it away and look again.
  std::vector<LinkPair> pairs;
  while (!lost.empty()) {
    const auto node = std::ranges::find_if(lost, [&](const auto& one) {
      return one.second == std::ssize(lost) - 1 || one.second <= 0;
    });
    if (node == lost.end() || node->second < 0) return std::nullopt;
    const auto [id, count] = *node;
    lost.erase(node);
    if (count == 0) continue;
    for (auto& [other, left] : lost) {
      --left;
      pairs.emplace_back(std::minmax(id, other));
    }
  }
  std::sort(pairs.begin(), pairs.end());
  return pairs;
}

std::optional<std::vector<LinkPair>> between(const std::set<NodeId>& left,
                                             const std::set<NodeId>& right,
                                             const std::map<NodeId, std::int64_t>& lost) {
  const auto all_miss = [&](const std::set<NodeId>& side, const std::set<NodeId>& other) {
    return std::ranges::all_of(side,
                               [&](NodeId id) { return value_at(lost, id) == std::ssize(other); });
  };
  if (left.empty() || right.empty() || !all_miss(left, right) || !all_miss(right, left))
    return std::nullopt;
  std::vector<LinkPair> pairs;
  for (const auto [a, b] : std::views::cartesian_product(left, right))
    pairs.emplace_back(std::minmax(a, b));
  std::ranges::sort(pairs);
  return pairs;
}

Fact fact_of_cuts(const std::vector<LinkPair>& pairs) {
  constexpr std::size_t kNamedMax = 3;
  if (pairs.empty()) return {FactCode::links_mended};
  std::map<NodeId, std::set<NodeId>> unseen;
  Fact each{.code = FactCode::pairs_cut, .count = std::ssize(pairs) - std::int64_t{kNamedMax}};
  for (const auto& [a, b] : pairs) {
    unseen[a].insert(b);
    unseen[b].insert(a);
    if (each.parts.size() < kNamedMax) each.parts.push_back({FactCode::nodes_named, {a, b}});
  }
  if (each.count > 0) each.code = FactCode::many_pairs_cut;
  // Nodes that miss the same nodes are one side.
  const auto missed = std::ranges::max(unseen | std::views::values, {}, std::ranges::size);
  const auto side = ids_where(unseen, [&](const auto& misses) { return misses == missed; });
  if (pairs.size() == 1 || side.size() * missed.size() != pairs.size()) return each;
  // Of a large side only the size is told, so the same fact stands for any nodes.
  const auto told = [](const auto& ids) {
    return ids.size() > kNodesNamedMax ? std::vector<NodeId>(ids.size())
                                       : std::vector(std::from_range, ids);
  };
  return {FactCode::side_cut, told(side), 0, 0, {{FactCode::nodes_named, told(missed)}}};
}

}  // namespace faultline::observe
