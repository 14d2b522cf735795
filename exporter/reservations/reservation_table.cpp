#include "exporter/reservations/reservation_table.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_history.hpp"
#include "exporter/safety/conditions.hpp"

namespace faultline::questions {

namespace {

ReservationRecord new_record(const ImpactBasis& basis, const api::ReserveRequest& request,
                             WallTime now) {
  ReservationRecord record{{request.id.empty() ? api::new_reservation_id() : request.id,
                            request.nodes, printable(request.holder), now, now},
                           {}};
  record.pod_uid = request.pod_uid;
  record.cluster_id = basis.origin.cluster_id;
  record.reservation.run = request.run;
  for (const auto id : request.nodes) {
    const auto node = std::ranges::find(basis.nodes, id, &observe::NodeRecord::id);
    // Gossip forgets the start of a node that has been down for long.
    const auto started_at = node == basis.nodes.end() ? std::nullopt : node->started_at;
    record.started.push_back(started_at.value_or(as_cluster(now)));
  }
  return record;
}

/// Returns whether the node has restarted and answers may rely on it, or has left the cluster. The
/// end of a pause or a partition is no restart: the holder is still about to stop the node.
bool needs_no_reservation(const ImpactBasis& basis, NodeId id, ClusterTime started) {
  const auto node = std::ranges::find(basis.nodes, id, &observe::NodeRecord::id);
  if (!basis.liveness_known || node == basis.nodes.end()) return false;
  return !node->is_member() || (has_restarted(started, node->started_at) && node->is_working() &&
                                absence_of(basis, {}, id) == nullptr);
}

std::string reserved_by(const Reservation& other) {
  return nodes_with_verb(other.nodes, "is", "are") + " already reserved by " + other.holder + " (" +
         other.id + ")";
}

Impact refused_for(const Reservation& other, Impact impact) {
  impact.answer = YesNo::no;
  impact.answer_sentence = reserved_by(other);
  impact.reasons = {{ReasonCode::reserved, impact.answer_sentence, other.nodes}};
  impact.wait_for =
      "Ask again when that reservation has ended. If it is yours and you are done, run `faultline "
      "release " +
      other.id + "`";
  for (auto& one : impact.conditions) {
    if (one.name == kNotReserved) one = {one.name, one.claim, YesNo::no, impact.answer_sentence};
  }
  impact.note.clear();
  return impact;
}

bool has_stop_begun(const ReservationRecord& record, const ImpactBasis& basis) {
  const auto& nodes = record.reservation.nodes;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const auto node = std::ranges::find(basis.nodes, nodes[i], &observe::NodeRecord::id);
    if (node == basis.nodes.end() || !node->is_sound() ||
        absence_of(basis, {}, nodes[i]) != nullptr ||
        has_restarted(record.started.at(i), node->started_at))
      return true;
  }
  return false;
}

bool have_all_restarted(const ReservationRecord& record, const ImpactBasis& basis) {
  const auto& nodes = record.reservation.nodes;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (!needs_no_reservation(basis, nodes[i], record.started.at(i))) return false;
  }
  return !nodes.empty();
}

}  // namespace

void ReservationTable::adopt(const ReservationContents& contents) {
  const auto known = std::exchange(held_, {});
  for (const auto& record : contents.records) {
    const auto& stored = record.reservation;
    // Only the wall clock survives a restart. If it was set back, the full duration starts again.
    const auto by_steady_clock = [&](WallTime time) {
      return clock_->steady() + std::clamp(time - std::max(stored.since, clock_->wall()),
                                           milliseconds{0}, api::ReserveRequest::kDurationMax);
    };
    const auto same = std::ranges::find(known, record, &Held::record);
    held_.push_back(same != known.end()
                        ? *same
                        : Held{record, by_steady_clock(stored.until),
                               by_steady_clock(record.held_until.value_or(stored.since))});
  }
  std::ranges::sort(held_, {}, [](const Held& one) { return one.record.reservation.since; });
  released_ = contents.released;
}

ReservationChange ReservationTable::changes_since(const ReservationTable& before) const {
  ReservationChange change{.released = released_};
  for (const auto& one : held_) {
    if (std::ranges::count(before.held_, one.record, &Held::record) == 0)
      change.written.push_back(one.record);
  }
  for (const auto& one : before.held_) {
    if (std::ranges::count(held_, one.id(), &Held::id) == 0) change.removed.push_back(one.id());
  }
  return change;
}

Result<api::Reserved> ReservationTable::reserve(const ImpactBasis& basis,
                                                const ImpactQuestion& question,
                                                const api::ReserveRequest& request, bool is_due) {
  const auto other = in_the_way_of(request);
  auto asked = question;
  asked.may_wait = question.may_wait && !other;
  auto found = impact(applied_to(basis), asked, clock_->wall());
  if (!found) return found.error();
  if (other) {
    found->pending = !basis.reservations_unknown.empty();  // Another exporter may have ended it.
    return api::Reserved{refused_for(*other, *found)};
  }
  api::Reserved answer{std::move(found).value()};
  if (answer.impact.answer != YesNo::yes || (answer.impact.pending && !is_due)) return answer;
  const auto made = enter(basis, request);
  if (!made) return made.error();
  answer.reservation = *made;
  answer.kept = true;
  if (request.replaces != request.id) (void)release(request.replaces);
  return answer;
}

/// Returns another reservation of one of the request's nodes. Only the gate may share a node,
/// because evicting the pod may be how the holder restarts it.
std::optional<Reservation> ReservationTable::in_the_way_of(
    const api::ReserveRequest& request) const {
  for (const auto& record : standing()) {
    const auto& other = record.reservation;
    if (request.pod_uid || other.id == request.id || other.id == request.replaces) continue;
    if (std::ranges::find_first_of(other.nodes, request.nodes) != other.nodes.end()) return other;
  }
  return std::nullopt;
}

