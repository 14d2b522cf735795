#pragma once

#include <cstdint>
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
  /// Set only for an exclusive reservation. Until then, a restart of its nodes does not end it.
  std::optional<WallTime> held_until = {};
  std::optional<std::string> pod_uid = {};  ///< Only the gate's reservations have one.
  FAULTLINE_FIELDS(reservation, started, v, held_until, pod_uid);
  bool operator==(const ReservationRecord&) const = default;
};

/// Every store keeps a reservation as JSON under the name ID.json.
inline constexpr std::string_view kRecordSuffix = ".json";
/// Returns the id in a name of the form ID.json, or nothing for any other name.
[[nodiscard]] std::optional<std::string> id_in_record_name(std::string_view name);
/// Returns the record as the JSON text that is stored.
[[nodiscard]] std::string record_text(const ReservationRecord& record);
/// Parses a stored record. An unreadable record becomes a reservation without nodes that lasts for
/// the longest allowed duration, counted from `written`.
[[nodiscard]] ReservationRecord read_record(const std::string& id, std::string_view text,
                                            WallTime written);

struct ReservationContents {
  std::vector<ReservationRecord> records = {};
  std::vector<std::string> released = {};  ///< Recently released ids; no request may restore them.
};

struct ReservationChange {
  std::vector<ReservationRecord> written = {};
  std::vector<std::string> removed = {};
  std::vector<std::string> released = {};  ///< The whole list. Only a shared store must keep it.
};

/// Stores reservations so that they survive a restart of the exporter. One caller at a time.
class ReservationStore {
 public:
  virtual ~ReservationStore() = default;
  /// Returns whether other exporters write here too. If so, only saved changes count. Any thread.
  [[nodiscard]] virtual bool is_shared() const { return false; }
  /// Returns all that is stored. Only a shared store can fail.
  [[nodiscard]] virtual Result<ReservationContents> load() = 0;
  /// Stores a change. Fails with `conflict` if another exporter wrote since our last load or save.
  [[nodiscard]] virtual Status save(const ReservationChange& change) = 0;
};

}  // namespace faultline::questions
