#include "exporter/observe/nodes/liveness.hpp"

#include <algorithm>

#include "common/base/result.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/nodes/membership.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::observe {

namespace {

/// Returns why the node's gossip cannot be trusted, or nothing if it can.
std::optional<FactCode> flaw_of(const sources::GossipView& view,
                                const std::map<NodeId, SelfReport>& reports) {
  if (const auto found = reports.find(view.witness); found != reports.end()) {
    // What it said before it fell silent is recent, and may be wrong already.
    if (found->second.silent) return FactCode::witness_silent;
    if (found->second.not_live()) return FactCode::witness_not_live;
  }
  const auto* own = row_of(view, view.witness);
  if (own == nullptr) return FactCode::witness_unrecorded;
  if (own->expires_at <= view.database_now) return FactCode::witness_expired;
  return std::nullopt;
}

/// Says when a record expires that has so much time `left`, which may be negative.
Fact expiry_of(milliseconds left) {
  using enum FactCode;
  const bool holds = left > milliseconds{0};
  const auto time = std::chrono::abs(left);
  if (time < milliseconds{1000}) return {holds ? record_expires_now : record_expired_now};
  return {.code = holds ? record_expires : record_expired, .time = time};
}

/// The later in this list, the more a state needs attention.
auto badness(Liveness state) {
  using enum Liveness;
  static constexpr std::array kOrder{live,           decommissioning, draining,
                                     decommissioned, suspect,         dead};
  return std::ranges::find(kOrder, state);
}

NodeLiveness unproven(const Fact& reason, Liveness state = Liveness::unknown) {
  NodeLiveness liveness;
  liveness.state = state;
  liveness.reason = words_of(reason);
  return liveness;
}

/// The node's liveness from all witnesses: the worst state that a valid one reports. Without a
/// valid witness, two kinds of evidence must agree: an expired record and a process that does not
/// answer; or the node reports itself not live. Sets `is_live` to false if any valid one says so.
NodeLiveness judge_liveness(NodeView& node, const std::vector<Witness>& witnesses,
                            const SelfReport& report, milliseconds time_until_store_dead) {
  std::optional<NodeLiveness> worst;
  std::vector<Fact> reports;
  bool disagree = false;
  for (const auto& witness : witnesses) {
    const auto* row = witness.valid ? row_of(*witness.view, node.id) : nullptr;
    if (row == nullptr) continue;
    // A node without a gossip descriptor is not live.
    node.is_live = node.is_live.value_or(true) && row->is_live.value_or(false);
    auto liveness = liveness_of(*row, witness, time_until_store_dead);
    reports.push_back({.code = FactCode::witness_reports,
                       .nodes = {witness.view->witness},
                       .quote = std::string{to_string(liveness.state)}});
    disagree = disagree || (worst && worst->state != liveness.state);
    if (!worst || badness(liveness.state) > badness(worst->state)) worst = std::move(liveness);
  }
  if (disagree) {
    worst->disagreement = words_of(reports, ", ");
    worst->disagreement_since = worst->read_at;
  }
  if (worst) return *worst;
  if (any_valid(witnesses)) return unproven({FactCode::no_record});
  if (report.answers && report.not_live())
    return unproven({FactCode::says_not_live}, Liveness::suspect);
  for (const auto& witness : witnesses) {
    const auto* row = row_of(*witness.view, node.id);
    if (row == nullptr || !report.silent) continue;
    auto liveness = liveness_of(*row, witness, time_until_store_dead);
    if (!is_lost(liveness)) continue;
    liveness.reason = words_of({.code = FactCode::also_silent, .quote = liveness.reason});
    return liveness;
  }
  if (witnesses.empty()) return unproven({FactCode::gossip_old});
  return unproven({.code = FactCode::gossip_untrusted, .parts = {witnesses.front().flaw}});
}

/// A witness that was just cut off sees the records of the others expire, some before its own. So
/// an expired record proves nothing if another gateway has a newer one that holds, or if the
/// witness has heard of no renewal at all since that of this node was due. Whether that goes for
/// each valid witness that has it expired, and there is one.
bool may_have_missed_renewal(const NodeView& node, const std::vector<Witness>& witnesses) {
  ClusterTime expires_at;
  for (const auto& witness : witnesses) {
    if (const auto* row = row_of(*witness.view, node.id))
      expires_at = std::max(expires_at, row->expires_at);
  }
  bool any_expired = false;
  for (const auto& witness : witnesses) {
    const auto& view = *witness.view;
    const auto* row = witness.valid ? row_of(view, node.id) : nullptr;
    if (row == nullptr || row->expires_at > view.database_now) continue;
    any_expired = true;
    const auto if_renewed = expires_at + (record_holds(node.version) / 2);
    const auto is_later = [&](const sources::GossipRow& other) {
      return other.expires_at > if_renewed;
    };
    // A node that leaves is never ready, so it cannot object while its renewal is on the way.
    const bool leaves = row->membership != sources::Membership::active;
    const auto overdue_at = expires_at + (leaves ? timings::kClockOffsetMax : milliseconds{0});
    if (overdue_at <= view.database_now && std::ranges::any_of(view.rows, is_later)) return false;
  }
  return any_expired;
}

bool is_since_v23(const std::string& build_tag) {
  return sql::parse_build_tag(build_tag) >= sql::ServerVersion{23, 1, 0};
}

bool is_cut_ordered(const Readings& readings) {
  if (!readings.containers || !readings.containers->part) return false;
  return std::ranges::any_of(readings.containers->part->faults, [](const FaultView& fault) {
    return cuts_connections(fault) && is_open(fault.state);
  });
}

/// Returns whether a node that reports itself live is so, although a witness calls it lost.
///
/// A witness that was just cut off sees the records of the others expire, some before its own. But
/// a node that has long been lost must renew its record, because a new node may have its address.
///
/// Before v23.1, `is_live` turns false seconds before the record expires. That is believed until
/// the node renews its record, unless chaosd has cut some nodes off. It is not believed of a later
/// release, whose healthy nodes a v22.2 gateway calls not live.
bool is_wrongly_lost(const NodeView& node, const NodeView& before, const NodeLiveness& liveness,
                     const SelfReport& report, const std::vector<Witness>& witnesses,
                     const Readings& readings) {
  if (!report.live() || !is_lost(liveness)) return false;
  if (liveness.denied_record) {
    return liveness.expires_at > liveness.denied_record || is_cut_ordered(readings) ||
           is_since_v23(node.version);
  }
  return !is_lost(before.liveness) || std::ranges::any_of(witnesses, [&](const Witness& witness) {
    const auto* row = row_of(*witness.view, node.id);
    return row != nullptr &&
           witness.view->database_now - row->expires_at < timings::kRecordExpiredAfter;
  });
}

/// The readiness of a node that is leaving, or out of our reach, cannot overrule such a witness. It
/// stays as it was until a witness is in touch, or none is valid: half a record's time at most.
bool is_loss_unproven(const NodeView& node, const NodeLiveness& before,
                      const NodeLiveness& liveness, const SelfReport& report,
                      const std::vector<Witness>& witnesses) {
  if (!is_counted_on(before) || !is_lost(liveness)) return false;
  // A node whose decommissioning gossip has yet to show is not ready either.
  const bool confirms =
      (report.not_live() && !liveness.disagreement_since) || (report.silent && report.was_in_reach);
  return !confirms && may_have_missed_renewal(node, witnesses);
}

/// Returns whether a lost node looks live again although it has not renewed its record. When the
/// witness changes, the new one may have been read before that record expired.
bool is_return_unproven(const NodeLiveness& before, const NodeLiveness& liveness,
                        const SelfReport& report, WallTime now) {
  const bool is_recent = before.read_at && std::chrono::abs(now - *before.read_at) <= kGossipAgeMax;
  return is_lost(before) && is_recent && is_counted_on(liveness) && !report.live() &&
         liveness.expires_at <= before.expires_at;
}

/// While no witness can be trusted, which lasts some seconds when the liveness range moves, the
/// last answer stands: readers of the simple stream see one change of a node that dies, not three.
std::optional<bool> last_is_live(const NodeView& node, const NodeView& before, bool settling) {
  const bool lost = is_given_up(node);
  if (settling && !(lost && is_silent(node.process))) return before.is_live;
  return lost ? std::optional{false} : std::nullopt;
}

}  // namespace

