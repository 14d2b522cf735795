#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/pgwire/client_fault.hpp"
#include "common/pgwire/session_state.hpp"
#include "common/pgwire/statements.hpp"
#include "common/pgwire/transaction.hpp"

namespace faultline {

/// Follows one connection of PostgreSQL's protocol, and lets some of its transactions fail.
/// README.md explains how. Without an armed fault, every byte passes unchanged. So do Faultline's
/// own connections, and what cannot be parsed. One thread at a time.
class CommitWatch {
 public:
  /// What to send on. Bytes from either side can release bytes for both.
  struct Output {
    std::string to_server;
    std::string to_client;
  };

  /// Follows a connection from its first byte. It keeps no text of a statement.
  CommitWatch() = default;
  /// Follows a session that has logged in already, and keeps what `match` needs of its statements.
  explicit CommitWatch(std::string application);

  /// `fault` may be null, and may be another one at each call.
  [[nodiscard]] Output from_client(std::string_view bytes, ClientFault* fault);
  [[nodiscard]] Output from_server(std::string_view bytes, ClientFault* fault);
  /// Returns what is held back for the client, for when the server has closed the connection.
  [[nodiscard]] std::string rest();
  /// Takes note that the server has closed the connection, which ends an open transaction.
  void note_closed(ClientFault* fault);

  /// Ends the session with error 57P01 as soon as it has no open transaction.
  /// A second call with `is_overdue` stops waiting for that transaction.
  [[nodiscard]] Output drain(bool is_overdue, ClientFault* fault);

  /// Returns whether the connection must end. Neither side gets anything more.
  [[nodiscard]] bool has_ended() const { return state_.life == State::Life::ended; }
  /// Returns whether a fault of connections has chosen the next statement, which waits for its end.
  [[nodiscard]] bool is_struck() const { return struck_by_ != 0; }
  /// Returns whether a request is held back. The caller should then read no more from the client.
  [[nodiscard]] bool holds_request() const { return state_.requests == State::Requests::wait; }
  /// Returns whether the session has begun, and is not Faultline's own.
  [[nodiscard]] bool is_users() const { return phase_ == Phase::messages; }
  [[nodiscard]] bool awaits_reply() const { return is_users() && !pending_.empty(); }
  [[nodiscard]] const std::string& application() const { return application_; }

 private:
  using State = pg::SessionState;
  using Event = pg::SessionEvent;
  enum class Phase : std::uint8_t { startup, messages, opaque };
  using Statements = std::shared_ptr<const std::vector<pg::Statement>>;
  /// What a message runs.
  struct Work {
    Statements statements = {};  ///< Null: it has none, or they are not known.
    std::uint32_t bound = 0;     ///< The hash of their parameters.
  };
  using Named = std::map<std::string, Work, std::less<>>;
  enum class Fate : std::uint8_t { passes, waits, is_dropped };
  /// The rest of a long message, which is not read.
  struct Tail {
    std::size_t bytes = 0;
    Fate fate = Fate::passes;
  };

  /// A message that the server has yet to answer in full.
  struct Request {
    char type = 0;
    Work work = {};
    std::string portal = {};                  ///< That of an Execute.
    bool is_ours = false;                     ///< The client must not see its reply.
    bool hides_ready = false;                 ///< Nor its ReadyForQuery.
    std::size_t answered = 0;                 ///< How many of its statements have their reply.
    std::optional<pg::Yield> first_row = {};  ///< That of the next of them, if it was read.

    /// Returns whether its reply ends with ReadyForQuery.
    [[nodiscard]] bool ends_cycle() const { return type == 'Q' || type == 'S' || type == 'F'; }
    [[nodiscard]] bool may_commit() const {
      return ends_cycle() || (type == 'E' && next().is_commit());
    }
    [[nodiscard]] const pg::Statement& next() const;
  };

  /// What the replies have shown of the open transaction.
  struct Open {
    enum class Stage : std::uint8_t {
      working,
      decided,  ///< The fault has had its chance at the commit.
      failed,   ///< Its last statement has failed.
      aborted,  ///< It is the failed block that a hit has left.
    };
    pg::Transaction seen;
    std::vector<std::string> set_up;   ///< The BEGIN, SET and SAVEPOINT before its first work.
    std::optional<std::string> write;  ///< The label of its first sure write, or of a match.
    std::uint64_t matched_by = 0;      ///< The fault whose `match` one of its statements contains.
    std::uint64_t excluded_by = 0;     ///< The same for `exclude`.
    Stage stage = Stage::working;

    [[nodiscard]] bool has_failed() const { return stage >= Stage::failed; }
  };

