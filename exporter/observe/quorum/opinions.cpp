#include "exporter/observe/quorum/opinions.hpp"

#include <algorithm>
#include <ranges>

namespace faultline::observe {
namespace {

Opinion invalid(const Fact& reason, std::optional<WallTime> read_at) {
  return {false, {}, words_of(reason), read_at};
}

Opinion computed_opinion(const QuorumView& quorum, const Readings& readings) {
  const auto read_at = readings.placement
                           ? readings.machine.time_at(readings.placement->health.read_at)
                           : std::nullopt;
  auto why = quorum.why_no_ranges;
  // The headline gives the same reason without the error, which the source's own health shows too.
  if (quorum.kept.descriptors.expired && !readings.placement->health.ok)
    why = {.code = FactCode::rereading_fails,
           .parts = {why},
           .quote = readings.placement->health.error};
  if (!quorum.ranges) return invalid(why, read_at);
  if (!quorum.result.is_decided()) return invalid({FactCode::quorum_undecided}, read_at);
  return {true, quorum.ranges->better.without_quorum, "", read_at};
}

/// Decides how far to believe gauges that count more than the descriptors explain. They may be left
/// over from before the last change of a node, or from a moment in which the survivors did not
/// trust each other, and one node alone may be wrong for long.
GaugeClaim weigh_claim(const Opinions& opinions, const QuorumView& quorum,
                       ObserverTime counted_after, ObserverTime now) {
  constexpr std::chrono::minutes kOneNodeIsBelievedAfter{10};
  constexpr milliseconds kGossipTakes{2'000};
  if (!opinions.claimed_since || counted_after < quorum.changed_at + kGossipTakes)
    return GaugeClaim::none;
  const auto lasted = now - *opinions.claimed_since;
  if (lasted < kHold) return GaugeClaim::too_young;
  const bool has_second_source = opinions.claimed_by.size() > 1 || !quorum.result.is_available() ||
                                 opinions.probe.ranges_unavailable > 0;
  return has_second_source || lasted >= kOneNodeIsBelievedAfter ? GaugeClaim::believed
                                                                : GaugeClaim::of_one_node;
}

/// Adds the sum of the nodes' gauges `ranges_unavailable`. No node counts a range that has no live
/// replica, so the sum may always be too low.
void add_gauges(Opinions& opinions, const QuorumView& quorum, const Nodes& nodes,
                MachineOffset machine, ObserverTime now) {
  std::optional<Fact> missing;
  std::optional<WallTime> read_at;
  bool counts_ranges = false;
  auto counted_after = now;
  for (const auto& node : nodes.views) {
    const auto& gauges = node.replication;
    if (!gauges.valid || !gauges.ranges_unavailable) {
      if (is_up(node))
        missing = {.code = FactCode::gauges_invalid, .nodes = {node.id}, .quote = gauges.reason};
      continue;
    }
    read_at = std::max(read_at, gauges.read_at);
    counts_ranges = counts_ranges || gauges.ranges_counted > 0;
    if (gauges.ranges_unavailable == 0) continue;
    opinions.claimed += *gauges.ranges_unavailable;
    opinions.claimed_by.push_back(node.id);
    counted_after = std::min(counted_after, machine.to_observer(gauges.read_at).value_or(now) -
                                                timings::kGaugesCountedEvery);
  }
  const auto computed = opinions.computed.ranges_unavailable.value_or(0);
  opinions.claimed_since =
      opinions.claimed > computed
          ? std::optional{std::max(opinions.claimed_since.value_or(now), quorum.changed_at)}
          : std::nullopt;
  opinions.claim = weigh_claim(opinions, quorum, counted_after, now);
  opinions.native = [&] -> Opinion {
    const auto claimed = opinions.claimed;
    if (opinions.claim == GaugeClaim::believed) return {true, claimed, "", read_at};
    if (claimed > computed) return invalid({FactCode::gauges_too_high}, read_at);
    if (claimed == 0 && missing) return invalid(*missing, read_at);
    if (claimed == 0 && !counts_ranges) return invalid({FactCode::no_range_counted}, read_at);
    if (claimed < computed || (claimed == 0 && !quorum.result.is_available()))
      return invalid({FactCode::gauges_too_low}, read_at);
    return {true, claimed, "", read_at};
  }();
}

}  // namespace

Opinion probe_opinion(const Readings& readings, const Opinion& computed, ObserverTime now) {
  if (!readings.probe) return invalid({FactCode::probe_off}, {});
  const sources::ProbePart none{};
  const auto& part = readings.probe->part ? *readings.probe->part : none;
  const auto wall = readings.machine.time_at(now);
  std::optional<WallTime> worked_at;
  std::optional<SteadyTime::duration> failing_for;  // The longest of any range.
  for (const auto& range : part.parts) {
    worked_at = std::max(worked_at, range.worked_at);
    if (range.failing_since && wall - *range.failed_at <= 2 * kHold)
      failing_for = std::max(failing_for, std::optional{range.failing_for});
  }
  const auto writes = [](const NodeProbe& one) { return one.of(ProbeOperation::write).ok == true; };
  const bool works = wall - part.counted_at <= kProbeAgeMax &&
                     std::ranges::any_of(part.nodes | std::views::values, writes);
  for (const auto& [id, probe] : part.nodes | std::views::reverse) {
    if (!probe.hindrance.empty() && (failing_for || !works))
      return invalid({.code = FactCode::probe_hindered, .quote = probe.hindrance}, worked_at);
  }
  if (failing_for >= kHold) return {true, 1, "", worked_at};  // At least, and only suspected.
  if (failing_for) return invalid({FactCode::writes_begin_to_fail}, worked_at);
  if (!works) {
    // Nodes that cannot be reached from here may serve others.
    const auto& error = readings.probe->health.error;
    return error.empty() ? invalid({FactCode::probe_idle}, worked_at)
                         : Opinion{false, {}, error, worked_at};
  }
  if (computed.valid && computed.ranges_unavailable == 0) return {true, 0, "", worked_at};
  return invalid({FactCode::probe_narrow}, worked_at);
}

Opinions gather_opinions(const QuorumView& quorum, const Nodes& nodes, const Readings& readings,
                         std::optional<ObserverTime> claimed_since, ObserverTime now) {
  Opinions opinions{.computed = computed_opinion(quorum, readings), .claimed_since = claimed_since};
  opinions.probe = probe_opinion(readings, opinions.computed, now);
  // After the return of quorum, the probe needs some time to write to each of its ranges again.
  if (opinions.probe.ranges_unavailable > opinions.computed.ranges_unavailable.value_or(0) &&
      opinions.computed.valid && now - quorum.kept.outage_at < kHold)
    opinions.probe = invalid({FactCode::writes_just_failed}, opinions.probe.read_at);
  add_gauges(opinions, quorum, nodes, readings.machine, now);
  return opinions;
}

}  // namespace faultline::observe