const sources::GossipRow* row_of(const sources::GossipView& view, NodeId id) {
  const auto found = std::ranges::find(view.rows, id, &sources::GossipRow::id);
  return found == view.rows.end() ? nullptr : &*found;
}

std::vector<Gossiped> rows_of(NodeId id, const Readings& readings) {
  std::vector<Gossiped> rows;
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    const auto* view = last_good(*reading);
    if (const auto* row = view == nullptr ? nullptr : row_of(*view, id))
      rows.push_back({*row, **reading});
  }
  return rows;
}

sources::Membership membership_of(NodeId id, const Readings& readings) {
  auto membership = sources::Membership::active;
  for (const auto& one : rows_of(id, readings))
    membership = std::max(membership, one.row.membership);
  return membership;
}

std::vector<Witness> judge_witnesses(const Readings& readings,
                                     const std::map<NodeId, SelfReport>& reports,
                                     ObserverTime now) {
  std::vector<Witness> witnesses;
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    const auto* view = fresh(*reading, now, kGossipAgeMax);
    if (view == nullptr) continue;
    const auto flaw = flaw_of(*view, reports);
    witnesses.push_back({view,
                         readings.machine.time_at(*(*reading)->health.read_at),
                         !flaw,
                         {flaw.value_or(FactCode::no_part), {view->witness}}});
  }
  return witnesses;
}

