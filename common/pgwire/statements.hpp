#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::pg {

/// What the words of an SQL statement say about transactions and writes.
struct Statement {
  enum class Role : std::uint8_t { other, begins, commits, commits_prepared, rolls_back };
  /// `maybe`: it calls a function or changes the schema. `by_tag`: its reply counts written rows.
  enum class Writes : std::uint8_t { never, maybe, by_tag, always };

  Role role = Role::other;
  Writes writes = Writes::never;
  bool keeps_block = false;  ///< The session is still in a transaction block after this end.
  std::string label;         ///< Its verb and table, such as "INSERT payments". It has no value.
  std::string text;          ///< Its beginning, as far as that was asked for.
  std::size_t end = 0;       ///< The offset after it and its semicolon.

  [[nodiscard]] bool is_commit() const {
    return role == Role::commits || role == Role::commits_prepared;
  }
  [[nodiscard]] bool ends_transaction() const { return is_commit() || role == Role::rolls_back; }
};

/// Splits SQL into up to 20,000 statements, and keeps `text_bytes` of each. Like a server, it
/// leaves out empty ones. It knows comments and quotes, but checks no grammar.
[[nodiscard]] std::vector<Statement> read_statements(std::string_view sql, std::size_t text_bytes);

}  // namespace faultline::pg
