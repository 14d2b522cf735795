#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "exporter/sql/sql_session.hpp"
#include "tests/oracle/history.hpp"

namespace faultline::oracle {

/// Applies a history's blindness to the answers of the nodes.
class Blinding {
 public:
  /// Returns what the exporter gets in place of these rows.
  [[nodiscard]] Result<sql::Rows> rows(const std::string& statement, sql::Rows rows);
  /// Returns whether a node's page or its health check gets no answer.
  [[nodiscard]] bool hides(BlindSource source, std::int64_t node) const;
  /// Returns whether pages lack the metric at `index` of `count`.
  [[nodiscard]] bool hides_metric(std::size_t index, std::size_t count) const;

  std::optional<Blindness> blindness;  ///< Empty until it begins.

 private:
  [[nodiscard]] bool concerns(BlindSource source) const;

  std::map<std::string, sql::Rows> old_rows_;  ///< Of one node, by statement.
};

}  // namespace faultline::oracle
