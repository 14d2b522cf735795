#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

namespace faultline::stream {

/// Since the start, but for `clients`. Written by the server's thread, read by any.
struct StreamStats {
  std::atomic<std::uint64_t> clients{0};         ///< WebSocket clients now.
  std::atomic<std::uint64_t> dropped_total{0};   ///< Clients dropped because they cannot keep up.
  std::atomic<std::uint64_t> messages_total{0};  ///< WebSocket messages sent whole.
  std::atomic<std::uint64_t> bytes_total{0};     ///< Their bytes, frame headers included.
};

/// Every open connection has a copy, so that its use_count says how many there are. The server's
/// thread.
using ConnectionSlot = std::shared_ptr<const void>;

}  // namespace faultline::stream
