#pragma once

#include <cstddef>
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

}  // namespace faultline::stream
