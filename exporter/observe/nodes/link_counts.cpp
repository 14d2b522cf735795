#include "exporter/observe/nodes/link_counts.hpp"

#include <algorithm>
#include <ranges>

#include "common/cluster/membership.hpp"
#include "exporter/observe/nodes/connectivity.hpp"
#include "exporter/observe/nodes/nodes.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {
namespace {

std::map<NodeId, std::int64_t> links_by_node(const std::set<LinkPair>& links) {
  std::map<NodeId, std::int64_t> counts;
  for (const auto& [a, b] : links) {
    ++counts[a];
    ++counts[b];
  }
  return counts;
}

/// Returns one end of each link, and prefers the nodes with the most links. Of a partition into
/// sides, that is every node but those of the largest side.
std::set<NodeId> one_end_of_each(std::set<LinkPair> links) {
  std::set<NodeId> ends;
  while (!links.empty()) {
    const auto counts = links_by_node(links);
    const auto most = [](const auto& node) { return std::pair{node.second, node.first}; };
    const auto end = std::ranges::max_element(counts, {}, most)->first;
    ends.insert(end);
    std::erase_if(links,
                  [&](const LinkPair& link) { return link.first == end || link.second == end; });
  }
  return ends;
}

/// Returns how old a count can be: a status is written, waits for its turn, and is read.
milliseconds count_age_max(std::size_t nodes, const Readings& readings) {
  constexpr milliseconds kReadTakes{5'000};
  const auto* status = last_good(readings.kv_status);
  const auto turn = nodes > poll::kManyNodes
                        ? sources::KvStatusSource::kPauseOfMany
                        : std::max(sources::StatusTables::kReadEvery,
                                   status != nullptr ? status->read_every : milliseconds{0});
  return timings::kStatusWrittenEvery + turn + kReadTakes;
}

/// Describes a partition in which no node of the larger side reaches any other side. Those others
/// cannot commit to a range whose majority is on it, so its lost peers are no concern.
struct Split {
  std::set<NodeId> larger_side;  ///< Empty if there is no such partition.
  /// Only these links fit the counts, once those of chaosd's faults are taken out. A partition with
  /// several nodes on each side has the same counts as some partial ones.
  bool is_certain = false;
};

Split split_of(const Nodes& nodes, const std::set<LinkPair>& injected) {
  std::set<LinkPair> failing;
  for (const auto& cut : failing_links(nodes.connectivity)) failing.emplace(cut.a, cut.b);
  if (failing.empty() || !nodes.connectivity.valid) return {};
  const auto beyond = one_end_of_each(failing);
  Split split{ids_where<std::set>(nodes.views, [&](const NodeView& node) {
    return is_member(node) && may_be_up(node) && !beyond.contains(node.id);
  })};
  const auto across = std::ranges::count_if(failing, [&](const LinkPair& link) {
    return beyond.contains(link.first) != beyond.contains(link.second);
  });
  const auto here = std::ssize(split.larger_side);
  if (here <= std::ssize(beyond) || across != here * std::ssize(beyond)) return {};
  std::erase_if(failing, [&](const LinkPair& link) { return injected.contains(link); });
  split.is_certain = only_explanation(links_by_node(failing)).has_value();
  return split;
}

/// Interprets a count of lost peers. A node that we do not see stop may still reach some of its
/// peers, and then explains none of their failures. So those are only presumed to be its.
std::optional<FactCode> interpret(NodeId id, const LostPeers& lost, bool names_peers,
                                  const Split& split, const Nodes& nodes) {
  if (lost.all == 0 || (names_peers && lost.unexplained() == 0)) return std::nullopt;
  if (split.larger_side.contains(id)) {
    if (split.is_certain || names_peers) return std::nullopt;
    return FactCode::links_may_be_partial;
  }
  const bool sees_all = std::ranges::none_of(nodes.views, is_out_of_reach);
  std::int64_t in_doubt = 0;
  bool may_run = false;
  for (const auto& node : nodes.views | std::views::filter(is_member)) {
    const auto& contact = nodes.kept.contacts.at(node.id);
    in_doubt += !node.up && is_silent(node.process) ? 1 : 0;
    may_run = may_run || (!may_be_up(node) && !sees_all && !contact.is_proven_down);
  }
  if (lost.unexplained() > in_doubt) return FactCode::links_broken;
  return lost.unexplained() > 0 || may_run ? FactCode::links_presumed : FactCode::links_explained;
}

/// Chooses the nodes that the known links put in doubt. Returns those links.
std::set<LinkPair> doubt_known_links(Links& links, const Nodes& nodes, std::set<LinkPair> known) {
  links.cut_by_faults = one_end_of_each(known);
  for (const auto& link : *nodes.connectivity.links) {
    if (is_broken(link)) known.emplace(link.a, link.b);
  }
  const auto& ends = links.doubted = links.ends = one_end_of_each(known);
  std::erase_if(links.cut_by_faults, [&](NodeId id) { return !ends.contains(id); });
  links.cut_off.clear();
  for (const auto& [id, count] : links_by_node(known)) {
    if (ends.contains(id) && 2 * count >= nodes.counts.expected) links.cut_off.insert(id);
  }
  return known;
}

/// Returns whether the node has lost more peers than the known links and disturbances explain.
bool is_unaccounted(NodeId id, const LostPeers& lost, ObserverTime counted_at,
                    const std::set<LinkPair>& known, const Nodes& nodes) {
  const auto changed = disturbed_after(nodes.kept.proofs, counted_at - kCutHold);
  const auto excused = std::ranges::count_if(nodes.views, [&](const NodeView& peer) {
    return peer.id != id && may_be_up(peer) &&
           (changed.contains(peer.id) || known.contains(std::minmax(id, peer.id)));
  });
  return lost.unexplained() > excused;
}

}  // namespace

Links follow_links(Links links, const Nodes& nodes, const PeerCounter& counter,
                   const Readings& readings, ObserverTime now) {
  std::set<LinkPair> injected;
  for (const auto& fault : faults_of(readings, now)) {
    if (is_open(fault.state)) injected.merge(links_cut_by(fault, nodes.views));
  }
  std::erase_if(injected, [&](const LinkPair& link) {
    return !may_be_up(*find_node(nodes.views, link.first)) ||
           !may_be_up(*find_node(nodes.views, link.second));
  });
  const auto split = split_of(nodes, injected);
  const auto known = doubt_known_links(links, nodes, std::move(injected));

  const auto age_max = count_age_max(nodes.views.size(), readings);
  const bool reads_status =
      readings.kv_status && nodes.views.size() <= sources::StatusTables::kTooManyNodes;
  const bool status_hangs =
      reads_status && !readings.kv_status->health.ok && sql::is_late(readings.kv_status->health);
  // Any read may hang while leases move after a node has gone or returned.
  const auto has_settled = [&](const NodeProof& proof) {
    return proof.changed_at() + timings::kCutShowsWithin < now;
  };
  const bool is_settled = std::ranges::all_of(nodes.kept.proofs | std::views::values, has_settled);
  links.status_hangs_since = status_hangs && is_settled
                                 ? std::optional{links.status_hangs_since.value_or(now)}
                                 : std::nullopt;
  const auto read = status_hangs ? readings.kv_status->reads : 0;
  if (!links.explained_read) links.explained_read = is_settled ? 0 : read;
  if (!status_hangs) links.explained_read.reset();
  const auto hangs_for = now - links.status_hangs_since.value_or(now);
  auto before = std::exchange(links.of_node, {});
  for (const auto& node : nodes.views | std::views::filter(may_be_up)) {
    LinkCount count;
    const auto gauges = latest_connections(node.id, readings, now);
    if (!gauges || gauges->reported_at() < now - age_max) {
      if (hangs_for >= age_max) count.found = FactCode::links_unanswered;
      if (!reads_status && (!readings.metrics || is_silent(node.process)))
        count.found = FactCode::links_out_of_reach;
    } else if (const auto& vars = *gauges->values; vars.connections_good && vars.connections_bad) {
      const auto lost = counter.lost_by(node, *gauges, nodes.kept.contacts.at(node.id).woke_at);
      count = {.found = interpret(node.id, lost, !vars.bad_by_peer.empty(), split, nodes),
               .counted_at = gauges->reported_at(),
               .may_be_breaking = vars.connections_bad == 1};
      if (count.found == FactCode::links_broken &&
          is_unaccounted(node.id, lost, gauges->reported_at(), known, nodes))
        links.doubted.insert(node.id);
    } else if (const auto release = sql::parse_build_tag(node.version);
               release && *release < sources::kCountsConnectionsSince) {
      count.found = FactCode::links_not_counted;
    }
    // Without a count, status tables that time out are the only sign of a partial partition.
    if (!count.counted_at && status_hangs &&
        (hangs_for >= kCutHold ||
         (count.found == FactCode::links_not_counted && read != links.explained_read)))
      links.doubted.insert(node.id);
    const bool goes_on = before.contains(node.id) && before.at(node.id).found == count.found;
    count.since = goes_on ? before.at(node.id).since : count.counted_at.value_or(now);
    links.of_node.emplace(node.id, count);
  }
  return links;
}

}  // namespace faultline::observe
