#include "cli/view/fault_text.hpp"

#include "cli/view/words.hpp"

namespace faultline::cli {

std::string fault_sentence(const api::Fault& fault, WallTime now) {
  std::string text = fault.simulated == true ? "simulated " : "";
  text += fault.kind.spelling + " of " + target_name(fault.node_id, fault.target) + " is " +
          fault.state.spelling;
  if (fault.state == FaultState::active && fault.expires_at != WallTime{}) {
    text += " until " + clock_text(fault.expires_at) + ", for " +
            duration_text(fault.expires_at - now) + " more";
  }
  if (!fault.degraded.empty()) text += " (degraded: " + fault.degraded + ")";
  return text + (fault.reason.empty() ? "" : ": " + fault.reason);
}

}  // namespace faultline::cli
