#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/restart/restart_tracker.hpp"
#include "common/cluster/impact.hpp"

namespace faultline::cli {

/// Says why a rolling restart cannot go on yet, and the run's result if that does not change.
struct Obstacle {
  enum class Lasts {
    perhaps,     ///< The obstacle may pass, so the run waits for up to --wait.
    for_a_time,  ///< The obstacle ends at a known time, and does not use up --wait.
    for_good,
  };
  std::string reason;
  RestartResult result = RestartResult::cannot_tell;
  Lasts lasts = Lasts::perhaps;
  std::string advice = {};  ///< The next step, if the run ends here.
  bool is_yes = false;      ///< The answer is yes, but has not held for --stable yet.
};

/// Turns an error into an obstacle. `forbidden` and `unsupported` are permanent, and others may
/// pass.
[[nodiscard]] Obstacle obstacle_from(const Error& error);

/// Returns why the restarted nodes are not done yet, or nothing if all are. The function is pure.
[[nodiscard]] std::optional<Obstacle> obstacle_to_return(const RestartTracker& tracker,
                                                         const CatchUp& catch_up, SteadyTime now);

/// Turns an answer that is no yes into an obstacle, which keeps the answer's advice.
[[nodiscard]] Obstacle obstacle_from(const Impact& refusal);

/// Returns why none of the remaining nodes can be asked about. `others` has the reservations of
/// others, and `held` the nodes that the resumed run has left reserved. The function is pure.
[[nodiscard]] Obstacle obstacle_to_asking(const RestartTracker& tracker,
                                          const std::vector<Reservation>& others,
                                          const std::vector<NodeId>& held, SteadyTime now);

/// Returns the message for a run that must stop while commands are still running.
[[nodiscard]] std::string while_commands_run(const Obstacle& obstacle,
                                             const RestartTracker& tracker);

/// Returns the message for a run whose reserved nodes are not safe to stop any more.
[[nodiscard]] std::string approval_has_lapsed(const std::string& why,
                                              const RestartTracker& tracker);

/// Returns a text on what the run leaves behind and what to do about it, or "" if nothing is left.
[[nodiscard]] std::string what_is_left(const RestartTracker& tracker,
                                       const std::vector<std::string>& reservations);

/// Returns the nodes of `some`, in their order, that are also in `others`.
[[nodiscard]] std::vector<NodeId> nodes_in_both(std::vector<NodeId> some,
                                                const std::vector<NodeId>& others);
/// Joins two sentences with a full stop. `note` may be empty.
[[nodiscard]] std::string with_note(const std::string& reason, const std::string& note);

/// Returns a warning, without a full stop, if a major upgrade may finalize itself, or else "". The
/// text depends only on the release that the cluster leaves, so it stays the same during a run.
/// `expected_version` is empty, or like "25.4", "v25.4.1" or "v26". The function is pure.
[[nodiscard]] std::string finalization_warning(const ClusterSnapshot& state,
                                               std::string_view expected_version);

}  // namespace faultline::cli
