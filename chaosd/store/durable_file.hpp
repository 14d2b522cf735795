#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/descriptor.hpp"
#include "common/base/log.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

/// "cannot write /var/lib/faultline/journal.jsonl: No space left on device"; reads errno.
[[nodiscard]] Error file_error(const std::string& what, const std::string& path);

// Lines of the files under --state-dir: `<checksum> <body>`. The checksum detects a line that was
// written only in part. Pure.

/// With its newline. `body` has none.
[[nodiscard]] std::string checked_line(std::string_view body);
/// The body of a line without its newline; empty: the checksum is missing or wrong.
[[nodiscard]] std::optional<std::string_view> body_of_line(std::string_view line);

/// What was wrong with a file that an earlier run left.
struct FileDamage {
  std::int64_t corrupt_lines = 0;  ///< Unreadable, but for a last one that a crash cut short.
  bool unreadable = false;         ///< The whole file; it was renamed to NAME.unreadable.
  std::string unwritten;           ///< Why it cannot be rewritten now; empty: it was.
  std::string newer_lines;         ///< What only a newer version can read, as it was written.
};

/// A file under --state-dir that grows by whole lines, each on disk before `append` returns.
/// `unavailable` if the disk refuses. Guarded by its owner.
class DurableFile {
 public:
  explicit DurableFile(std::string path) : path_(std::move(path)) {}

  [[nodiscard]] const std::string& path() const { return path_; }
  /// The text of the file, empty if there is none yet. One that cannot be read is renamed, so that
  /// chaosd can start and undo its faults. An error: it cannot be renamed either.
  [[nodiscard]] Result<std::string> load(FileDamage& damage) const;
  /// Replaces the loaded text, and keeps a copy in NAME.corrupt if it had corrupt lines. If that is
  /// not possible now, on a full or read-only disk, the old file stays in use. Its `newer_lines`
  /// begin this and every later text.
  void renew(std::string_view text, FileDamage& damage);
  /// A failure leaves the file as it was: half a line would make the next one unreadable too.
  Status append(std::string_view lines);
  /// Removes the last `bytes` that were appended.
  void remove_last(std::size_t bytes);
  /// A new file beside the old one, then renamed over it: a crash leaves one or the other.
  Status replace(std::string_view lines);
  /// Whether so much was appended that the file should be replaced by a shorter one.
  [[nodiscard]] bool wants_compaction() const { return size_ > compact_above_; }

  static constexpr std::int64_t kCompactAbove = 1 << 20;  ///< Bytes.

 private:
  /// To append behind its last whole line.
  Status open_old();

  std::string path_;
  std::string newer_lines_;
  Descriptor file_;         ///< Empty until the first replace or append.
  bool keeps_old_ = false;  ///< It has lines that are still needed: append() must not replace it.
  std::int64_t size_ = 0;   ///< End of the last whole line.
  std::int64_t compact_above_ = kCompactAbove;
};

/// One line for each kind of damage.
void log_damage(const FileDamage& damage, const std::string& name, const Logger& log);

}  // namespace faultline::chaos
