#include "exporter/reservations/reservation_table.hpp"

#include <algorithm>
#include <format>
#include <ranges>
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

/// Returns whether the node has left the cluster, or has restarted since `started` and answers may
/// rely on it. The end of a pause or a partition is no restart.
bool needs_no_reservation(const ImpactBasis& basis, NodeId id, std::optional<ClusterTime> started) {
  const auto node = std::ranges::find(basis.nodes, id, &observe::NodeRecord::id);
  if (!basis.liveness_known || node == basis.nodes.end()) return false;
  return !node->is_member() || (has_restarted(started, node->started_at) && node->is_working() &&
                                absence_of(basis, {}, id) == nullptr);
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

bool has_one_of(const Reservation& reservation, const std::vector<NodeId>& nodes) {
  return std::ranges::find_first_of(reservation.nodes, nodes) != reservation.nodes.end();
}

/// Requests that name no holder may come from anybody.
bool is_held_by(const Reservation& reservation, const std::string& holder) {
  return holder != api::ReserveRequest::kNoHolder && reservation.holder == printable(holder);
}

void set_refusal(const Reservation& other, const ImpactBasis& basis, auto& answer) {
  answer.answer = YesNo::no;
  answer.wait_for = std::format(
      "Ask again when that reservation has ended. If it is yours and you are done, run `faultline "
      "release {}`",
      other.id);
  for (auto& one : answer.conditions) {
    if (one.name == kNotReserved) one = {one.name, one.claim, YesNo::no, reserved_by(other)};
  }
  answer.note.clear();
  answer.pending = !basis.reservations_unknown.empty();  // Another program may have ended it.
}

}  // namespace

bool is_work_done(const Reservation& reservation, const StoppedStarts& stopped,
                  const ImpactBasis& basis) {
  const auto is_done = [&](NodeId id) {
    return needs_no_reservation(
        basis, id, stopped.contains(id) ? std::optional{stopped.at(id)} : std::nullopt);
  };
  return !reservation.nodes.empty() && std::ranges::all_of(reservation.nodes, is_done);
}

std::string reserved_by(const Reservation& other) {
  return std::format("{} already reserved by {} ({})", nodes_with_verb(other.nodes, "is", "are"),
                     other.holder, other.id);
}

void refuse_for(const Reservation& other, const ImpactBasis& basis, Impact& answer) {
  set_refusal(other, basis, answer);
  answer.answer_sentence = reserved_by(other);
  answer.reasons = {{ReasonCode::reserved, answer.answer_sentence, other.nodes}};
}

void refuse_for(const Reservation& other, const ImpactBasis& basis, Advice& answer) {
  set_refusal(other, basis, answer);
  answer.reason = reserved_by(other);
}

ReservationTable::Held ReservationTable::held_from(const ReservationRecord& record) const {
  const auto& stored = record.reservation;
  // Only the wall clock survives a restart. If it was set back, the full duration starts again.
  const auto by_steady_clock = [&](WallTime time) {
    return clock_->steady() + std::clamp(time - std::max(stored.since, clock_->wall()),
                                         milliseconds{0}, api::ReserveRequest::kDurationMax);
  };
  return {.record = record,
          .ends = by_steady_clock(stored.until),
          .hold_ends = by_steady_clock(record.held_until.value_or(stored.since))};
}

void ReservationTable::adopt(const ReservationContents& contents,
                             const std::vector<ReservationRecord>& moved) {
  auto known = std::exchange(held_, {});
  for (const auto& record : contents.records) {
    const auto same = std::ranges::find(known, record, &Held::record);
    held_.push_back(same != known.end() ? *same : held_from(record));
  }
  mark_stored();
  if (!contents.released.empty()) released_ = contents.released;
  // To delete a damaged file is as good as to release it.
  std::erase_if(known, [](const Held& one) { return one.record.reservation.nodes.empty(); });
  for (const auto& record : moved) known.push_back(held_from(record));
  for (auto& one : known) {
    one.is_stored = false;
    if (clock_->steady() < one.ends && is_ours(one.record) &&
        !std::ranges::contains(released_, one.id()) &&
        !std::ranges::contains(held_, one.id(), &Held::id))
      held_.push_back(one);
  }
  std::ranges::sort(held_, {}, [](const Held& one) { return one.record.reservation.since; });
}

void ReservationTable::mark_stored() {
  for (auto& one : held_) one.is_stored = true;
}

ReservationChange ReservationTable::changes_since(const ReservationTable& before) const {
  ReservationChange change{.released = released_};
  for (const auto& one : held_) {
    if (!one.is_stored || !std::ranges::contains(before.held_, one.record, &Held::record))
      change.written.push_back(one.record);
  }
  for (const auto& one : before.held_) {
    if (std::ranges::count(held_, one.id(), &Held::id) == 0) change.removed.push_back(one.id());
  }
  return change;
}

