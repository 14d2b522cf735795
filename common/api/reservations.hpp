#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/impact.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::api {

// schema/reservations.schema.json documents the answers.

/// The answer to a ReserveRequest.
struct Reserved {
  Impact impact;
  std::optional<Reservation> reservation = {};  ///< Set only if the answer is yes.
  bool kept = false;                            ///< Says that `reservation` is stored.
  std::string note = {};                        ///< Always empty.
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(impact, reservation, kept, note);
};

/// Asks whether nodes can stop, and if so reserves them: they count as gone in all other questions.
struct ReserveRequest {
  using Answer = Reserved;
  static constexpr std::string_view kPath = "/api/v1/reservations";
  static constexpr milliseconds kDurationMin = std::chrono::seconds{1};
  static constexpr milliseconds kDurationMax = std::chrono::hours{24};
  static constexpr std::size_t kHolderBytesMax = 200;
  static constexpr std::string_view kNoHolder = "unknown";  ///< Stands in for an empty `holder`.
  std::vector<NodeId> nodes;
  milliseconds duration{0};
  std::string holder;  ///< If it has reserved the nodes already, that reservation is extended.
  /// With an id of the caller's choice, repeating the request makes no second reservation.
  std::string id = {};
  /// For this long no restart ends the reservation. Then any does, unless it is for a `run`.
  std::optional<milliseconds> hold = {};
  std::string replaces = {};  ///< The id of a reservation to end atomically on a yes.
  /// Set only by the exporter's own gate, which has one reservation for each pod.
  std::optional<std::string> pod_uid = {};
  std::optional<RestartRun> run = {};
};

/// Returns a new id: "r-" and twelve random hexadecimal digits.
[[nodiscard]] std::string new_reservation_id();
/// Returns whether `text` has the form of a reservation id. Such an id is safe as a file name.
[[nodiscard]] bool is_reservation_id(std::string_view text);

struct ReservationList {
  std::vector<Reservation> reservations;
  std::string disk_problem = {};  ///< Why no further one may be stored.
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(reservations, kOnlyIfSet, disk_problem);
};

}  // namespace faultline::api