bool any_valid(const std::vector<Witness>& witnesses) {
  return std::ranges::any_of(witnesses, &Witness::valid);
}

NodeLiveness liveness_of(const sources::GossipRow& row, const Witness& witness,
                         milliseconds time_until_store_dead) {
  using enum Liveness;
  NodeLiveness liveness;
  liveness.epoch = row.epoch;
  liveness.expires_at = row.expires_at;
  liveness.witness = witness.view->witness;
  liveness.read_at = witness.read_at;
  const auto become = [&](Liveness state, const Fact& reason, std::optional<Liveness> next = {}) {
    liveness.state = state;
    liveness.reason = words_of(reason);
    liveness.next_state = next;
    if (next == dead) liveness.next_at = as_wall(row.expires_at) + time_until_store_dead;
    return liveness;
  };
  const auto left = row.expires_at - witness.view->database_now;
  const bool holds = left > milliseconds{0};
  if (row.membership == sources::Membership::decommissioned)
    return become(holds ? decommissioning : decommissioned, {});
  if (row.epoch > 0 && -left > time_until_store_dead) return become(dead, expiry_of(left));
  if (!holds) return become(suspect, expiry_of(left), dead);
  if (row.membership == sources::Membership::decommissioning)
    return become(decommissioning, {FactCode::replicas_leave}, decommissioned);
  if (row.is_live == false) {
    liveness.denied_record = row.expires_at;
    return become(suspect,
                  {FactCode::called_not_live, {*liveness.witness}, 0, 0, {expiry_of(left)}}, dead);
  }
  return row.draining ? become(draining, {FactCode::leases_leave}) : become(live, {});
}

