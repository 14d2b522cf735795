// The commands restart-plan and survival. Each asks one question about all nodes.

#include <memory>

#include "cli/commands/commands.hpp"
#include "cli/commands/flags.hpp"
#include "cli/commands/waiting.hpp"
#include "cli/program/program.hpp"
#include "cli/view/advice_text.hpp"
#include "cli/view/survival_document.hpp"
#include "common/base/standard_output.hpp"

namespace faultline::cli {

namespace {

constexpr auto kAdviceSource =
    "The answer comes from faultline-exporter or, without one, from the cluster at --url.\n";

struct AdviceFlags {
  int max_parallel = api::RestartPlanRequest::kNoLimit;
  std::string require;
  std::optional<std::int64_t> require_nodes;
  std::vector<std::string> databases;
  std::string format;
  milliseconds wait{0};
};

bool is_enough_at_once(const ClusterSnapshot& /*state*/, const observe::ImpactBasis& /*basis*/) {
  return true;
}

/// Asks once, and has `print` show the answer and return the exit code.
template <class Request>
int ask_for_advice(Session& session, const Request& request, const auto& print) {
  return session.context().ask(Asking::once, is_enough_at_once, [&](SourceChoice& sources) -> int {
    const auto cluster = sources.only();
    if (!cluster) return fail(cluster.error());
    const auto advice = (*cluster)->ask(request);
    return advice ? print(*advice, **cluster) : fail(advice.error());
  });
}

int show_restart_plan(Session& session, const AdviceFlags& flags) {
  const auto print = [&](const client::Received<RestartPlan>& plan, ClusterSource&) -> int {
    session.print(restart_plan_text(plan, session.paint()) + origin_line(plan.origin),
                  plan.document);
    return exit_code_of_answer(plan);
  };
  return ask_for_advice(session, api::RestartPlanRequest{flags.max_parallel}, print);
}

/// `cluster` is null if no source could be asked.
int print_survival(const Session& session, const AdviceFlags& flags,
                   const client::Received<Survival>& survival, ClusterSource* cluster) {
  if (flags.format.empty()) {
    session.print(survival_text(survival, session.paint()) + origin_line(survival.origin),
                  survival.document);
    return exit_code_of_answer(survival);
  }
  if (cluster == nullptr) return fail(kCouldNotRun, survival.reason);
  const auto state = cluster->state();
  if (!state) return fail(state.error());
  const auto document = survival_document(survival, *state);
  print_out(flags.format == "html" ? report::to_html(document) : report::to_markdown(document));
  return exit_code_of_answer(survival);
}

int wait_for_survival(Session& session, const AdviceFlags& flags,
                      const api::SurvivalRequest& request) {
  const auto wait = [&](SourceChoice& sources) -> int {
    ClusterSource* asked = nullptr;
    const auto ask = [&](bool /*is_decisive*/, milliseconds patience) -> Result<CanIAnswer> {
      if (auto* direct = sources.direct()) direct->begin_question(patience);
      const auto cluster = sources.only();
      if (!cluster) return cluster.error();
      asked = *cluster;
      asked->begin_question(patience);
      const auto found = asked->ask(request);
      if (!found) return found.error();
      return CanIAnswer{*found, "", "", found->document};
    };
    // Progress must stay out of a document, as it stays out of JSON.
    const Session progress{session.context(), session.wants_json() || !flags.format.empty()};
    const auto answer = wait_for_yes(progress, flags.wait, milliseconds{0}, ask);
    if (!answer) return fail(answer.error());
    const auto document = answer_json(*answer);
    return print_survival(session, flags, {api::decode<Survival>(document), document}, asked);
  };
  return session.context().ask(Asking::repeatedly, is_enough_at_once, wait);
}

int show_survival(Session& session, const AdviceFlags& flags) {
  const api::SurvivalRequest request{parse_enum<SurvivalLevel>(flags.require), flags.databases,
                                     flags.require_nodes};
  if (flags.wait.count() > 0) return wait_for_survival(session, flags, request);
  return ask_for_advice(session, request, [&](const auto& survival, ClusterSource& cluster) {
    return print_survival(session, flags, survival, &cluster);
  });
}

}  // namespace

void add_restart_plan(Program& program) {
  const auto flags = std::make_shared<AdviceFlags>();
  auto& command =
      program.add("restart-plan", "List batches of nodes that can be down together",
                  [flags](Session& session) { return show_restart_plan(session, *flags); });
  command
      .add_option("--max-parallel", flags->max_parallel, "The maximum number of nodes in a batch")
      ->type_name("N")
      ->check(CLI::Range(1, 1'000'000).description(""));
  program.add_source_flags(command);
  command.footer(
      std::string{
          "It exits with 0 if every node that is up is in a batch, with 1 if a node cannot be\n"
          "stopped even alone, and with 3 if it cannot tell.\n"
          "Replicas move, so ask `faultline can-i stop NODES --wait 10m` before each batch.\n"} +
      kAdviceSource +
      "--output json: {batches: [{nodes: [1, 4], addresses, hosts, zone}], answer, reason} and "
      "more, as\nin schema/advice.schema.json.");
}

void add_survival(Program& program) {
  const auto flags = std::make_shared<AdviceFlags>();
  auto& command =
      program.add("survival", "Say whether each database can lose a node, zone or region",
                  [flags](Session& session) { return show_survival(session, *flags); });
  command
      .add_option("--require", flags->require,
                  "Exit with 1 unless every database survives this loss")
      ->type_name("{node,zone,region}")
      ->transform(CLI::IsMember({"node", "zone", "region"}, CLI::ignore_case).description(""));
  command
      .add_option("--require-nodes", flags->require_nodes,
                  "Exit with 1 unless every database can lose N nodes at once")
      ->type_name("N")
      ->check(CLI::Range(std::int64_t{1}, api::SurvivalRequest::kNodesMax).description(""));
  command.add_option("--database", flags->databases, "Only this database; can be repeated")
      ->type_name("NAME")
      ->allow_extra_args(false);
  command
      .add_option("--format", flags->format,
                  "Print a dated document to hand on, instead of a short text")
      ->type_name("{md,html}")
      ->transform(CLI::IsMember({"md", "html"}, CLI::ignore_case).description(""));
  add_duration(command, "--wait", flags->wait,
               "Keep asking for at most this long, until it is yes");
  program.add_source_flags(command);
  command.footer(std::string{"It exits with 1 if a database would not survive a loss that "
                             "you require, with 3 if\n"
                             "it cannot tell, and otherwise with 0.\n"} +
                 kAdviceSource +
                 "--output json: {answer: yes|no|unknown, reason, databases} and more, as in\n"
                 "schema/advice.schema.json.");
}

}  // namespace faultline::cli
