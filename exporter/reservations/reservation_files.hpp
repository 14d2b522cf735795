#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <utility>

#include "common/base/io_queue.hpp"
#include "exporter/reservations/reservation_store.hpp"

namespace faultline::exporter {

/// Keeps each entry in a file, in a folder that is created when it is first needed. Programs that
/// share the folder take turns at writing, by a lock on a file.
class ReservationFiles final : public questions::ReservationStore {
 public:
  /// With `by_cluster`, each cluster has a subfolder that is named after its id.
  enum class Layout : std::uint8_t { one_cluster, by_cluster };

  explicit ReservationFiles(std::filesystem::path root, Layout layout = Layout::one_cluster)
      : root_(std::move(root)), layout_(layout) {}

  [[nodiscard]] bool select(const std::string& cluster_id) override;
  [[nodiscard]] Result<questions::ReservationContents> load() override;
  [[nodiscard]] Status check_room() const override;
  /// Writes and removes files. A written reservation is on the disk when this succeeds.
  [[nodiscard]] Status save(const questions::ReservationChange& change) override;

 private:
  const std::filesystem::path root_;
  const Layout layout_;
  std::filesystem::path folder_ = root_;
  questions::StoredEntries entries_;  ///< As of the last load or save.
  IoQueue disk_;
};

/// Returns faultline/reservations below $XDG_STATE_HOME, or else below ~/.local/state. Returns an
/// empty path if that folder does not exist, and this user cannot create it.
[[nodiscard]] std::filesystem::path default_reservations_folder();

}  // namespace faultline::exporter
