#pragma once

#include <set>
#include <string>
#include <vector>

#include "chaosd/lifecycle/fault_record.hpp"
#include "common/base/descriptor.hpp"

namespace faultline::chaos {

/// Reads the journal that another process writes. A fault stays open here until a line says that it
/// has ended, whatever becomes of the file. One thread.
class JournalFollower {
 public:
  explicit JournalFollower(const std::string& directory) : path_(directory + "/journal.jsonl") {}

  /// Reads what is new. chaosd goes on writing to a journal that was deleted, so this does too.
  void read();
  [[nodiscard]] const std::vector<FaultRecord>& open() const { return open_; }
  /// Returns whether the folder has lost this open fault, so that a new chaosd would not read it.
  [[nodiscard]] bool is_lost(const FaultRecord& fault) const {
    return is_deleted_ || !in_file_.contains(fault.view.id);
  }

 private:
  void read_held_file();

  const std::string path_;
  Descriptor file_;
  bool is_deleted_ = false;
  std::string text_;           ///< What has been parsed of `file_`.
  std::set<FaultId> in_file_;  ///< The faults in that text.
  std::vector<FaultRecord> open_;
};

}  // namespace faultline::chaos
