#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/pgwire/statements.hpp"

namespace faultline::pg {

/// Names a transaction by hashes of its statements so far, so that another run finds it again.
/// A statement that repeats within the transaction counts once.
struct TransactionId {
  std::uint32_t write = 0;       ///< The shape of its last write.
  std::uint32_t statements = 0;  ///< The shapes of all its statements.
  std::uint32_t values = 0;      ///< Their values; 0 stands for any.

  [[nodiscard]] TransactionId with_any_values() const { return {write, statements, 0}; }
  /// Returns whether `seen` has these statements, and these values unless any will do.
  [[nodiscard]] bool names(const TransactionId& seen) const {
    return *this == seen || *this == seen.with_any_values();
  }
  /// Returns two or three groups of eight hexadecimal digits, which `parse` reads.
  [[nodiscard]] std::string text() const;
  [[nodiscard]] static std::optional<TransactionId> parse(std::string_view text);
  auto operator<=>(const TransactionId&) const = default;
};

/// What is known of one transaction. It holds no value of a statement.
class Transaction {
 public:
  /// A statement that may have written, however often the transaction has repeated it.
  struct Write {
    TransactionId id;  ///< That of the transaction once this statement had first run.
    std::string label;
    bool is_command = false;  ///< It changes the schema, or the like.
    bool has_effect = false;  ///< False if its replies say that it changed no row.
  };

  /// Adds a statement that has run. `bound` is the hash of its parameters.
  void add(const Statement& statement, std::uint32_t bound, bool has_effect);
  /// Returns the verbs and tables of its first writes, such as "INSERT orders, UPDATE stock".
  [[nodiscard]] std::string label() const;
  [[nodiscard]] bool is_commit() const { return is_committed && !writes.empty(); }

  TransactionId id;
  TransactionId opening;  ///< Its id after its first statement.
  std::vector<Write> writes;
  bool is_block = false;  ///< The client has begun it explicitly.
  bool is_committed = false;
  bool matches = false;  ///< One of its statements contains the fault's `match`.
  bool was_hit = false;

 private:
  std::vector<std::uint32_t> shapes_;
};

}  // namespace faultline::pg
