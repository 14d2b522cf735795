#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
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

/// Follows an experiment of chaosd's that runs once.
class RunWatch {
 public:
  using Say = std::function<void(WallTime at, const std::string& sentence)>;
  enum class End : unsigned char { over, interrupted, late };
  struct Outcome {
    End end = End::over;
    api::ExperimentRecord experiment;  ///< As it was read last.
    std::string trouble;               ///< Why chaosd could not be asked last; empty when it could.
  };

  /// `say` gets each event of the experiment, and one when chaosd stops answering. `chaosd` and
  /// `interrupt` outlive this.
  RunWatch(client::ChaosClient& chaosd, const Interrupt& interrupt,
           api::ExperimentRecord experiment, Say say)
      : chaosd_(chaosd),
        interrupt_(interrupt),
        experiment_(std::move(experiment)),
        say_(std::move(say)),
        events_(chaosd, interrupt) {}

  /// Until its faults are reverted and it has ended, Ctrl-C, or `deadline`. A node that fails to
  /// come back counts as late. chaosd may be away meanwhile.
  [[nodiscard]] Outcome until_over(Deadline deadline);

 private:
  void tell(milliseconds longest);

  client::ChaosClient& chaosd_;
  const Interrupt& interrupt_;
  api::ExperimentRecord experiment_;
  Say say_;
  EventPoll events_;
  bool away_ = false;  ///< chaosd did not answer; said once.
};

/// The longest that a run of it takes until its last step is over.
[[nodiscard]] std::chrono::seconds longest_run(const api::ExperimentRecord& experiment);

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
/// It is over, or waiting is of no use because its node has failed to come back.
[[nodiscard]] bool has_ended(const api::Fault& fault);

}  // namespace faultline::cli
