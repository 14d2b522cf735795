#include "cli/client/fault_watch.hpp"

#include <algorithm>

namespace faultline::cli {

FaultWatch::Outcome FaultWatch::until(const std::function<bool(const api::Fault&)>& reached,
                                      Deadline deadline) {
  while (true) {
    auto trouble = refresh();
    const bool done = trouble.empty() && std::all_of(faults_.begin(), faults_.end(), reached);
    if (done) return {End::done, faults_, ""};
    if (interrupt_.seen()) return {End::interrupted, faults_, std::move(trouble)};
    if (std::chrono::steady_clock::now() > deadline)
      return {End::late, faults_, std::move(trouble)};
    (void)events_.next(kOftenEnough);
  }
}

std::string FaultWatch::refresh() {
  for (auto& fault : faults_) {
    auto record = chaosd_.fault(fault.id);
    if (!record) return record.error().message;
    fault = std::move(record).value();
  }
  return "";
}

bool has_begun(const api::Fault& fault) {
  return was_in_effect(fault) || has_ended(fault) || fault.state == FaultState::revert_failed;
}

bool was_in_effect(const api::Fault& fault) { return fault.active_at.has_value(); }

bool has_ended(const api::Fault& fault) { return fault.ended_at.has_value(); }

}  // namespace faultline::cli
