#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/api/reservations.hpp"
#include "common/base/result.hpp"

namespace faultline::questions {

/// A reservation, with what shows later that its nodes have restarted.
struct ReservationRecord {
  Reservation reservation;        ///< Without nodes: it was stored, and cannot be read.
  std::vector<WallTime> started;  ///< When each node had last started, by its own clock.
  std::int64_t v = 1;             ///< The version of its stored format.
  /// Only an exclusive reservation has one. Until then, a restart of its nodes does not end it.
  std::optional<WallTime> held_until = {};
  std::optional<std::string> pod_uid = {};  ///< Only the gate's reservations have one.
  FAULTLINE_FIELDS(reservation, started, v, held_until, pod_uid);
  bool operator==(const ReservationRecord&) const = default;
};

/// Every store keeps a reservation as JSON under the name ID.json.
inline constexpr std::string_view kRecordSuffix = ".json";
/// Empty: no reservation has such a name.
[[nodiscard]] std::optional<std::string> id_in_record_name(std::string_view name);
[[nodiscard]] std::string record_text(const ReservationRecord& record);
/// What cannot be read becomes a reservation without nodes that lasts as long as any can, counted
/// from the time by which it was `written`.
[[nodiscard]] ReservationRecord read_record(const std::string& id, std::string_view text,
                                            WallTime written);

struct ReservationContents {
  std::vector<ReservationRecord> records = {};
  std::vector<std::string> released = {};  ///< The latest ids, which no late request may restore.
};

struct ReservationChange {
  std::vector<ReservationRecord> written = {};
  std::vector<std::string> removed = {};
  std::vector<std::string> released = {};  ///< The whole list. Only a shared store must keep it.
};

/// Where reservations survive a restart of the exporter. One caller at a time.
class ReservationStore {
 public:
  virtual ~ReservationStore() = default;
  /// Other exporters write to it too, so only what it has accepted counts. Any thread.
  [[nodiscard]] virtual bool is_shared() const { return false; }
  /// Only a shared store can fail.
  [[nodiscard]] virtual Result<ReservationContents> load() = 0;
  /// Fails with `conflict` if another exporter has written since our last `load` or `save`.
  [[nodiscard]] virtual Status save(const ReservationChange& change) = 0;
};

}  // namespace faultline::questions
