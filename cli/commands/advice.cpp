// restart-plan and survival: one question about all nodes, and its answer.

#include <memory>

#include "cli/commands/commands.hpp"
#include "cli/commands/direct_flags.hpp"
#include "cli/program/program.hpp"
#include "cli/view/advice_text.hpp"
#include "common/base/percent_encode.hpp"
#include "exporter/stream/question_pages.hpp"

namespace faultline::cli {

namespace {

constexpr auto kAdviceSource =
    "The answer comes from a running faultline-exporter (--exporter) or, with --url or a\n"
    "--cockroach flag, from the cluster itself.\n";

struct AdviceFlags {
  DirectFlags direct;
  int max_parallel = 0;
  std::string require;
  std::vector<std::string> databases;

  [[nodiscard]] std::string query() const {
    std::string text;
    const auto add = [&](const std::string& name, const std::string& value) {
      text += (text.empty() ? "" : "&") + name + "=" + percent_encoded(value);
    };
    if (max_parallel > 0) add("max_parallel", std::to_string(max_parallel));
    if (!require.empty()) add("require", require);
    for (const auto& database : databases) add("database", database);
    return text;
  }
};

int print_advice(Session& session, const AdviceFlags& flags, std::string_view path,
                 std::string (*text)(const nlohmann::json&, Paint)) {
  const auto at_once = [](const auto&, const auto&) { return true; };
  return flags.direct.ask(session, at_once, [&](ClusterSource& cluster) -> int {
    const auto advice = cluster.ask(std::string{path}, flags.query());
    if (!advice) return fail(advice.error());
    session.print(text(*advice, session.paint()), *advice);
    return exit_code_of_answer(*advice);
  });
}

}  // namespace

void add_restart_plan(Program& program) {
  const auto flags = std::make_shared<AdviceFlags>();
  auto& command = program.add(
      "restart-plan", "List batches of nodes that can be down together", [flags](Session& session) {
        return print_advice(session, *flags, stream::kRestartPlanPath, restart_plan_text);
      });
  command.add_option("--max-parallel", flags->max_parallel, "At most so many nodes in a batch")
      ->type_name("N")
      ->check(CLI::Range(1, 1'000'000).description(""));
  flags->direct.add_to(command);
  command.footer(
      std::string{
          "Exit code 0: every node that is up is in a batch. 1: some cannot stop even "
          "alone. 3: unknown.\n"
          "Replicas move: ask `faultline can-i stop NODES --wait 10m` before each batch.\n"} +
      kAdviceSource +
      "--output json: {batches: [{nodes: [1, 4], addresses, hosts, zone}], answer, reason} and "
      "more, as\nin schema/advice.schema.json.");
}

void add_survival(Program& program) {
  const auto flags = std::make_shared<AdviceFlags>();
  auto& command = program.add(
      "survival", "Say whether each database survives the loss of a node, a zone and a region",
      [flags](Session& session) {
        return print_advice(session, *flags, stream::kSurvivalPath, survival_text);
      });
  command.add_option("--require", flags->require, "The loss that the exit code is about")
      ->type_name("{node,zone,region}")
      ->check(CLI::IsMember({"node", "zone", "region"}).description(""));
  command.add_option("--database", flags->databases, "Only this database; can be repeated")
      ->type_name("NAME")
      ->allow_extra_args(false);
  flags->direct.add_to(command);
  command.footer(
      std::string{"Exit code 0: it is known, and with --require each database survives that loss.\n"
                  "1: one does not. 3: unknown.\n"} +
      kAdviceSource +
      "--output json: {answer: yes|no|unknown, reason, databases} and more, as in\n"
      "schema/advice.schema.json.");
}

}  // namespace faultline::cli
