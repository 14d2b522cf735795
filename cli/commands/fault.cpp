// The commands fault, plan and heal.

#include <algorithm>
#include <memory>
#include <optional>

#include "cli/client/watches.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/consent.hpp"
#include "cli/commands/flags.hpp"
#include "cli/faults/fault_order.hpp"
#include "cli/faults/node_ids.hpp"
#include "cli/program/program.hpp"
#include "cli/view/plan_text.hpp"
#include "common/base/standard_output.hpp"

namespace faultline::cli {

namespace {

struct Request {
  FaultWish wish;
  bool yes = false;
  bool wait = false;
};

struct PlannedFault {
  nlohmann::json order;              ///< The body for POST /faults.
  client::Received<api::Plan> plan;  ///< What chaosd says of it.
};

/// Adds KIND, TARGET and everything else that describes a fault. `wish` outlives the command.
void add_fault_flags(CLI::App& command, FaultWish& wish) {
  command.add_option("KIND", wish.kind, "What to do, such as kill, pause or net.latency")
      ->required();
  command
      .add_option("TARGET", wish.targets,
                  "Nodes by id (n3), container or pod (crdb-3), host, or host:port; for client.*, "
                  "all by default")
      ->delimiter(',');
  add_locality(command, wish.locality, "Every target in this locality, such as zone=b");
  command.add_option("--role", wish.role, "The target with this role, such as most_leases")
      ->type_name("ROLE");
  command.add_option("--table", wish.table, "Table of --role leaseholder, as bank.public.accounts")
      ->type_name("TABLE");
  add_duration(command, "--for", wish.duration,
               "How long the fault lasts; chaosd reverts it even if this command is killed")
      ->required();
  command
      .add_option("--set", wish.parameters,
                  "A parameter of this kind of fault, as latency_ms=100 or peers=n1,n2")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
}

/// Has chaosd plan what the flags ask for.
Result<PlannedFault> plan_fault(Session& session, const FaultWish& wish) {
  const auto capabilities = session.chaosd().capabilities();
  if (!capabilities) return capabilities.error();
  const auto targets = session.chaosd().targets();
  if (!targets) return targets.error();
  const auto& known = targets->targets;
  auto order = fault_order(wish, *capabilities, known);
  if (!order) return order.error();
  if (auto ids = await_node_ids(session, *order); !ids) return ids.error();
  auto plan = session.chaosd().plan(*order);
  for (std::size_t i = 0; !plan && i < wish.targets.size(); ++i) {
    const bool is_it = plan.error().field == "/faults/" + std::to_string(i) + "/target";
    if (is_it && plan.error().code == ErrorCode::not_found) {
      return unknown_target(wish.targets[i], known);
    }
  }
  if (!plan) return in_terms_of_flags(plan.error());
  return PlannedFault{std::move(order).value(), std::move(plan).value()};
}

/// Returns what --output json prints: each fault as chaosd sent it.
nlohmann::json faults_json(const ReceivedFaults& faults) {
  auto list = nlohmann::json::array();
  for (const auto& fault : faults) list.push_back(fault.document);
  return {{"faults", list}};
}

/// Waits until chaosd has reverted these faults, says so for each one, and prints them as JSON if
/// that is wanted. kNotReverted if it takes over a minute, kInterrupted after Ctrl-C.
int await_reverted(Session& session, const Interrupt& interrupt, ReceivedFaults faults) {
  constexpr std::chrono::seconds kPatience{60};  // A drain cannot be called back, and takes 30 s.
  ChaosWatch watch{session.chaosd(), interrupt};
  const auto outcome = watch.until(faults, has_ended, std::chrono::steady_clock::now() + kPatience);
  std::string text;
  for (const auto& fault : faults) text += fault_sentence(fault, SystemClock{}.wall()) + "\n";
  session.print(text, faults_json(faults));
  switch (outcome.end) {
    case ChaosWatch::End::done:
      if (std::ranges::none_of(faults, &api::Fault::has_lost_node)) return kOk;
      return fail(kNotReverted, "a node has not come back; its fault stays open until it does");
    case ChaosWatch::End::interrupted:
      return fail(kInterrupted, "interrupted; chaosd goes on reverting, see `faultline status`");
    case ChaosWatch::End::late: break;
  }
  return fail(kNotReverted, "not everything was reverted within 60 s" +
                                (outcome.trouble.empty() ? "" : " (" + outcome.trouble + ")") +
                                "; chaosd keeps trying, see `faultline status`");
}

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
                                "; run `faultline heal` when chaosd answers");
}

int inject(Session& session, const Request& request) {
  auto planned = plan_fault(session, request.wish);
  if (!planned) return fail(planned.error());
  if (is_refused(planned->plan)) {
    return fail(kCouldNotRun, "chaosd refuses this: " + refusal_text(planned->plan));
  }
  Interrupt interrupt;
  if (needs_consent(planned->plan)) {
    if (!request.yes) {
      const auto agreed = consent({planned->plan}, session.paint(), interrupt,
                                  "add --yes to inject it all the same");
      if (interrupt.seen()) return fail(kInterrupted, "interrupted; nothing was injected");
      if (!agreed) return fail(agreed.error());
    }
    client::accept_plan(planned->order, planned->plan.plan_hash);
  } else if (planned->plan.answer != ImpactAnswer::yes) {
    session.say(caution_text(planned->plan));
  }
  const auto answer = session.chaosd().inject(planned->order);
  if (answer) return follow(session, interrupt, *answer, request);
  if (answer.error().code != ErrorCode::timeout) return fail(in_terms_of_flags(answer.error()));
  return fail(kNotReverted, answer.error().message +
                                "; the fault may be injected all the same, see `faultline status`");
}

