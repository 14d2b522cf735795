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

/// Holds for some nodes when the process had started that their holder has stopped.
using StoppedStarts = std::map<NodeId, ClusterTime>;

/// Holds the reservations and applies their rules, as a plain value without locks or storage.
///
/// A reservation ends when it is released, when it expires by the steady clock, or when its holder
/// has restarted all its nodes and they have caught up. A restart is the holder's if it follows a
/// drain, because any other may be a crash. A rolling restart and the gate see their own stops, and
/// so end their reservations themselves. Any other request with a `hold` vouches for each restart.
class ReservationTable {
 public:
  static constexpr std::size_t kCountMax = 100;

  /// `clock` outlives this.
  explicit ReservationTable(const Clock& clock) : clock_(&clock) {}

  /// Hides the reservations of other clusters. They stay stored, because their cluster may return.
  void set_cluster(std::string cluster_id) { cluster_id_ = std::move(cluster_id); }
  [[nodiscard]] bool is_ours(const ReservationRecord& record) const {
    return cluster_id_.empty() || record.cluster_id.value_or(cluster_id_) == cluster_id_;
  }
  /// Takes the reservations of a store. Unchanged ones keep their deadlines. One that the store
  /// lacks although it has not ended stays, and must be stored again. So must those of `moved`.
  void adopt(const ReservationContents& contents, const std::vector<ReservationRecord>& moved = {});
  /// Records that the store now has every reservation.
  void mark_stored();
  /// Returns what a store must write and remove to get from `before` to this table.
  [[nodiscard]] ReservationChange changes_since(const ReservationTable& before) const;

  /// Answers `question`, and after a yes reserves its nodes or extends the holder's reservation of
  /// them. A yes that is still `pending` does neither unless `is_due` is set. Fails as `impact` and
  /// `enter` do.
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
  /// Returns the reservations that have expired, or whose work is done. `drains` has, by id, what
  /// was seen during each reservation.
  [[nodiscard]] std::vector<Ending> endings(
      const ImpactBasis& basis, const std::map<std::string, StoppedStarts>& drains) const;
  /// Returns a reservation of one of the nodes that is not the holder's.
  [[nodiscard]] std::optional<Reservation> held_against(const std::string& holder,
                                                        const std::vector<NodeId>& nodes) const;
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
    bool is_stored = true;
    [[nodiscard]] const std::string& id() const { return record.reservation.id; }
  };

  [[nodiscard]] Held held_from(const ReservationRecord& record) const;
  [[nodiscard]] api::ReserveRequest as_extension(api::ReserveRequest request) const;
  [[nodiscard]] std::optional<Reservation> in_the_way_of(const api::ReserveRequest& request) const;
  void bar_return_of(const std::string& id);

  const Clock* clock_;
  std::string cluster_id_;
  std::vector<Held> held_;
  std::vector<std::string> released_;
};

/// Returns `basis` with the reserved nodes counted as gone.
[[nodiscard]] ImpactBasis with_reservations(ImpactBasis basis,
                                            const std::vector<Reservation>& reservations);

/// Returns whether each node has left the cluster, or has restarted after the process in `stopped`
/// and has caught up.
[[nodiscard]] bool is_work_done(const Reservation& reservation, const StoppedStarts& stopped,
                                const ImpactBasis& basis);

/// Turns an answer into a no, because `other` has reserved one of its nodes.
void refuse_for(const Reservation& other, const ImpactBasis& basis, Impact& answer);
void refuse_for(const Reservation& other, const ImpactBasis& basis, Advice& answer);
/// Returns a sentence such as "n3 is already reserved by ops (r-1)".
[[nodiscard]] std::string reserved_by(const Reservation& other);

}  // namespace faultline::questions
