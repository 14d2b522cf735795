#include "cli/commands/consent.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "cli/view/plan_text.hpp"
#include "common/base/text.hpp"

namespace faultline::cli {

bool needs_consent(const api::Plan& plan) {
  const auto does_harm = [](const auto& risk) {
    return risk.kind == api::Risk::quorum_loss || risk.kind == api::Risk::other_containers ||
           risk.kind == api::Risk::machine;
  };
  return (plan.guard.verdict != api::GuardVerdict::allow && !is_refused(plan)) ||
         std::ranges::any_of(plan.risks, does_harm);
}

bool is_accepted(const api::Plan& plan, const std::vector<std::string>& accepted) {
  return plan.guard.verdict.known() && std::ranges::all_of(plan.risks, [&](const auto& risk) {
           return !risk.needs_acceptance || std::ranges::count(accepted, risk.kind.spelling) > 0;
         });
}

Status consent(const std::vector<api::Plan>& plans, Paint paint, const Interrupt& interrupt,
               const std::string& otherwise) {
  std::string dangers;
  std::string text;
  for (const auto& plan : plans) {
    const auto more = dangers_text(plan);
    if (dangers.find(more) == std::string::npos) add_item(dangers, "; ", more);
    text += plan_text(plan, needs_consent(plan), paint);
  }
  if (dangers.empty()) dangers = "chaosd does not say that it is allowed";
  const Error refused{ErrorCode::conflict, "nothing was injected: " + dangers};
  if (!can_ask()) return Error{refused.code, refused.message + "; " + otherwise};
  if (is_agreed(text + "Inject it anyway?", interrupt)) return kDone;
  return refused;
}

std::string unknown_result_text(const std::string& what, const Error& cause,
                                const Interrupt& interrupt) {
  // The advice after the semicolon is for a chaosd that was never reached.
  const auto why =
      interrupt.seen() ? "interrupted" : cause.message.substr(0, cause.message.find(';'));
  return why + "; it is unknown whether " + what +
         " has begun, but it will not begin later; see `faultline status`";
}

bool can_ask() { return isatty(STDIN_FILENO) != 0 && isatty(STDERR_FILENO) != 0; }

bool is_agreed(const std::string& question, const Interrupt& interrupt) {
  std::fprintf(stderr, "%s [y/N] ", question.c_str());
  // A terminal gives one line at a time; the rest of it must not answer the next question.
  std::array<char, 256> line{};
  if (!interrupt.wait_for_input() || read(STDIN_FILENO, line.data(), line.size()) <= 0) {
    return false;
  }
  return line[0] == 'y' || line[0] == 'Y';
}

}  // namespace faultline::cli
