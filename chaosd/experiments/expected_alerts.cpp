#include "chaosd/experiments/expected_alerts.hpp"

#include <algorithm>
#include <set>
#include <string>

namespace faultline::chaos {

namespace {

std::string field_of(std::size_t entry) { return "/expect/alerts/" + std::to_string(entry); }

std::string mistake_in(const AlertExpectation& one, const std::vector<ExperimentStep>& written) {
  const bool has_limit = one.fires_within || one.resolves_within;
  if (has_limit == (one.silent == true))
    return "an expected alert needs either silent: true, or fires_within_s or resolves_within_s";
  if (!one.step) return "";
  const auto name = "step " + std::to_string(*one.step);
  if (*one.step > std::ssize(written)) return "there is no " + name;
  const auto end = written.begin() + *one.step;
  if ((end - 1)->faults.empty()) return name + " has no faults; name a step that has some";
  if (std::any_of(written.begin(), end, [](const auto& step) { return step.for_each; }))
    return "step cannot name a step with for_each, or one after it; leave step out";
  return "";
}

std::string obstacle_to(const AlertExpectation& one, const AlertSelection& selection) {
  std::set<std::string> firing;
  for (const auto& alert : selection.active) {
    if (alert.state == AlertState::firing) firing.insert(alert.name);
  }
  // Pages that are firing are left out, for as long as another one remains.
  if (!firing.empty() && (one.pages != true || std::ssize(firing) >= selection.rules))
    return *firing.begin() + " is already firing, so the run would prove nothing about it";
  if (!selection.stall.empty()) return "the rule " + selection.stall;
  return one.silent == true && !selection.failure.empty() ? "the rule " + selection.failure : "";
}

}  // namespace

Status validate_expected_alerts(const Expectations& expect,
                                const std::vector<ExperimentStep>& written) {
  for (std::size_t i = 0; expect.alerts && i < expect.alerts->size(); ++i) {
    if (auto mistake = mistake_in((*expect.alerts)[i], written); !mistake.empty())
      return Error{ErrorCode::invalid, mistake, field_of(i)};
  }
  for (std::size_t i = 0; i < written.size(); ++i) {
    const auto number = static_cast<std::int64_t>(i) + 1;
    const auto names_it = [&](const AlertExpectation& one) { return one.step == number; };
    if (written[i].revert_when != RevertWhen::alerts_decided ||
        (expect.alerts && std::ranges::any_of(*expect.alerts, names_it)))
      continue;
    return Error{
        ErrorCode::invalid,
        "alerts_decided needs an entry of expect.alerts with step: " + std::to_string(number),
        "/steps/" + std::to_string(i) + "/revert_when"};
  }
  return kDone;
}

AlertProgress progress_of_step(const std::string& run, std::int64_t step,
                               const Result<ClusterState>& state) {
  if (!state) return {run, step};
  auto entries = state->alert_progress;
  std::erase_if(entries, [&](const auto& one) { return one.run != run || one.step != step; });
  return {run, step, entries.empty() || std::ranges::any_of(entries, &AlertProgress::needs_faults),
          std::ranges::any_of(entries, &AlertProgress::needs_time)};
}

Status check_expected_alerts(const Expectations& expect, Exporter* exporter) {
  Status passing = kDone;
  for (std::size_t i = 0; expect.alerts && i < expect.alerts->size(); ++i) {
    const auto& one = (*expect.alerts)[i];
    const auto refusal = [&](ErrorCode code, const std::string& why) {
      return Error{code, "alerts cannot be checked: " + why, field_of(i)};
    };
    if (!is_present(exporter))
      return refusal(ErrorCode::unsupported, "start chaosd with --exporter.address");
    const auto view = exporter->alerts(one.selected());
    if (!view && view.error().code == ErrorCode::unsupported) {
      return refusal(ErrorCode::unsupported,
                     "the exporter reads no alerts; give it or `faultline up` "
                     "--prometheus.address, or start the demo with --alert-rules demo");
    }
    if (!view) return refusal(ErrorCode::conflict, view.error().message);
    if (!view->error.empty() || view->selections.empty())
      return refusal(ErrorCode::conflict, view->error);
    const auto& selection = view->selections.front();
    if (const auto why = why_no_rule(one, selection); !why.empty())
      return refusal(ErrorCode::unsupported, why + "; use the labels of your rules in " +
                                                 (one.pages == true ? "--pages" : "match"));
    if (const auto why = obstacle_to(one, selection); !why.empty() && passing)
      passing = refusal(ErrorCode::conflict, why);
  }
  return passing;
}

}  // namespace faultline::chaos
