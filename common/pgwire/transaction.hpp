#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/pgwire/statements.hpp"

namespace faultline::pg {

/// Names a transaction by hashes of its statements so far, so that another run finds it again.
/// A statement that repeats within the transaction counts once.
struct TransactionId {
  std::uint32_t write = 0;       ///< The shape of its last write, or of the statement at a place.
  std::uint32_t statements = 0;  ///< The shapes of all its statements.
  std::uint32_t values = 0;      ///< Their values; 0 stands for any.

  [[nodiscard]] TransactionId with_any_values() const {
    return {.write = write, .statements = statements};
  }
  /// Returns whether `seen` has these statements, and these values unless any will do.
  [[nodiscard]] bool names(const TransactionId& seen) const {
    return *this == seen || *this == seen.with_any_values();
  }
  /// Returns two or three groups of eight hexadecimal digits, which `parse` reads.
  [[nodiscard]] std::string text() const;
  [[nodiscard]] static std::optional<TransactionId> parse(std::string_view text);
  auto operator<=>(const TransactionId&) const = default;
};

/// What the reply to a statement shows of its effect. If neither a tag nor the server counts what
/// it has written, its result tells an idle poll from one that has found work.
enum class Yield : std::uint8_t {
  unchanged,     ///< It has changed no row.
  blank,         ///< Its result has no row, or only values such as NULL, 0 and false.
  partly_blank,  ///< Its first row has some such values.
  full,
};

/// Returns what the body of a DataRow shows.
[[nodiscard]] Yield yield_of_row(std::string_view body);

/// What is known of one transaction. It holds no value of a statement.
class Transaction {
 public:
  /// A statement that may have written, however often the transaction has repeated it.
  struct Write {
    std::uint32_t shape = 0;
    std::string label;
    bool is_command = false;         ///< It changes the schema, or the like.
    Yield yield = Yield::unchanged;  ///< The most that one of its replies has shown.

    [[nodiscard]] bool has_effect() const { return yield != Yield::unchanged; }
  };

  /// One execution of a statement that touches data, which error 40001 can replace.
  struct Place {
    TransactionId id;          ///< That of the transaction up to and with this statement.
    std::int64_t repeat = 0;   ///< How often the transaction has run the statement before.
    std::uint32_t values = 0;  ///< The hash of the statement's own values.
    std::string label = {};
    bool is_in_block = false;
    SteadyTime reached_at = {};
    std::int64_t number = 1;  ///< Its position among such statements of the transaction.
  };

  /// Returns the place that a statement would have next. `bound` is the hash of its parameters.
  [[nodiscard]] Place place_of(const Statement& statement, std::uint32_t bound) const;
  /// Keeps a place. Of a statement that repeats, the first three places and the last one stay.
  void keep(Place place);
  /// Adds a statement that has run.
  void add(const Statement& statement, std::uint32_t bound, Yield yield);
  /// Returns whether it can record a statement. It has room for 1,000 reads, and as many writes.
  [[nodiscard]] bool has_room_for(const Statement& statement) const;
  /// Returns how often it has run a statement.
  [[nodiscard]] std::int64_t runs_of(std::uint32_t shape) const;
  /// Returns the verbs and tables of its first writes, such as "INSERT orders, UPDATE stock".
  [[nodiscard]] std::string label() const;
  /// Returns the hash of what each of its writes has yielded.
  [[nodiscard]] std::uint32_t outcome() const;
  /// Returns whether none of its writes shows an effect.
  [[nodiscard]] bool is_idle() const;
  [[nodiscard]] bool is_commit() const { return is_committed && !writes.empty(); }

  TransactionId id;
  std::vector<Write> writes;
  std::vector<Place> places;    ///< They are kept only for a sweep.
  std::int64_t savepoints = 0;  ///< How many the client has set.
  bool is_block = false;        ///< The client has begun it explicitly.
  bool is_committed = false;
  bool is_released = false;  ///< PostgreSQL has released CockroachDB's retry savepoint in it.
  bool matches = false;      ///< The fault's `match` and `exclude` choose it.
  bool was_hit = false;
  bool is_cut_short = false;  ///< It was hit at a statement, and so never reached its commit.
  bool is_late = false;       ///< It has ended after the fault was disarmed.

 private:
  struct Runs {
    std::uint32_t shape = 0;
    std::int64_t count = 0;
  };
  std::vector<Runs> runs_;
};

}  // namespace faultline::pg
