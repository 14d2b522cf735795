#pragma once

#include <atomic>
#include <cstdint>

namespace faultline::bench {

/// What is sent to whom, and how often.
struct Load {
  int clients = 1000;
  int messages = 100;
  int period_ms = 100;
};

enum class Kind : std::uint8_t {
  loop,  ///< A bare loop of non-blocking sends, the measure for the others.
  bare,  ///< The stream without subprotocol.
  v1,    ///< The stream with deltas.
};

/// Memory that the sending and the reading process both see.
struct Shared {
  std::atomic<int> port{0};
  std::atomic<int> greeted{0};  ///< Readers that are ready for the first message.
  std::atomic<bool> over{false};
};

/// In a process of its own: waits for all clients, sends, and returns its CPU seconds.
[[nodiscard]] double send_all(Kind kind, const Load& load, Shared& shared);
/// In a process of its own: all the clients, until the sender is done. Returns their messages.
[[nodiscard]] std::int64_t read_all(Kind kind, const Load& load, Shared& shared);

}  // namespace faultline::bench
