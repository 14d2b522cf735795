#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/api/reservations.hpp"
#include "common/base/result.hpp"

namespace faultline::questions {

/// Holds a reservation, and the start times that show later whether its nodes have restarted.
struct ReservationRecord {
  Reservation reservation;           ///< Has no nodes if the stored record cannot be read.
  std::vector<ClusterTime> started;  ///< When each node had last started.
  std::int64_t v = 1;                ///< The version of its stored format.
  /// If set, no restart ends the reservation before this time. See ReservationTable.
  std::optional<WallTime> held_until = {};
  std::optional<std::string> pod_uid = {};     ///< Only the gate's reservations have one.
  std::optional<std::string> cluster_id = {};  ///< Without one, it counts for every cluster.
  FAULTLINE_FIELDS(reservation, started, v, held_until, pod_uid, kOnlyIfSet, cluster_id);
  bool operator==(const ReservationRecord&) const = default;
};

/// Every store keeps a reservation as JSON under the name ID.json, and the released ids under this
/// name, one in each line.
inline constexpr auto kReleasedEntry = "released";

/// Holds the texts of a store by their names.
using StoredEntries = std::map<std::string, std::string>;
/// Returns whether a store keeps anything under this name.
[[nodiscard]] bool is_entry_name(std::string_view name);

struct ReservationContents {
  std::vector<ReservationRecord> records = {};
  std::vector<std::string> released = {};  ///< Recently ended ids, which nothing may restore.
};

struct ReservationChange {
  std::vector<ReservationRecord> written = {};
  std::vector<std::string> removed = {};
  std::vector<std::string> released = {};  ///< The whole list.
};

/// Parses the entries. An unreadable record becomes a reservation without nodes that lasts for the
/// longest allowed duration, counted from the time that `written` returns for its name.
[[nodiscard]] ReservationContents contents_of(
    const StoredEntries& entries, const std::function<WallTime(const std::string&)>& written);
/// Returns the entries after the change.
[[nodiscard]] StoredEntries with_change(StoredEntries entries, const ReservationChange& change);

/// Stores reservations so that they survive a restart of the exporter. Other exporters may use the
/// same store. One caller at a time.
class ReservationStore {
 public:
  virtual ~ReservationStore() = default;
  /// Says which cluster the next calls are about. `cluster_id` is empty until that has been read.
  /// Returns false if the store cannot be used without it.
  [[nodiscard]] virtual bool select(const std::string& /*cluster_id*/) { return true; }
  /// Returns all that is stored.
  [[nodiscard]] virtual Result<ReservationContents> load() = 0;
  /// Fails if it is known that the next change cannot be stored.
  [[nodiscard]] virtual Status check_room() const { return kDone; }
  /// Stores a change. Fails with `conflict` if another exporter wrote since our last load or save.
  [[nodiscard]] virtual Status save(const ReservationChange& change) = 0;
};

}  // namespace faultline::questions
