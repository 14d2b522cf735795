#include "cli/commands/plan.hpp"

#include <memory>

#include "cli/commands/commands.hpp"
#include "cli/commands/consent.hpp"
#include "cli/commands/flags.hpp"
#include "cli/faults/manifests.hpp"
#include "cli/faults/node_ids.hpp"
#include "cli/launch/folders.hpp"
#include "cli/program/help.hpp"
#include "cli/program/program.hpp"
#include "cli/view/plan_text.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"

namespace faultline::cli {

namespace {

int print_manifests(const api::Plan& plan) {
  const std::string text = manifests_text(plan);
  if (text.empty()) {
    return fail(kCouldNotRun,
                "chaosd has no objects of Chaos Mesh; ask one that runs with --runtime kubernetes");
  }
  print_out(text);
  return kOk;
}

}  // namespace

void add_fault_flags(CLI::App& command, FaultWish& wish) {
  command.add_option("KIND", wish.kind, "What to do, such as kill, pause or net.latency")
      ->transform(lower)
      ->required();
  command
      .add_option("TARGET", wish.targets,
                  "Nodes by id (n3), container or pod (crdb-3), host, or host:port; for client.*, "
                  "all by default")
      ->delimiter(',');
  add_locality(command, wish.locality, "Every target in this locality, such as zone=eu-b");
  command.add_option("--role", wish.role, "The target with this role, such as most_leases")
      ->transform(lower)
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

Result<PlannedFault> plan_fault(Session& session, const FaultWish& wish) {
  const auto capabilities = session.chaosd().capabilities();
  if (!capabilities) return capabilities.error();
  const auto targets = session.chaosd().targets();
  if (!targets) return targets.error();
  const auto& known = targets->targets;
  auto order = fault_order(wish, *capabilities, known);
  if (!order) return order.error();
  if (const auto holder = launch::own_variable(api::kReservedByVariable)) {
    client::order_on_behalf(*order, *holder);
  }
  if (auto ids = await_node_ids(session, *order); !ids) return ids.error();
  if (session.context().has_exporter()) note_several_zones(session.cluster(), wish.locality);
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
  program.set_needs(command, Needs::chaosd);
  add_fault_flags(command, *wish);
  command
      .add_option("--export", *format,
                  "Print the fault as manifests, to apply them yourself: chaos-mesh")
      ->type_name("FORMAT")
      ->transform(CLI::IsMember({"chaos-mesh"}, CLI::ignore_case));
  command.footer(
      fault_kinds_text() +
      "It exits with 0 if `faultline fault` would inject the fault at once, and with 1 if that\n"
      "command would ask for confirmation or be refused.\n"
      "--output json: a Plan as in schema/chaos-api.yaml.");
}

}  // namespace faultline::cli
