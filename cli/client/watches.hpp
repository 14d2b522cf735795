#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "cli/client/interrupt.hpp"
#include "common/client/chaos_client.hpp"

namespace faultline::cli {

using ReceivedFaults = client::ChaosClient::Faults;

/// Follows faults or an experiment of chaosd's, which may be away meanwhile.
class ChaosWatch {
 public:
  using Say = std::function<void(WallTime at, const std::string& sentence)>;
  enum class End : unsigned char { done, interrupted, late };
  struct Outcome {
    End end = End::done;
    std::string trouble;  ///< Why chaosd could not be asked last; empty when it could.
  };

  /// `chaosd` and `interrupt` outlive this. Only `until_over` needs `say`, which gets each event of
  /// the experiment, and one when chaosd stops answering.
  ChaosWatch(client::ChaosClient& chaosd, const Interrupt& interrupt, Say say = {})
      : chaosd_(chaosd), interrupt_(interrupt), say_(std::move(say)) {}

  /// Keeps `faults` up to date until `reached` is true of every one, Ctrl-C, or `deadline`.
  [[nodiscard]] Outcome until(ReceivedFaults& faults,
                              const std::function<bool(const api::Fault&)>& reached,
                              Deadline deadline);
  /// Keeps an `experiment` that runs once up to date until its faults are reverted and it has
  /// ended, Ctrl-C, or `deadline`. A node that fails to come back counts as late. `meanwhile` is
  /// called at each look.
  [[nodiscard]] Outcome until_over(
      api::ExperimentRecord& experiment, Deadline deadline,
      const std::function<void()>& meanwhile = [] {});

 private:
  /// Returns the events since the last call as soon as there are some, at the latest after
  /// `longest`; also while chaosd is away.
  std::vector<api::Event> next_events(milliseconds longest);

  client::ChaosClient& chaosd_;
  const Interrupt& interrupt_;
  Say say_;
  std::string boot_;
  std::int64_t seq_ = 0;
  bool away_ = false;  ///< chaosd did not answer; said once.
};

/// The longest that a run of it takes until its last step is over.
[[nodiscard]] std::chrono::seconds longest_run(const api::ExperimentRecord& experiment);

/// It is known how the injection went: it had its effect, it is over, or it cannot be reverted.
[[nodiscard]] bool has_begun(const api::Fault& fault);
/// Its effect was proven, whatever has become of it since.
[[nodiscard]] bool was_in_effect(const api::Fault& fault);
/// It is over, or waiting is of no use because its node has failed to come back.
[[nodiscard]] bool has_ended(const api::Fault& fault);

}  // namespace faultline::cli
