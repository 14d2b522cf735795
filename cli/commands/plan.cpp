#include <memory>

#include <nlohmann/json.hpp>

#include "cli/commands/commands.hpp"
#include "cli/commands/flags.hpp"
#include "cli/program/program.hpp"
#include "cli/view/manifests.hpp"
#include "cli/view/plan_text.hpp"
#include "common/base/standard_output.hpp"

namespace faultline::cli {

namespace {

int print_manifests(const nlohmann::json& plan) {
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
        if (!format->empty()) return print_manifests(planned->plan);
        session.print(plan_text(planned->plan, session.paint()), planned->plan);
        const bool harmless = refusal_of(planned->plan).empty() && !needs_consent(planned->plan);
        return static_cast<int>(harmless ? kOk : kNo);
      });
  add_fault_flags(command, *wish);
  command
      .add_option("--export", *format,
                  "Print the fault as manifests, to apply them yourself: chaos-mesh")
      ->type_name("FORMAT")
      ->check(CLI::IsMember({"chaos-mesh"}));
  command.footer(
      "Exit code 0: `faultline fault` would do it at once. 1: it would ask first, or be refused.\n"
      "--output json: a Plan as in schema/chaos-api.yaml.");
}

}  // namespace faultline::cli
