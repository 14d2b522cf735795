#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "exporter/sql/session_pool.hpp"
#include "tests/oracle/way.hpp"

namespace faultline::oracle {

/// Simulates the probe's table, and records what really happened to each write. A statement
/// succeeds when its simulated range has served a request through the session's node. The rows are
/// kept here, not in the simulator.
class ProbedTable {
 public:
  struct Write {
    model::Time acknowledged_at = 0;  ///< 0 if the probe got no acknowledgement.
    model::Time looked_for_at = 0;    ///< When the probe last read the row back; 0 if never.
    bool deleted = false;
  };

  /// `way` must outlive this object, and this object must outlive its sessions.
  explicit ProbedTable(Way& way) : way_(way) {}

  /// Returns a factory of sessions that answer the probe's statements. Any other fails the test.
  [[nodiscard]] sql::AsyncFactory sessions();

  void delete_newest_row();
  void delete_all_rows();
  void drop();

  [[nodiscard]] const std::vector<Write>& writes() const { return writes_; }

 private:
  class Session;
  struct Row {
    std::string seq;
    std::size_t write = 0;  ///< An index into `writes_`.
  };
  /// Identifies a row by its writer, node and slot.
  using Key = std::tuple<std::string, std::string, std::string>;

  Way& way_;
  bool exists_ = false;
  std::map<Key, Row> rows_;
  std::vector<Write> writes_;
};

}  // namespace faultline::oracle
