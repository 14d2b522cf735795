#include "exporter/observe/nodes/node_signs.hpp"

#include <algorithm>

#include "common/cluster/explanations.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_history.hpp"
#include "common/cluster/node_status.hpp"
#include "exporter/observe/nodes/nodes.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::observe {
namespace {

bool is_older(const std::string& version, const std::string& other) {
  if (version == other) return false;
  const auto release = sql::parse_build_tag(version);
  return release && release < sql::parse_build_tag(other);
}

/// Returns when the node has restarted, if this is news. Of the time before our first look, that is
/// a start in the last ten minutes while other nodes kept running.
std::optional<ObserverTime> follow_starts(NodeId id, NodeStarts& starts, const Readings& readings,
                                          ObserverTime now) {
  constexpr std::chrono::minutes kRecent{10};
  constexpr std::chrono::seconds kStartTogether{2};
  std::optional<ObserverTime> restarted_at;
  for (const auto& [row, reading] : rows_of(id, readings)) {
    const bool is_restart = has_restarted(starts.started_at, row.started_at);
    if (is_restart || (starts.epoch && row.epoch > starts.epoch))
      starts.suspected_at = reading.health.began;
    if (is_restart) restarted_at = now;
    // Each start but the first raises the epoch.
    if (!starts.started_at && row.started_at && row.epoch > 1) {
      const auto age = std::max(milliseconds{0}, reading.part->database_now - *row.started_at);
      const auto ran_before = [&](const sources::GossipRow& other) {
        return other.started_at && *other.started_at + kStartTogether < row.started_at;
      };
      if (age < kRecent && std::ranges::any_of(reading.part->rows, ran_before))
        restarted_at = now - age;
    }
    starts.started_at = std::max(starts.started_at, row.started_at);
    starts.epoch = std::max(starts.epoch, std::optional{row.epoch});
  }
  return restarted_at;
}

/// Returns whether the node was upgraded in the last hour, or runs a newer version than a member.
bool runs_new_version(const NodeView& node, NodeStarts& starts, const Nodes& nodes,
                      ObserverTime now) {
  if (node.started_at >= starts.started_at && !node.version.empty()) {
    if (is_older(starts.version, node.version)) starts.upgraded_at = now;
    if (is_older(node.version, starts.version)) starts.upgraded_at.reset();
    starts.version = node.version;
  }
  return starts.upgraded_at > now - std::chrono::hours{1} ||
         std::ranges::any_of(nodes.views, [&](const NodeView& other) {
           return is_older(other.version, starts.version) && is_member(other);
         });
}

/// Returns whether test writes through the node succeed; nothing without the probe. One that hangs
/// fails only after seconds, so the last round must be recent.
std::optional<bool> writes_succeed(const NodeView& node, const Readings& readings, WallTime now) {
  constexpr milliseconds kRoundTakesMax{2'500};
  if (!readings.probe) return std::nullopt;
  return node.probe.of(ProbeOperation::write).ok == true &&
         node.probe.read_at > now - kRoundTakesMax;
}

NodeState state_shown(const NodeView& node, const Nodes& nodes, bool is_hindered) {
  using enum NodeState;
  const auto& contact = nodes.kept.contacts.at(node.id);
  if (contact.is_surely_down) return down;
  // If no node responds, we may be the ones who are cut off.
  if (!may_be_up(node))
    return nodes.counts.answering > 0 || !is_member(node) ? unreachable : missing;
  const auto hindrance = is_hindered                                  ? hindered
                         : nodes.kept.links.doubted.contains(node.id) ? cut
                                                                      : up;
  const bool has_record = is_counted_on(node.liveness);
  if (is_up(node) && (has_record || node.process.ready == true)) return hindrance;
  if (has_record && !contact.answered) return unseen;
  return node.process.state == ProcessState::reachable && hindrance == up ? not_live : missing;
}

}  // namespace

NodeSigns read_signs(const NodeView& node, NodeStarts& starts, const Nodes& nodes,
                     const Readings& readings, const std::vector<Reservation>& reservations,
                     ObserverTime now) {
  const auto wall = readings.machine.time_at(now);
  const auto offset = clock_offset(readings);
  const auto& liveness = node.liveness;
  const bool is_first_look = !starts.started_at;
  NodeSigns signs{.record = liveness.expires_at,
                  .is_cut_off = nodes.kept.links.cut_off.contains(node.id),
                  .restarted_at = follow_starts(node.id, starts, readings, now),
                  .is_new_version = runs_new_version(node, starts, nodes, now)};

  const bool has_ended = signs.restarted_at || nodes.kept.contacts.at(node.id).refused;
  bool is_hindered = nodes.kept.links.cut_by_faults.contains(node.id);
  signs.is_explained = is_first_look || nodes.counts.answering == 0;
  for (const auto& fault : faults_of(readings, now)) {
    is_hindered = is_hindered || may_hinder(fault, node, writes_succeed(node, readings, wall));
    const auto symptom = has_ended ? Symptom::stopped : Symptom::not_live;
    signs.is_explained =
        signs.is_explained || explains(fault, role_in(fault, node), symptom, wall) != Fit::no;
  }
  signs.shown = state_shown(node, nodes, is_hindered);

  if (nodes.counts.confirmed && is_gone(node, false) && !is_up(node)) {
    const auto expired_at = offset ? offset->to_observer(liveness.expires_at) : std::nullopt;
    signs.not_live_since = std::min(readings.machine.to_observer(liveness.since).value_or(now),
                                    expired_at.value_or(now));
  }
  const auto& contact = nodes.kept.contacts.at(node.id);
  signs.is_disturbed = is_down(signs.shown) || signs.not_live_since || is_hindered ||
                       nodes.kept.links.ends.contains(node.id) ||
                       (contact.answered && contact.silent_since && !contact.out_of_reach);
  // A reservation explains only the stop of the process that ran when it was made.
  const auto started_at = offset ? offset->to_observer(starts.started_at) : std::nullopt;
  signs.is_announced = liveness.state == Liveness::draining ||
                       std::ranges::any_of(reservations, [&](const Reservation& one) {
                         return std::ranges::contains(one.nodes, node.id) &&
                                readings.machine.to_observer(one.since) >= started_at;
                       });
  if (nodes.named_by_descriptors.contains(node.id)) signs.named_at = read_began(readings.placement);
  signs.has_left = membership_of(node.id, readings) == sources::Membership::decommissioned;
  return signs;
}

}  // namespace faultline::observe
