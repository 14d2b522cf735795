#include "chaosd/experiments/conditions.hpp"

namespace faultline::chaos {

namespace {

/// 0: not on the scale.
int badness(VerdictState verdict) {
  switch (verdict) {
    case VerdictState::degraded: return 1;
    case VerdictState::unavailable: return 2;
    case VerdictState::unreachable: return 3;
    case VerdictState::available:
    case VerdictState::settling:
    case VerdictState::unknown: return 0;
  }
  FAULTLINE_ENSURE(false, "every verdict has its place");
}

Finding evaluate(const VerdictCondition& condition, const ClusterState& state) {
  if (state.verdict == VerdictState::unknown) {
    return {YesNo::cannot_tell, "the exporter does not know the cluster state: " + state.sentence};
  }
  const bool met = badness(state.verdict) >= badness(condition.verdict);
  return {met ? YesNo::yes : YesNo::no, "the cluster state is " +
                                            std::string{to_string(state.verdict)} + " (" +
                                            state.sentence + ")"};
}

Finding evaluate(const RangesCondition& condition, const ClusterState& state) {
  if (!state.ranges_unavailable) {
    return {YesNo::cannot_tell, "the exporter does not know how many ranges are unavailable"};
  }
  const auto ranges = *state.ranges_unavailable;
  return {ranges >= condition.least ? YesNo::yes : YesNo::no,
          std::to_string(ranges) + (ranges == 1 ? " range is" : " ranges are") + " unavailable"};
}

Finding evaluate(const QueryCondition& condition, const Result<QueryAnswer>& answer) {
  if (!answer) return {YesNo::cannot_tell, answer.error().message};
  return {
      answer->series == 0 ? YesNo::no : YesNo::yes,
      "Prometheus returns " + std::to_string(answer->series) + " series for " + condition.query};
}

std::string numbered(std::size_t index) { return "abort condition " + std::to_string(index + 1); }

}  // namespace

std::string why_not_steady(const SteadyState& wanted, const Result<ClusterState>& state) {
  if (!state) return "the steady state cannot be checked: " + state.error().message;
  const auto why = faultline::why_not_steady(
      wanted,
      {state->nodes_up, state->can_lose_nodes, state->ranges_unavailable, state->under_replicated});
  return why.empty() || state->sentence.empty() ? why : why + " (" + state->sentence + ")";
}

std::string why_not_healed(const Result<ClusterState>& state) {
  if (!state) return state.error().message;
  if (state->healed == true) return "";
  return state->not_healed.empty() ? "the exporter does not say" : state->not_healed;
}

Finding evaluate(const AbortCondition& condition, const Result<ClusterState>& state,
                 const Result<QueryAnswer>& query) {
  if (const auto* const promql = std::get_if<QueryCondition>(&condition.of)) {
    return evaluate(*promql, query);
  }
  if (!state) return {YesNo::cannot_tell, state.error().message};
  const auto* const verdict = std::get_if<VerdictCondition>(&condition.of);
  return verdict != nullptr ? evaluate(*verdict, *state)
                            : evaluate(std::get<RangesCondition>(condition.of), *state);
}

std::string AbortWatch::judge(const std::vector<Finding>& findings, SteadyTime now) {
  FAULTLINE_ENSURE(findings.size() == conditions_.size(), "there is a finding for each condition");
  std::string why;
  for (std::size_t i = 0; i < findings.size(); ++i) {
    const Finding& finding = findings[i];
    Seen& seen = seen_[i];
    // An unknown finding does not interrupt `hold`.
    seen.unknown = finding.truth == YesNo::cannot_tell ? seen.unknown + 1 : 0;
    if (finding.truth == YesNo::no) seen.since.reset();
    if (finding.truth == YesNo::yes && !seen.since) seen.since = now;
    if (!why.empty()) continue;
    if (finding.truth == YesNo::yes && now - *seen.since >= conditions_[i].hold) {
      why = numbered(i) + " is met: " + finding.sentence;
    } else if (seen.unknown >= kBlindLooks) {
      why = numbered(i) + " cannot be evaluated: " + finding.sentence;
    }
  }
  return why;
}

std::string AbortWatch::why_not_begin(const std::vector<Finding>& findings) {
  for (std::size_t i = 0; i < findings.size(); ++i) {
    if (findings[i].truth == YesNo::no) continue;
    const bool met = findings[i].truth == YesNo::yes;
    return numbered(i) + (met ? " is already met: " : " cannot be evaluated: ") +
           findings[i].sentence;
  }
  return "";
}

}  // namespace faultline::chaos
