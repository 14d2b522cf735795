#include "cli/client/evidence_wait.hpp"

#include <algorithm>
#include <chrono>

#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/cluster/timings.hpp"

namespace faultline::cli {

namespace {

/// Behind a load balancer, a node counts its gauges, writes them into its status, and we read that.
/// The nodes' liveness records are awaited before.
constexpr milliseconds kEvidenceArrivesWithin = timings::kRecordExpiredAfter +
                                                timings::kGaugesCountedEvery +
                                                timings::kStatusWrittenEvery + milliseconds{5'000};
/// Where the Raft metrics cannot tell, a node that has returned is relied on a minute later.
constexpr milliseconds kCatchUpIsDecidedWithin = kEvidenceArrivesWithin + std::chrono::minutes{1};

milliseconds evidence_due_after(const EvidenceWait::Pending& pending) {
  return pending.awaits_raft_metrics ? kCatchUpIsDecidedWithin : kEvidenceArrivesWithin;
}

bool any_condition_fails(const std::vector<SafetyCondition>& conditions) {
  return std::ranges::count(conditions, YesNo::no, &SafetyCondition::state) > 0;
}

/// Returns the condition that gives the answer its reason, or null if none prevents a yes.
const SafetyCondition* obstacle_among(const std::vector<SafetyCondition>& conditions) {
  const auto found = std::ranges::find_if(conditions, [](const SafetyCondition& one) {
    return one.state == YesNo::cannot_tell || one.state == YesNo::no;
  });
  return found == conditions.end() ? nullptr : &*found;
}

bool is_about_our_reads(const SafetyCondition& condition) {
  return condition.name == "placement_known" || condition.name == "readings_current";
}

std::string evidence_for(const SafetyCondition& condition) {
  if (is_about_our_reads(condition)) return "the range descriptors and the liveness records";
  if (condition.name == "voters_live") return "the nodes to renew their liveness records";
  if (condition.name == "voters_caught_up")
    return "newer Raft metrics, which show whether every node has caught up";
  return "newer metrics, which show whether " + condition.claim;
}

}  // namespace

milliseconds EvidenceWait::limit(const Pending& pending, milliseconds usual) const {
  if (!may_extend_ || any_condition_fails(pending.conditions)) return usual;
  return std::max(usual, evidence_due_after(pending));
}

std::string EvidenceWait::news(const Pending& pending) {
  const auto* obstacle = obstacle_among(pending.conditions);
  if (obstacle == nullptr || pending.waited < kSilentWait) return "";
  const auto what = printable(evidence_for(*obstacle));
  return said_.insert(what).second ? waiting_line(pending.waited, what) : "";
}

std::optional<std::string> EvidenceWait::advice(const Pending& pending) {
  if (any_condition_fails(pending.conditions)) return std::nullopt;
  const auto* obstacle = obstacle_among(pending.conditions);
  const bool was_cut_short = pending.waited < evidence_due_after(pending);
  if (!was_cut_short && obstacle != nullptr && !is_about_our_reads(*obstacle)) return std::nullopt;
  return "Ask again with a longer --timeout, or run `faultline doctor`";
}

std::string waiting_line(milliseconds waited, const std::string& what) {
  return "[" + duration_text(std::chrono::floor<std::chrono::seconds>(waited)) + "] Waiting for " +
         what + ".";
}

}  // namespace faultline::cli
