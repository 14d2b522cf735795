#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/client_hits.hpp"
#include "common/pgwire/transaction.hpp"

namespace faultline {

/// The traffic class (DSCP 7, which is for local use) of Faultline's own SQL connections. Faults of
/// clients spare them by it, even with TLS and from the application's own address.
inline constexpr int kOwnTrafficClass = 0x1c;

/// Returns whether an application_name is that of Faultline's own SQL connections.
[[nodiscard]] inline bool is_own_application(std::string_view name) {
  return name == "faultline-exporter" || name == "faultline-run";
}

/// Makes the kernel drop all that a connection receives, unacknowledged. Returns whether it does.
bool silence(int socket);
/// Ends a silence. A keepalive then finds out whether the client has given up meanwhile.
void listen_again(int socket);

/// A fault of SQL clients: it chooses what is hit, and counts that. Any thread may use it.
class ClientFault {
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
    std::chrono::seconds within{0};  ///< It hits for so long after its first hit; 0: for ever.
    pg::GeneratedNames generated = {};
    bool keeps_log = false;     ///< Every transaction that ends is kept for `log`.
    bool awaits_rival = false;  ///< Error 40001 waits for `release`.

    /// Returns whether it hits transactions, and not connections.
    [[nodiscard]] bool hits_transactions() const {
      return effect == Effect::ambiguous || effect == Effect::retry;
    }
    /// Returns whether it counts all that may have written, and not only what is known to have.
    [[nodiscard]] bool counts_possible_writes() const {
      return effect == Effect::retry || is_of_sweep();
    }
    /// Returns whether it has to tell transactions apart, which takes more reading.
    [[nodiscard]] bool is_of_sweep() const { return transaction || outcome || keeps_log; }
    /// Returns whether it is after one statement of a block, and so after no commit.
    [[nodiscard]] bool names_place() const { return at_statement && transaction; }
  };

  /// A commit or a statement that the fault could have hit.
  struct Candidate {
    std::string label;  ///< Its verb and table.
    bool was_hit = false;
  };

  /// What is known of the client of a connection.
  struct Client {
    std::optional<std::string> application;  ///< Empty: its login was not read.
    std::chrono::nanoseconds quiet_for{0};   ///< The time since its last request.
    std::string address = {};
  };

  explicit ClientFault(Order asked);

  /// Returns whether it can still hit something.
  [[nodiscard]] bool is_armed() const { return left_ > 0; }
  /// Returns whether it will hit the very next candidate, if it can. That is known in advance, so
  /// that a session which is not hit can be left alone.
  [[nodiscard]] bool is_due() const { return is_armed() && seen_ >= order.skip && is_chosen_; }
  /// Returns whether it may hit one of so many next candidates.
  [[nodiscard]] bool is_near(std::size_t candidates) const;
  void disarm();
  /// Returns whether a statement contains `match`, whatever the case.
  [[nodiscard]] bool matches(std::string_view text) const;
  /// Returns whether a statement or its label contains a text of `exclude`.
  [[nodiscard]] bool excludes(const pg::Statement& statement) const;
  /// Counts a candidate, and decides whether it is hit.
  [[nodiscard]] bool takes(const std::string& label, bool can_be_hit = true);

  /// Counts a connection that was hit.
  void note_hit(Client client);
  /// Counts a connection that passes because it cannot be read.
  void note_unread();
  /// Takes note of a new session. It shows that a client has noticed a hit, and gives its name.
  void note_login(const std::string& application, const std::string& address = {});
  /// Takes note that Faultline's own connections may come from this address without their mark.
  void doubt(const std::string& address);

  /// Keeps a transaction that has ended, up to kLogMax of them.
  void note_end(pg::Transaction ended);
  /// Keeps the names in a statement, for `names`.
  void note_names(const pg::Statement& statement);
  /// Takes note of a statement that has run or failed, for `may_need_cockroachdb`.
  void note_dialect(const pg::Statement& statement, bool has_failed);
  /// Takes note that a transaction was rolled back for error 40001, and returns its number.
  [[nodiscard]] std::int64_t note_rollback();
  /// Waits for the rollback with this number. Returns false if the fault is disarmed first.
  [[nodiscard]] bool await_rollback(std::int64_t number);
  /// Lets the errors of all rollbacks up to this number go to their clients.
  void release(std::int64_t number) { released_ = number; }
  [[nodiscard]] bool has_released(std::int64_t number) const { return released_ >= number; }

  [[nodiscard]] ClientHits hits() const;
  /// Returns the first kCandidatesKept candidates, in their order.
  [[nodiscard]] std::vector<Candidate> candidates() const;
  /// Returns the transactions in the order in which they have ended.
  [[nodiscard]] std::vector<pg::Transaction> log() const;
  [[nodiscard]] pg::Names names() const;
  /// Returns whether the clients have touched no data since they asked for the server's version, or
  /// since the server refused a setting or SQL that only CockroachDB has.
  [[nodiscard]] bool may_need_cockroachdb() const { return may_need_cockroachdb_; }

  static constexpr std::size_t kCandidatesKept = 10'000;
  static constexpr std::size_t kLogMax = 200'000;
  const Order order;
  const std::uint64_t id;  ///< No other fault of this process has it, and it is not 0.

 private:
  void count(const Client& client, ClientHits& hits) const;
  void draw();

  std::atomic<std::int64_t> left_;
  std::atomic<std::int64_t> seen_{0};
  std::atomic<bool> is_chosen_{false};  ///< What `percent` says about the next candidate.
  std::atomic<std::int64_t> released_{0};
  std::atomic<bool> may_need_cockroachdb_{false};
  std::condition_variable rolled_back_;
  mutable std::mutex mutex_;  // Guards all that follows.
  std::mt19937 random_;
  std::vector<Candidate> candidates_;
  std::vector<pg::Transaction> log_;
  pg::Names names_;
  std::optional<SteadyTime> first_hit_at_;
  std::int64_t rollbacks_ = 0;
  bool is_disarmed_ = false;
  ClientHits settled_;
  std::deque<Client> unsettled_;  ///< Hits about which a login may still tell more.
  std::set<std::string> doubted_;
};

}  // namespace faultline
