#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "common/cluster/explanations.hpp"
#include "common/cluster/judgement.hpp"
#include "common/cluster/problems.hpp"

namespace faultline {

/// Declares one condition of a node or of the cluster. The headline, the next action and every
/// approval read it from here, and decide nothing about the condition themselves.
///
/// In its words, {nodes} and {ids} stand for the problem's nodes, {detail} for its detail,
/// {is|are} for the singular or the plural, and {ask} for the question before a decommissioning.
struct ProblemKind {
  /// Says what the condition can explain. A kind has any number of these.
  enum Trait : std::uint8_t {
    failure = 1U,  ///< Something has failed, so it is not just work in progress.
    outage = 2U,   ///< It can be the cause of an outage.
    absence = 4U,  ///< It is the reason why its nodes do not serve.
    loss = 8U,     ///< Its nodes may never return, so their replicas need a place.
    aside = 16U,   ///< It is no reason why the cluster is degraded.
    passes = 32U,  ///< It ends by itself, so a refusal that waits for that needs no step.
  };
  /// Says what the condition means for the approval of a stop.
  enum class Stop : std::uint8_t {
    by_count,    ///< The count of the voters decides.
    unreliable,  ///< No approval relies on its nodes.
    forbidden,   ///< No node is safe to stop.
  };
  /// Says whether other nodes can be decommissioned meanwhile. That needs what a stop needs, too.
  enum class Removal : std::uint8_t { by_count, forbidden };

  /// Says what to do. No step is one that cannot be undone: it names the question to ask instead.
  struct Step {
    /// The lower number comes first. Failures are below 50, and waits begin at 90.
    int urgency = 0;
    ActionCode action = ActionCode::wait;
    std::string_view title;
    std::string_view text;
  };
  /// Says how a gauge of the node shows the condition. The gauges are those of `kWantedGauges`.
  struct Sign {
    enum class Test : std::uint8_t { reaches, exceeds_percent, grows };
    std::string_view gauge = {};  ///< Empty if a detector in exporter/observe finds the condition.
    Test test = Test::reaches;
    std::int64_t limit = 0;
    std::string_view percent_of = {};
  };

  ProblemCode code;
  unsigned traits = 0;
  Stop stop = Stop::by_count;
  Removal removal = Removal::by_count;
  std::string_view sentence;  ///< The fact, as a refusal gives it. Only those that refuse need one.
  Step step;
  std::optional<Symptom> symptom = {};  ///< Set if injected faults can cause it as this symptom.
  Sign sign = {};
  std::string_view headline = {};  ///< Set if it has a headline of its own.
  Step restart = {};               ///< The step of a problem that has a `Proof`.

  [[nodiscard]] constexpr bool is(Trait trait) const { return (traits & trait) != 0; }
};

[[nodiscard]] std::span<const ProblemKind> problem_kinds();
[[nodiscard]] const ProblemKind& kind_of(ProblemCode code);

/// Returns the words of the problem's step, which is the harmless one unless it has a proof.
[[nodiscard]] const ProblemKind::Step& step_of(const Problem& problem);

/// Returns the problems by urgency. What a node had before it went down comes before all others,
/// and what an injected fault may explain after them. Pure.
[[nodiscard]] std::vector<Problem> in_order(std::vector<Problem> problems);

}  // namespace faultline
