#pragma once

#include <functional>
#include <string>

#include "cli/client/event_poll.hpp"

namespace faultline::cli {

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

  /// Until its faults are reverted and it has ended, Ctrl-C, or `deadline`. chaosd may be away
  /// meanwhile.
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

}  // namespace faultline::cli
