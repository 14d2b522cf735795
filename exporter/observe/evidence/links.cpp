#include "exporter/observe/evidence/links.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/cluster/links.hpp"
#include "exporter/observe/nodes/connectivity.hpp"
#include "exporter/observe/nodes/liveness.hpp"
#include "exporter/observe/nodes/nodes.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/sql/sql_session.hpp"

namespace faultline::observe {

namespace {

using CountShows = LinkEvidence::State;

constexpr milliseconds kReadTakes{5'000};

/// Returns the shortest time between two reads of the status.
milliseconds status_turn(std::size_t nodes, const Readings& readings) {
  if (nodes > sources::KvStatusSource::kManyNodes) return sources::KvStatusSource::kPauseOfMany;
  const auto* status = last_good(readings.kv_status);
  return std::max(sources::StatusTables::kReadEvery,
                  status != nullptr ? status->read_every : milliseconds{0});
}

bool has_timed_out(const poll::ReadHealth& health) { return !health.ok && sql::is_late(health); }

/// Returns from when on the counts of its peers show a node that is down. In an earlier count, a
/// lost peer may be another one.
ObserverTime shows_as_down_from(const NodeView& node, const Nodes& nodes, const Readings& readings,
                                ObserverTime now) {
  constexpr milliseconds kClosedShowsWithin{2'000};
  const auto offset = clock_offset(readings);
  auto silent_since = now;
  if (offset && node.liveness.expires_at)
    silent_since =
        offset->to_observer(*node.liveness.expires_at) - (record_holds(node.version) / 2);
  if (const auto own = latest_connections(node.id, readings, now))
    silent_since = std::max(silent_since, own->reported_at());
  const auto from = silent_since + timings::kCutShowsWithin;
  const auto& contact = nodes.kept.contacts.at(node.id);
  // Behind a forwarded port, the addresses of nodes that run may refuse us too.
  const bool has_ended = contact.refused && contact.silent_since && !contact.out_of_reach &&
                         std::ranges::none_of(nodes.views, [](const NodeView& other) {
                           return is_up(other) && is_silent(other.process);
                         });
  return has_ended ? std::min(from, *contact.silent_since + kClosedShowsWithin) : from;
}

/// Returns whether the node is on the larger side of a complete split. Its lost peers are no
/// concern then, because they cannot commit to a range whose majority is on this side. If any node
/// still reaches both sides, they can.
bool is_on_larger_side(NodeId node, const Nodes& nodes) {
  const auto cuts = failing_links(nodes.connectivity);
  std::set<NodeId> beyond;
  for (const auto& cut : cuts) {
    if (cut.a == node || cut.b == node) beyond.insert(cut.a == node ? cut.b : cut.a);
  }
  if (beyond.empty() || !nodes.connectivity.valid) return false;
  const auto here = std::ranges::count_if(nodes.views, [&](const NodeView& one) {
    return is_member(one) && may_be_up(one) && !beyond.contains(one.id);
  });
  const auto across = std::ranges::count_if(
      cuts, [&](const Cut& cut) { return beyond.contains(cut.a) != beyond.contains(cut.b); });
  return here > std::ssize(beyond) && across == here * std::ssize(beyond);
}

/// Returns whether only one set of broken links fits the counts of failed connections, once the
/// links of chaosd's faults are taken out. The counts name no peers, so a complete partition with
/// several nodes on each side has the same counts as some partial partitions.
bool is_split_certain(const Nodes& nodes, const Readings& readings, ObserverTime now) {
  std::set<LinkPair> injected;
  if (const auto* chaos = fresh(readings.containers, now, containers_age_max(readings))) {
    for (const auto& fault : chaos->faults) {
      if (fault.state == FaultState::active) injected.merge(links_cut_by(fault, nodes.views));
    }
  }
  std::map<NodeId, std::int64_t> lost;
  for (const auto& cut : failing_links(nodes.connectivity)) {
    if (injected.contains({cut.a, cut.b})) continue;
    ++lost[cut.a];
    ++lost[cut.b];
  }
  return only_explanation(lost).has_value();
}

/// Interprets a node's count. `down` has a result of `shows_as_down_from` for each node that is
/// down. Returns nothing if the count fits both a cut and a node that has just gone down.
std::optional<CountShows> interpret(const NodeView& node, const StoreGauges& count,
                                    const Nodes& nodes, const std::vector<ObserverTime>& down,
                                    bool is_certain) {
  const auto& vars = *count.values;
  if (!vars.connections_good || !vars.connections_bad) {
    const auto release = sql::parse_build_tag(node.version);
    return release && *release < sources::kCountsConnectionsSince ? CountShows::not_counted
                                                                  : CountShows::unread;
  }
  if (vars.connections_bad == 0) return CountShows::whole;
  if (is_on_larger_side(node.id, nodes))
    return is_certain || !vars.bad_by_peer.empty() ? CountShows::whole : CountShows::may_be_partial;
  if (!vars.bad_by_peer.empty()) {
    const bool has_lost_one = std::ranges::any_of(vars.bad_by_peer, [&](const auto& each) {
      const auto* peer = find_node(nodes.views, each.first);
      return each.second > 0 && (peer == nullptr || may_be_up(*peer));
    });
    return has_lost_one ? CountShows::broken : CountShows::whole;
  }
  const auto lost = nodes.kept.peers.members_lost(node, vars, count.reported_at());
  if (lost.most + lost.non_members == 0) return CountShows::whole;
  const auto in_doubt = std::ranges::count(down, ObserverTime::max());
  if (lost.least > lost.down + in_doubt) return CountShows::broken;
  const auto shown =
      std::ranges::count_if(down, [&](auto at) { return at <= count.reported_at(); });
  if (lost.least > shown) return std::nullopt;
  return lost.most > shown ? CountShows::may_be_explained : CountShows::explained;
}

/// Finds the cuts that have ended. Counts from before `settled_at` may only show a node that came
/// or went, which disturbances.cpp follows by itself.
void follow_cuts(Links& links, const Links& before, ObserverTime settled_at, ObserverTime now) {
  const bool continues = !before.cut.empty() && settled_at <= before.cut_since;
  if (continues) links.cut.insert(before.cut.begin(), before.cut.end());
  links.cut_since = continues ? before.cut_since : now;
  links.mended_by = before.mended_by;
  bool goes_on = false;
  for (const auto& [id, evidence] : links.of_node) {
    if (evidence.state == CountShows::broken && evidence.counted_at >= settled_at)
      links.cut.insert(id);
    goes_on = goes_on || (links.cut.contains(id) && evidence.state == CountShows::broken);
  }
  if (goes_on) return;
  links.mended = std::exchange(links.cut, {});
  for (const auto id : links.mended) {
    const auto one = links.of_node.contains(id) ? links.of_node.at(id) : LinkEvidence{};
    links.mended_by =
        std::max(links.mended_by, one.state == CountShows::whole ? std::min(one.since, now) : now);
  }
}

}  // namespace

Links follow_links(const Links& before, const Nodes& nodes, const NodeHistories& histories,
                   const Readings& readings, ObserverTime now) {
  std::vector<ObserverTime> down;
  auto settled_at = nodes.kept.links.settled_at();
  for (const auto& node : nodes.views) {
    if (!is_member(node)) continue;
    if (!may_be_up(node)) {
      settled_at =
          std::max(settled_at, down.emplace_back(shows_as_down_from(node, nodes, readings, now)));
      continue;
    }
    // Its peers may notice that a node has gone before we are sure of it.
    if (!is_up(node) && is_silent(node.process)) down.push_back(ObserverTime::max());
    const auto& away = histories.at(node.id).away;
    if (!node.started_at || (away && away->goes_on)) settled_at = ObserverTime::max();
  }
  const auto turn = status_turn(nodes.views.size(), readings);
  // A count is as old as it takes to write a status, to wait for its turn, and to read it.
  const auto age_max = timings::kStatusWrittenEvery + turn + kReadTakes;
  const bool reads_status =
      readings.kv_status && nodes.views.size() <= sources::StatusTables::kTooManyNodes;
  Links links;
  const bool status_hangs = reads_status && has_timed_out(readings.kv_status->health);
  if (status_hangs && now >= settled_at)
    links.status_hangs_since = before.status_hangs_since.value_or(now);
  const bool is_unanswered = now - links.status_hangs_since.value_or(now) >= age_max;
  const auto unread = is_unanswered ? CountShows::unanswered : CountShows::unread;
  // Where reads are refused, a missing count says nothing of the cluster. One that expires because
  // we read less often at rest raises no doubt either, but it does not end one.
  const bool expects_counts =
      status_hangs || (reads_status && readings.kv_status->health.ok &&
                       (before.are_in_doubt || fresh(readings.kv_status, now, turn) != nullptr));
  const bool is_certain = is_split_certain(nodes, readings, now);
  for (const auto& node : nodes.views) {
    if (!may_be_up(node)) continue;
    auto& evidence = links.of_node[node.id];
    if (before.of_node.contains(node.id)) evidence = before.of_node.at(node.id);
    const auto unread_since = evidence.unread_since.value_or(now);
    if (const auto count = latest_connections(node.id, readings, now)) {
      if (const auto state = interpret(node, *count, nodes, down, is_certain)) {
        const auto at = count->reported_at();
        evidence = {*state, at, state == evidence.state ? evidence.since : at,
                    count->values->connections_bad == 1};
      }
    }
    const bool has_source = reads_status || (readings.metrics && !is_silent(node.process));
    if (evidence.counted_at < now - age_max)
      evidence = {has_source ? unread : CountShows::out_of_reach};
    if (evidence.state == CountShows::unread) evidence.unread_since = unread_since;
    // Failures that may be left over from a restart raise no doubt, but they do not end one.
    const bool has_lost_peers =
        evidence.state == CountShows::broken &&
        (before.are_in_doubt || evidence.counted_at >= nodes.kept.links.settled_at());
    // On v23.1, which has no metric of failed connections, a timeout of the status tables is the
    // only sign of a partial partition.
    const bool hides_cut = evidence.state == CountShows::not_counted && status_hangs;
    if (is_up(node) && (has_lost_peers || hides_cut || (expects_counts && !evidence.counted_at)))
      links.are_in_doubt = true;
  }
  follow_cuts(links, before, settled_at, now);
  return links;
}

}  // namespace faultline::observe
