#pragma once

#include <map>

#include "common/pgwire/session_tracker.hpp"

namespace faultline::pg {

enum class WriteGroup : std::uint8_t { committed, rolled_back, left_out, not_understood };

/// Stands for the executions of one statement that have ended in one group.
struct CountedWrite {
  WriteGroup group = WriteGroup::committed;
  std::uint32_t shape = 0;  ///< It is 0 for a statement that was not read to its end.
  std::string label;

  [[nodiscard]] CountedWrite in(WriteGroup other) const {
    return {.group = other, .shape = shape, .label = label};
  }
  auto operator<=>(const CountedWrite&) const = default;
};
using WriteCounts = std::map<CountedWrite, std::int64_t>;

/// Counts the statements of one transaction that may have written, and follows its savepoints.
class WriteAccount {
 public:
  /// Adds a statement that has run. It is `is_recorded` if its Transaction had room for it.
  void add(const Statement& statement, bool has_written, bool is_recorded);
  /// Returns each write once, and begins anew. Those that no savepoint has undone are in `group`.
  [[nodiscard]] WriteCounts close(WriteGroup group);

 private:
  void follow_savepoint(const Statement& statement);
  /// Moves the writes since a savepoint to the level before it. Those that stand get `group`.
  void unwind(std::size_t savepoints, WriteGroup group);

  WriteCounts outermost_;
  std::vector<std::pair<std::string, WriteCounts>> savepoints_;  ///< Each has the writes since.
};

}  // namespace faultline::pg