Result<api::Reserved> ReservationTable::reserve(const ImpactBasis& basis,
                                                const ImpactQuestion& question,
                                                const api::ReserveRequest& given, bool is_due) {
  const auto request = as_extension(given);
  const auto other = in_the_way_of(request);
  auto asked = question;
  asked.may_wait = question.may_wait && !other;
  auto found = impact(applied_to(basis), asked, clock_->wall());
  if (!found) return found.error();
  if (other) refuse_for(*other, basis, *found);
  api::Reserved answer{std::move(found).value()};
  if (answer.impact.answer != YesNo::yes || (answer.impact.pending && !is_due)) return answer;
  const auto made = enter(basis, request);
  if (!made) return made.error();
  answer.reservation = *made;
  answer.kept = true;
  if (request.replaces != request.id) (void)release(request.replaces);
  return answer;
}

/// Gives a request the id of its holder's reservation of the nodes, if there is one. Two rolling
/// restarts can have the same holder, so this is not for one with a hold, nor for the gate's.
api::ReserveRequest ReservationTable::as_extension(api::ReserveRequest request) const {
  if (request.hold || request.pod_uid || !request.replaces.empty()) return request;
  for (const auto& record : standing()) {
    const auto& own = record.reservation;
    if (record.held_until || record.pod_uid || !is_held_by(own, request.holder) ||
        !std::ranges::includes(own.nodes, request.nodes))
      continue;
    request.id = own.id;
    request.nodes = own.nodes;
  }
  return request;
}

std::optional<Reservation> ReservationTable::held_against(const std::string& holder,
                                                          const std::vector<NodeId>& nodes) const {
  for (const auto& record : standing()) {
    const auto& other = record.reservation;
    if (has_one_of(other, nodes) && !is_held_by(other, holder)) return other;
  }
  return std::nullopt;
}

/// Returns another reservation of one of the request's nodes. Only the gate may share a node,
/// because evicting the pod may be how the holder restarts it.
std::optional<Reservation> ReservationTable::in_the_way_of(
    const api::ReserveRequest& request) const {
  for (const auto& record : standing()) {
    const auto& other = record.reservation;
    if (request.pod_uid || other.id == request.id || other.id == request.replaces) continue;
    if (has_one_of(other, request.nodes)) return other;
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
  bar_return_of(id);
  auto released = found->record.reservation;
  held_.erase(found);
  return released;
}

void ReservationTable::remove(const ReservationRecord& record) {
  const auto found = std::ranges::find(held_, record, &Held::record);
  if (found == held_.end()) return;
  // A holder that was too slow to renew its time or its hold may still restore the reservation.
  if (clock_->steady() < found->ends && !record.held_until) bar_return_of(found->id());
  held_.erase(found);
}

void ReservationTable::bar_return_of(const std::string& id) {
  if (released_.size() >= kCountMax) released_.erase(released_.begin());
  released_.push_back(id);
}

std::vector<ReservationTable::Ending> ReservationTable::endings(
    const ImpactBasis& basis, const std::map<std::string, StoppedStarts>& drains) const {
  std::vector<Ending> over;
  for (const auto& [record, ends, hold_ends, is_stored] : held_) {
    const auto& id = record.reservation.id;
    auto stopped = drains.contains(id) && !record.pod_uid ? drains.at(id) : StoppedStarts{};
    if (record.held_until && !record.reservation.run)
      stopped = {std::from_range, std::views::zip(record.reservation.nodes, record.started)};
    if (clock_->steady() >= ends) {
      over.push_back({record, "expired"});
    } else if (clock_->steady() >= hold_ends && is_ours(record) &&
               is_work_done(record.reservation, stopped, basis)) {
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
    const auto list = check_stop(basis, nodes, clock_->wall());
    if (!list.obstacle) continue;
    const bool has_failed =
        std::ranges::count(list.conditions, YesNo::no, &SafetyCondition::state) > 0;
    if (list.obstacle->code != ReasonCode::quorum_lost &&
        (has_stop_begun(record, seen) || (list.pending && !has_failed)))
      continue;
    auto& why = found[record.reservation.id] = list.obstacle->sentence;
    for (const auto& gone : list.nodes.gone | std::views::values) why += "; " + words_of(gone);
  }
  return found;
}

ImpactBasis ReservationTable::applied_to(ImpactBasis basis) const {
  const auto all = standing() | std::views::transform(&ReservationRecord::reservation);
  return with_reservations(std::move(basis), {std::from_range, all});
}

ImpactBasis with_reservations(ImpactBasis basis, const std::vector<Reservation>& reservations) {
  for (const auto& one : reservations) {
    if (one.nodes.empty()) {
      basis.reservations_unknown = std::format(
          "a stored reservation cannot be read, so any node may be reserved (if none is, run "
          "`faultline release {}`)",
          one.id);
    }
    for (const auto node : one.nodes)
      basis.absences.push_back({node, ReasonCode::reserved, one.holder});
  }
  return basis;
}

}  // namespace faultline::questions
