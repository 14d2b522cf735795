// The commands restart-plan and survival. Each asks one question about all nodes.

#include <memory>

#include "cli/commands/commands.hpp"
#include "cli/commands/flags.hpp"
#include "cli/commands/waiting.hpp"
#include "cli/program/program.hpp"
#include "cli/view/advice_text.hpp"

namespace faultline::cli {

namespace {

constexpr auto kAdviceSource =
    "The answer comes from faultline-exporter or, without one, from the cluster at --url.\n";

struct AdviceFlags {
  int max_parallel = api::RestartPlanRequest::kNoLimit;
  std::string require;
  std::optional<std::int64_t> require_nodes;
  std::vector<std::string> databases;
  milliseconds wait{0};
};

template <class Request>
int print_advice(Session& session, const Request& request,
                 std::string (*text)(const typename Request::Answer&, Paint)) {
  const auto at_once = [](const auto&, const auto&) { return true; };
  return session.context().ask(Asking::once, at_once, [&](SourceChoice& sources) -> int {
    const auto cluster = sources.only();
    if (!cluster) return fail(cluster.error());
    const auto advice = (*cluster)->ask(request);
    if (!advice) return fail(advice.error());
    session.print(text(*advice, session.paint()) + origin_line(advice->origin), advice->document);
    return exit_code_of_answer(*advice);
  });
}

int wait_for_survival(Session& session, const AdviceFlags& flags,
                      const api::SurvivalRequest& request) {
  const auto at_once = [](const auto&, const auto&) { return true; };
  return session.context().ask(Asking::repeatedly, at_once, [&](SourceChoice& sources) -> int {
    const auto ask = [&](bool /*is_decisive*/, milliseconds patience) -> Result<CanIAnswer> {
      if (auto* direct = sources.direct()) direct->begin_question(patience);
      const auto cluster = sources.only();
      if (!cluster) return cluster.error();
      (*cluster)->begin_question(patience);
      const auto found = (*cluster)->ask(request);
      if (!found) return found.error();
      return CanIAnswer{*found, "", "", found->document};
    };
    const auto answer = wait_for_yes(session, flags.wait, milliseconds{0}, ask);
    if (!answer) return fail(answer.error());
    const auto document = answer_json(*answer);
    session.print(survival_text(api::decode<Survival>(document), session.paint()) +
                      origin_line(answer->origin),
                  document);
    return exit_code_of_answer(*answer);
  });
}

}  // namespace

void add_restart_plan(Program& program) {
  const auto flags = std::make_shared<AdviceFlags>();
  auto& command = program.add(
      "restart-plan", "List batches of nodes that can be down together", [flags](Session& session) {
        return print_advice(session, api::RestartPlanRequest{flags->max_parallel},
                            restart_plan_text);
      });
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
                  [flags](Session& session) {
                    const api::SurvivalRequest request{parse_enum<SurvivalLevel>(flags->require),
                                                       flags->databases, flags->require_nodes};
                    if (flags->wait.count() > 0) return wait_for_survival(session, *flags, request);
                    return print_advice(session, request, survival_text);
                  });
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
