#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "exporter/reservations/reservation_store.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Holds the reservations and applies their rules, as a plain value without locks or storage. A
/// reservation ends when its hold is over and all its nodes have restarted and caught up, when it
/// expires by the steady clock, or when it is released.
class ReservationTable {
 public:
  static constexpr std::size_t kCountMax = 100;

  /// `clock` outlives this.
  explicit ReservationTable(const Clock& clock) : clock_(&clock) {}

  /// Hides the reservations of other clusters. They stay stored, because their cluster may return.
  void set_cluster(std::string cluster_id) { cluster_id_ = std::move(cluster_id); }
  /// Replaces all reservations with those of a store. Unchanged ones keep their deadlines.
  void adopt(const ReservationContents& contents);
  /// Returns what a store must write and remove to get from `before` to this table.
  [[nodiscard]] ReservationChange changes_since(const ReservationTable& before) const;

  /// Answers `question`, and reserves its nodes after a yes. A yes that is still `pending` reserves
  /// nothing unless `is_due` is set. Fails as `impact` and `enter` do.
  [[nodiscard]] Result<api::Reserved> reserve(const ImpactBasis& basis,
                                              const ImpactQuestion& question,
                                              const api::ReserveRequest& request, bool is_due);
  /// Adds the reservation, or extends the one with the same id or pod. Fails with `conflict` if
  /// that id was released or replaced, has other nodes or another holder, if a node has another
  /// reservation, or at `kCountMax`.
  [[nodiscard]] Result<Reservation> enter(const ImpactBasis& basis,
                                          const api::ReserveRequest& request);
  /// Ends the reservation with this id, and returns it. Fails with `not_found`.
  [[nodiscard]] Result<Reservation> release(const std::string& id);
  /// Removes the reservation, unless it has been renewed since `record` was copied.
  void remove(const ReservationRecord& record);

  /// Holds a reservation that is over, and the cause for the log.
  struct Ending {
    ReservationRecord record;
    const char* cause;
  };
  /// Returns the reservations that have expired, or whose nodes have restarted and caught up.
  [[nodiscard]] std::vector<Ending> endings(const ImpactBasis& basis) const;
  /// Returns the reservations that have not expired, oldest first.
  [[nodiscard]] std::vector<ReservationRecord> standing() const;
  /// Checks each reservation again. Returns, by id, why its nodes are not safe to stop any more.
  [[nodiscard]] std::map<std::string, std::string> objections(const ImpactBasis& seen) const;
  /// Returns `basis` with the reserved nodes counted as gone.
  [[nodiscard]] ImpactBasis applied_to(ImpactBasis basis) const;

 private:
  /// Holds a reservation with its deadlines by the steady clock.
  struct Held {
    ReservationRecord record;
    SteadyTime ends;
    SteadyTime hold_ends;
    [[nodiscard]] const std::string& id() const { return record.reservation.id; }
  };

  [[nodiscard]] std::optional<Reservation> in_the_way_of(const api::ReserveRequest& request) const;

  [[nodiscard]] bool is_ours(const ReservationRecord& record) const {
    return cluster_id_.empty() || record.cluster_id.value_or(cluster_id_) == cluster_id_;
  }

  const Clock* clock_;
  std::string cluster_id_;
  std::vector<Held> held_;
  std::vector<std::string> released_;
};

}  // namespace faultline::questions
