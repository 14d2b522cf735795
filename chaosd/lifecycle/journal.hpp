#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "chaosd/lifecycle/fault_record.hpp"
#include "chaosd/store/durable_file.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

/// The latest record of each fault, in order of creation, and what was wrong with the file.
struct JournalContents : FileDamage {
  std::vector<FaultRecord> records;
  bool torn_tail = false;  ///< The last line was cut short by a crash.
};

/// Reads the text of a journal. A line with a wrong checksum is skipped and counted. One of a
/// newer version, or with an unknown kind of fault, is in `newer_lines`. Pure.
[[nodiscard]] JournalContents read_journal(std::string_view text);
/// One line with its checksum and newline.
[[nodiscard]] std::string journal_line(const FaultRecord& record);

/// The write-ahead journal: JSON lines, each with a checksum, on disk before anything is done.
/// Guarded by its owner, the Ledger.
struct Journal {
  struct Opened;
  /// Reads the journal, keeps every open fault and the last `ended_kept` ended ones, and rewrites
  /// the file with only these. A damaged file is no error, as chaosd must start to undo its faults.
  /// An error: a first journal cannot be created, or another chaosd uses the directory.
  [[nodiscard]] static Result<Opened> open(const std::string& directory, std::size_t ended_kept);

  DurableFile file;
  Descriptor lock;  ///< Of its directory, so that two chaosds cannot undo each other's faults.
};

struct Journal::Opened {
  Journal journal;
  JournalContents contents;
};

}  // namespace faultline::chaos
