#pragma once

#include <condition_variable>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "cli/restart/rolling_restart.hpp"
#include "tests/oracle/restart_client.hpp"
#include "tests/oracle/restart_machines.hpp"

namespace faultline::oracle {

/// Simulates a person who runs the real loop of `faultline rolling-restart`. That loop blocks, so
/// it has its own thread, which runs only during `act`. No two threads run at the same time, so a
/// seed always gives the same history.
class RestartOperator final : private cli::RestartHost {
 public:
  /// Holds what the operator works with. All of it must outlive the operator.
  struct Surroundings {
    const RestartHistory& history;
    Stage& stage;
    Machines& machines;
    Dice& dice;
    Findings& findings;
  };

  RestartOperator(const Surroundings& around, bool is_colleague);
  ~RestartOperator() override;

  /// Lets the operator's thread run until it waits again. Call it after the exporter's step.
  void act();
  [[nodiscard]] bool is_done() const { return is_done_; }

 private:
  void work();
  void restart_until_done();
  /// Runs the rolling restart once. Returns nothing if the run was killed.
  std::optional<RestartSummary> run_once(cli::RestartOptions& options);
  void check_end(const RestartSummary& summary, const std::string& user);
  void reserve_and_restart();
  void release_when_done();
  void await_step();
  void hand_over(bool to_operator);

  [[nodiscard]] SteadyTime now() const override { return around_.stage.clock().steady(); }
  void pause(milliseconds duration) override;
  [[nodiscard]] int interrupts() const override;
  void say(const std::string& line) override { around_.machines.note(name_ + ": " + line); }
  std::unique_ptr<cli::RestartProcess> start(const std::vector<std::string>& command) override;

  const Surroundings around_;
  const bool is_colleague_;
  const std::string name_ = is_colleague_ ? "colleague" : "operator";
  ExporterLine exporter_;
  Interruption interruption_ = Interruption::none;  ///< What interrupts the current run.
  std::size_t commands_ = 0;
  milliseconds commands_end_{0};
  bool is_done_ = false;
  bool must_leave_ = false;

  std::mutex mutex_;  // Guards has_turn_.
  std::condition_variable turn_changed_;
  bool has_turn_ = false;
  std::jthread thread_;
};

}  // namespace faultline::oracle
