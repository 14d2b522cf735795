#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/restart/node_state.hpp"
#include "tests/oracle/dice.hpp"
#include "tests/oracle/history.hpp"

namespace faultline::oracle {

/// Names how a user's restart command behaves. With the right flags, a run survives the first five.
FAULTLINE_ENUM(Habit, behaves, acts_late, acts_twice, reboots, upgrades_and_reboots, fails,
               fails_yet_acts, acts_very_late, acts_again_after_its_end, hangs, hits_another_node,
               leaves_it_drained);

/// Says how long a restart command runs, how it ends, and when it stops its node. Times count from
/// the command's start.
struct CommandScript {
  struct Stop {
    milliseconds at{0};
    milliseconds down{0};
  };
  milliseconds runs{0};
  cli::CommandEnd end = cli::CommandEnd::succeeded;
  std::vector<Stop> stops = {};
};

inline constexpr milliseconds kCommandTimeout{90'000};

FAULTLINE_ENUM(Interruption, none, ctrl_c, ctrl_c_twice, kill_9);
FAULTLINE_ENUM(Colleague, nobody, reserves_and_restarts, runs_too);

/// Describes how an operator runs `faultline rolling-restart`, and resumes it until it is done.
struct RestartHistory {
  History cluster;  ///< Includes the mishaps of the exporter.
  std::vector<NodeId> chosen;
  std::size_t max_parallel = 1;
  bool reboots = false;
  std::vector<Habit> habits;  ///< One for each command, in order. Later commands behave well.
  bool loses_replies = false;
  Interruption interruption = Interruption::none;
  milliseconds interrupted_at{0};
  Colleague colleague = Colleague::nobody;
  milliseconds colleague_comes_at{0};

  /// Returns whether nothing in this history gives the first run a reason to stop.
  [[nodiscard]] bool is_calm() const;
};

[[nodiscard]] RestartHistory make_restart_history(std::uint64_t seed);
[[nodiscard]] CommandScript draw_script(Habit habit, Dice& dice);
[[nodiscard]] std::string describe(const RestartHistory& history);

}  // namespace faultline::oracle
