#pragma once

#include <chrono>
#include <deque>
#include <optional>
#include <string>

#include "judge/incident.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

inline constexpr std::chrono::seconds kBefore{30};  ///< Covered before the first fault.
/// After the last fault has ended; what has not healed by then stays so in the report.
inline constexpr std::chrono::minutes kLimit{10};

/// What is known to be wrong; empty: nothing is.
[[nodiscard]] std::string trouble_of(const Sample& sample, bool clients_below);

/// What is missing, or not known, for the cluster to be healed in this sample; empty: it is.
[[nodiscard]] std::string why_not_healed(const Sample& sample, const ClusterSnapshot& snapshot);

/// What a report covers, and when everything had healed.
struct Window {
  WallTime from = {};
  WallTime to = {};
  report::State state = report::State::running;
  std::string reason = {};  ///< Why it is not complete.
  std::optional<WallTime> well_since = {};
  /// Since when nothing has been wrong, even if a fault was open or a run went on.
  std::optional<WallTime> fine_since = {};
  std::optional<WallTime> wrong_at = {};  ///< When something was last seen to be wrong.
  /// The last samples in which all was well but for a fault: its end is heard a moment later.
  std::deque<WallTime> well_but_open = {};

  [[nodiscard]] bool is_open() const { return state == report::State::running; }
  /// Ends it if `sample` lies beyond: too long after the last fault, or after all was well.
  void check_end(const Sample& sample, const Incident& incident);
  void add(const Sample& sample, const Incident& incident, bool clients_below, bool after_gap);
  /// Before it has been well for long enough; `why` if it is not well.
  void end(WallTime at, const std::string& why);
};

}  // namespace faultline::judge
