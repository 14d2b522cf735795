#pragma once

#include <string>
#include <vector>

#include "exporter/reservations/reservations.hpp"

namespace faultline::oracle {

/// Keeps reservations in memory across restarts of the exporter, as its folder on disk would.
struct StoredReservations final : questions::ReservationStore {
  Result<questions::ReservationContents> load() override {
    return questions::ReservationContents{records, released};
  }
  Status save(const questions::ReservationChange& change) override {
    for (const auto& record : change.written) {
      remove(record.reservation.id);
      records.push_back(record);
    }
    for (const auto& id : change.removed) remove(id);
    released = change.released;
    return kDone;
  }
  void remove(const std::string& id) {
    std::erase_if(records, [&](const auto& one) { return one.reservation.id == id; });
  }

  std::vector<questions::ReservationRecord> records;
  std::vector<std::string> released;
};

}  // namespace faultline::oracle
