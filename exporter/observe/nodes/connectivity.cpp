#include "exporter/observe/nodes/connectivity.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/nodes/standing.hpp"

namespace faultline::observe {

namespace {

constexpr auto kUnclear = "the counts of lost connections do not show which nodes are isolated";
constexpr std::size_t kWholeRowsMax = 16;  ///< Nodes; beyond, a row lists its problems only.

bool is_gone(const NodeView& node) { return is_member(node) && !may_be_up(node); }

using NodeStatuses = std::map<NodeId, const sources::NodeStatus*>;

struct Reports {
  std::map<NodeId, std::int64_t> lost;   ///< Peers lost that are not down, by who reported.
  std::set<LinkPair> named;              ///< Pairs that a node named itself.
  std::map<NodeId, WallTime> bad_since;  ///< Of those that report for how long.
  std::string missing;                   ///< Which node has not reported.
};

/// Takes what each node reports into its row, and all of it together without nodes that are down.
Reports read_reports(std::vector<NodeView>& nodes, const PeerCounter& counter,
                     const Readings& readings, ObserverTime now) {
  Reports reports;
  for (auto& node : nodes) {
    if (!is_member(node) || is_gone(node)) continue;
    const auto* page = page_of(node.id, readings, now);
    if (page == nullptr || !page->vars->connections_good || !page->vars->connections_bad) {
      if (reports.missing.empty()) {
        reports.missing = node_name(node.id) + " does not report its connections";
      }
      continue;
    }
    const auto& vars = *page->vars;
    const auto counted = counter.members_lost(node, vars, page->read_at);
    const auto is_lost_member = [&](const auto& item) {
      const auto* peer = find_node(nodes, item.first);
      return item.second > 0 && (peer == nullptr || is_member(*peer));
    };
    const std::int64_t lost = vars.bad_by_peer.empty()
                                  ? counted.least
                                  : std::ranges::count_if(vars.bad_by_peer, is_lost_member);
    node.connectivity.peers_lost = lost;
    node.connectivity.source = page->http.empty() ? "node_metrics" : "/_status/vars";
    const auto read_at = readings.machine.time_at(page->read_at);
    node.connectivity.read_at = read_at;
    reports.lost[node.id] = std::max<std::int64_t>(lost - counted.down, 0);
    // The time of connections to a node that is down would be in the average.
    if (counted.down + counted.non_members == 0 && vars.connections_bad_nanos &&
        *vars.connections_bad > 0) {
      const std::chrono::nanoseconds each{*vars.connections_bad_nanos / *vars.connections_bad};
      reports.bad_since[node.id] = read_at - std::chrono::floor<milliseconds>(each);
    }
    for (const auto& [peer, bad] : vars.bad_by_peer) {
      if (is_lost_member(std::pair{peer, bad})) reports.named.insert(std::minmax(node.id, peer));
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
    if (is_gone(node) || !reports.lost.contains(node.id)) continue;
    (node.liveness.state == Liveness::suspect || node.liveness.state == Liveness::dead ? not_live
                                                                                       : live)
        .insert(node.id);
  }
  return between(not_live, live, reports.lost);
}

/// Returns since when both ends say that their connections have failed.
std::optional<WallTime> reported_since(const LinkPair& pair, const Reports& reports) {
  const auto& bad_since = reports.bad_since;
  if (!bad_since.contains(pair.first) || !bad_since.contains(pair.second)) return std::nullopt;
  return std::max(bad_since.at(pair.first), bad_since.at(pair.second));
}

void fill_row(NodeView& node, const std::vector<NodeView>& nodes, const NodeStatuses& statuses,
              const LinkTracker& links, bool clear) {
  const bool whole = nodes.size() <= kWholeRowsMax;
  for (const auto& peer : nodes) {
    if (peer.id == node.id || !is_member(peer)) continue;
    const LinkPair pair = std::minmax(node.id, peer.id);
    PeerLink link{peer.id, LinkState::unknown, {}};
    if (is_gone(peer)) {
      link.state = LinkState::down;
    } else if (const auto* record = links.find(pair)) {
      if (is_broken(*record) || (record->fails && record->has_lasted)) link.state = LinkState::cut;
    } else if (node.connectivity.peers_lost && (clear || *node.connectivity.peers_lost == 0)) {
      link.state = LinkState::connected;
    }
    const auto status = statuses.find(node.id);
    if (link.state == LinkState::connected && status != statuses.end()) {
      const auto latency = status->second->latency_ms.find(peer.id);
      if (latency != status->second->latency_ms.end()) link.latency_ms = latency->second;
    }
    if (whole || link.state != LinkState::connected) node.connectivity.peers.push_back(link);
  }
}

/// The cuts that have lasted between nodes that the cluster counts on: one that is not live is
/// reported as such. Only the counts of a link's own ends can end these words.
std::string words_of_cuts(const std::vector<LinkRecord>& links, const Reports& reports,
                          const std::vector<NodeView>& nodes) {
  const auto serves = [&](NodeId id) {
    const auto* node = find_node(nodes, id);
    return node != nullptr && node->liveness.state != Liveness::suspect &&
           node->liveness.state != Liveness::dead;
  };
  const auto misses_one = [&](NodeId id) {
    return reports.lost.contains(id) && reports.lost.at(id) > 0;
  };
  std::vector<LinkPair> lasting;
  for (const auto& link : links) {
    const bool goes_on = link.fails || (misses_one(link.a) && misses_one(link.b));
    if (goes_on && link.has_lasted && serves(link.a) && serves(link.b))
      lasting.emplace_back(link.a, link.b);
  }
  return words_for(lasting);
}

/// A node that has lost all others, or none.
auto settled(const std::map<NodeId, std::int64_t>& lost) {
  const auto others = static_cast<std::int64_t>(lost.size()) - 1;
  return std::find_if(lost.begin(), lost.end(),
                      [&](const auto& item) { return item.second == others || item.second <= 0; });
}

}  // namespace

Connectivity fill_connectivity(std::vector<NodeView>& nodes, const PeerCounter& counter,
                               const Readings& readings, LinkTracker& links, ObserverTime now) {
  const auto wall = readings.machine.time_at(now);
  const auto reports = read_reports(nodes, counter, readings, now);
  std::vector<LinkPair> cuts(reports.named.begin(), reports.named.end());
  std::erase_if(cuts, [&](const LinkPair& pair) {
    const auto* a = find_node(nodes, pair.first);
    const auto* b = find_node(nodes, pair.second);
    return a == nullptr || b == nullptr || is_gone(*a) || is_gone(*b);
  });
  Connectivity connectivity;
  connectivity.reason = reports.missing;
  bool clear = reports.missing.empty();
  if (reports.named.empty() && clear) {
    const auto explained = explain(reports, nodes);
    clear = explained.has_value();
    if (explained) cuts = *explained;
    if (!clear) connectivity.reason = kUnclear;
  }
  if (reports.lost.empty()) connectivity.reason = "no node reports its connections";
  connectivity.valid = clear && !reports.lost.empty();
  for (const auto& pair : cuts) {
    connectivity.cuts.push_back(
        {pair.first, pair.second,
         links.fails_since(pair, reported_since(pair, reports), nodes, readings.machine, wall)});
  }
  const std::vector<FaultView> no_faults;
  const auto* chaos = fresh(readings.containers, now, containers_age_max(readings));
  connectivity.links =
      links.follow(connectivity, nodes, chaos != nullptr ? chaos->faults : no_faults,
                   {counter.offset(), readings.machine}, wall);
  NodeStatuses statuses;
  if (const auto* part = fresh(readings.kv_status, now, kKvStatusAgeMax)) {
    for (const auto& status : part->nodes) statuses.emplace(status.node, &status);
  }
  for (auto& node : nodes) fill_row(node, nodes, statuses, links, clear);
  connectivity.sentence = words_of_cuts(*connectivity.links, reports, nodes);
  return connectivity;
}

std::optional<std::vector<LinkPair>> only_explanation(std::map<NodeId, std::int64_t> lost) {
  // Counts that fit one graph only are those of threshold graphs: some node is always
  // joined to all that are left, or to none. Take it away and look again.
  std::vector<LinkPair> pairs;
  while (!lost.empty()) {
    const auto node = settled(lost);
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
  const auto all_lost = [&](const std::set<NodeId>& side, std::size_t count) {
    return std::all_of(side.begin(), side.end(), [&](NodeId id) {
      const auto found = lost.find(id);
      return found != lost.end() && found->second == static_cast<std::int64_t>(count);
    });
  };
  const bool fits = !left.empty() && !right.empty() && all_lost(left, right.size()) &&
                    all_lost(right, left.size());
  if (!fits) return std::nullopt;
  std::vector<LinkPair> pairs;
  for (const auto a : left) {
    for (const auto b : right) pairs.emplace_back(std::minmax(a, b));
  }
  std::sort(pairs.begin(), pairs.end());
  return pairs;
}

std::string words_for(const std::vector<LinkPair>& pairs) {
  if (pairs.empty()) return {};
  std::map<NodeId, std::set<NodeId>> unseen;
  for (const auto& [a, b] : pairs) {
    unseen[a].insert(b);
    unseen[b].insert(a);
  }
  if (pairs.size() == 1)
    return node_names({pairs[0].first, pairs[0].second}) + " cannot reach each other";
  // Nodes that miss the same nodes are one side.
  const auto most =
      std::ranges::max_element(unseen, {}, [](const auto& one) { return one.second.size(); });
  const auto& missed = most->second;
  std::set<NodeId> side;
  for (const auto& [id, misses] : unseen) {
    if (misses == missed) side.insert(id);
  }
  if (side.size() * missed.size() == pairs.size())
    return node_names({side.begin(), side.end()}) + " cannot reach " +
           node_names({missed.begin(), missed.end()});
  constexpr std::size_t kNamed = 3;
  std::string text;
  for (std::size_t i = 0; i < std::min(pairs.size(), kNamed); ++i) {
    add_item(text, ", ", node_names({pairs[i].first, pairs[i].second}));
  }
  const auto more = pairs.size() - std::min(pairs.size(), kNamed);
  if (more > 0) text += " and " + std::to_string(more) + " more pairs";
  return text + " cannot reach each other";
}

}  // namespace faultline::observe
