#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/hit_counter.hpp"
#include "common/pgwire/open_transaction.hpp"
#include "common/pgwire/write_account.hpp"

namespace faultline {

/// A fault of SQL clients: it chooses what is hit, and counts that. Any thread may use it.
class ClientFault : public HitCounter {
 public:
  enum class Effect : std::uint8_t { reset, silence, ambiguous, retry, drain };

  /// The parameters of a fault, which docs/reference/proxy.md explains.
  struct Order {
    Effect effect = Effect::ambiguous;
    std::chrono::seconds every{0};  ///< The time between resets; 0: there is one.
    std::int64_t percent = 100;
    bool as_error = false;  ///< Error 40003 replaces the reply. Otherwise the session ends.
    bool committed = true;
    bool at_statement = false;  ///< The fault waits for a statement, and takes its place.
    std::int64_t skip = 0;
    std::int64_t count = INT64_MAX;
    std::uint32_t seed = std::random_device{}();
    std::string match = {};
    std::optional<pg::TransactionId> transaction = {};
    std::vector<std::string> exclude = {};
    std::optional<std::int64_t> outcome = {};
    std::int64_t repeat = 0;
    std::chrono::seconds within{0};    ///< It hits for so long after its first hit; 0: for ever.
    std::chrono::seconds duration{0};  ///< A relay ends it after this time; 0: never.
    pg::GeneratedNames generated = {};
    bool keeps_log = false;      ///< Every transaction that ends is kept for `record`.
    bool awaits_writer = false;  ///< Error 40001 waits until a concurrent writer has run.

    /// Returns whether it hits transactions, and not connections.
    [[nodiscard]] bool hits_transactions() const {
      return effect == Effect::ambiguous || effect == Effect::retry;
    }
    /// Returns whether it has to tell transactions apart, which takes more reading.
    [[nodiscard]] bool identifies_transactions() const {
      return transaction || outcome || keeps_log;
    }
    /// Returns whether it targets one statement of a block, and therefore no commit.
    [[nodiscard]] bool targets_one_statement() const { return at_statement && transaction; }
  };

  /// Holds what a fault that `keeps_log` has seen.
  struct Record {
    std::vector<pg::Transaction> log = {};  ///< In the order in which they have ended.
    pg::Names names = {};
    pg::WriteCounts writes = {};
  };

  /// What was added to the clients' sessions for this fault, apart from its hits. A client that
  /// fails may have failed for that.
  struct Additions {
    std::int64_t questions = 0;           ///< The requests that got questions about their writes.
    std::int64_t blocks_without_hit = 0;  ///< Our transaction blocks in which nothing was hit.
    std::string refusal = {};  ///< The first message with which a server has refused an addition.
  };

  explicit ClientFault(Order asked);

  /// Returns whether it can still hit something.
  [[nodiscard]] bool is_armed() const { return left_ > 0; }
  /// Returns whether it will hit the very next candidate, if it can. That is known in advance, so
  /// that a session which is not hit can be left alone.
  [[nodiscard]] bool is_due() const;
  /// Returns whether it may hit one of so many next candidates.
  [[nodiscard]] bool is_near(std::size_t candidates) const;
  void disarm();
  /// Returns whether it has to know of every write. By itself, client.ambiguous counts only those
  /// that tags and words show, and so needs nothing from the server.
  [[nodiscard]] bool counts_all_writes() const {
    return order.keeps_log ||
           (is_armed() && (order.effect == Effect::retry || order.identifies_transactions()));
  }

  /// Returns whether a transaction is a candidate: at its commit, or else at the statement `next`
  /// with the parameters `bound`. Nothing is held, split, put in a block or hit without this test.
  [[nodiscard]] bool may_hit(const pg::OpenTransaction& open, const pg::Statement* next = nullptr,
                             std::uint32_t bound = 0) const;
  /// Returns whether there is a `match`, and a statement or its label has it in any case.
  [[nodiscard]] bool matches(const pg::Statement& statement) const;
  /// Returns whether a statement or its label contains a text of `exclude`.
  [[nodiscard]] bool excludes(const pg::Statement& statement) const;
  /// Counts a candidate, and returns whether it is hit.
  [[nodiscard]] bool offer(const std::string& label, bool can_be_hit = true);
  /// Does the same for a commit, if that is a candidate.
  [[nodiscard]] bool offer_commit(const pg::OpenTransaction& open, bool can_be_hit);
  /// Keeps other sessions from taking the hit that is due, for as long as the result lives.
  /// A procedure that commits fails inside an injected block, so it must then get its hit.
  [[nodiscard]] std::shared_ptr<const void> reserve_hit() const { return reservations_; }
  /// Returns the ErrorResponse that a hit gives its client. If it is empty, the connection closes.
  [[nodiscard]] std::string error_message() const;

  /// Keeps a transaction that has ended, up to kLogMax of them.
  void note_end(const pg::OpenTransaction& open, bool is_committed);
  /// Counts the writes of a transaction. `match` and `exclude` may change their group.
  void note_writes(const pg::OpenTransaction& open, const pg::WriteCounts& writes);
  /// Keeps the names in a statement, for `record`.
  void note_names(const pg::Statement& statement);
  void note_question() { questions_ += 1; }
  void note_block_without_hit() { blocks_without_hit_ += 1; }
  void note_refusal(std::string_view message);
  /// Takes note that a transaction was rolled back for error 40001, and returns its number.
  [[nodiscard]] std::int64_t note_rollback();
  /// Waits for the rollback with this number. Returns false if the fault is disarmed first.
  [[nodiscard]] bool await_rollback(std::int64_t number);
  /// Lets the errors of all rollbacks up to this number go to their clients.
  void release(std::int64_t number) { released_ = number; }
  [[nodiscard]] bool has_released(std::int64_t number) const { return released_ >= number; }

  /// Returns the verb and the table of the first hit, or nothing.
  [[nodiscard]] std::string first_hit() const;
  [[nodiscard]] Record record() const;
  [[nodiscard]] Additions additions() const;

  static constexpr std::size_t kLogMax = 200'000;
  const Order order;
  const std::uint64_t id;  ///< No other fault of this process has it, and it is not 0.

 private:
  [[nodiscard]] bool is_candidate(const pg::OpenTransaction& open) const;
  [[nodiscard]] bool is_named(const pg::OpenTransaction& open) const;
  [[nodiscard]] bool is_selected(const pg::OpenTransaction& open) const;
  void draw();

  std::atomic<std::int64_t> left_;
  std::atomic<std::int64_t> seen_{0};
  std::atomic<bool> is_chosen_{false};  ///< What `percent` says about the next candidate.
  std::atomic<std::int64_t> released_{0};
  std::atomic<std::int64_t> questions_{0};
  std::atomic<std::int64_t> blocks_without_hit_{0};
  const std::shared_ptr<const void> reservations_ = std::make_shared<char>();
  std::condition_variable rolled_back_;
  mutable std::mutex mutex_;  // Guards all that follows.
  std::mt19937 random_;
  std::string first_hit_;
  std::string refusal_;
  Record record_;
  std::optional<SteadyTime> first_hit_at_;
  std::int64_t rollbacks_ = 0;
  bool is_disarmed_ = false;
};

}  // namespace faultline
