#pragma once

#include <functional>
#include <string>

#include "cli/client/event_poll.hpp"

namespace faultline::cli {

/// Follows an experiment of chaosd's that runs once.
class RunWatch {
 public:
  enum class End : unsigned char { over, interrupted, late };
  struct Outcome {
    End end = End::over;
    nlohmann::json experiment;  ///< An ExperimentRecord of schema/chaos-api.yaml, as read last.
    std::string trouble;        ///< Why chaosd could not be asked last; empty when it could.
  };

  /// `say` gets each Event of the experiment, and one when chaosd stops answering. `chaosd` and
  /// `interrupt` outlive this.
  RunWatch(Api& chaosd, const Interrupt& interrupt, nlohmann::json experiment,
           std::function<void(const nlohmann::json&)> say)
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

  Api& chaosd_;
  const Interrupt& interrupt_;
  nlohmann::json experiment_;
  std::function<void(const nlohmann::json&)> say_;
  EventPoll events_;
  bool away_ = false;  ///< chaosd did not answer; said once.
};

/// The longest that a run of this ExperimentRecord takes until its last step is over.
[[nodiscard]] std::chrono::seconds longest_run(const nlohmann::json& experiment);

}  // namespace faultline::cli
