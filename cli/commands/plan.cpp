#include <memory>

#include "cli/commands/commands.hpp"
#include "cli/commands/consent.hpp"
#include "cli/commands/flags.hpp"
#include "cli/faults/manifests.hpp"
#include "cli/program/program.hpp"
#include "cli/view/plan_text.hpp"
#include "common/base/standard_output.hpp"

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

}  // namespace faultline::cli
