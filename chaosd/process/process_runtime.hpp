#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/process/pidfd.hpp"
#include "chaosd/process/process_file.hpp"
#include "chaosd/process/simulator_holds.hpp"
#include "chaosd/runtime/runtime.hpp"
#include "common/poll/wakeup.hpp"

namespace faultline::chaos {

/// Local processes, for the demo: what the file of --process.file lists and nothing
/// else. A process is found by its pid file or its last run, and is touched only when its command
/// line is the one in the file: a pid that was used again by another program, or by
/// another node, is left alone. Signals go through a pidfd that was opened before
/// that check, so there is no instant in between. A process that could not be checked, or that
/// differs from the file, is never taken for one that has ended. One caller at a time.
class ProcessRuntime final : public Runtime {
 public:
  /// `marks`: for the processes that we stopped or paused; may be null.
  explicit ProcessRuntime(std::vector<ProcessSpec> specs, std::string file = {},
                          std::shared_ptr<OwnershipMarks> marks = {});

  [[nodiscard]] const Fault& fault(FaultKind kind) const override;
  [[nodiscard]] Result<std::string> describe(Deadline deadline) override;
  [[nodiscard]] Result<std::vector<TargetInfo>> list(Deadline deadline) override;
  [[nodiscard]] Result<TargetInfo> inspect(const std::string& id, Deadline deadline) override;
  [[nodiscard]] Result<TargetInfo> examine(const std::string& id, Deadline deadline) override;
  [[nodiscard]] bool is_same_run(const std::string& earlier,
                                 const std::string& later) const override;
  void recall(const std::string& id, const std::string& instance) override;
  [[nodiscard]] Status check_unsupervised(const std::string& id) override;
  Status stop(const std::string& id, std::chrono::seconds grace, Deadline deadline) override;
  Status kill(const std::string& id, Deadline deadline) override;
  Status pause(const std::string& id, Deadline deadline) override;
  Status unpause(const std::string& id, Deadline deadline) override;
  Status start(const std::string& id, Deadline deadline) override;
  [[nodiscard]] bool may_exit_on_waking() const override { return true; }
  [[nodiscard]] OwnershipMarks* marks() override { return marks_.get(); }
  [[nodiscard]] Holds* holds() override { return &holds_; }
  /// Network, disk and resource faults need containers, or a simulator that acts as if it had them.
  [[nodiscard]] MissingAbilities probe(Deadline deadline) override;
  /// An exit is seen at once, anything else within 250 ms. Compares with what list() saw
  /// last, so that nothing is missed between the two.
  Status wait_for_change(Deadline deadline, const std::stop_token& stop) override;

 private:
  struct Seen {
    std::string instance;
    ContainerState state = ContainerState::unknown;
    std::string reason = {};  ///< Why it is unknown.
    std::uint64_t start_ticks = 0;
    bool operator==(const Seen&) const = default;
  };
  /// A process of the file. `process` is empty when it does not run.
  struct Found {
    const ProcessSpec& spec;
    std::optional<Pidfd> process;
  };

  [[nodiscard]] Result<const ProcessSpec*> find(const std::string& id) const;
  /// `conflict` when another command runs in its place; see Pidfd::of.
  [[nodiscard]] Result<Found> open(const std::string& id) const;
  /// Fails when it could not be checked.
  [[nodiscard]] Result<Seen> see(const ProcessSpec& spec,
                                 const Result<std::optional<Pidfd>>& process) const;
  [[nodiscard]] TargetInfo target_of(const ProcessSpec& spec, const Seen& seen) const;

  std::vector<ProcessSpec> specs_;
  SimulatorHolds holds_;
  std::string file_;
  std::string killed_;  // The ended run that the last stop() had to kill.
  const std::shared_ptr<OwnershipMarks> marks_;
  std::vector<Seen> seen_;  // By list() or wait_for_change(), last; one of each.
  std::string boot_;        // Of the machine: ticks and pids begin again with it.
  poll::Wakeup wakeup_;     // Never rung. Kept, as there may be no free descriptor later.
};

}  // namespace faultline::chaos
