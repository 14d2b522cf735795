#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/process/process_file.hpp"
#include "chaosd/runtime/holds.hpp"

namespace faultline::chaos {

/// Returns whether the process is `crdbsim start` and has an address for control requests.
[[nodiscard]] bool is_simulator(const ProcessSpec& spec);

/// Returns the exit code that a simulated node wrote to its log when it ended itself. Returns
/// nothing if the node did not end itself, or if the log is from another run.
[[nodiscard]] std::optional<std::int64_t> own_exit_code(const ProcessSpec& spec);

/// Applies network and disk faults to simulated nodes. Each node holds its fault in memory, counts
/// what the fault affects, and ends it at the deadline or after a lease without renew(). The
/// machine's network and disk are not touched. Only one thread may call it at a time.
class SimulatorHolds final : public Holds {
 public:
  /// `nodes` holds the processes that are simulators, by target id.
  explicit SimulatorHolds(std::map<std::string, ProcessSpec> nodes) : nodes_(std::move(nodes)) {}

  [[nodiscard]] bool has(const std::string& target_id) const { return nodes_.contains(target_id); }
  [[nodiscard]] bool empty() const { return nodes_.empty(); }

  Status check(const HoldOrder& order, Deadline deadline) override;
  Result<HoldReport> hold(const HoldOrder& order, Deadline deadline) override;
  Result<HoldReport> renew(const FaultId& fault, Deadline deadline) override;
  Status release(const Hold& hold, Deadline deadline) override;
  /// Returns the faults that the nodes hold, except those of paused nodes.
  Result<std::vector<Hold>> all(Deadline deadline) override;
  Result<DiskThrottle> look_at_disk(const HoldOrder& order, Deadline deadline) override;
  Result<ClientHits> hits(const Hold& hold, bool ends, Deadline deadline) override;

 private:
  [[nodiscard]] Result<const ProcessSpec*> find(const std::string& target_id) const;

  const std::map<std::string, ProcessSpec> nodes_;
};

}  // namespace faultline::chaos
