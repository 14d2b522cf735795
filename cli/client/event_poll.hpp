#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/interrupt.hpp"
#include "common/client/chaos_client.hpp"

namespace faultline::cli {

/// Ctrl-C is noticed after so long.
inline constexpr milliseconds kOftenEnough{500};

/// Reads chaosd's events, each once.
class EventPoll {
 public:
  /// Both outlive this.
  EventPoll(client::ChaosClient& chaosd, const Interrupt& interrupt)
      : chaosd_(chaosd), interrupt_(interrupt) {}

  /// The events since the last call. Returns when there are some,
  /// at the latest after `longest`; also while chaosd is away.
  [[nodiscard]] std::vector<api::Event> next(milliseconds longest);

 private:
  client::ChaosClient& chaosd_;
  const Interrupt& interrupt_;
  std::string boot_;
  std::int64_t seq_ = 0;
};

}  // namespace faultline::cli
