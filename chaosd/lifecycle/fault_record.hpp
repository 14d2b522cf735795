#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/faults/fault.hpp"
#include "chaosd/runtime/chaos_clock.hpp"
#include "common/api/plan.hpp"
#include "common/cluster/fault.hpp"

namespace faultline::chaos {

/// The plan under which a fault was injected, as it is kept with the fault.
struct PlanNote : api::KeptForecast {
  using Extends = api::KeptForecast;
  std::string hash;
  std::string verdict;    ///< "allow", "needs_acceptance".
  bool accepted = false;  ///< Its risks were accepted by the hash.
  FAULTLINE_FIELDS(hash, verdict, accepted);

  /// Ranges without quorum that the forecast expects, with those that had none before.
  [[nodiscard]] std::int64_t quorum_lost_in_all() const {
    return quorum_lost.value_or(0) + quorum_lost_already.value_or(0);
  }
};

/// What the exporter reported of the cluster while a fault was in effect, whatever caused it.
/// An empty optional was never reported; it is not zero.
struct Outcome {
  std::optional<std::int64_t> ranges_unavailable;  ///< The highest value seen.
  std::optional<std::int64_t> under_replicated;    ///< The highest value seen.
  std::optional<std::int64_t> can_lose_nodes;      ///< The lowest value seen.
  std::vector<VerdictState> verdicts;              ///< Each once, in the order of first sight.
  milliseconds watched{0};                         ///< For how long the exporter reported.
  std::string blind;                               ///< Why the last report is missing, if it is.
  std::vector<FaultId> together_with;              ///< Faults that were open at the same time.
  bool complete = false;                           ///< Looked at after its end: nothing is added.
  std::string grade = {};                          ///< The report's word for the forecast.
  FAULTLINE_FIELDS(ranges_unavailable, under_replicated, can_lose_nodes, verdicts, watched, blind,
                   together_with, complete, grade);
  bool operator==(const Outcome&) const = default;
};

/// A fault with everything that undoing it needs after a crash; one line of the journal.
struct FaultRecord {
  FaultView view;
  std::string target_id;         ///< Acted on by id, never by name.
  std::string instance;          ///< The run of the target that was found.
  std::string touched_instance;  ///< The run that is known to be down or paused by us.
  std::chrono::seconds grace{0};
  BootInstant deadline;
  std::optional<PlanNote> plan = {};  ///< Empty: it was injected without one.
  FaultParams params;
  std::optional<Outcome> outcome = {};  ///< Empty: the cluster has not been looked at yet.
  std::string saved;  ///< What undoing must know of the state before; see Fault::save.
  /// Of a pause whose target chaosd has woken: until when its exit counts as the pause's doing.
  std::optional<WallTime> watched_until = {};
  // Earlier versions lack the last three.
  FAULTLINE_FIELDS(target_id, instance, touched_instance, grace, kOnlyIfSet, params, saved,
                   watched_until);
};

/// By CLOCK_BOOTTIME within the boot in which the fault was requested, so that a step of the wall
/// clock changes nothing; else by the wall clock.
[[nodiscard]] bool deadline_passed(const FaultRecord& record, const Now& now);
/// Negative when the deadline has passed.
[[nodiscard]] milliseconds time_left(const FaultRecord& record, const Now& now);

/// The order to apply or undo it now.
[[nodiscard]] FaultOrder order_of(const FaultRecord& record, const Now& now);

/// What is left beside the target, so that the fault is found if the journal is lost.
[[nodiscard]] Mark mark_of(const FaultRecord& record);

/// Whether both may be open at the same time; else `conflict`, which names `first` if it has an
/// id. Faults on different targets never conflict.
[[nodiscard]] Status overlap(const FaultRecord& first, const FaultRecord& second);

/// Whether a change of that target may affect the fault: its own target, or one that it names.
[[nodiscard]] bool concerns(const FaultRecord& record, const std::string& target_id);

/// "stop of n2 is active", for people.
[[nodiscard]] std::string describe(const FaultView& fault);

}  // namespace faultline::chaos
