#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/impact.hpp"
#include "common/cluster/problems.hpp"

namespace faultline::observe {

/// Names something that a rule has found.
enum class FactCode : std::uint16_t {
#define FACT(code, ...) code,
#include "exporter/observe/facts/facts.def"
#undef FACT
};

inline constexpr std::size_t kNodesNamedMax = 8;  ///< Of more nodes, {nodes} gives the number.

/// Holds what a rule has found. Rules return facts, and never read their words.
struct Fact {
  FactCode code = FactCode::no_part;
  std::vector<NodeId> nodes = {};
  std::int64_t count = 0;  ///< In the obstacle to an answer, these are the ranges at stake.
  std::int64_t total = 0;
  std::vector<Fact> parts = {};             ///< The facts that this one rests on.
  std::string quote = {};                   ///< Text from elsewhere, such as a server's error.
  std::vector<std::string> names = {};      ///< What it is about, if that is no node.
  std::optional<milliseconds> time = {};    ///< In a condition of a yes, the age of the evidence.
  std::optional<ProblemCode> problem = {};  ///< Takes the place of the problem in the code's row.
  std::vector<Fact> steps = {};             ///< They follow the advice in the code's row.
  bool is_lasting = false;                  ///< As in FactKind, whatever the code's row says.
  bool operator==(const Fact&) const = default;
};

/// Says what follows from a kind of fact for an answer.
struct FactKind {
  YesNo state = YesNo::cannot_tell;
  ReasonCode reason = ReasonCode::not_known;
  bool is_lasting = false;                  ///< Waiting does not end it, so no answer waits.
  std::optional<ProblemCode> problem = {};  ///< The problem whose step fixes it.
};
[[nodiscard]] const FactKind& kind_of(FactCode code);

[[nodiscard]] inline std::optional<ProblemCode> problem_of(const Fact& fact) {
  return fact.problem ? fact.problem : kind_of(fact.code).problem;
}
[[nodiscard]] inline bool is_lasting(const Fact& fact) {
  return fact.is_lasting || kind_of(fact.code).is_lasting;
}
/// Returns whether the fact says when to ask again, or what to do.
[[nodiscard]] bool has_advice(const Fact& fact);

/// These return the words for one fact, for several, and for a fact's advice with its steps.
[[nodiscard]] std::string words_of(const Fact& fact);
[[nodiscard]] std::string words_of(const std::vector<Fact>& facts, std::string_view separator);
[[nodiscard]] std::string advice_of(const Fact& fact);

/// Adds the fact's words to a text for display.
void add_words(std::string& text, std::string_view separator, const Fact& fact);

}  // namespace faultline::observe
