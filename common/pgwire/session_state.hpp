#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace faultline::pg {

/// Says what the server does with the next request of a session.
enum class SessionState : std::uint8_t {
  serving,
  skipping,    ///< After an error in the extended protocol, it ignores all requests until Sync.
  copying,     ///< It reads the rows of a COPY, and ignores Sync.
  copied,      ///< It has all rows of a COPY, and has yet to send the tag.
  rows_early,  ///< It serves, and would find the rows of a COPY already complete.
  starting,    ///< It has not got the startup message yet.
  ignored,     ///< The connection is Faultline's own, or has another protocol.
  unreadable,  ///< The connection is encrypted, or an impossible event has happened.
};

/// Lists what can change the state of a session after its startup message.
enum class SessionEvent : std::uint8_t {
  statement_sent,
  sync_sent,
  last_row_sent,
  rows_requested,
  statement_answered,
  failed_before_sync,
};

/// Returns the state that follows an event. An event that is impossible in `state` is an error: the
/// result is `unreadable`, which a session never leaves.
[[nodiscard]] constexpr SessionState after(SessionState state, SessionEvent event) {
  using enum SessionState;
  // There is a row for each state and a column for each event, in the order of their declarations.
  constexpr std::array<std::array<SessionState, 6>, 5> kNext{{
      {serving, serving, rows_early, copying, serving, skipping},
      {skipping, serving, skipping, unreadable, unreadable, unreadable},
      {copying, copying, copied, unreadable, serving, unreadable},
      {copied, copied, copied, unreadable, rows_early, unreadable},
      {serving, rows_early, rows_early, copied, rows_early, skipping},
  }};
  if (state >= starting) return unreadable;
  return kNext.at(static_cast<std::size_t>(state)).at(static_cast<std::size_t>(event));
}

}  // namespace faultline::pg
