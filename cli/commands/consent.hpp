#pragma once

#include <string>
#include <vector>

#include "cli/client/interrupt.hpp"
#include "cli/view/table.hpp"
#include "common/api/plan.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

[[nodiscard]] inline bool is_refused(const api::Plan& plan) {
  return plan.guard.verdict == api::GuardVerdict::refuse;
}
/// Whether the user must agree first: chaosd's guard neither allows nor refuses it. Before ranges
/// lose their quorum, the command line asks even if the guard only warns.
[[nodiscard]] bool needs_consent(const api::Plan& plan);
/// Whether `accepted`, a scenario's kinds of risk, has every risk that needs acceptance.
[[nodiscard]] bool is_accepted(const api::Plan& plan, const std::vector<std::string>& accepted);

/// Shows the plans and asks, where there is a terminal. Fails with
/// `conflict` after another answer than yes or Ctrl-C, and without a terminal with `otherwise`:
/// what to do then.
[[nodiscard]] Status consent(const std::vector<api::Plan>& plans, Paint paint,
                             const Interrupt& interrupt, const std::string& otherwise);

/// Says that an order of `what`, such as "the fault", got no reply, and what follows from that.
[[nodiscard]] std::string unknown_result_text(const std::string& what, const Error& cause,
                                              const Interrupt& interrupt);

/// Whether there is a terminal.
[[nodiscard]] bool can_ask();
/// Asks on it. Anything but yes is no, also Ctrl-C.
[[nodiscard]] bool is_agreed(const std::string& question, const Interrupt& interrupt);

}  // namespace faultline::cli
