#pragma once

#include <map>
#include <string>
#include <vector>

#include "tests/oracle/findings.hpp"
#include "tests/oracle/restart_history.hpp"
#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

/// Stops and starts nodes as the restart commands dictate, even after the run that issued them has
/// ended. It checks that each node is reserved until it stops, and that the stop costs no quorum.
class Machines {
 public:
  /// All arguments must outlive this object.
  Machines(Stage& stage, Dice& dice, Findings& findings)
      : stage_(stage), dice_(dice), findings_(findings) {}

  /// Starts a command with this habit on `host`, schedules its stops and starts, and returns them.
  CommandScript run(Habit habit, int host, const std::string& user);
  /// Carries out the stops and starts that are due. Call it once in each step.
  void act();
  /// Returns whether a stop or a start that this user has caused is still to come.
  [[nodiscard]] bool is_busy_for(const std::string& user) const;

  void note(const std::string& line) { log_ += "  " + time_text(stage_.now()) + " " + line + "\n"; }
  [[nodiscard]] const std::string& log() const { return log_; }

 private:
  enum class Deed { stop, stop_unasked, start };
  struct Effect {
    Deed deed;
    int host;
    std::string user;
    milliseconds ordered_at;
  };

  void check_reserved(const Effect& effect);
  void stop(const Effect& effect);

  Stage& stage_;
  Dice& dice_;
  Findings& findings_;
  std::multimap<milliseconds, Effect> effects_;
  milliseconds unasked_at_ = milliseconds::min();
  std::string log_;
};

}  // namespace faultline::oracle
