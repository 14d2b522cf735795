#include "exporter/observe/quorum/opinions.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/links.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

namespace {

/// A saturated node may count ranges as unavailable that are not (cockroach#66383).
constexpr milliseconds kOneNodeIsBelievedAfter{600'000};

/// Counts by the descriptors, with some nodes as up beside those that are; empty when never read.
auto counter(const Readings& readings, Opinions& opinions, const std::vector<NodeView>& nodes) {
  return [&](bool (*counts)(const NodeView&),
             const std::set<NodeId>& also) -> std::optional<Quorum> {
    if (!readings.placement || !readings.placement->part) return std::nullopt;
    if (nodes.empty()) return std::nullopt;  // Not listed yet is not gone.
    return opinions.kept.counts.count(readings.placement->part, opinions.owners, [&](NodeId id) {
      const auto* node = find_node(nodes, id);
      return node != nullptr && (counts(*node) || also.contains(id));
    });
  };
}

/// No process answers, no node reports itself live, or ranges are lost: descriptors that cannot be
/// read now are kept.
bool is_outage(const NodeCounts& nodes, const std::optional<Quorum>& quorum) {
  const bool unreachable = nodes.processes_known && nodes.expected > 0 && nodes.answering == 0;
  const bool lost = quorum && quorum->stores_known && quorum->without_quorum > 0;
  return unreachable || nodes.denied || lost;
}

/// Which stores are lost, whose the others are, which nodes have left, and whether the descriptors
/// are any use. Fills those fields; the number of ranges by nodes that are surely up.
std::optional<Quorum> locate_replicas(Opinions& opinions, const Inventory& inventory,
                                      const Nodes& nodes, const Readings& readings,
                                      const OpinionMemory& before, ObserverTime now) {
  const auto& stores = inventory.directory.stores;
  auto& kept = opinions.kept;
  kept.counts = before.counts;
  kept.lost_stores = find_lost_stores(nodes.views, readings, stores, before.lost_stores, now);
  kept.departures = follow_departures(before.departures, readings, nodes.views, now);
  opinions.descriptors_wanted = any_left(before.departures, kept.departures);
  auto missing = surely_lost(kept.lost_stores, now);
  opinions.owners = owners_left(stores, missing);
  const auto count = counter(readings, opinions, nodes.views);
  auto descriptors = take_descriptors(before.descriptors, readings);
  const auto moved = moved_since(kept.departures, descriptors.began, now);
  auto quorum = count(is_up, {});
  const bool outage =
      is_outage(nodes.counts, moved.marked.empty() ? quorum : count(is_up, moved.marked));
  kept.descriptors = age_descriptors(std::move(descriptors), readings, outage, now);
  if (kept.descriptors.expired) {
    kept.lost_stores.clear();  // Only descriptors show whether replicas are on a store.
    return std::nullopt;
  }
  opinions.stores_missing = count_lost_stores(nodes.views, readings, missing, now);
  opinions.lost_stores = words_of_lost(missing);
  opinions.missing_stores = std::move(missing);
  auto left = moved.surely;
  left.insert(moved.perhaps.begin(), moved.perhaps.end());
  if (!quorum || left.empty()) return quorum;
  const auto at_best = count(is_up, left);
  if (*at_best == *quorum) return quorum;  // The descriptors name none of them.
  opinions.departed = node_names({left.begin(), left.end()});
  opinions.perhaps_moved = quorum->without_quorum - at_best->without_quorum;
  opinions.moved = opinions.perhaps_moved > 0 ? left : moved.surely;
  return count(is_up, opinions.moved);
}

/// Since when the quorum has been in doubt; empty: it is not.
std::optional<ObserverTime> doubted_since(const std::optional<ObserverTime>& before,
                                          bool quorum_doubted, bool denied,
                                          bool quorum_may_be_whole, const Verdict* previous,
                                          MachineOffset machine, ObserverTime now) {
  if (!denied && !quorum_doubted) return std::nullopt;
  if (before) return before;
  // An outage is not over because processes are back: they must be live, too.
  const bool outage_goes_on = quorum_doubted && previous != nullptr &&
                              previous->state == VerdictState::unavailable && quorum_may_be_whole;
  return outage_goes_on ? machine.to_observer(previous->since) : now;
}

Opinion invalid(std::string reason, std::optional<WallTime> read_at) {
  return {false, {}, std::move(reason), read_at};
}

/// What the descriptors say, given which nodes are up.
Opinion computed_opinion(const Opinions& opinions, const std::optional<Quorum>& quorum,
                         const NodeCounts& nodes, const Readings& readings) {
  if (!readings.placement) return invalid("the placement collector is off", {});
  const auto read_at = readings.machine.time_at(readings.placement->health.read_at);
  if (opinions.kept.descriptors.expired) return invalid(why_expired(readings), read_at);
  if (!readings.placement->part) return invalid("the range descriptors were never read", {});
  if (!quorum) return invalid("the nodes are not known yet", {});
  if (nodes.cut_off) return invalid("no node answers, and none is known to be down", read_at);
  if (!quorum->stores_known)
    return invalid("some replicas are on stores of unknown nodes", read_at);
  const bool none_lost = quorum->without_quorum == 0;
  if (none_lost && !nodes.confirmed) return invalid(kStatusUnknown, read_at);
  if (none_lost && opinions.perhaps_moved > 0) {
    return invalid(opinions.departed + " left after the range descriptors were read", read_at);
  }
  if (opinions.lost_early > 0) {
    return invalid("new ranges may have more replicas than when the descriptors were read",
                   read_at);
  }
  if (none_lost && opinions.on_hold) {
    return invalid("nodes that may be up are reported not live", read_at);
  }
  return {true, quorum->without_quorum, "", read_at};
}

/// What the probe's writes show of its own ranges.
struct Writes {
  bool work = false;                  ///< Through some node, lately.
  std::optional<WallTime> worked_at;  ///< The last one.
  bool failing = false;               ///< A range takes none.
  bool lasting = false;               ///< One has taken none for `kHold`, however often tried.
  std::string hindrance;              ///< Why failures show nothing; empty: they do.
};

Writes check_writes(const sources::ProbePart& part, WallTime now) {
  Writes writes;
  for (const auto& range : part.parts) {
    writes.worked_at = std::max(writes.worked_at, range.worked_at);
    if (!range.failing_since || now - *range.failed_at > 2 * kHold) continue;
    writes.failing = true;
    if (range.failing_for >= kHold) writes.lasting = true;
  }
  for (const auto& [id, probe] : part.nodes) {
    if (!probe.hindrance.empty()) writes.hindrance = probe.hindrance;
    if (probe.of(ProbeOperation::write).ok == true) writes.work = true;
  }
  writes.work = writes.work && now - part.counted_at <= kProbeAgeMax;
  return writes;
}

/// Nodes count their ranges every 10 s. What they counted before the liveness record of a lost node
/// expired does not show that loss: an exporter that starts then would report a false zero.
bool gauges_miss_a_loss(const std::vector<NodeView>& nodes) {
  constexpr milliseconds kClocksDiffer = 2 * timings::kClockOffsetMax;
  std::optional<ClusterTime> lost_at;
  for (const auto& node : nodes) {
    if (is_up(node) || !is_member(node)) continue;
    if (!node.liveness.expires_at) return true;
    lost_at = std::max(lost_at, node.liveness.expires_at);
  }
  return lost_at && std::any_of(nodes.begin(), nodes.end(), [&](const NodeView& node) {
           const auto& gauges = node.replication;
           return gauges.valid &&
                  gauges.read_at < as_wall(*lost_at) + timings::kGaugesCountedEvery + kClocksDiffer;
         });
}

/// The sum of the nodes' gauges `ranges_unavailable`, valid only while a zero means zero.
Opinion native_opinion(const Nodes& nodes) {
  std::int64_t counted = 0;
  std::int64_t sum = 0;
  std::string missing;
  std::optional<WallTime> read_at;
  for (const auto& node : nodes.views) {
    if (node.replication.valid && node.replication.ranges_unavailable) {
      sum += *node.replication.ranges_unavailable;
      counted += node.replication.ranges_counted.value_or(0);
      read_at = std::max(read_at, node.replication.read_at);
    } else if (is_up(node)) {
      missing = node_name(node.id) + ": " + node.replication.reason;
    }
  }
  if (!read_at) return invalid(missing.empty() ? "no node reports its metrics" : missing, {});
  if (sum > 0) return {true, sum, "", read_at};
  if (!missing.empty()) return invalid(missing, read_at);
  if (counted == 0) return invalid("no node reports any ranges", read_at);
  if (nodes.counts.up * 2 <= nodes.counts.expected) {
    // Gauges are up to 10 s old, and a node without its majority counts nothing.
    return invalid("too few nodes are up to trust a count of zero", read_at);
  }
  return {true, 0, "", read_at};
}

/// Gauges that count less than the descriptors are out of date, or cannot know: a range without any
/// live replica is counted by no node. Those that count more may be left over from a moment when
/// the survivors did not trust each other, and one node alone may be wrong for long.
void weigh_gauges(Opinions& opinions, const Nodes& nodes, const OpinionMemory& before,
                  const Verdict* previous, ObserverTime now) {
  auto& native = opinions.native;
  const auto computed = opinions.computed.ranges_unavailable.value_or(0);
  const bool in_doubt = opinions.on_hold || opinions.lost_early + opinions.perhaps_moved > 0 ||
                        (!opinions.computed.valid && gauges_miss_a_loss(nodes.views));
  const auto count = native.ranges_unavailable.value_or(0);
  if (native.valid && (count < computed || (count == 0 && in_doubt))) {
    native = invalid("gauges are up to 10 s old, and miss ranges without a live replica",
                     native.read_at);
  }
  if (!native.valid || count <= computed) return;
  const bool moved =
      previous != nullptr && previous->computed.ranges_unavailable.value_or(0) != computed;
  // Nodes that were in doubt explain what the gauges have counted so far.
  const bool doubt_ended = previous != nullptr && previous->state == VerdictState::settling &&
                           !previous->computed.valid && opinions.computed.valid;
  const auto since = moved || doubt_ended ? now : before.native_more_since.value_or(now);
  opinions.kept.native_more_since = since;
  opinions.claimed = count;
  std::vector<NodeId> reporting;
  for (const auto& node : nodes.views) {
    const auto& gauges = node.replication;
    if (gauges.valid && gauges.ranges_unavailable.value_or(0) > 0) reporting.push_back(node.id);
  }
  if (reporting.size() == 1) opinions.claimed_by = node_name(reporting.front());
  const bool node_lost = !opinions.computed.valid && nodes.counts.up < nodes.counts.expected;
  const bool probe_fails = opinions.probe.valid && opinions.probe.ranges_unavailable != 0;
  const bool second_source = computed > 0 || reporting.size() > 1 || node_lost || probe_fails;
  if (now - since < kHold) {
    opinions.claim = GaugeClaim::too_young;
    if (computed == 0 && !probe_fails) return;
    native = invalid("the nodes report more than the range descriptors explain", native.read_at);
  } else if (second_source || now - since >= kOneNodeIsBelievedAfter) {
    opinions.claim = GaugeClaim::confirmed;
  } else {
    opinions.claim = GaugeClaim::unconfirmed;
    native = invalid("only " + opinions.claimed_by + " reports unavailable ranges", native.read_at);
  }
}

/// Empty: unknown.
std::optional<std::int64_t> underreplicated(const Opinions& opinions, bool known,
                                            const std::vector<NodeView>& nodes) {
  if (opinions.quorum) {
    // Nodes that are surely down account for at least so many; but a zero must be sure.
    const bool sure = opinions.computed.valid && known;
    // Two nodes may count the same range while its lease moves.
    const auto count = std::clamp(opinions.kept.wanted.underreplicated,
                                  opinions.quorum->underreplicated, opinions.quorum->ranges);
    if (sure || count > 0) return count;
    return std::nullopt;
  }
  if (!opinions.native.valid || gauges_miss_a_loss(nodes)) return std::nullopt;
  std::int64_t sum = 0;
  for (const auto& node : nodes) {
    if (!node.replication.valid) continue;
    if (!node.replication.ranges_underreplicated) return std::nullopt;
    sum += *node.replication.ranges_underreplicated;
  }
  return sum;
}

}  // namespace

Opinion probe_opinion(const Readings& readings, const Opinion& computed, ObserverTime now) {
  if (!readings.probe) return invalid("the probe is off", {});
  const auto* part = readings.probe->part.get();
  const auto writes =
      part == nullptr ? Writes{} : check_writes(*part, readings.machine.time_at(now));
  const auto worked_at = writes.worked_at;
  if (!writes.hindrance.empty() && (writes.failing || !writes.work)) {
    return invalid("the probe cannot write: " + writes.hindrance, worked_at);
  }
  if (writes.lasting) return {true, 1, "", worked_at};  // At least, and only suspected.
  if (writes.failing) return invalid("some writes have just begun to fail", worked_at);
  if (!writes.work) {
    // Nodes that cannot be reached from here may serve others.
    const auto& error = readings.probe->health.error;
    return invalid(error.empty() ? "the probe has not written recently" : error, worked_at);
  }
  if (computed.valid && computed.ranges_unavailable == 0) return {true, 0, "", worked_at};
  return invalid("the ranges of the test table respond, which says nothing about other ranges",
                 worked_at);
}

Opinions weigh_opinions(const Inventory& inventory, const Nodes& nodes, const Readings& readings,
                        const OpinionMemory& before, const Verdict* previous, ObserverTime now) {
  Opinions opinions;
  const auto& counts = nodes.counts;
  const auto surely = locate_replicas(opinions, inventory, nodes, readings, before, now);
  const auto count = counter(readings, opinions, nodes.views);
  const auto at_best = surely ? count(may_be_up, opinions.moved) : std::nullopt;
  const bool usable = surely && surely->stores_known;
  const bool worse = usable ? surely->without_quorum > at_best->without_quorum
                            : inventory.named && counts.up * 2 <= counts.expected;
  const bool most_may_be_up = counts.may_be_up * 2 > counts.expected;
  // Nodes that cannot be dialled prove themselves one by one. The last of them are not missing.
  const bool awaits_proof =
      counts.unseen > 0 && counts.up + counts.unseen >= counts.expected - counts.dead;
  const bool doubted = (worse || awaits_proof) && most_may_be_up;
  const auto since =
      doubted_since(before.doubted_since, doubted, counts.denied,
                    !usable || at_best->without_quorum == 0, previous, readings.machine, now);
  opinions.kept.doubted_since = since;
  opinions.doubt_is_young = since && now - *since < kHold;
  opinions.on_hold = doubted && opinions.doubt_is_young;
  opinions.up = opinions.on_hold ? counts.may_be_up : counts.up;
  // Nodes that await their proof do not add to an outage that is certain without them.
  const bool is_certain =
      usable && at_best->without_quorum > 0 && counts.up + counts.unseen == counts.may_be_up;
  const auto& quorum = opinions.on_hold || is_certain ? at_best : surely;
  opinions.kept.early_loss =
      follow_loss(before.early_loss, quorum, most_may_be_up, readings.placement, now);
  opinions.lost_early = opinions.kept.early_loss.ranges;

  opinions.computed = computed_opinion(opinions, quorum, counts, readings);
  if (const auto lost = opinions.computed.ranges_unavailable; lost > 0) {
    // While no node is live, those that answer count as up, although they may miss each other.
    const bool may_be_apart = !counts.confirmed && !are_links_whole(nodes.connectivity);
    opinions.at_least = lost < (may_be_apart ? surely->ranges : surely->without_quorum);
  }
  if (quorum && quorum->stores_known && !counts.cut_off) opinions.quorum = quorum;
  opinions.probe = probe_opinion(readings, opinions.computed, now);
  if (readings.probe && readings.probe->part) {
    opinions.writes_lost = readings.probe->part->ledger.lost;
    opinions.lost_lately = readings.probe->part->lost_lately;
  }
  opinions.native = native_opinion(nodes);
  weigh_gauges(opinions, nodes, before, previous, now);

  const bool known =
      opinions.lost_early == 0 && opinions.perhaps_moved == 0 &&
      (!opinions.on_hold || !usable || surely->underreplicated == at_best->underreplicated);
  opinions.kept.wanted =
      opinions.quorum ? follow_wanted_replicas(before.wanted, opinions.quorum->underreplicated,
                                               nodes.views, readings, now)
                      : before.wanted;
  opinions.underreplicated = underreplicated(opinions, known, nodes.views);
  // The gauges count replicas on a store that is gone as well, so their zero shows nothing then.
  if (surely && !usable && opinions.underreplicated == 0) opinions.underreplicated.reset();
  return opinions;
}

std::optional<std::int64_t> worst_valid(const Opinions& opinions) {
  std::optional<std::int64_t> worst;
  for (const auto* opinion : {&opinions.native, &opinions.computed, &opinions.probe}) {
    if (opinion->valid) worst = std::max(worst, opinion->ranges_unavailable);
  }
  return worst;
}

}  // namespace faultline::observe
