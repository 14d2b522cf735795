#pragma once

#include <optional>
#include <span>

#include "exporter/observe/evidence/records.hpp"

namespace faultline::observe {

/// Holds all that the state of the cluster follows from. The references outlive it.
struct Findings {
  const Nodes& nodes;
  const QuorumView& quorum;
  const Opinions& opinions;
  const Evidence& evidence;
  std::optional<Fact> silent_tables = {};  ///< Says which tables do not respond to their checks.
  std::span<const Problem> closed_ports = {};
  const sources::ProbePart* probe = nullptr;
};

/// Stage 5: returns the state of the cluster, which is the result of the rule unless other evidence
/// makes it worse. `since` is kept from `previous`, which may be null, while the state lasts. Pure.
[[nodiscard]] Verdict decide_verdict(const Findings& findings, const Verdict* previous,
                                     MachineOffset machine, ObserverTime now);

}  // namespace faultline::observe
