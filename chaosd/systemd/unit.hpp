#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "chaosd/systemd/unit_state.hpp"
#include "common/poll/wakeup.hpp"

namespace faultline::chaos::systemd {

/// One unit on its machine, and the last that was seen of it. Any thread may use it.
class Unit {
 public:
  Unit(UnitAddress its_address, std::shared_ptr<Shell> shell)
      : address(std::move(its_address)), shell_(std::move(shell)) {}

  /// Runs a verb of machine.sh, and returns the state after it, also if the verb has failed.
  /// Fails as Shell::call() does.
  [[nodiscard]] Result<UnitState> run(std::vector<std::string> words, Deadline deadline);
  /// The same, but a failure of the verb is an `upstream` error.
  [[nodiscard]] Result<UnitState> order(std::vector<std::string> words, Deadline deadline);
  [[nodiscard]] Result<UnitState> look(Deadline deadline) { return run({"true"}, deadline); }
  /// Asks for the machine's version, size, addresses and controllers, and keeps the reply.
  [[nodiscard]] Result<Reply> describe(Deadline deadline);

  [[nodiscard]] std::optional<UnitState> last_state() const;
  [[nodiscard]] Result<UnitState> last_or_look(Deadline deadline);
  /// Returns the last reply to describe(), and asks only if there is none.
  [[nodiscard]] Result<Reply> machine(Deadline deadline);
  void forget_failure() { shell_->forget_failure(); }

  const UnitAddress address;
  poll::Wakeup changed;  ///< Rung when a reply shows another state or another run.

 private:
  const std::shared_ptr<Shell> shell_;
  mutable std::mutex mutex_;
  std::optional<UnitState> state_;
  Reply machine_;
};

/// Returns a Unit for each address. Those of one machine share its connection.
[[nodiscard]] std::vector<std::shared_ptr<Unit>> make_units(
    const std::vector<UnitAddress>& addresses);

}  // namespace faultline::chaos::systemd
