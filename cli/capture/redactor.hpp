#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "exporter/sql/sql_session.hpp"

namespace faultline::capture {

/// The placeholder for a text that no rule allows in a capture.
inline constexpr auto kLeftOut = "(left out)";

/// Says what a column holds, which decides what a capture keeps of it.
enum class Column : std::uint8_t {
  figure,  ///< A number, a list of them, a time, a duration, a truth value or a membership.
  quoted,  ///< One of the texts that the statement itself has in quotes.
  address,
  locality,
  build_tag,
  key,
  database,
  schema,
  table,
  descriptor_name,  ///< A name in system.namespace: a database, a schema or a table.
  field,            ///< Says what the next column holds.
  field_value,
  activity,
  attributes,
  zone_config,
};

/// A statement that a source sends, with the rule for each column of its answer.
struct KnownStatement {
  std::string name;  ///< Stays the same when the text changes. Empty for an unknown statement.
  std::string text = {};
  std::vector<Column> columns = {};
  std::string database = {};  ///< The database that the statement names, if any.
};

[[nodiscard]] const std::vector<KnownStatement>& known_statements();
/// Looks a statement up. The result has no name and no text if the statement has no rule.
[[nodiscard]] KnownStatement recognise(const std::string& statement);

/// Returns the known error phrases that occur in `text`, and nothing else of the text.
[[nodiscard]] std::string known_wording(std::string_view text);

/// Makes a cluster's answers safe to send to a stranger. It never searches a text for names to
/// remove. It builds a new text from figures, fixed words, and aliases such as "host-2". Aliases
/// are numbered in order of appearance, so they reveal only which names are equal. Any thread may
/// call it.
class Redactor {
 public:
  /// Returns the address with an alias for its host. The port is kept.
  [[nodiscard]] std::string address(std::string_view text);
  /// Returns the text of the statement, with an alias for its database.
  [[nodiscard]] std::string text_of(const KnownStatement& statement);
  [[nodiscard]] std::string database(std::string_view name);
  /// Returns the redacted row. Cells for which the statement has no rule are left out.
  [[nodiscard]] sql::Row row(const KnownStatement& statement, const sql::Row& cells);
  /// Redacts a build string such as "CockroachDB CCL v25.4.1 (…)", keeping the release.
  [[nodiscard]] std::string build(std::string_view text);
  /// Redacts a line of /_status/vars. Returns "" unless Faultline reads that metric.
  [[nodiscard]] std::string metric(std::string_view line);

 private:
  [[nodiscard]] std::string alias(const std::string& kind, std::string_view name);
  [[nodiscard]] std::string cell(const KnownStatement& statement, const sql::Row& cells,
                                 std::size_t at, const std::string& text);
  [[nodiscard]] std::string host(std::string_view name);
  [[nodiscard]] std::string schema(std::string_view name);
  [[nodiscard]] std::string table(std::string_view name);
  [[nodiscard]] std::string locality(std::string_view text);
  [[nodiscard]] std::string attributes(std::string_view json);
  [[nodiscard]] std::string zone_config(std::string_view statement);
  [[nodiscard]] std::string build_tag(std::string_view tag);
  [[nodiscard]] std::string key(std::string_view text);
  [[nodiscard]] std::string field_value(std::string_view field, std::string_view text);
  [[nodiscard]] std::string label(std::string_view name, std::string_view value);

  std::mutex mutex_;  // Guards numbers_.
  std::map<std::string, std::map<std::string, std::size_t, std::less<>>> numbers_;  ///< By kind.
};

}  // namespace faultline::capture
