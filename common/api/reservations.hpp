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

struct Reserved {
  Impact impact;
  std::optional<Reservation> reservation = {};  ///< Only with a yes.
  bool kept = false;                            ///< It survives a restart of the exporter.
  std::string note = {};                        ///< Why it does not.
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(impact, reservation, kept, note);
};

/// Can these nodes stop? If so, they count as gone in all other questions from now on.
struct ReserveRequest {
  using Answer = Reserved;
  static constexpr std::string_view kPath = "/api/v1/reservations";
  static constexpr milliseconds kDurationMin = std::chrono::seconds{1};
  static constexpr milliseconds kDurationMax = std::chrono::hours{24};
  static constexpr std::size_t kHolderBytesMax = 200;
  std::vector<NodeId> nodes;
  milliseconds duration{0};
  std::string holder;
};

struct ReservationList {
  std::vector<Reservation> reservations;
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(reservations);
};

}  // namespace faultline::api
