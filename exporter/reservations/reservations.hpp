#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "common/base/log.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/reservations/reservation_table.hpp"

namespace faultline::questions {

/// Keeps the reservations of one cluster. Each change of the ReservationTable is atomic among all
/// threads and among all exporters and commands that share the store. Any thread may call.
class Reservations {
 public:
  static constexpr auto kNoFolder =
      "this user has no folder for reservations; set XDG_STATE_HOME to one that can be written, or "
      "give an exporter --reservations.dir";

  /// Without a `store`, nothing can be reserved. `synchronize` first reads it. `clock` outlives
  /// this. The cluster's reservations in `earlier` move into the store.
  Reservations(std::shared_ptr<ReservationStore> store, const Clock& clock, Logger log,
               std::shared_ptr<ReservationStore> earlier = nullptr);

  // The next calls wait for the store. They fail as ReservationTable does, and with `unavailable`
  // if the change cannot be stored.

  [[nodiscard]] Result<api::Reserved> reserve(const ImpactBasis& basis,
                                              const ImpactQuestion& question,
                                              const api::ReserveRequest& request, bool is_due);
  /// Extends the reservation `request.id`, and sets its hold. It makes no safety check, because the
  /// nodes may stop whatever the answer is, so it also restores a reservation that has expired.
  [[nodiscard]] Result<Reservation> renew(const ImpactBasis& basis,
                                          const api::ReserveRequest& request);
  [[nodiscard]] Result<Reservation> release(const std::string& id);
  /// Reads what others have changed, stores which reservations have ended, and puts back those
  /// that the store has lost.
  void synchronize();
  /// Starts a thread that calls `synchronize` from now on, if there is a store.
  void start_synchronizing();

  // The next calls never wait for the network.

  /// Ends the reservations that are over according to `basis`, checks the others again, and
  /// returns them. One thread only.
  std::vector<Reservation> follow(const ImpactBasis& basis);
  /// Ends the reservation, unless somebody has renewed it in the meantime.
  void end(const ReservationTable::Ending& ending);
  /// Returns an empty string if all reservations that were made before `asked` are known. Otherwise
  /// returns why they are not, and requests a read of the store.
  [[nodiscard]] std::string why_unknown(SteadyTime asked);

  /// Returns why the store could take no change when it was last read, or an empty string.
  [[nodiscard]] std::string disk_problem() const;
  /// Returns a copy of the table, without the reservations that have been ended.
  [[nodiscard]] ReservationTable table() const;
  /// Returns the reservations that have not ended, oldest first.
  [[nodiscard]] std::vector<Reservation> list() const;

 private:
  using Edit = std::function<void(ReservationTable&)>;

  [[nodiscard]] Result<Reservation> change_latest(
      const std::function<Result<Reservation>(ReservationTable&)>& edit);
  void follow_drains(const ImpactBasis& basis);
  // The caller of these three functions must hold `deciding_`.
  Status load();
  Status change(const Edit& edit);
  Status try_change(const Edit& edit);

  const std::shared_ptr<ReservationStore> store_;
  const Clock& clock_;
  const Logger log_;
  std::mutex deciding_;       // Held from reading the table until its change is stored.
  mutable std::mutex mutex_;  // Guards the next seven, so that readers need not take `deciding_`.
  ReservationTable stored_;
  std::vector<ReservationRecord> ended_;  // The next change removes them from the store.
  SteadyTime read_at_ = SteadyTime::min();
  std::string read_error_;
  std::string disk_problem_;
  std::string cluster_id_;
  std::map<std::string, std::string> objections_;
  std::string write_error_;  // `deciding_` guards this and the next two.
  std::shared_ptr<ReservationStore> earlier_;
  std::vector<std::string> moved_;  // The ids to remove from `earlier_`, once `store_` has them.
  SteadyTime check_due_;            // Only `follow` uses this and the next.
  std::map<std::string, StoppedStarts> drains_;
  poll::Wakeup wanted_;
  std::jthread synchronizer_;
};

}  // namespace faultline::questions