int print_manifests(const api::Plan& plan) {
  const std::string text = manifests_text(plan);
  if (text.empty()) {
    return fail(kCouldNotRun,
                "chaosd has no objects of Chaos Mesh; ask one that runs with --runtime kubernetes");
  }
  print_out(text);
  return kOk;
}

int heal(Session& session) {
  const Interrupt interrupt;
  const auto faults = session.chaosd().heal();
  if (!faults) return fail(faults.error());
  if (faults->empty()) session.say("No fault is active.");
  return await_reverted(session, interrupt, *faults);
}

/// With the ids that would do.
int no_such_fault(Session& session, const std::string& id) {
  const auto open = session.chaosd().open_faults();
  if (!open) return fail(open.error());
  std::string known;
  for (const auto& fault : *open) {
    known += (known.empty() ? "active faults: " : ", ") + fault.id.value + " (" +
             fault.kind.spelling + " of " + fault.target + ")";
  }
  return fail(kUsage, "no fault has the id \"" + id + "\"; " +
                          (known.empty() ? "no fault is active" : known));
}

int heal_one(Session& session, const std::string& id) {
  const Interrupt interrupt;
  const bool may_be_id = id.starts_with("f-") &&
                         id.find_first_not_of("0123456789abcdefghijklmnopqrstuvwxyz-") == id.npos;
  if (!may_be_id) return no_such_fault(session, id);
  const auto fault = session.chaosd().revert(FaultId{id});
  if (!fault && fault.error().code == ErrorCode::not_found) return no_such_fault(session, id);
  if (!fault) return fail(fault.error());
  if (fault->experiment && !has_ended(*fault)) {
    session.say("It is part of scenario " + fault->experiment->id +
                ", whose run is aborted, with its other faults.");
  }
  return await_reverted(session, interrupt, {*fault});
}

}  // namespace

void add_fault(Program& program) {
  const auto request = std::make_shared<Request>();
  auto& command = program.add("fault", "Inject a fault, which ends by itself",
                              [request](Session& session) { return inject(session, *request); });
  add_fault_flags(command, request->wish);
  command.add_flag("--yes", request->yes, "Do not ask, even if ranges lose their quorum");
  command.add_flag("--wait", request->wait, "Wait until the fault is reverted");
  command.footer(
      "The command returns once the fault is active, and chaosd reverts the fault at its\n"
      "deadline. If you press Ctrl-C before the command returns, it is reverted at once.\n"
      "It exits with 1 if the fault could not be injected or had no effect, with 3 if it was\n"
      "refused, and with 4 if it may not be reverted, or its node did not come back.\n"
      "--output json: {faults: [FaultRecord]} as in schema/chaos-api.yaml.");
}

void add_plan(Program& program) {
  const auto wish = std::make_shared<FaultWish>();
  const auto format = std::make_shared<std::string>();
  auto& command = program.add(
      "plan", "Show what a fault would do, without doing it", [wish, format](Session& session) {
        const auto planned = plan_fault(session, *wish);
        if (!planned) return fail(planned.error());
        const auto& plan = planned->plan;
        if (!format->empty()) return print_manifests(plan);
        session.print(plan_text(plan, needs_consent(plan), session.paint()), plan.document);
        return static_cast<int>(is_refused(plan) || needs_consent(plan) ? kNo : kOk);
      });
  add_fault_flags(command, *wish);
  command
      .add_option("--export", *format,
                  "Print the fault as manifests, to apply them yourself: chaos-mesh")
      ->type_name("FORMAT")
      ->check(CLI::IsMember({"chaos-mesh"}));
  command.footer(
      "It exits with 0 if `faultline fault` would inject the fault at once, and with 1 if that\n"
      "command would ask for confirmation or be refused.\n"
      "--output json: a Plan as in schema/chaos-api.yaml.");
}

void add_heal(Program& program) {
  // An ID that is given and empty, as from an unset variable, must not mean "all".
  const auto id = std::make_shared<std::optional<std::string>>();
  auto& command =
      program.add("heal", "Revert every fault now, or one, and wait until it is done",
                  [id](Session& session) { return *id ? heal_one(session, **id) : heal(session); });
  command.add_option_function<std::string>(
      "ID", [id](const std::string& given) { *id = given; },
      "Only this fault; `faultline status` shows the ids");
  command.footer(
      "Without an ID, this also stops running scenarios and their schedules. If the fault that\n"
      "you name belongs to a scenario, that run is aborted.\n"
      "It exits with 0 once the faults are reverted, with 2 if there is no such fault, and with\n"
      "4 if a fault may still be active, or its node did not come back.\n"
      "--output json: {faults: [FaultRecord]} as in schema/chaos-api.yaml.");
}

}  // namespace faultline::cli
