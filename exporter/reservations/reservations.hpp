#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "common/base/log.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/reservations/reservation_table.hpp"

namespace faultline::questions {

/// The reservations of one cluster. It makes each change of the table one step among all threads,
/// and with a shared store among all exporters. Any thread.
class Reservations {
 public:
  /// `store` may be null. A shared one is first read by `synchronize`. `clock` outlives this.
  Reservations(std::shared_ptr<ReservationStore> store, const Clock& clock, Logger log);

  // These wait for the store. They fail as the table does, and with `unavailable` if a shared store
  // does not accept the change. If another store fails, the change holds in memory.

  [[nodiscard]] Result<api::Reserved> reserve(const ImpactBasis& basis,
                                              const ImpactQuestion& question,
                                              const api::ReserveRequest& request, bool is_due);
  /// Extends the time of `request.id`, and sets its hold. It asks no question, because the nodes
  /// may stop whatever the answer is, and so it also restores a reservation that was lost.
  [[nodiscard]] Result<Reservation> renew(const ImpactBasis& basis,
                                          const api::ReserveRequest& request);
  [[nodiscard]] Result<Reservation> release(const std::string& id);
  /// Reads what other exporters have changed, and stores which reservations have ended.
  void synchronize();
  /// Does that on a thread of its own from now on, if the store is shared.
  void start_synchronizing();

  // These never wait for the network.

  /// Ends those that are over by this look at the cluster, and returns the others.
  std::vector<Reservation> follow(const ImpactBasis& basis);
  /// Unless somebody has renewed it meanwhile.
  void end(const ReservationTable::Ending& ending);
  /// Empty if all reservations that were made before `asked` are known. Otherwise it says why they
  /// are not, and has them read.
  [[nodiscard]] std::string why_unknown(SteadyTime asked);

  [[nodiscard]] ReservationTable table() const;
  /// Oldest first.
  [[nodiscard]] std::vector<Reservation> list() const;
  [[nodiscard]] ImpactBasis applied_to(ImpactBasis basis) const;

 private:
  using Edit = std::function<void(ReservationTable&)>;

  [[nodiscard]] bool is_shared() const { return store_ && store_->is_shared(); }
  [[nodiscard]] Result<Reservation> change_latest(
      const std::function<Result<Reservation>(ReservationTable&)>& edit);
  // The caller of these three holds `deciding_`.
  Status load();
  Status change(const Edit& edit);
  Status try_change(const Edit& edit);

  const std::shared_ptr<ReservationStore> store_;
  const Clock& clock_;
  const Logger log_;
  std::mutex deciding_;       // Held from reading the table until its change is stored.
  mutable std::mutex mutex_;  // Guards the next four, for those who must not wait for that.
  ReservationTable stored_;
  std::vector<ReservationRecord> ended_;  // The next change removes them from the store.
  SteadyTime read_at_ = SteadyTime::min();
  std::string read_error_;
  poll::Wakeup wanted_;
  std::jthread synchronizer_;
};

}  // namespace faultline::questions
