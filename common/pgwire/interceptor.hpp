#pragma once

#include <functional>

#include "common/pgwire/fault_policy.hpp"
#include "common/pgwire/held_tag.hpp"
#include "common/pgwire/hit.hpp"
#include "common/pgwire/message_stream.hpp"
#include "common/pgwire/row_counter.hpp"
#include "common/pgwire/session_ledger.hpp"
#include "common/pgwire/split_query.hpp"

namespace faultline::pg {

/// A function that gets the result of each statement, whether or not a fault is armed.
using StatementObserver = std::function<void(const Report&)>;

/// Sits in one connection, asks the fault's policy about its messages, and carries out the answers.
/// Without an armed fault, every byte passes unchanged. So does a session that the tracker does not
/// follow. Each call may have another `fault`, or null. One thread at a time may use it.
///
/// Its state has five parts, each with named values: `Intake`, `Block`, `Hit::Stage`, `Drain` and
/// `Sight`. It is passive only while the first four have their initial values.
class Interceptor {
 public:
  /// The bytes to send. Bytes from either side can release bytes for both.
  struct Output {
    std::string to_server;
    std::string to_client;
  };

  Interceptor() = default;
  /// Begins with a session that has logged in already.
  explicit Interceptor(std::string application, StatementObserver observer = {},
                       const WriteKnowledge& knowledge = {})
      : tracker_(std::move(application), knowledge.review),
        observer_(std::move(observer)),
        counter_(knowledge) {}

  [[nodiscard]] Output from_client(std::string_view bytes, ClientFault* fault);
  [[nodiscard]] Output from_server(std::string_view bytes, ClientFault* fault);
  /// Returns whether the next bytes of either side will pass unchanged. The caller may then forward
  /// them at once, and show them to `follow` in place of `from_client` or `from_server`.
  [[nodiscard]] bool is_passive(const ClientFault* fault) const;
  void follow(std::string_view bytes, bool is_from_client, ClientFault* fault);
  /// Takes note that the server has closed the connection. Returns what was held for the client.
  [[nodiscard]] std::string server_closed(ClientFault* fault);
  /// Counts the writes whose end `fault` will not see, because the session or the fault is over.
  void close_accounts(ClientFault* fault);
  /// Ends the session with error 57P01 as soon as it has no open transaction.
  /// A second call with `is_overdue` stops waiting for that transaction.
  [[nodiscard]] Output drain(bool is_overdue, ClientFault* fault);

  [[nodiscard]] const SessionTracker& tracker() const { return tracker_; }
  /// Returns whether the connection must end. Neither side gets anything more.
  [[nodiscard]] bool has_ended() const { return hit_.stage == Hit::Stage::closed; }
  /// Returns whether a fault of connections has chosen the next statement.
  [[nodiscard]] bool is_connection_hit() const { return connection_hit_by_.has_value(); }
  /// Returns whether a request is held back. The caller should then read no more from the client.
  [[nodiscard]] bool holds_request() const { return intake_ == Intake::held; }

 private:
  /// Says whether the client's requests are being read.
  enum class Intake : std::uint8_t {
    open,
    /// The first unread request is complete, and none of its bytes has passed. It is decided again
    /// after each reply. The server has got a Flush, so a reply that it waits for will come.
    held,
  };

  /// Says whether the server has a transaction block that the client has not begun itself.
  enum class Block : std::uint8_t {
    /// The server has the client's own block, or none.
    as_asked,
    /// Our BEGIN surrounds statements that would commit by themselves, and the client believes that
    /// it has no block. We end it before the client's next ReadyForQuery, unless the client's own
    /// BEGIN, COMMIT or ROLLBACK has taken it over.
    injected,
    /// A hit has rolled the client's block back, and a failed block of ours stands in for it. This
    /// lasts until a statement succeeds, or the transaction ends.
    aborted,
  };

  /// Says when `client.drain` ends the session. It only moves down this list.
  enum class Drain : std::uint8_t { none, after_transaction, after_statement };

  /// Says how much of the session we can still see. It only moves down this list.
  enum class Sight : std::uint8_t {
    following,
    /// The tracker has stopped. Nothing is held any more, and all bytes pass unread.
    lost,
    /// The server has closed the connection, and the ledger has been handed over.
    ended,
  };

  /// The protocol of the client's last statement, in which our own statements are sent too.
  enum class Protocol : std::uint8_t { simple, extended };

