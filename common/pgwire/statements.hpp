#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/pgwire/generated_names.hpp"

namespace faultline::pg {

/// What the words of an SQL statement say about transactions and writes.
struct Statement {
  enum class Role : std::uint8_t { other, begins, commits, commits_prepared, rolls_back };
  enum class Writes : std::uint8_t {
    never,
    if_matched,  ///< Its words show no write, but it counts if a fault's `match` chooses it.
    maybe,       ///< It changes the schema, or the like.
    by_tag,      ///< Its reply counts the rows that it has written.
    always,
  };
  /// Says whether PostgreSQL counts the rows that the statement changes. See RowCounter.
  enum class Count : std::uint8_t {
    none,      ///< The server cannot count them.
    needless,  ///< The statement runs none of the user's code, so its words and its tag say all.
    possible,
    asked,     ///< A question comes before and after it.
    question,  ///< It is not the client's: we have added it to the client's Query.
  };

  Role role = Role::other;
  Writes writes = Writes::never;
  Count count = Count::none;
  bool runs_code = false;    ///< It may write in a function or a view, whatever its words say.
  bool keeps_block = false;  ///< The session is still in a transaction block after this end.
  /// It is CockroachDB's SHOW COMMIT TIMESTAMP, which commits. In a block, the client still has to
  /// send COMMIT. Outside a block, it ends the implicit transaction before it.
  bool shows_commit = false;
  bool sets_up = false;      ///< It is a BEGIN, SET or SAVEPOINT, which can be run again.
  bool reads_table = false;  ///< It is a query of the user's tables, and not only of the catalog.
  bool is_command = false;   ///< It may write, and may refuse a transaction block or commit it.
  bool needs_block = false;  ///< It is about a savepoint, and so fails outside a block.
  bool is_held = false;      ///< It declares a cursor WITH HOLD.
  bool reads_own_text = false;  ///< It may see the text of its Query, as current_query() does.
  bool is_unread = false;       ///< A limit has kept a part of it, or all, from being read.
  std::uint32_t shape = 0;      ///< The hash of its words, without its values and comments.
  std::uint32_t values = 0;     ///< The hash of its values.
  std::string label = {};       ///< Its verb and table, such as "INSERT payments". It has no value.
  std::string text = {};        ///< Its beginning, as far as that was asked for.
  std::size_t end = 0;          ///< The offset after it and its semicolon.
  std::string savepoint = {};   ///< The savepoint that it names, as the server spells it.
  bool sets_retry_savepoint = false;
  std::vector<std::string> names = {};  ///< The words of its shape, if they were asked for.

  /// Returns whether its words say that it may write, or the server has yet to deny that.
  [[nodiscard]] bool may_write() const { return writes >= Writes::maybe || awaits_count(); }
  [[nodiscard]] bool awaits_count() const { return runs_code && count != Count::none; }
  /// Returns whether it reads or may write the user's data, and so can meet a conflict.
  [[nodiscard]] bool touches_data() const { return reads_table || may_write(); }
  /// Returns whether it runs code that may itself commit.
  [[nodiscard]] bool is_procedure() const { return label == "DO" || label.starts_with("CALL"); }
  /// Returns whether it neither begins nor ends a transaction.
  [[nodiscard]] bool is_ordinary() const { return role == Role::other; }
  [[nodiscard]] bool is_commit() const {
    return role == Role::commits || role == Role::commits_prepared;
  }
  [[nodiscard]] bool ends_transaction() const { return is_commit() || role == Role::rolls_back; }
  /// Returns whether the session is in a transaction block after this statement.
  [[nodiscard]] bool leaves_in_block(bool was_in_block) const {
    if (is_ordinary() || shows_commit) return was_in_block;
    return !ends_transaction() || keeps_block;
  }
};

/// Continues a hash (FNV-1a) that began as 0. It is the same in every run and on every machine.
[[nodiscard]] std::uint32_t hashed(std::uint32_t hash, std::string_view bytes);

/// Splits SQL into up to 20,000 statements, or ten times as many if it keeps `text_bytes` of each.
/// Like a server, it leaves out empty ones. It knows comments and quotes, but checks no grammar.
/// With `generated`, it keeps the names, and leaves the generated ones out of shapes and labels.
[[nodiscard]] std::vector<Statement> read_statements(std::string_view sql, std::size_t text_bytes,
                                                     const GeneratedNames* generated = nullptr);
/// Returns the words of SQL, in lower case and without quotes. No value is among them.
[[nodiscard]] std::vector<std::string> names_in(std::string_view sql);

}  // namespace faultline::pg
