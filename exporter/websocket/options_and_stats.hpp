#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/clock.hpp"

namespace faultline::stream {

/// The settings of the WebSocket stream.
struct HubOptions {
  /// Name and version, sent to clients.
  std::string server = "faultline-exporter";
  std::size_t events_max = 256;      ///< Events waiting for one client; one more drops it.
  milliseconds write_max{10'000};    ///< One message that takes longer drops the client.
  milliseconds heartbeat{5'000};     ///< After so much silence clients get a sign of life.
  milliseconds ranges_every{1'000};  ///< At most one frame of ranges in that time.
};

/// Since the start, but for `clients`. Written by the server's thread, read by any.
struct StreamStats {
  std::atomic<std::uint64_t> clients{0};         ///< WebSocket clients now.
  std::atomic<std::uint64_t> dropped_total{0};   ///< Clients dropped because they cannot keep up.
  std::atomic<std::uint64_t> messages_total{0};  ///< WebSocket messages sent whole.
  std::atomic<std::uint64_t> bytes_total{0};     ///< Their bytes, frame headers included.
  // Whichever thread reloads the files writes these two.
  std::atomic<bool> has_reload_failed{false};
  std::atomic<WallTime> loaded_at{SystemClock{}.wall()};  ///< The start, or the last good reload.
};

}  // namespace faultline::stream
