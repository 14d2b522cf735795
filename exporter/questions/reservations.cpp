#include "exporter/questions/reservations.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <random>
#include <utility>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"

namespace faultline::questions {

namespace {

std::string new_reservation_id() {
  std::random_device random;
  std::array<char, 16> text{};
  std::snprintf(text.data(), text.size(), "r-%08x%04x", random(), random() & 0xffffU);
  return text.data();
}

ReservationRecord new_record(const ImpactBasis& basis, const api::ReserveRequest& request,
                             WallTime now) {
  ReservationRecord record{
      {new_reservation_id(), request.nodes, printable(request.holder), now, now + request.duration},
      {}};
  for (const auto id : request.nodes) {
    const auto node = std::ranges::find(basis.nodes, id, &observe::Footing::id);
    FAULTLINE_ENSURE(node != basis.nodes.end(), "a yes is about nodes of the cluster");
    // Gossip forgets the start of a node that has been down for long.
    record.started.push_back(node->started_at.value_or(now));
  }
  return record;
}

/// The node has started again, and answers may rely on it. A pause or a partition that ends is no
/// restart: the holder is still about to stop the node.
bool is_back_from_restart(const ImpactBasis& basis, NodeId id, WallTime started) {
  const auto node = std::ranges::find(basis.nodes, id, &observe::Footing::id);
  return basis.liveness_known && node != basis.nodes.end() && node->started_at > started &&
         node->up && !node->in_doubt && !basis.followers.doubted.contains(id) &&
         absence_of(basis, {}, id) == nullptr;
}

bool have_all_restarted(const ReservationRecord& record, const ImpactBasis& basis) {
  const auto& nodes = record.reservation.nodes;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (!is_back_from_restart(basis, nodes[i], record.started.at(i))) return false;
  }
  return !nodes.empty();
}

}  // namespace

Reservations::Reservations(std::shared_ptr<ReservationStore> store, const Clock& clock, Logger log)
    : store_(std::move(store)), clock_(clock), log_(std::move(log)) {
  if (!store_) return;
  for (auto& record : store_->load()) {
    const auto& stored = record.reservation;
    // Only the wall clock goes on between two runs. If it was set back, the whole time begins anew.
    const auto left = std::clamp(stored.until - std::max(stored.since, clock_.wall()),
                                 milliseconds{0}, api::ReserveRequest::kDurationMax);
    if (stored.nodes.empty()) {
      log_->error("a reservation cannot be read; no answer is yes until it ends id={}", stored.id);
    }
    held_.push_back({std::move(record), clock_.steady() + left});
  }
  std::ranges::sort(held_, {}, [](const Held& one) { return one.record.reservation.since; });
}

Result<api::Reserved> Reservations::reserve(ImpactBasis basis, const ImpactQuestion& question,
                                            const api::ReserveRequest& request, bool is_due) {
  std::unique_lock deciding{deciding_};
  basis = applied_to(std::move(basis));
  auto found = impact(basis, question, clock_.wall());
  if (!found) return found.error();
  api::Reserved answer{std::move(found).value()};
  if (answer.impact.answer != ImpactAnswer::yes || (answer.impact.pending && !is_due))
    return answer;
  if (list().size() >= kCountMax) {
    return Error{ErrorCode::conflict, "the cluster has " + std::to_string(kCountMax) +
                                          " reservations, which is the limit; release some"};
  }
  const auto record = new_record(basis, request, clock_.wall());
  {
    const std::scoped_lock lock{mutex_};
    held_.push_back({record, clock_.steady() + request.duration});
  }
  deciding.unlock();

  const auto& made = answer.reservation.emplace(record.reservation);
  const auto saved =
      store_ ? store_->save(record) : Error{ErrorCode::unsupported, "it has no --reservations.dir"};
  answer.kept = saved.has_value();
  if (!saved) {
    answer.note =
        "This reservation cannot be kept if the exporter restarts: " + saved.error().message;
    if (store_)
      log_->warn("reservation not stored id={} error='{}'", made.id, saved.error().message);
  }
  log_->info("reserved id={} nodes='{}' duration_ms={} holder='{}'", made.id,
             node_names(made.nodes), request.duration.count(), made.holder);
  return answer;
}

std::optional<Reservation> Reservations::release(const std::string& id) {
  return end(id, "released");
}

std::vector<Reservation> Reservations::follow(const ImpactBasis& basis) {
  for (const auto& [record, ends] : held()) {
    if (clock_.steady() >= ends) {
      end(record.reservation.id, "expired");
    } else if (have_all_restarted(record, basis)) {
      end(record.reservation.id, "restarted");
    }
  }
  return list();
}

std::vector<Reservation> Reservations::list() const {
  std::vector<Reservation> open;
  for (auto& [record, ends] : held()) {
    if (clock_.steady() < ends) open.push_back(std::move(record.reservation));
  }
  return open;
}

ImpactBasis Reservations::applied_to(ImpactBasis basis) const {
  for (const auto& one : list()) {
    if (one.nodes.empty()) basis.unread_reservation = one.id;
    for (const auto node : one.nodes) {
      basis.absences.push_back({node, ReasonCode::reserved, {}, one.until, one.holder});
    }
  }
  return basis;
}

std::vector<Reservations::Held> Reservations::held() const {
  const std::scoped_lock lock{mutex_};
  return held_;
}

std::optional<Reservation> Reservations::end(const std::string& id, const char* cause) {
  std::unique_lock lock{mutex_};
  const auto found =
      std::ranges::find_if(held_, [&](const Held& one) { return one.record.reservation.id == id; });
  if (found == held_.end()) return std::nullopt;
  auto ended = std::move(found->record.reservation);
  held_.erase(found);
  lock.unlock();

  log_->info("reservation ended id={} cause={}", id, cause);
  if (const auto removed = store_ ? store_->remove(id) : kDone; !removed) {
    log_->warn("the reservation may return after a restart id={} error='{}'", id,
               removed.error().message);
  }
  return ended;
}

}  // namespace faultline::questions
