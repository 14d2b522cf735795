#pragma once

#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/io_queue.hpp"
#include "common/base/log.hpp"
#include "common/base/result.hpp"
#include "common/metrics/registry.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

/// One call that could change something, whether it was accepted or refused. Never a token, never
/// a body.
struct AuditEntry {
  WallTime at;
  std::string role;    ///< "none" for an unknown caller.
  std::string remote;  ///< Address of the caller, or of the proxy in front.
  std::string method;
  std::string path;  ///< With its query.
  std::int64_t status = 0;
  std::string outcome;          ///< The answer, as a sentence.
  std::string request_id = {};  ///< As in the log and in the answer.
  std::int64_t seq = 0;         ///< Set by the audit log; the first entry ever is 1.
  FAULTLINE_FIELDS(at, role, remote, method, path, status, outcome, request_id, seq);
};

/// The audit log, audit.jsonl: one line for each entry. A file of `bytes_max` becomes
/// audit.jsonl.1, that one .2, and so on, so that refused calls cannot fill the disk. Any thread.
class Audit {
 public:
  /// An audit log that cannot be written never stops chaosd, which must undo its faults: the
  /// failure is logged, and each entry tries again. If the disk is later than `disk_wait`, entries
  /// wait in memory and are written in order. Only the last entry is read, until `last` is called.
  Audit(const std::string& directory, Logger log, std::int64_t bytes_max = kBytesMax,
        milliseconds disk_wait = kIoWaitOfAnswer);

  void append(AuditEntry entry);
  /// The newest `limit` entries older than `before`, newest first. Of the last `kEntriesKept`.
  [[nodiscard]] std::vector<AuditEntry> last(std::size_t limit,
                                             std::optional<std::int64_t> before = {}) const;
  [[nodiscard]] std::int64_t newest_seq() const;

  static constexpr std::size_t kEntriesKept = 1000;
  static constexpr std::int64_t kBytesMax = 8 << 20;
  static constexpr int kFilesKept = 4;  ///< Old ones, beside audit.jsonl.

 private:
  [[nodiscard]] std::string path_of(int age) const;
  /// Adds older entries from the files, until there are `count`.
  void read_older(std::size_t count) const;
  void remember(AuditEntry entry);
  // False with errno.
  [[nodiscard]] bool open_file();
  [[nodiscard]] bool rotate();
  [[nodiscard]] bool write(const std::string& line);

  const std::string path_;
  const Logger log_;
  const std::int64_t bytes_max_;
  const milliseconds disk_wait_;
  prometheus::Counter& failures_ = metrics::counter("faultline_chaosd_audit_failures_total");
  mutable std::once_flag older_read_;
  mutable std::mutex mutex_;  // Guards the next two, and the order of writes.
  std::int64_t newest_seq_ = 0;
  mutable std::deque<AuditEntry> entries_;
  // Only the queue's thread uses the next three.
  Descriptor file_;  ///< Empty: it could not be opened yet.
  std::int64_t size_ = 0;
  bool failing_ = false;
  IoQueue disk_;
};

}  // namespace faultline::chaos
