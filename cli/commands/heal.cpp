#include "cli/commands/heal.hpp"

#include <algorithm>
#include <memory>

#include "cli/client/node_choice.hpp"
#include "cli/commands/commands.hpp"
#include "cli/program/program.hpp"
#include "cli/view/plan_text.hpp"

namespace faultline::cli {

namespace {

int fail_to_revert(Session& session, const Error& error) {
  if (error.code != ErrorCode::timeout || !session.chaosd().is_result_unknown()) return fail(error);
  return fail(kNotReverted, "it is unknown whether anything was reverted: " + error.message);
}

int heal(Session& session) {
  const Interrupt interrupt;
  const auto faults = session.chaosd().heal();
  if (!faults) return fail_to_revert(session, faults.error());
  session.name_cluster();  // Only now, so that nothing delays the order.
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

/// Reverts the faults of the node or target that `name` means.
int heal_target(Session& session, const std::string& name) {
  const auto targets = session.chaosd().targets();
  if (!targets) return fail(targets.error());
  const auto found = find_named(named_targets(targets->targets), name);
  if (!found && found.error().code == ErrorCode::conflict)
    return fail(kUsage, found.error().message);
  if (!found) return no_such_fault(session, name);
  const auto open = session.chaosd().open_faults();
  if (!open) return fail(open.error());
  const Interrupt interrupt;
  ReceivedFaults faults;
  for (const auto& fault : *open) {
    if (fault.target != targets->targets[*found].name) continue;
    const auto reverting = session.chaosd().revert(fault.id);
    if (!reverting) return fail_to_revert(session, reverting.error());
    faults.push_back(*reverting);
  }
  if (faults.empty()) return fail(kUsage, "no fault is active on " + name);
  session.name_cluster();
  return await_reverted(session, interrupt, faults);
}

int heal_one(Session& session, const std::string& id) {
  const bool may_be_id = id.starts_with("f-") &&
                         id.find_first_not_of("0123456789abcdefghijklmnopqrstuvwxyz-") == id.npos;
  if (!may_be_id) return heal_target(session, id);
  const Interrupt interrupt;
  const auto fault = session.chaosd().revert(FaultId{id});
  if (!fault && fault.error().code == ErrorCode::not_found) return no_such_fault(session, id);
  if (!fault) return fail_to_revert(session, fault.error());
  session.name_cluster();
  if (fault->experiment && !has_ended(*fault)) {
    session.say("It is part of scenario " + fault->experiment->id +
                ", whose run is aborted, with its other faults.");
  }
  return await_reverted(session, interrupt, {*fault});
}

}  // namespace

nlohmann::json faults_json(const ReceivedFaults& faults) {
  auto list = nlohmann::json::array();
  for (const auto& fault : faults) list.push_back(fault.document);
  return {{"faults", list}};
}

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
      return fail(kInterrupted, "interrupted; chaosd continues to revert, see `faultline status`");
    case ChaosWatch::End::late: break;
  }
  return fail(kNotReverted, "not everything was reverted within 60 s" +
                                (outcome.trouble.empty() ? "" : " (" + outcome.trouble + ")") +
                                "; chaosd keeps trying, see `faultline status`");
}

void add_heal(Program& program) {
  const auto id = std::make_shared<std::string>();
  auto& command = program.add(
      "heal", "Revert every fault now, or one, and wait until it is done",
      [id](Session& session) { return id->empty() ? heal(session) : heal_one(session, *id); });
  program.set_needs(command, Needs::chaosd);
  command.add_option("ID", *id,
                     "Only this fault, or the faults of this node; `faultline status` shows both");
  command.footer(
      "Without an ID, this also stops running scenarios and their schedules. If the fault that\n"
      "you name belongs to a scenario, that run is aborted.\n"
      "It exits with 0 once the faults are reverted, with 2 if there is no such fault, and with\n"
      "4 if a fault may still be active, or its node did not come back.\n"
      "--output json: {faults: [FaultRecord]} as in schema/chaos-api.yaml.");
}

}  // namespace faultline::cli
