#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "exporter/reservations/reservation_store.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// The rules of reservations, as a plain value without locks or storage. A reservation ends when
/// its hold is over and all its nodes have restarted and caught up, when its time is over by the
/// steady clock, or when it is released.
class ReservationTable {
 public:
  static constexpr std::size_t kCountMax = 100;

  /// `clock` outlives this.
  explicit ReservationTable(const Clock& clock) : clock_(&clock) {}

  /// Replaces all with what a store has. Those that are unchanged keep their steady times.
  void adopt(const ReservationContents& contents);
  [[nodiscard]] ReservationChange changes_since(const ReservationTable& before) const;

  /// Answers `question`, and reserves its nodes after a yes. Unless the answer `is_due`, one that
  /// is `pending` reserves nothing. Fails as `impact` and as `enter`.
  [[nodiscard]] Result<api::Reserved> reserve(const ImpactBasis& basis,
                                              const ImpactQuestion& question,
                                              const api::ReserveRequest& request, bool is_due);
  /// Adds the reservation, or extends the one with its id or for its pod. Fails with `conflict` if
  /// that id was released or replaced, and at the limit.
  [[nodiscard]] Result<Reservation> enter(const ImpactBasis& basis,
                                          const api::ReserveRequest& request);
  /// Fails with `not_found`.
  [[nodiscard]] Result<Reservation> release(const std::string& id);
  /// Does nothing if the reservation has been renewed since it was `record`.
  void remove(const ReservationRecord& record);

  struct Ending {
    ReservationRecord record;
    const char* cause;
  };
  /// Those that are over by this look at the cluster.
  [[nodiscard]] std::vector<Ending> endings(const ImpactBasis& basis) const;
  /// Those whose time is not over, oldest first.
  [[nodiscard]] std::vector<ReservationRecord> standing() const;
  /// The basis in which the reserved nodes count as gone.
  [[nodiscard]] ImpactBasis applied_to(ImpactBasis basis) const;

 private:
  struct Held {
    ReservationRecord record;
    SteadyTime ends;
    SteadyTime hold_ends;
    [[nodiscard]] const std::string& id() const { return record.reservation.id; }
  };

  [[nodiscard]] std::optional<Reservation> in_the_way_of(const api::ReserveRequest& request) const;

  const Clock* clock_;
  std::vector<Held> held_;
  std::vector<std::string> released_;
};

}  // namespace faultline::questions
