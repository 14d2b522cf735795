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

/// The probe's table, and the truth about each write to it. A statement succeeds when its range in
/// the simulator has served a request through the session's node. The rows are kept here.
class ProbedTable {
 public:
  struct Write {
    model::Time acknowledged_at = 0;  ///< 0: the probe was never told.
    model::Time looked_for_at = 0;    ///< By the last read that reached the probe; 0: by none.
    bool deleted = false;
  };

  /// `way` outlives this, and this outlives its sessions.
  explicit ProbedTable(Way& way) : way_(way) {}

  /// Sessions that know the probe's statements; any other fails the test.
  [[nodiscard]] sql::AsyncFactory sessions();

  void delete_newest_row();
  void delete_all_rows();
  void drop();

  [[nodiscard]] const std::vector<Write>& writes() const { return writes_; }

 private:
  class Session;
  struct Row {
    std::string seq;
    std::size_t write = 0;  ///< In `writes_`.
  };
  /// The writer, the node and the slot.
  using Key = std::tuple<std::string, std::string, std::string>;

  Way& way_;
  bool exists_ = false;
  std::map<Key, Row> rows_;
  std::vector<Write> writes_;
};

}  // namespace faultline::oracle
