#pragma once

#include <filesystem>
#include <string>
#include <utility>

#include "exporter/reservations/reservation_store.hpp"

namespace faultline::exporter {

/// Keeps each reservation in a file ID.json, in a folder that is created when it is first needed.
class ReservationFiles final : public questions::ReservationStore {
 public:
  explicit ReservationFiles(std::filesystem::path folder) : folder_(std::move(folder)) {}

  [[nodiscard]] Result<questions::ReservationContents> load() override;
  /// Writes and removes files. A written reservation is on the disk when this returns.
  [[nodiscard]] Status save(const questions::ReservationChange& change) override;

 private:
  [[nodiscard]] Status write(const questions::ReservationRecord& record) const;
  [[nodiscard]] Status remove(const std::string& id) const;
  [[nodiscard]] std::filesystem::path path_of(const std::string& id) const {
    return folder_ / (id + std::string{questions::kRecordSuffix});
  }

  const std::filesystem::path folder_;
};

}  // namespace faultline::exporter
