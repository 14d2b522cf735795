#include "cli/commands/reverting.hpp"

#include "cli/view/fault_text.hpp"

namespace faultline::cli {

int await_reverted(Session& session, const Interrupt& interrupt, const ReceivedFaults& faults) {
  constexpr std::chrono::seconds kPatience{60};  // A drain cannot be called back, and takes 30 s.
  FaultWatch watch{session.chaosd(), interrupt, faults};
  const auto outcome = watch.until(has_ended, std::chrono::steady_clock::now() + kPatience);
  std::string text;
  for (const auto& fault : outcome.faults)
    text += fault_sentence(fault, SystemClock{}.wall()) + "\n";
  session.print(text, faults_json(outcome.faults));
  switch (outcome.end) {
    case FaultWatch::End::done: return kOk;
    case FaultWatch::End::interrupted:
      return fail(kInterrupted, "interrupted; chaosd goes on reverting, see `faultline status`");
    case FaultWatch::End::late: break;
  }
  return fail(kNotReverted, "not everything was reverted within 60 s" +
                                (outcome.trouble.empty() ? "" : " (" + outcome.trouble + ")") +
                                "; chaosd keeps trying, see `faultline status`");
}

nlohmann::json faults_json(const ReceivedFaults& faults) {
  auto list = nlohmann::json::array();
  for (const auto& fault : faults) list.push_back(fault.document);
  return {{"faults", list}};
}

}  // namespace faultline::cli
