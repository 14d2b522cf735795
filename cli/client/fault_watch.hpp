#pragma once

#include <functional>
#include <string>
#include <utility>

#include "cli/client/event_poll.hpp"
#include "common/client/chaos_client.hpp"

namespace faultline::cli {

using ReceivedFaults = client::ChaosClient::Faults;

/// Follows faults of chaosd's until each one is where it is wanted.
class FaultWatch {
 public:
  enum class End : unsigned char { done, interrupted, late };
  struct Outcome {
    End end = End::done;
    ReceivedFaults faults;  ///< As they were read last.
    std::string trouble;    ///< Why chaosd could not be asked last; empty when it could.
  };

  /// `chaosd` and `interrupt` outlive this.
  FaultWatch(client::ChaosClient& chaosd, const Interrupt& interrupt, ReceivedFaults faults)
      : chaosd_(chaosd),
        interrupt_(interrupt),
        faults_(std::move(faults)),
        events_(chaosd, interrupt) {}

  /// Until `reached` is true of every fault, Ctrl-C, or `deadline`. chaosd may be away meanwhile.
  [[nodiscard]] Outcome until(const std::function<bool(const api::Fault&)>& reached,
                              Deadline deadline);

 private:
  /// Reads every fault again; why not, if that fails.
  [[nodiscard]] std::string refresh();

  client::ChaosClient& chaosd_;
  const Interrupt& interrupt_;
  ReceivedFaults faults_;
  EventPoll events_;
};

/// It is known how the injection went: it had its effect, it is over, or it cannot be reverted.
[[nodiscard]] bool has_begun(const api::Fault& fault);
/// Its effect was proven, whatever has become of it since.
[[nodiscard]] bool was_in_effect(const api::Fault& fault);
[[nodiscard]] bool has_ended(const api::Fault& fault);

}  // namespace faultline::cli