Result<Reservation> ReservationTable::enter(const ImpactBasis& basis,
                                            const api::ReserveRequest& request) {
  const auto now = clock_->wall();
  if (std::ranges::count(released_, request.id) > 0) {
    return Error{ErrorCode::conflict,
                 "the reservation " + request.id + " has been released or taken over"};
  }
  auto found = std::ranges::find_if(held_, [&](const Held& one) {
    return request.pod_uid ? one.record.pod_uid == request.pod_uid : one.id() == request.id;
  });
  if (found == held_.end()) {
    if (const auto other = in_the_way_of(request))
      return Error{ErrorCode::conflict, reserved_by(*other)};
    if (standing().size() >= kCountMax) {
      return Error{ErrorCode::conflict, "the cluster has " + std::to_string(kCountMax) +
                                            " reservations, which is the limit; release some"};
    }
    found = held_.insert(found, Held{new_record(basis, request, now), {}, {}});
  } else if (request.pod_uid) {
    // The pod still exists, so only a restart after this yes may end the reservation.
    auto renewed = new_record(basis, request, found->record.reservation.since);
    renewed.reservation.id = found->id();
    *found = {renewed, {}, {}};
  }
  auto& made = found->record.reservation;
  if (made.nodes != request.nodes || made.holder != printable(request.holder)) {
    return Error{ErrorCode::conflict,
                 "the reservation " + made.id + " has other nodes or another holder"};
  }
  if (request.run) made.run = request.run;
  made.since = std::min(made.since, now);  // The clock may have been set back.
  if (const auto ends = clock_->steady() + request.duration; ends > found->ends) {
    made.until = now + request.duration;
    found->ends = ends;
  }
  if (request.hold) {
    found->record.held_until = now + *request.hold;
    found->hold_ends = clock_->steady() + *request.hold;
  }
  return made;
}

Result<Reservation> ReservationTable::release(const std::string& id) {
  const auto found = std::ranges::find(held_, id, &Held::id);
  if (found == held_.end())
    return Error{ErrorCode::not_found, "there is no such reservation; it may have ended"};
  if (released_.size() >= kCountMax) released_.erase(released_.begin());
  released_.push_back(id);
  auto released = found->record.reservation;
  held_.erase(found);
  return released;
}

void ReservationTable::remove(const ReservationRecord& record) {
  std::erase_if(held_, [&](const Held& one) { return one.record == record; });
}

std::vector<ReservationTable::Ending> ReservationTable::endings(const ImpactBasis& basis) const {
  std::vector<Ending> over;
  for (const auto& [record, ends, hold_ends] : held_) {
    if (clock_->steady() >= ends) {
      over.push_back({record, "expired"});
    } else if (clock_->steady() >= hold_ends && is_ours(record) &&
               have_all_restarted(record, basis)) {
      over.push_back({record, "restarted"});
    }
  }
  return over;
}

std::vector<ReservationRecord> ReservationTable::standing() const {
  std::vector<ReservationRecord> open;
  for (const auto& one : held_) {
    if (clock_->steady() < one.ends && is_ours(one.record)) open.push_back(one.record);
  }
  return open;
}

// The conditions are those of the approval, by the evidence at hand. Evidence that is merely on its
// way objects to nothing. Once a node has begun to stop, its own absence upsets most conditions for
// some seconds, so only the quorum counts from then on.
std::map<std::string, std::string> ReservationTable::objections(const ImpactBasis& seen) const {
  std::map<std::string, std::string> found;
  const auto open = standing();
  if (open.empty() || seen.placement == nullptr) return found;
  const auto basis = applied_to(seen);
  for (const auto& record : open) {
    const auto& nodes = record.reservation.nodes;
    if (nodes.empty()) continue;
    const auto lost_with = [&](const std::set<NodeId>& up) {
      const auto stays = [&](NodeId id) {
        return up.contains(id) && !std::ranges::count(nodes, id);
      };
      return observe::count_quorum(*basis.placement, basis.stores, stays).without_quorum;
    };
    const auto list = check_conditions(basis, {nodes, ImpactFault::stop, {}},
                                       {.ranges_lost = lost_with,
                                        .without = " without " + node_names(nodes),
                                        .batches = {nodes},
                                        .wants_steps = false},
                                       clock_->wall());
    if (!list.obstacle) continue;
    const bool has_failed =
        std::ranges::count(list.conditions, YesNo::no, &SafetyCondition::state) > 0;
    if (list.obstacle->code != ReasonCode::quorum_lost &&
        (has_stop_begun(record, seen) || (list.pending && !has_failed)))
      continue;
    auto& why = found[record.reservation.id] = list.obstacle->sentence;
    for (const auto& [code, gone] : list.nodes.gone) why += "; " + gone_sentence(code, gone, basis);
  }
  return found;
}

ImpactBasis ReservationTable::applied_to(ImpactBasis basis) const {
  for (const auto& record : standing()) {
    const auto& one = record.reservation;
    if (one.nodes.empty()) {
      basis.reservations_unknown =
          "the exporter cannot read a stored reservation, so any node may be reserved (if none is, "
          "run `faultline release " +
          one.id + "`)";
    }
    for (const auto node : one.nodes) {
      basis.absences.push_back({node, ReasonCode::reserved, {}, one.until, one.holder});
    }
  }
  return basis;
}

}  // namespace faultline::questions