void fill_liveness(NodeView& node, const NodeView& before, const SelfReport& report,
                   const std::vector<Witness>& witnesses, bool is_settling,
                   const Inventory& inventory, const Readings& readings, ObserverTime now) {
  const auto wall = readings.machine.time_at(now);
  auto liveness = judge_liveness(node, witnesses, report, inventory.time_until_store_dead());
  if (liveness.denied_record && before.liveness.denied_record)
    liveness.denied_record = before.liveness.denied_record;
  if (is_wrongly_lost(node, before, liveness, report, witnesses, readings)) {
    liveness.state = Liveness::live;
    liveness.reason.clear();
    liveness.next_state.reset();
    liveness.next_at.reset();
    node.is_live = true;
  } else if ((is_loss_unproven(node, before.liveness, liveness, report, witnesses) ||
              is_return_unproven(before.liveness, liveness, report, wall))) {
    liveness = before.liveness;
    node.is_live = before.is_live;
    // The cluster's clock decides when a node is dead, however ours has been set since.
    if (liveness.next_state == Liveness::dead && liveness.expires_at)
      liveness.next_at = as_wall(*liveness.expires_at) + inventory.time_until_store_dead();
  }
  if (liveness.state == Liveness::decommissioned &&
      is_named_despite_its_mark(before, inventory.directory, readings)) {
    liveness.state = Liveness::dead;
    liveness.is_marked_but_named = true;
    liveness.reason = words_of({FactCode::marked_but_named});
  }
  // DB Console calls such a node decommissioned even while ranges wait for it.
  if (liveness.state == Liveness::dead &&
      membership_of(node.id, readings) == sources::Membership::decommissioning &&
      has_ended_empty(node.id, liveness, inventory.directory, readings))
    liveness.state = Liveness::decommissioned;
  const auto& last = before.liveness;
  liveness = with_return(std::move(liveness), last, node.version,
                         inventory.time_after_store_suspect, wall);
  liveness.since = last.state == liveness.state ? last.since.value_or(wall) : wall;
  if (liveness.disagreement_since)
    liveness.disagreement_since = last.disagreement_since.value_or(wall);
  node.liveness = std::move(liveness);
  if (!any_valid(witnesses) && !node.is_live)
    node.is_live = last_is_live(node, before, is_settling);
}

milliseconds record_holds(const std::string& build_tag) {
  return is_since_v23(build_tag) ? timings::kRecordHolds : timings::kRecordHoldsMax;
}

bool has_current_record(NodeId id, const std::vector<Witness>& witnesses, WallTime now) {
  return std::ranges::any_of(witnesses, [&](const Witness& witness) {
    const auto* row = row_of(*witness.view, id);
    return row != nullptr && row->expires_at - witness.view->database_now >
                                 std::chrono::abs(now - witness.read_at) + timings::kClockOffsetMax;
  });
}

bool is_being_decommissioned(const NodeView& node, const Readings& readings) {
  return node.liveness.state == Liveness::decommissioning ||
         (is_given_up(node) &&
          membership_of(node.id, readings) == sources::Membership::decommissioning);
}

bool is_back(const NodeLiveness& liveness) {
  return liveness.state == Liveness::suspect && liveness.next_state == Liveness::live;
}

bool is_lost(const NodeLiveness& liveness) {
  const bool suspect = liveness.state == Liveness::suspect && !is_back(liveness);
  return liveness.witness && (suspect || liveness.state == Liveness::dead);
}

bool is_counted_on(const NodeLiveness& liveness) {
  return liveness.witness && !is_lost(liveness) && liveness.state != Liveness::decommissioned;
}

NodeLiveness with_return(NodeLiveness liveness, const NodeLiveness& before,
                         const std::string& build_tag, milliseconds suspect_for, WallTime now) {
  const bool live = liveness.state == Liveness::live && liveness.witness;
  if (!live || !is_since_v23(build_tag)) return liveness;
  const bool still = is_back(before) && before.next_at && now < *before.next_at;
  // Only a node that the cluster has missed, not one that only we could not see.
  if (!is_lost(before) && !still) return liveness;
  liveness.state = Liveness::suspect;
  liveness.next_state = Liveness::live;
  liveness.next_at = still ? *before.next_at : now + suspect_for;
  liveness.reason = words_of({.code = FactCode::back_without_leases, .time = suspect_for});
  return liveness;
}

std::optional<ClusterOffset> clock_offset(const Readings& readings) {
  const auto& newer = newer_gossip(readings);
  if (last_good(newer) == nullptr || !newer->health.read_at) return std::nullopt;
  return offset_of(newer->part->database_now, *newer->health.read_at);
}

}  // namespace faultline::observe