  /// What the client of the last hit gets once the server has ended its transaction.
  struct Ending {
    std::string error;  ///< Empty: the connection closes.
    std::vector<std::string> set_up;
    bool keeps_block = false;  ///< The client is left in an aborted transaction.
    bool ends_cycle = false;   ///< It waits for ReadyForQuery too.
    std::int64_t number = 0;   ///< That of the rollback, once the server has confirmed it.
  };

  void note(Event event) { state_ = pg::after(state_, event); }
  [[nodiscard]] bool is_hit() const { return state_.hit != State::Hit::none; }
  [[nodiscard]] bool is_in_block() const { return state_.block != State::Block::none; }
  [[nodiscard]] bool is_wrapped() const { return state_.block == State::Block::ours; }
  [[nodiscard]] bool serves_sweep() const {
    return fault_ != nullptr && fault_->order.is_of_sweep();
  }

  // From the client.
  void pump();
  [[nodiscard]] bool read_startup(std::string_view& bytes);
  [[nodiscard]] bool read_request(std::string_view& bytes);
  [[nodiscard]] bool must_wait(char type) const;
  [[nodiscard]] bool hold();
  void flush();
  [[nodiscard]] Work work_of(char type, std::string_view body);
  void send(Request request, std::string_view bytes);
  void send_own(std::string_view sql, bool ends_cycle = false);
  void send_own(char type, const std::string& body);

  // From the server.
  void read_reply(std::string_view& bytes);
  [[nodiscard]] bool take_reply(char type, std::string_view message);
  void take_tag(std::string_view tag);
  void take_error(std::string_view body);
  [[nodiscard]] bool take_ready(char status);
  void note_result(const pg::Statement& statement, std::uint32_t bound, bool has_written,
                   pg::Yield result = pg::Yield::full);
  void note_statement(const pg::Statement& statement, std::uint32_t bound, pg::Yield yield);
  [[nodiscard]] bool wants_row() const;
  [[nodiscard]] bool is_chosen() const;
  void end_transaction(bool is_committed);
  void pop();

  // What the fault does, in commit_hits.cpp.
  [[nodiscard]] Fate steer(Request& request, std::string_view message, std::string& first_part);
  [[nodiscard]] Fate steer_sync();
  void restart_at_savepoint(const Request& request);
  [[nodiscard]] bool is_stopped(const Request& request);
  [[nodiscard]] bool is_hunting() const;
  [[nodiscard]] bool is_preventing() const;
  [[nodiscard]] bool fails_statements() const;
  [[nodiscard]] bool aims_at(const pg::Statement& statement) const;
  [[nodiscard]] bool aims_at(const Request& request) const;
  [[nodiscard]] bool may_fail(const pg::Statement& statement) const;
  [[nodiscard]] bool has_write() const;
  [[nodiscard]] bool is_lone_command(const Request& request) const;
  [[nodiscard]] std::size_t statements_to_send(const Request& request) const;
  [[nodiscard]] std::size_t statements_before_error(const Request& request, std::size_t most);
  [[nodiscard]] bool prevents_commit(const Request& request);
  [[nodiscard]] bool prevents_command(const Request& request);
  void wrap(const Request& request);
  /// Returns whether the commit is hit. The transaction ends if it is.
  /// With `keeps_block`, a hit leaves the client in an aborted transaction.
  bool hits_commit(bool has_taken_effect, bool keeps_block = false);
  void hit(bool has_taken_effect, bool keeps_block);
  void tell_client();
  void close_suspended_portal();
  void end_on_server(std::string_view sql, bool ends_cycle);
  void go_on_with_hit();

  ClientFault* fault_ = nullptr;  ///< That of the current call,
  Output out_;                    ///< and what it returns.
  State state_;
  Phase phase_ = Phase::startup;
  std::string application_;
  std::size_t text_bytes_ = 0;  ///< How much of each statement is kept.
  int refusals_due_ = 0;        ///< The server answers each request for encryption with one byte.

  std::string inbox_;           ///< The client's bytes that are not dealt with.
  std::size_t sent_ahead_ = 0;  ///< So many of them have passed before their message was whole.
  Tail request_tail_;
  std::string rest_of_query_;  ///< The second part of a Query that was split.
  Named prepared_;
  Named portals_;
  std::deque<Request> pending_;
  std::size_t commits_pending_ = 0;       ///< Those of `pending_` that may commit.
  std::optional<std::string> suspended_;  ///< The portal that has more rows.

  std::string reply_;  ///< The part of a reply that is being collected.
  Tail reply_tail_;
  std::string tag_;        ///< The CommandComplete that is held back,
  std::string after_tag_;  ///< and the notices that have followed it.

  Open transaction_;
  Open prepared_transaction_;
  Ending ending_;
  std::uint64_t hit_by_ = 0;
  std::uint64_t struck_by_ = 0;
};

}  // namespace faultline
