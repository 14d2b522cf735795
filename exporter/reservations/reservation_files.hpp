#pragma once

#include <filesystem>
#include <string>
#include <utility>

#include "common/base/io_queue.hpp"
#include "exporter/reservations/reservation_store.hpp"

namespace faultline::exporter {

/// Keeps each reservation in a file ID.json, in a folder that is created when it is first needed.
class ReservationFiles final : public questions::ReservationStore {
 public:
  explicit ReservationFiles(std::filesystem::path folder) : folder_(std::move(folder)) {}

  [[nodiscard]] Result<questions::ReservationContents> load() override;
  /// Writes and removes files. A written reservation is on the disk when this succeeds.
  [[nodiscard]] Status save(const questions::ReservationChange& change) override;

 private:
  [[nodiscard]] Status apply(const questions::ReservationChange& change) const;
  [[nodiscard]] Status write(const questions::ReservationRecord& record) const;
  [[nodiscard]] Status remove(const std::string& id) const;
  [[nodiscard]] std::filesystem::path path_of(const std::string& id) const {
    return folder_ / (id + std::string{questions::kRecordSuffix});
  }

  const std::filesystem::path folder_;
  IoQueue disk_;
};

}  // namespace faultline::exporter
