#include "exporter/reservations/reservations.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace faultline::questions {

namespace {

/// This interval only keeps the dashboard up to date. A question has the store read at once.
constexpr milliseconds kSynchronizeEvery{5'000};
constexpr milliseconds kSynchronizePause{100};
constexpr int kConflictsMax = 5;

Error not_stored(const Error& why) {
  return {ErrorCode::unavailable, "the reservations cannot be stored: " + why.message};
}

}  // namespace

Reservations::Reservations(std::shared_ptr<ReservationStore> store, const Clock& clock, Logger log,
                           std::shared_ptr<ReservationStore> earlier)
    : store_(std::move(store)),
      clock_(clock),
      log_(std::move(log)),
      stored_(clock),
      earlier_(std::move(earlier)) {}

Result<api::Reserved> Reservations::reserve(const ImpactBasis& basis,
                                            const ImpactQuestion& question,
                                            const api::ReserveRequest& request, bool is_due) {
  const std::scoped_lock deciding{deciding_};
  Result<api::Reserved> answer = Error{};
  bool replaces_one = false;
  const auto saved = change([&](ReservationTable& next) {
    replaces_one = std::ranges::any_of(next.standing(), [&](const ReservationRecord& one) {
      return one.reservation.id == request.replaces;
    });
    answer = next.reserve(basis, question, request, is_due);
  });
  if (!answer || !answer->reservation) return answer;
  if (!saved) return not_stored(saved.error());
  if (replaces_one && request.replaces != request.id) {
    log_.info("reservation ended", {{"id", request.replaces},
                                    {"cause", "replaced"},
                                    {"by", answer->reservation.value_or(Reservation{}).id}});
  }
  return answer;
}

Result<Reservation> Reservations::renew(const ImpactBasis& basis,
                                        const api::ReserveRequest& request) {
  return change_latest([&](ReservationTable& next) { return next.enter(basis, request); });
}

Result<Reservation> Reservations::release(const std::string& id) {
  return change_latest([&](ReservationTable& next) { return next.release(id); });
}

Result<Reservation> Reservations::change_latest(
    const std::function<Result<Reservation>(ReservationTable&)>& edit) {
  const std::scoped_lock deciding{deciding_};
  Result<Reservation> changed = Error{};
  auto status = store_ ? load() : kDone;
  if (status) status = change([&](ReservationTable& next) { changed = edit(next); });
  return status ? changed : not_stored(status.error());
}

void Reservations::synchronize() {
  const std::scoped_lock deciding{deciding_};
  if (!store_ || !load() || !change({})) return;
  // If this fails, the next start moves them once more.
  if (!moved_.empty()) (void)earlier_->save({.removed = std::exchange(moved_, {})});
  earlier_.reset();
}

void Reservations::start_synchronizing() {
  if (!store_) return;
  synchronizer_ = std::jthread{[this](const std::stop_token& stop) {
    poll::Wakeup pause;  // Never rung.
    while (!stop.stop_requested()) {
      synchronize();
      const auto ended = clock_.steady();
      wanted_.wait(stop, ended + kSynchronizeEvery);
      pause.wait(stop, ended + kSynchronizePause);
    }
  }};
}

Status Reservations::load() {
  const auto began = clock_.steady();
  std::unique_lock lock{mutex_};
  if (!store_->select(cluster_id_)) {
    read_error_ = "nothing has been read from the cluster yet";
    return Error{ErrorCode::unavailable, read_error_};
  }
  const auto cluster_id = cluster_id_;
  lock.unlock();
  const auto left = earlier_ ? earlier_->load() : ReservationContents{};
  const auto contents = left ? store_->load() : left;
  const auto room = store_->check_room();
  lock.lock();
  disk_problem_ = room ? "" : room.error().message;
  if (!contents) {
    if (std::exchange(read_error_, contents.error().message) != contents.error().message)
      log_.error("reservations cannot be read; no stop is approved", {{"error", read_error_}});
    return contents.error();
  }
  const auto before = stored_;
  stored_.set_cluster(cluster_id);
  stored_.adopt(*contents, left->records);
  moved_.clear();
  for (const auto& record : left->records) {
    if (stored_.is_ours(record)) moved_.push_back(record.reservation.id);
  }
  for (const auto& record : stored_.changes_since(before).written) {
    if (!record.reservation.nodes.empty()) continue;
    log_.error("a reservation cannot be read; no stop is approved until it ends",
               {{"id", record.reservation.id}});
  }
  read_at_ = began;
  read_error_.clear();
  return kDone;
}

std::string Reservations::disk_problem() const {
  const std::scoped_lock lock{mutex_};
  return disk_problem_;
}

/// Applies and stores an edit. If another exporter wrote first, it reloads and edits again.
Status Reservations::change(const Edit& edit) {
  auto saved = try_change(edit);
  for (int i = 0; i < kConflictsMax && !saved && saved.error().code == ErrorCode::conflict; ++i) {
    saved = load();
    if (saved) saved = try_change(edit);
  }
  const auto error = saved ? "" : saved.error().message;
  if (std::exchange(write_error_, error) != error && !saved)
    log_.warn("reservations not stored", {{"error", error}});
  return saved;
}

Status Reservations::try_change(const Edit& edit) {
  std::unique_lock lock{mutex_};
  auto next = stored_;
  next.set_cluster(cluster_id_);
  for (const auto& record : ended_) next.remove(record);
  const auto endings_taken = std::ssize(ended_);
  lock.unlock();

  if (edit) edit(next);
  const auto changes = next.changes_since(stored_);
  if (!changes.written.empty() || !changes.removed.empty()) {
    if (!store_) return Error{ErrorCode::unavailable, kNoFolder};
    if (auto saved = store_->save(changes); !saved) return saved;
  }

  lock.lock();
  stored_ = std::move(next);
  stored_.mark_stored();
  ended_.erase(ended_.begin(), ended_.begin() + endings_taken);
  return kDone;
}

std::vector<Reservation> Reservations::follow(const ImpactBasis& basis) {
  if (const auto& cluster_id = basis.origin.cluster_id) {
    const std::scoped_lock lock{mutex_};
    if (std::exchange(cluster_id_, *cluster_id) != *cluster_id) wanted_.ring();
  }
  follow_drains(basis);
  for (const auto& ending : table().endings(basis, drains_)) end(ending);
  const auto began = clock_.steady();
  std::optional<std::map<std::string, std::string>> objections;
  if (began >= check_due_) {
    objections = table().objections(basis);
    // In a large cluster, the checks take a tenth of the observer's time at most.
    check_due_ = began + (10 * (clock_.steady() - began));
  }
  if (objections) {
    const std::scoped_lock lock{mutex_};
    objections_ = std::move(*objections);
  }
  return list();
}

/// The first sight of a drain counts, because the next process may still be shown as draining.
void Reservations::follow_drains(const ImpactBasis& basis) {
  auto before = std::exchange(drains_, {});
  for (const auto& record : table().standing()) {
    const auto& one = record.reservation;
    auto& drained = drains_[one.id] = std::move(before[one.id]);
    for (const auto& node : basis.nodes) {
      if (node.liveness == Liveness::draining && node.started_at &&
          std::ranges::contains(one.nodes, node.id))
        drained.try_emplace(node.id, *node.started_at);
    }
  }
}

void Reservations::end(const ReservationTable::Ending& ending) {
  log_.info("reservation ended", {{"id", ending.record.reservation.id}, {"cause", ending.cause}});
  const std::scoped_lock lock{mutex_};
  ended_.push_back(ending.record);
  wanted_.ring();
}

std::string Reservations::why_unknown(SteadyTime asked) {
  const std::scoped_lock lock{mutex_};
  if (!store_ || read_at_ >= asked) return {};
  wanted_.ring();
  return "the reservations could not be read" +
         (read_error_.empty() ? " in time" : " (" + read_error_ + ")");
}

ReservationTable Reservations::table() const {
  const std::scoped_lock lock{mutex_};
  auto current = stored_;
  current.set_cluster(cluster_id_);
  for (const auto& record : ended_) current.remove(record);
  return current;
}

std::vector<Reservation> Reservations::list() const {
  std::vector<Reservation> open;
  for (auto& record : table().standing()) open.push_back(std::move(record.reservation));
  const std::scoped_lock lock{mutex_};
  for (auto& one : open) {
    if (objections_.contains(one.id)) one.unsafe = objections_.at(one.id);
  }
  return open;
}

}  // namespace faultline::questions
