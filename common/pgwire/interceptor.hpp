#pragma once

#include <functional>

#include "common/pgwire/fault_policy.hpp"
#include "common/pgwire/message_stream.hpp"
#include "common/pgwire/row_counter.hpp"

namespace faultline::pg {

/// A function that gets the result of each statement, whether or not a fault is armed.
using StatementObserver = std::function<void(const Report&)>;

/// Sits in one connection, asks the fault's policy about its messages, and carries out the answers.
/// Without an armed fault, every byte passes unchanged. So does a session that the tracker does not
/// follow. Each call may have another `fault`, or null. One thread at a time may use it.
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
                       StatementReview review = {})
      : tracker_(std::move(application), std::move(review)), observer_(std::move(observer)) {}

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
  [[nodiscard]] bool is_connection_hit() const { return connection_hit_by_ != 0; }
  /// Returns whether a request is held back. The caller should then read no more from the client.
  [[nodiscard]] bool holds_request() const { return holds_request_; }

 private:
  /// Describes the latest hit of a transaction. While it lasts, the client gets no server's reply.
  struct Hit {
    enum class Stage : std::uint8_t {
      over,
      chosen,    ///< The transaction is still open on the server, and the client's error waits.
      ending,    ///< The injected ROLLBACK or COMMIT was sent. The error and all requests wait.
      reported,  ///< The client has its error. Its requests are dropped until the cycle ends.
      closed,
    };
    Stage stage = Stage::over;
    std::string error = {};                ///< If it is empty, the connection closes.
    std::vector<std::string> set_up = {};  ///< That of the transaction.
    bool keeps_block = false;              ///< The client is left in an aborted transaction block.
    bool ends_cycle = false;               ///< The client waits for ReadyForQuery too.
    std::int64_t rollback = 0;             ///< The number from ClientFault::note_rollback.
  };
  /// Describes a statement that has succeeded, and waits for the count of its rows.
  struct Uncounted {
    Statement statement;
    std::uint32_t bound = 0;
    bool has_written = false;
    Yield yield = Yield::full;
  };
  /// Says how far a commit has come. It is `too_late` if a later statement has been sent already.
  enum class CommitStage : std::uint8_t { preventable, reply_pending, too_late };
  enum class Drain : std::uint8_t { none, after_transaction, after_statement };

  [[nodiscard]] bool is_hit() const { return hit_.stage != Hit::Stage::over; }
  [[nodiscard]] bool is_armed() const { return fault_ != nullptr && fault_->is_armed(); }
  [[nodiscard]] bool counts_rows() const {
    return fault_ != nullptr && fault_->counts_all_writes();
  }
  [[nodiscard]] bool is_intervening() const;
  void emit(std::string& out, std::string_view bytes) const;
  [[nodiscard]] bool pass_unread(MessageStream& stream, std::string& out);

  void read_requests(std::string_view bytes);
  [[nodiscard]] bool read_request();
  [[nodiscard]] bool must_wait(char type) const;
  [[nodiscard]] Decision decide(const Request& request);
  void pass(Request request, std::string_view message, const Decision& decision, bool may_ask);
  void replace(const Request& request, OpenTransaction hit);
  void inject(std::string_view sql, bool ends_cycle = false);
  void inject(char type, const std::string& body, bool hides_ready = false);

  [[nodiscard]] bool read_reply();
  [[nodiscard]] bool handle_result(const Report& report, CommitStage stage);
  /// Adds the statement that waits for its count, if there is one.
  void add_uncounted(std::optional<bool> has_changed_rows = {});
  [[nodiscard]] bool handle_error(const Report& report);
  [[nodiscard]] bool handle_ready(const Report& report, CommitStage stage);
  void release_tag();
  /// Offers the commit of the open transaction to the fault, and returns whether it was hit.
  bool offer_commit(CommitStage stage, bool keeps_block = false);
  void end_transaction(bool is_committed);
  [[nodiscard]] bool keeps_log() const { return fault_ != nullptr && fault_->order.keeps_log; }

  void begin_hit(bool is_committed, bool keeps_block);
  void close_suspended_portal();
  void end_on_server(std::string_view sql, bool ends_cycle);
  void continue_hit();
  void report_hit();

  ClientFault* fault_ = nullptr;  ///< The fault of the current call.
  Output out_;                    ///< What the current call returns.
  bool is_forwarded_ = false;     ///< The caller has forwarded the bytes of the current call.
  SessionTracker tracker_;
  StatementObserver observer_;
  MessageStream requests_;
  MessageStream replies_;
  OpenTransaction open_;
  OpenTransaction prepared_;
  WriteAccount account_;
  WriteAccount prepared_account_;
  RowCounter counter_;
  std::optional<Uncounted> uncounted_;
  Hit hit_;
  Drain drain_ = Drain::none;
  std::deque<std::string> rest_of_query_;    ///< The later parts of a Query that was split.
  std::string held_tag_;                     ///< The CommandComplete that a hit would replace.
  std::string held_notices_;                 ///< The messages that have followed that tag.
  std::shared_ptr<const void> reservation_;  ///< From ClientFault::reserve_hit.
  std::uint64_t last_hit_by_ = 0;
  std::uint64_t connection_hit_by_ = 0;
  bool holds_request_ = false;
  bool has_server_closed_ = false;
  bool is_extended_ = false;         ///< The client's last statement used the extended protocol.
  bool has_injected_block_ = false;  ///< A block surrounds a statement that would commit by itself.
  bool has_aborted_block_ = false;   ///< The open block is the failed one that a hit has left.
  bool has_given_up_ = false;        ///< The tracker has stopped, and that has been dealt with.
};

}  // namespace faultline::pg
