#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <optional>
#include <utility>

#include "cli/client/node_choice.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/direct_flags.hpp"
#include "cli/commands/flags.hpp"
#include "cli/maintenance/steady_yes.hpp"
#include "cli/maintenance/stop_answer.hpp"
#include "cli/program/program.hpp"
#include "cli/view/advice_text.hpp"
#include "cli/view/json_at.hpp"
#include "common/base/standard_output.hpp"
#include "common/poll/wakeup.hpp"
#include "common/wire/json_write.hpp"
#include "exporter/stream/question_pages.hpp"

namespace faultline::cli {

namespace {

struct Question {
  bool is_decommission = false;
  std::vector<std::string> nodes;
  std::vector<std::string> locality;
  DirectFlags direct;
  milliseconds wait{0};
  milliseconds stable{10'000};
  const CLI::Option* wait_flag = nullptr;
};

Result<nlohmann::json> ask_about(ClusterSource& cluster, const Question& question,
                                 const std::vector<std::int64_t>& nodes) {
  std::string ids;
  for (const auto id : nodes) ids += (ids.empty() ? "nodes=" : ",") + std::to_string(id);
  const auto found = question.is_decommission
                         ? cluster.ask(std::string{stream::kDecommissionPath}, ids)
                         : cluster.ask(std::string{stream::kImpactPath}, "fault=stop&" + ids);
  // Not invalid input: the names were understood.
  if (!found) return Error{ErrorCode::unavailable, found.error().message};
  return question.is_decommission ? *found : answer_json(*found);
}

/// The answer's readings are newer than those by which the nodes were chosen, and may show that
/// another node has the address now. So it is asked until the choice stays.
Result<nlohmann::json> answer_from(ClusterSource& cluster, const Question& question) {
  std::vector<std::int64_t> asked;
  Result<nlohmann::json> answer = Error{};
  for (int round = 0; round < 4; ++round) {
    const auto state = cluster.state();
    if (!state) return state.error();
    // Until then a name that is missing is no mistake of the user's.
    if (const auto why = why_nodes_are_unknown(*state); !why.empty()) {
      return Error{ErrorCode::unavailable, why};
    }
    const auto nodes = choose_nodes(*state, question.nodes, question.locality);
    if (!nodes) return nodes.error();
    if (std::exchange(asked, *nodes) == *nodes) return answer;
    answer = ask_about(cluster, question, asked);
    if (!answer) return answer;
  }
  return Error{ErrorCode::unavailable, "which nodes these are keeps changing; ask again"};
}

int print_answer(const Session& session, const Question& question, const nlohmann::json& answer) {
  const auto text = question.is_decommission ? decommission_text : answer_text;
  session.print(text(answer, session.paint()), answer);
  return exit_code_of_answer(answer);
}

bool may_pass(const Error& error) {
  return exit_code_of(error) != kUsage && error.code != ErrorCode::unauthorized &&
         error.code != ErrorCode::forbidden;
}

int wait_for_yes(ClusterSource& cluster, const Session& session, const Question& question) {
  const SystemClock clock;
  poll::Wakeup never;
  // There is nothing to undo, so Ctrl-C need not wait for the end of a question.
  std::signal(SIGINT, [](int) { std::_Exit(kInterrupted); });
  SteadyYes wait{question.wait, question.stable, clock.steady()};
  for (;;) {
    const auto asked = clock.steady();
    cluster.begin_question(wait.patience(asked));
    const auto answer = answer_from(cluster, question);
    if (!answer && !may_pass(answer.error())) return fail(answer.error());
    const auto news =
        wait.hear(answer ? *answer : unknown_answer(answer.error().message), asked, clock.steady());
    if (wait.is_over()) return print_answer(session, question, wait.answer());
    if (!news.empty() && session.wants_json()) std::fputs((news + "\n").c_str(), stderr);
    if (!news.empty()) session.say(news);
    if (is_output_gone()) return kCouldNotRun;
    never.wait({}, clock.steady() + wait.pause(clock.steady()));
  }
}

int can_i(Session& session, const Question& question) {
  const auto is_enough = [&](const auto& snapshot, const auto& basis) {
    return is_read(snapshot, basis) ||
           choose_nodes(wire::to_json(snapshot), question.nodes, question.locality).has_value();
  };
  return question.direct.ask(session, is_enough, [&](ClusterSource& cluster) {
    if (question.wait_flag->count() > 0) return wait_for_yes(cluster, session, question);
    const auto answer = answer_from(cluster, question);
    return answer ? print_answer(session, question, *answer) : fail(answer.error());
  });
}

CLI::App& add_question(Program& program, CLI::App& group, const std::string& name,
                       const std::string& summary) {
  const auto question = std::make_shared<Question>();
  question->is_decommission = name == "decommission";
  auto& command = program.add(
      name, summary, [question](Session& session) { return can_i(session, *question); }, &group);
  command.add_option("NODE", question->nodes, "Nodes by id (n3), container (crdb-3) or address")
      ->delimiter(',');
  question->direct.add_to(command);
  add_list(command, "--locality", question->locality, "TIER",
           "All nodes with these tiers, as zone=b");
  auto* wait = add_duration(command, "--wait", question->wait,
                            "Ask until the answer has been yes for --stable, at most this long");
  add_duration(command, "--stable", question->stable, "With --wait: how long yes must hold")
      ->default_str("10s")
      ->needs(wait);
  question->wait_flag = wait;
  return command;
}

}  // namespace

void add_can_i(Program& program) {
  const std::string of_stop =
      "Exit code 0: yes. 1: no. 3: unknown.\n"
      "Yes needs a sign of life, newer than the question, from every node that it relies on.\n"
      "The answer comes from a running faultline-exporter (--exporter) or, with --url or a\n"
      "--cockroach flag, from the cluster itself, which takes longer with many ranges.\n"
      "--output json: {answer: yes|no|unknown, reason, wait_for, note, impact}, where impact is as "
      "in\n"
      "schema/impact.schema.json.";
  auto& group = program.add_group("can-i", "Ask before you do something to the cluster");
  add_question(program, group, "stop", "Say whether nodes can be stopped without an outage")
      .footer(of_stop);
  add_question(program, group, "restart", "The same as stop").footer(of_stop);
  add_question(program, group, "drain", "The same as stop").footer(of_stop);
  add_question(program, group, "decommission", "Say whether the other nodes can hold every replica")
      .footer(
          "Exit code 0: yes. 1: no. 3: unknown.\n"
          "It goes by the number of nodes and their free space, and lists what it cannot know.\n"
          "--output json: {answer: yes|no|unknown, reason, wait_for, note, cannot_know} and more,\n"
          "as in schema/advice.schema.json.");
}

}  // namespace faultline::cli
