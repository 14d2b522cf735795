#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/poll/poller.hpp"
#include "exporter/sources/gateway_session.hpp"

namespace faultline::sources {

/// One line that the cluster wrote about itself: of system.rangelog (a range) or of
/// system.eventlog (a node).
struct LogEntry {
  std::int64_t serial = 0;  ///< Counts what was read, from 1 on; its order is that of reading.
  ClusterTime at;
  std::string type;  ///< As the cluster spells it, such as add_voter, node_restart.
  std::optional<std::int64_t> range;
  std::optional<std::int64_t> other_range;
  std::optional<NodeId> node;  ///< Whose replica it is, or the node itself.
  std::string reason;
  std::string key;  ///< Identifies its row.
};

/// The newest lines, oldest first. Each read adds to them, so that none is lost between
/// two looks of the observer; its last serial says how far it has come.
struct ClusterLogPart {
  std::deque<LogEntry> entries;
};
[[nodiscard]] inline bool is_news(const ClusterLogPart& before, const ClusterLogPart& now) {
  return !now.entries.empty() &&
         (before.entries.empty() || before.entries.back().serial != now.entries.back().serial);
}

[[nodiscard]] Result<std::vector<LogEntry>> parse_range_log(const sql::Rows& rows);
[[nodiscard]] Result<std::vector<LogEntry>> parse_node_log(const sql::Rows& rows);

/// Where the reading of one table stands. Rows are written with the time at which their
/// transaction began: some come late, so the last seconds are read again. Pure.
class LogCursor {
 public:
  static constexpr milliseconds kOverlap{10'000};
  static constexpr std::size_t kRowsMax = 500;  ///< Of one statement.

  explicit LogCursor(ClusterTime since) : since_(since) {}

  /// The literal to read from, "2026-11-23 08:40:54.911".
  [[nodiscard]] std::string from() const;
  /// Those of `rows`, which are in order of time, that are new.
  [[nodiscard]] std::vector<LogEntry> take(const std::vector<LogEntry>& rows);

 private:
  ClusterTime since_;
  std::map<std::string, ClusterTime> seen_;  ///< Keys that may be read again.
};

/// Tier T6: what system.rangelog and system.eventlog say since the last read; two short
/// scans from a time on. Needs SELECT on both.
class ClusterLogSource final : public poll::Source<ClusterLogPart> {
 public:
  static constexpr std::size_t kEntriesMax = 1'000;
  static constexpr milliseconds kFirstLook{600'000};  ///< How far back the first read goes.

  /// Both outlive this.
  ClusterLogSource(GatewaySession& session, const Clock& clock)
      : session_(session), ranges_(as_cluster(clock.wall()) - kFirstLook), nodes_(ranges_) {}

  [[nodiscard]] Result<ClusterLogPart> read(Deadline deadline) override;
  [[nodiscard]] std::optional<std::string> gateway() const override { return session_.gateway(); }

 private:
  GatewaySession& session_;
  LogCursor ranges_;
  LogCursor nodes_;
  ClusterLogPart part_;
};

}  // namespace faultline::sources
