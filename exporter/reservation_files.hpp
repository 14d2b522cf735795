#pragma once

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "exporter/questions/reservations.hpp"

namespace faultline::exporter {

/// One file for each reservation, ID.json, in a folder that is made when it is first needed. What
/// cannot be read is loaded as a reservation without nodes that lasts as long as any can.
class ReservationFiles final : public questions::ReservationStore {
 public:
  explicit ReservationFiles(std::filesystem::path folder) : folder_(std::move(folder)) {}

  [[nodiscard]] std::vector<questions::ReservationRecord> load() override;
  /// It is on the disk when this returns.
  [[nodiscard]] Status save(const questions::ReservationRecord& record) override;
  [[nodiscard]] Status remove(const std::string& id) override;

 private:
  [[nodiscard]] std::filesystem::path path_of(const std::string& id) const {
    return folder_ / (id + ".json");
  }

  const std::filesystem::path folder_;
};

}  // namespace faultline::exporter
