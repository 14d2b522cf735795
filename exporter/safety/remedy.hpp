#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "exporter/safety/evidence.hpp"

namespace faultline::questions {

// Says what turns a no into a yes. The advice waits only for what can happen, and only for nodes
// that the ranges need. Its one step is from the next action. All functions are pure.

inline constexpr auto kOneByOne = "Stop them one after another, and ask before each one";

/// Says what to do or to wait for.
struct Remedy {
  std::string advice;
  bool waiting_is_useless = false;
};
void advise(Advice& answer, Remedy remedy);

/// Returns the remedy for a fault that would cost a quorum. `basis` must have range descriptors.
[[nodiscard]] Remedy remedy_for(const ImpactBasis& basis, const ImpactQuestion& question,
                                const NodesByEvidence& nodes);

/// Returns a remedy if the question's nodes could not stop together even in a healthy cluster.
[[nodiscard]] std::optional<Remedy> remedy_for_batch(const ImpactBasis& basis,
                                                     const ImpactQuestion& question);

/// Says to wait for those of the `needed` nodes that are gone. If none is, it returns `otherwise`.
[[nodiscard]] std::string when_back(const NodesByEvidence& nodes, const std::set<NodeId>& needed,
                                    const char* otherwise);

/// Returns the advice for an answer that one observation of these sorted nodes prevents.
[[nodiscard]] std::string advice_on_records(const observe::ImpactBasis& basis,
                                            const std::vector<NodeId>& nodes,
                                            observe::Observation observe::NodeRecord::*observation);

/// Returns `advice`, followed by the first step that the next action has for the `needed` nodes, or
/// for any if none is given. A refusal to stop the `asked` nodes never says to restart one of them.
[[nodiscard]] std::string with_step(std::string advice, const observe::ImpactBasis& basis,
                                    const std::vector<NodeId>& asked,
                                    const std::set<NodeId>& needed = {});

}  // namespace faultline::questions