  /// Says how far a commit has come. It is `too_late` if a later statement has been sent already.
  enum class CommitStage : std::uint8_t { preventable, reply_pending, too_late };

  /// What belongs to the current call of a public function. Between two calls, `out` is empty.
  struct Call {
    ClientFault* fault = nullptr;
    Output out;
    bool is_forwarded = false;  ///< The caller has forwarded the bytes already.
  };

  [[nodiscard]] bool is_hit() const { return hit_.stage != Hit::Stage::over; }
  [[nodiscard]] bool is_armed() const { return call_.fault != nullptr && call_.fault->is_armed(); }
  [[nodiscard]] bool counts_rows() const {
    return call_.fault != nullptr && call_.fault->counts_all_writes();
  }
  [[nodiscard]] bool is_in_clients_block() const {
    return tracker_.is_in_block() && block_ != Block::injected;
  }
  [[nodiscard]] bool is_intervening() const;
  /// Returns to `as_asked` if the block is in this state.
  void leave(Block block);
  void emit(std::string& out, std::string_view bytes) const;
  [[nodiscard]] bool pass_unread(MessageStream& stream, std::string& out);
  void lose_sight();

  void read_requests(std::string_view bytes);
  [[nodiscard]] bool read_startup();
  [[nodiscard]] bool read_request();
  [[nodiscard]] std::size_t bytes_to_read(std::string_view request, bool decides) const;
  [[nodiscard]] bool hold_request();
  [[nodiscard]] bool must_wait(char type) const;
  [[nodiscard]] Request describe(std::string_view message) const;
  [[nodiscard]] Decision decide(const Request& request);
  [[nodiscard]] bool restarts_aborted_block(const Statement& statement);
  [[nodiscard]] bool needs_earlier_results(const Request& request) const;
  void pass(Request request, std::string_view message, const Decision& decision, bool may_ask);
  [[nodiscard]] Asking choose_questions(Request& request, std::string_view message);
  void note_own_block(const Request& request);
  void hand_over_block(const Request& request);
  void replace(const Request& request, OpenTransaction hit);
  void inject(std::string_view sql, bool ends_cycle = false);
  void inject(char type, const std::string& body, bool hides_ready = false);

  [[nodiscard]] bool read_reply();
  void read_negotiation();
  [[nodiscard]] bool handle_reply(char type, const Report& report);
  void deliver(std::string_view message, const Report& report, bool follows_tag);
  [[nodiscard]] bool must_hold_tag();
  [[nodiscard]] bool handle_result(const Report& report, CommitStage stage);
  void handle_commit(const Report& report, CommitStage stage);
  [[nodiscard]] bool handle_error(const Report& report);
  [[nodiscard]] bool must_send_again(const Report& report) const;
  [[nodiscard]] bool is_refusal_of_addition(const Report& report) const;
  [[nodiscard]] bool handle_ready(const Report& report, CommitStage stage);
  void end_own_block();
  void release_tag() { tag_.release_to(call_.out.to_client); }
  /// Offers the commit of the open transaction to the fault, and returns whether it was hit.
  bool offer_commit(CommitStage stage, bool keeps_block = false);
  void end_transaction(bool is_committed);

  void begin_hit(bool is_committed, bool keeps_block);
  void close_suspended_portal();
  void end_on_server(std::string_view sql, bool ends_cycle);
  void continue_hit();
  [[nodiscard]] bool is_drained() const;
  [[nodiscard]] bool await_writer();
  void report_hit();
  void open_aborted_block();

  Call call_;
  SessionTracker tracker_;
  StatementObserver observer_;
  SessionLedger ledger_;
  RowCounter counter_;

  MessageStream requests_;
  SplitQuery query_;
  MessageStream replies_;
  HeldTag tag_;

  Intake intake_ = Intake::open;
  Block block_ = Block::as_asked;
  Hit hit_;
  Drain drain_ = Drain::none;
  Sight sight_ = Sight::following;
  Protocol protocol_ = Protocol::simple;
  /// The id of the fault of connections that has chosen the held request. The request stays held
  /// until another fault, or none, takes that fault's place.
  std::optional<std::uint64_t> connection_hit_by_;
  /// From ClientFault::reserve_hit. It is set only while a procedure runs in an injected block.
  std::shared_ptr<const void> reservation_;
};

}  // namespace faultline::pg
