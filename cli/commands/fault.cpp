#include <algorithm>
#include <memory>

#include "cli/client/watches.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/consent.hpp"
#include "cli/commands/heal.hpp"
#include "cli/commands/plan.hpp"
#include "cli/faults/fault_order.hpp"
#include "cli/program/help.hpp"
#include "cli/program/program.hpp"
#include "cli/view/plan_text.hpp"

namespace faultline::cli {

namespace {

struct Request {
  FaultWish wish;
  bool yes = false;
  bool wait = false;
};

int revert(Session& session, Interrupt& interrupt, const ReceivedFaults& faults) {
  interrupt.reset();
  for (const auto& fault : faults) {
    const auto reverting = session.chaosd().revert(fault.id);
    if (reverting) continue;
    return fail(kNotReverted, reverting.error().message +
                                  "; the fault stays until chaosd reverts it at its deadline");
  }
  const int code = await_reverted(session, interrupt, faults);
  return code == kOk ? kInterrupted : code;
}

int code_for(const ReceivedFaults& faults) {
  const auto any = [&](FaultState state) {
    return std::any_of(faults.begin(), faults.end(),
                       [&](const api::Fault& fault) { return fault.state == state; });
  };
  if (any(FaultState::revert_failed) || std::ranges::any_of(faults, &api::Fault::has_lost_node))
    return kNotReverted;
  return any(FaultState::failed) || !std::all_of(faults.begin(), faults.end(), was_in_effect) ? kNo
                                                                                              : kOk;
}

int follow(Session& session, Interrupt& interrupt, ReceivedFaults faults, const Request& request) {
  constexpr std::chrono::seconds kMargin{20};  // chaosd reverts within 15 s, even after a crash.
  const auto deadline = std::chrono::steady_clock::now() + request.wish.duration + kMargin;
  ChaosWatch watch{session.chaosd(), interrupt};
  auto outcome = watch.until(faults, has_begun, deadline);
  const auto report = [&] {
    for (const auto& fault : faults) {
      session.say(fault_sentence(fault, SystemClock{}.wall()));
    }
  };
  if (outcome.end == ChaosWatch::End::done) report();
  if (outcome.end == ChaosWatch::End::done && request.wait) {
    outcome = watch.until(faults, has_ended, deadline);
    if (outcome.end == ChaosWatch::End::done) report();
  }
  if (outcome.end == ChaosWatch::End::interrupted) {
    return revert(session, interrupt, faults);
  }
  session.print("", faults_json(faults));
  if (outcome.end == ChaosWatch::End::done) return code_for(faults);
  return fail(kNotReverted, "the fault may still be in effect" +
                                (outcome.trouble.empty() ? "" : ": " + outcome.trouble) +
                                "; run `faultline heal` when chaosd responds");
}

int inject(Session& session, const Request& request) {
  constexpr int kPlansMax = 20;
  auto planned = plan_fault(session, request.wish);
  if (!planned) return fail(planned.error());
  api::Plan plan = planned->plan;
  if (is_refused(plan)) return fail(kCouldNotRun, "chaosd refuses this: " + refusal_text(plan));
  session.name_cluster();
  Interrupt interrupt;
  for (int plans = 1;; ++plans) {
    if (needs_consent(plan)) {
      if (!request.yes) {
        const auto agreed =
            consent({plan}, session.paint(), interrupt, "add --yes to inject it anyway");
        if (interrupt.seen()) return fail(kInterrupted, "interrupted; nothing was injected");
        if (!agreed) return fail(agreed.error());
      }
      client::accept_plan(planned->order, plan.plan_hash);
    } else if (plan.answer != YesNo::yes) {
      session.say(caution_text(plan));
    }
    for (const auto& caveat : plan.caveats) {
      if (plans == 1) session.say(caveat_text(caveat));
    }
    const auto answer = session.chaosd().inject(planned->order, interrupt.descriptor());
    if (answer) return follow(session, interrupt, *answer, request);
    if (session.chaosd().is_result_unknown()) {
      return fail(interrupt.seen() ? kInterrupted : kNotReverted,
                  unknown_result_text("the fault", answer.error(), interrupt));
    }
    // If the cluster has changed, the refusal has the new plan.
    const auto changed = session.chaosd().plans_to_accept();
    if (!changed || !changed->plan || plans == kPlansMax) {
      return fail(in_terms_of_flags(answer.error()));
    }
    plan = *changed->plan;
  }
}

}  // namespace

void add_fault(Program& program) {
  const auto request = std::make_shared<Request>();
  auto& command = program.add("fault", "Inject a fault, which ends automatically",
                              [request](Session& session) { return inject(session, *request); });
  program.set_needs(command, Needs::chaosd);
  add_fault_flags(command, request->wish);
  command.add_flag("--yes", request->yes, "Do not ask, even if ranges lose quorum");
  command.add_flag("--wait", request->wait, "Wait until the fault is reverted");
  command.footer(
      fault_kinds_text() +
      "The command returns once the fault is active, and chaosd reverts the fault at its\n"
      "deadline. If you press Ctrl-C before the command returns, it is reverted at once.\n"
      "It exits with 1 if the fault could not be injected or had no effect, with 3 if it was\n"
      "refused, and with 4 if it may still be active, or its node did not come back.\n"
      "--output json: {faults: [FaultRecord]} as in schema/chaos-api.yaml.");
}

}  // namespace faultline::cli
