#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "common/api/reservations.hpp"
#include "common/base/log.hpp"
#include "exporter/questions/impact.hpp"

namespace faultline::questions {

/// A reservation, with what shows later that its nodes have restarted.
struct ReservationRecord {
  Reservation reservation;        ///< Without nodes: it was stored, and cannot be read.
  std::vector<WallTime> started;  ///< When each node had last started, by its own clock.
  std::int64_t v = 1;             ///< The version of its stored format.
  FAULTLINE_FIELDS(reservation, started, v);
};

/// Where reservations survive a restart of the exporter. Any thread.
class ReservationStore {
 public:
  virtual ~ReservationStore() = default;
  [[nodiscard]] virtual std::vector<ReservationRecord> load() = 0;
  [[nodiscard]] virtual Status save(const ReservationRecord& record) = 0;
  [[nodiscard]] virtual Status remove(const std::string& id) = 0;
};

/// The reservations of one cluster. One ends when all its nodes have restarted and caught up, when
/// its time is over by the steady clock, or when it is released. Any thread.
class Reservations {
 public:
  static constexpr std::size_t kCountMax = 100;

  /// Begins with those in `store`, which may be null. `clock` outlives this.
  Reservations(std::shared_ptr<ReservationStore> store, const Clock& clock, Logger log);

  /// Answers `question` and reserves its nodes after a yes, with no other reservation in between.
  /// Unless the answer `is_due`, one that is `pending` reserves nothing. Waits for the store. Fails
  /// as `impact`, and with `conflict` at the limit.
  [[nodiscard]] Result<api::Reserved> reserve(ImpactBasis basis, const ImpactQuestion& question,
                                              const api::ReserveRequest& request, bool is_due);
  /// Empty: there is none with this id.
  std::optional<Reservation> release(const std::string& id);
  /// Ends those that are over by this look at the cluster, and returns the others.
  std::vector<Reservation> follow(const ImpactBasis& basis);

  /// Oldest first.
  [[nodiscard]] std::vector<Reservation> list() const;
  /// The basis in which the reserved nodes count as gone.
  [[nodiscard]] ImpactBasis applied_to(ImpactBasis basis) const;

 private:
  struct Held {
    ReservationRecord record;
    SteadyTime ends;
  };

  [[nodiscard]] std::vector<Held> held() const;
  std::optional<Reservation> end(const std::string& id, const char* cause);

  const std::shared_ptr<ReservationStore> store_;
  const Clock& clock_;
  const Logger log_;
  std::mutex deciding_;       // Held from reading the list until a yes is in it.
  mutable std::mutex mutex_;  // Guards held_, for those who must not wait for a decision.
  std::vector<Held> held_;
};

}  // namespace faultline::questions
