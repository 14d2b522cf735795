#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "exporter/sql/sql_session.hpp"

namespace faultline::capture {

/// Stands for a text that no rule lets through.
inline constexpr auto kLeftOut = "(left out)";

/// What a column holds, which decides what a capture keeps of it.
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
  descriptor_name,  ///< Of system.namespace: the name of a database, a schema or a table.
  field,            ///< Says what the next column holds.
  field_value,
  activity,
};

/// A statement that a source sends, with the rule for each column of its answer.
struct KnownStatement {
  std::string name;  ///< Captures call it so, also after its text has changed. Empty: unknown.
  std::string text = {};
  std::vector<Column> columns = {};
  std::string database = {};  ///< The one that it is about, if it names any.
};

[[nodiscard]] const std::vector<KnownStatement>& known_statements();
/// Returns one without a name and a text if the statement has no rule.
[[nodiscard]] KnownStatement recognise(const std::string& statement);

/// Returns those of the phrases that we know which are in `text`, and nothing else of it.
[[nodiscard]] std::string known_wording(std::string_view text);

/// Makes what a cluster answered fit to be sent to a stranger. It never searches a text for names
/// to remove. It builds a new one from figures, from words of its own, and from aliases such as
/// "host-2", which are numbered as they come and so tell only which names are equal. Any thread.
class Redactor {
 public:
  /// The port stays.
  [[nodiscard]] std::string address(std::string_view text);
  /// The text of the statement, with the alias of its database.
  [[nodiscard]] std::string text_of(const KnownStatement& statement);
  [[nodiscard]] std::string database(std::string_view name);
  /// Cells for which the statement has no rule are left out.
  [[nodiscard]] sql::Row row(const KnownStatement& statement, const sql::Row& cells);
  /// Of "CockroachDB CCL v25.4.1 (…)" it keeps the release.
  [[nodiscard]] std::string build(std::string_view text);
  /// A line of /_status/vars. Returns nothing unless Faultline reads that metric.
  [[nodiscard]] std::string metric(std::string_view line);

 private:
  [[nodiscard]] std::string alias(const std::string& kind, std::string_view name);
  [[nodiscard]] std::string cell(const KnownStatement& statement, const sql::Row& cells,
                                 std::size_t at, const std::string& text);
  [[nodiscard]] std::string host(std::string_view name);
  [[nodiscard]] std::string schema(std::string_view name);
  [[nodiscard]] std::string table(std::string_view name);
  [[nodiscard]] std::string locality(std::string_view text);
  [[nodiscard]] std::string build_tag(std::string_view tag);
  [[nodiscard]] std::string key(std::string_view text);
  [[nodiscard]] std::string field_value(std::string_view field, std::string_view text);
  [[nodiscard]] std::string label(std::string_view name, std::string_view value);

  std::mutex mutex_;  // Guards numbers_.
  std::map<std::string, std::map<std::string, std::size_t, std::less<>>> numbers_;  ///< By kind.
};

}  // namespace faultline::capture
