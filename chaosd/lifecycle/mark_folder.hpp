#pragma once

#include <string>

#include "chaosd/runtime/ownership_marks.hpp"
#include "common/base/io_queue.hpp"

namespace faultline::chaos {

/// Marks as files, one per fault, for targets that nothing can be written on: local processes.
/// They are in a folder of --state-dir, apart from the journal, and each is whole or not there.
/// Any thread.
class MarkFolder final : public OwnershipMarks {
 public:
  /// `folder` need not exist yet. `disk_wait` is how long the removal of a mark is waited for.
  explicit MarkFolder(std::string folder, milliseconds disk_wait = kIoWaitOfRevert)
      : folder_(std::move(folder)), disk_wait_(disk_wait) {}

  Status put_mark(const Mark& mark, Deadline deadline) override;
  Status take_mark(const FaultId& fault, const std::string& target_id, Deadline deadline) override;
  Result<FoundMarks> find_marks(Deadline deadline) override;

 private:
  [[nodiscard]] std::string path_of(const FaultId& fault) const;
  [[nodiscard]] Result<FoundMarks> read_marks() const;

  const std::string folder_;
  const milliseconds disk_wait_;
  IoQueue disk_;
};

}  // namespace faultline::chaos
