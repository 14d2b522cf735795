#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "common/pgwire/session_state.hpp"
#include "common/pgwire/transaction.hpp"

namespace faultline::pg {

inline constexpr std::size_t kTextKeptMax = 16U << 10U;  ///< Of each statement.

/// Describes a message to the server. A cycle is the requests up to one ReadyForQuery.
struct Request {
  /// A statement that we have added to the text of a Query. Both numbers count characters.
  struct Addition {
    std::size_t end = 0;
    std::size_t size = 0;
  };

  char type = 0;
  std::shared_ptr<const std::vector<Statement>> statements = {};  ///< Null if none are known.
  std::uint32_t bound = 0;    ///< The hash of the statements' parameters.
  std::string name = {};      ///< The prepared statement or the portal that it is about.
  bool can_be_split = false;  ///< It is a Query that was read to its end.
  bool is_injected = false;   ///< Faultline has sent it, and not the client.
  bool hides_ready = false;   ///< The client must not get its ReadyForQuery.
  std::size_t answered = 0;   ///< How many of its statements have their reply.
  std::vector<Addition> additions = {};
  std::string without_additions = {};  ///< The client's own message, if there are additions.

  [[nodiscard]] bool has_own_part() const { return is_injected || !additions.empty(); }
  [[nodiscard]] bool ends_cycle() const { return type == 'Q' || type == 'S' || type == 'F'; }
  [[nodiscard]] bool may_commit() const {
    return ends_cycle() || (type == 'E' && next().is_commit());
  }
  /// Returns the first statement that has no reply yet, or a placeholder for an unknown one.
  [[nodiscard]] const Statement& next() const;
  /// Returns the first statement of the client's that has no reply yet, or null.
  [[nodiscard]] const Statement* next_of_client() const;
  /// Returns whether the next reply is for Faultline, and not for the client.
  [[nodiscard]] bool is_ours() const {
    return is_injected || next().count == Statement::Count::question;
  }
};

/// Says what one reply has shown. It is valid until the tracker reads the next reply.
struct Report {
  /// A statement is `rejected` if it failed without running, as in Parse or in a failed block.
  enum class Result : std::uint8_t { none, succeeded, failed, rejected };
  /// PostgreSQL has `released` CockroachDB's retry savepoint, where CockroachDB would commit.
  enum class End : std::uint8_t { none, committed, released, prepared, rolled_back };

  const Request* request = nullptr;      ///< Null for a message that answers no request.
  const Statement* statement = nullptr;  ///< Null for ReadyForQuery too.
  Result result = Result::none;
  bool has_written = false;      ///< The statement's tag counts written rows.
  Yield yield = Yield::full;     ///< What its result shows otherwise.
  std::string_view error = {};   ///< The body of an ErrorResponse.
  std::string_view answer = {};  ///< The body of a DataRow that answers a question of Faultline's.
  End end = End::none;           ///< How the transaction has ended with this reply.
  bool is_last = false;          ///< The server has got no statement after this one.
  bool is_ours = false;          ///< It answers a statement of Faultline's.
};

/// A function that adds to a statement what its server can say about writes.
using StatementReview = std::function<void(Statement&)>;

/// Follows one session of PostgreSQL's protocol, and reports its statements and the ends of its
/// transactions. It knows no fault, and changes no byte. One thread at a time may use it.
class SessionTracker {
 public:
  /// Follows a connection from its first byte, and keeps no text of a statement.
  SessionTracker() = default;
  /// Follows a session that has logged in already, and keeps the beginning of each statement.
  SessionTracker(std::string application, StatementReview review);

  /// Reads the client's first message. Returns its size, or 0 if it is incomplete or foreign.
  [[nodiscard]] std::size_t read_startup(std::string_view bytes);
  /// Reads a byte that the server has sent while `is_negotiating`.
  void read_negotiation(char answer);
  /// Describes a message, or the beginning of one. See read_statements() for `generated`.
  [[nodiscard]] Request describe(std::string_view message, const GeneratedNames* generated) const;
  void note_sent(Request request);
  /// Returns whether `read_reply` needs more than the header of the next reply.
  [[nodiscard]] bool needs_body(char type) const;
  /// Pairs a reply with its request. If that cannot have this reply, the session is `unreadable`.
  [[nodiscard]] Report read_reply(std::string_view message);
  void note_malformed() { state_ = SessionState::unreadable; }

  [[nodiscard]] SessionState state() const { return state_; }
  [[nodiscard]] bool is_following() const { return state_ < SessionState::starting; }
  [[nodiscard]] bool is_negotiating() const {
    return state_ == SessionState::starting || (is_following() && encryption_requests_ > 0);
  }
  [[nodiscard]] const std::string& application() const { return application_; }
  [[nodiscard]] bool keeps_text() const { return text_bytes_ > 0; }
  [[nodiscard]] const std::deque<Request>& pending() const { return pending_; }
  [[nodiscard]] bool awaits_reply() const { return !pending_.empty(); }
  [[nodiscard]] bool awaits_commit() const { return commits_pending_ > 0; }
  [[nodiscard]] bool awaits_injected() const { return injected_pending_ > 0; }
  /// Returns whether the last request that was sent will be answered with ReadyForQuery.
  [[nodiscard]] bool awaits_ready() const { return awaits_reply() && pending_.back().ends_cycle(); }
  /// Returns whether the server will answer all requests without getting a Flush.
  [[nodiscard]] bool is_flushed() const { return is_flushed_; }
  [[nodiscard]] bool is_in_block() const { return is_in_block_; }
  /// Returns whether the last statement of the open transaction has failed.
  [[nodiscard]] bool has_failed() const { return has_failed_; }
  /// Returns the name of the portal that has more rows, if there is one.
  [[nodiscard]] const std::optional<std::string>& suspended_portal() const { return suspended_; }

 private:
  using Named = std::map<std::string, Request, std::less<>>;
  void note(SessionEvent event) { state_ = after(state_, event); }
  /// Gives a request its statements. With `is_cut`, `sql` is only the beginning of its text.
  void read_sql(std::string_view sql, bool is_cut, const GeneratedNames* generated,
                Request& request) const;
  void keep_names(const Request& request);
  void begin_copy();
  void read_tag(std::string_view tag, Report& report);
  void read_error(Report& report);
  void read_ready(char status, Report& report);
  const Request* finish_request();

  SessionState state_ = SessionState::starting;
  std::string application_;
  StatementReview review_;
  std::size_t text_bytes_ = 0;   ///< How much of each statement's text is kept.
  int encryption_requests_ = 0;  ///< The server answers each of them with a single byte.
  Named prepared_;
  Named portals_;
  std::optional<std::string> suspended_;
  std::deque<Request> pending_;  ///< The requests that the server has yet to answer in full.
  Request finished_;             ///< The request that the last report is about, if it is complete.
  std::size_t commits_pending_ = 0;
  std::size_t injected_pending_ = 0;
  std::optional<Yield> first_row_;  ///< What the first row of the running statement has shown.
  bool is_flushed_ = true;
  bool is_in_block_ = false;
  bool has_failed_ = false;
};

}  // namespace faultline::pg
