#include "cli/view/plan_text.hpp"

#include "cli/view/words.hpp"
#include "common/base/text.hpp"
#include "common/report/sentences.hpp"

namespace faultline::cli {

namespace {

void append_part(std::string& text, const char* joint, const std::string& part) {
  text += (text.empty() ? "" : joint) + part;
}

}  // namespace

std::string plan_text(const api::Plan& plan, bool asks_first, Paint paint) {
  std::string text;
  for (const auto& one : plan.targets) {
    text += one.kind.spelling + " " + target_name(one.node_id, one.target) + ", which is " +
            one.state.spelling + "\n";
  }
  if (plan.forecast && !plan.forecast->sentence.empty()) {
    text += "  " + plan.forecast->sentence + "\n";
  }
  for (const auto& risk : plan.risks) {
    text += "  " + paint(risk.needs_acceptance ? Tone::bad : Tone::plain, risk.sentence) + "\n";
  }
  for (const auto& caveat : plan.caveats) text += "  " + caveat_text(caveat) + "\n";
  const auto& verdict = plan.guard.verdict;
  if (verdict == api::GuardVerdict::refuse) {
    return text + "chaosd refuses this: " + refusal_text(plan) + "\n";
  }
  if (!verdict.known()) {
    text +=
        "chaosd's decision is \"" + verdict.spelling + "\", which this release does not know.\n";
  }
  if (asks_first) {
    if (plan.answer == YesNo::cannot_tell) text += "Cannot tell whether this is safe. ";
    return text + "This needs your confirmation before it is injected.\n";
  }
  if (plan.answer != YesNo::yes) return text + caution_text(plan) + "\n";
  return text + "This can be injected without confirmation.\n";
}

std::string step_title(const api::ExpandedStep& step, std::size_t number) {
  std::string parts;
  for (const auto& fault : step.faults) {
    append_part(parts, " and ", fault.kind.spelling + " for " + duration_text(fault.duration));
    if (fault.after) parts += " after " + duration_text(*fault.after);
  }
  if (step.revert_when == "rebuilt") parts += ", or until re-replication finishes";
  if (step.revert_when == "alerts_decided") parts += ", or until the alerts have been evaluated";
  if (step.wait.count() > 0) append_part(parts, ", then ", "wait " + duration_text(step.wait));
  if (step.until) append_part(parts, ", then ", "wait until " + *step.until);
  if (step.until && step.timeout) parts += ", at most " + duration_text(*step.timeout);
  const auto turn = step.turn.empty() ? "" : " (" + step.turn + ")";
  return "Step " + std::to_string(number) + turn + ": " + parts;
}

std::string caveat_text(const std::string& caveat) { return "Note: " + caveat + "."; }

std::string caution_text(const api::Plan& plan) {
  const std::string answer =
      plan.answer == YesNo::no ? "This is not safe" : "Cannot tell whether this is safe";
  return answer + ", and chaosd does not ask: its guard is " + plan.guard.mode.spelling +
         ". Start chaosd with --exporter.address and --guard=enforce, as `faultline up "
         "--containers` does.";
}

std::string dangers_text(const api::Plan& plan) {
  std::string dangers;
  for (const auto& risk : plan.risks) {
    if (risk.needs_acceptance) append_part(dangers, "; ", risk.sentence);
  }
  return dangers;
}

std::string refusal_text(const api::Plan& plan) {
  std::string reasons;
  for (const auto& reason : plan.guard.reasons) append_part(reasons, "; ", reason);
  return reasons.empty() ? "it gives no reason" : reasons;
}

std::string fault_sentence(const api::Fault& fault, WallTime now) {
  std::string text = fault.simulated == true ? "simulated " : "";
  text += fault.kind.spelling + " of " + target_name(fault.node_id, fault.target) + " is " +
          fault.state.spelling;
  if (fault.state == FaultState::active && fault.expires_at != WallTime{}) {
    text += " until " + clock_text(fault.expires_at) + ", for " +
            duration_text(fault.expires_at - now) + " more";
  }
  if (fault.hits) text += ", and has " + report::describe(*fault.hits);
  if (!fault.degraded.empty()) text += " (degraded: " + fault.degraded + ")";
  if (!fault.reason.empty()) text += ": " + fault.reason;
  return text.contains(fault.unconfirmed) ? text : text + "; " + fault.unconfirmed;
}

}  // namespace faultline::cli
