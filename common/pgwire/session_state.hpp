#pragma once

#include <cstdint>

namespace faultline::pg {

/// Says where a session stands. Its parts change independently, and only in `after`.
struct SessionState {
  /// The transaction block that is open after all that was sent.
  enum class Block : std::uint8_t {
    none,
    clients,
    ours,  ///< It surrounds a write that would commit by itself, and ends with the cycle.
  };
  /// How far a hit has come. During a hit, the client gets none of the server's replies.
  enum class Hit : std::uint8_t {
    none,
    chosen,  ///< The transaction is still open, and the client's error waits.
    ending,  ///< Our ROLLBACK or COMMIT was sent. The error and all requests wait for its reply.
    failed,  ///< The client has our error. Its requests are dropped until the cycle ends.
  };
  /// What the server does with the next request.
  enum class Server : std::uint8_t {
    answers,
    skips,          ///< After an error in the extended protocol, it ignores all until Sync.
    takes_rows,     ///< It reads the rows of a COPY, and ignores Sync.
    finishes_copy,  ///< It has all rows, and owes the tag.
    has_rows,       ///< It answers, and would find the rows of a COPY already complete.
  };
  enum class Life : std::uint8_t {
    open,
    draining,  ///< It gets error 57P01 once it has no open transaction.
    overdue,   ///< It gets that error once no statement runs.
    ended,
  };
  /// Whether the server will answer all requests without getting another.
  enum class Replies : std::uint8_t { flushed, buffered };
  /// Whether the client's next request is held back.
  enum class Requests : std::uint8_t { flow, wait };
  /// The protocol of the client's last statement, which our own statements use too.
  enum class Protocol : std::uint8_t { simple, extended };

  Block block = Block::none;
  Hit hit = Hit::none;
  Server server = Server::answers;
  Life life = Life::open;
  Replies replies = Replies::flushed;
  Requests requests = Requests::flow;
  Protocol protocol = Protocol::simple;
};

/// What can happen to a session. A cycle is the requests up to one ReadyForQuery.
enum class SessionEvent : std::uint8_t {
  block_opened,
  block_closed,
  write_wrapped,
  hit_chosen,
  transaction_ending,
  error_sent,
  cycle_ended,
  statement_sent,
  statement_answered,
  failed_before_sync,
  sync_sent,
  rows_requested,
  rows_ended,
  drain_begun,
  drain_expired,
  closed,
  flush_sent,
  buffered_request_sent,
  request_held,
  requests_resumed,
  simple_request_read,
  extended_request_read,
};

/// Returns the state that follows an event. An event that does not apply changes nothing.
[[nodiscard]] constexpr SessionState after(SessionState state, SessionEvent event) {
  using enum SessionEvent;
  using State = SessionState;
  using enum State::Server;
  const auto change = [](auto& part, auto from, auto to) {
    if (part == from) part = to;
  };
  switch (event) {
    case block_opened: state.block = State::Block::clients; break;
    case block_closed: state.block = State::Block::none; break;
    case write_wrapped: change(state.block, State::Block::none, State::Block::ours); break;
    case hit_chosen: change(state.hit, State::Hit::none, State::Hit::chosen); break;
    case transaction_ending: change(state.hit, State::Hit::chosen, State::Hit::ending); break;
    case error_sent: state.hit = State::Hit::failed; break;
    case cycle_ended: change(state.hit, State::Hit::failed, State::Hit::none); break;
    case statement_sent: change(state.server, has_rows, answers); break;
    case statement_answered:
      change(state.server, takes_rows, answers);
      change(state.server, finishes_copy, has_rows);
      break;
    case failed_before_sync: state.server = skips; break;
    case sync_sent: change(state.server, skips, answers); break;
    case rows_requested:
      change(state.server, answers, takes_rows);
      change(state.server, has_rows, finishes_copy);
      break;
    case rows_ended:
      change(state.server, answers, has_rows);
      change(state.server, takes_rows, finishes_copy);
      break;
    case drain_begun: change(state.life, State::Life::open, State::Life::draining); break;
    case drain_expired: change(state.life, State::Life::draining, State::Life::overdue); break;
    case closed: state.life = State::Life::ended; break;
    case flush_sent: state.replies = State::Replies::flushed; break;
    case buffered_request_sent: state.replies = State::Replies::buffered; break;
    case request_held: state.requests = State::Requests::wait; break;
    case requests_resumed: state.requests = State::Requests::flow; break;
    case simple_request_read: state.protocol = State::Protocol::simple; break;
    case extended_request_read: state.protocol = State::Protocol::extended; break;
  }
  return state;
}

}  // namespace faultline::pg
