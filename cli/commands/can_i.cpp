#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "cli/client/node_choice.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/flags.hpp"
#include "cli/commands/waiting.hpp"
#include "cli/maintenance/steady_yes.hpp"
#include "cli/maintenance/stop_answer.hpp"
#include "cli/program/program.hpp"
#include "cli/view/advice_text.hpp"
#include "cli/view/words.hpp"
#include "common/base/text.hpp"
#include "common/cluster/localities.hpp"

namespace faultline::cli {

namespace {

struct Question {
  bool is_decommission = false;
  bool explains = false;
  std::vector<std::string> nodes;
  std::vector<std::string> locality;
  milliseconds wait{0};
  milliseconds stable{0};
  const CLI::Option* wait_flag = nullptr;
  milliseconds reserve{0};
  std::string holder;
  const CLI::Option* reserve_flag = nullptr;
  /// A request whose reply was lost is repeated with its id, or its own reservation would block it.
  mutable std::map<std::vector<NodeId>, std::string> ids;

  [[nodiscard]] bool waits() const { return wait_flag->count() > 0; }
  [[nodiscard]] bool reserves() const {
    return reserve_flag != nullptr && reserve_flag->count() > 0;
  }
};

Result<CanIAnswer> ask_about(ClusterSource& cluster, const Question& question,
                             const std::vector<NodeId>& nodes) {
  const auto ask = [&](const auto& request) -> Result<CanIAnswer> {
    const auto found = cluster.ask(request);
    // Not invalid input: the names were understood.
    if (!found) return Error{ErrorCode::unavailable, found.error().message};
    return answer_of(*found);
  };
  const auto holder = holder_or_default(question.holder);
  return question.is_decommission
             ? ask(api::DecommissionRequest{nodes, holder})
             : ask(api::ImpactRequest{
                   .nodes = nodes, .fault = ImpactFault::stop, .holder = holder});
}

Result<CanIAnswer> ask_and_reserve(ClusterSource& cluster, const Question& question,
                                   const std::vector<NodeId>& nodes) {
  const auto holder = holder_or_default(question.holder);
  const auto& id = question.ids.try_emplace(nodes, api::new_reservation_id()).first->second;
  const auto found = cluster.reserve({nodes, question.reserve, holder, id});
  if (found) return answer_of(*found);
  const auto& error = found.error();
  return exit_code_of(error) == kUsage ? Error{ErrorCode::unavailable, error.message} : error;
}

Result<std::vector<NodeId>> nodes_in_question(ClusterSource& cluster, const Question& question) {
  const auto state = cluster.state();
  if (!state) return state.error();
  // Until then a name that is missing is no mistake of the user's.
  if (const auto why = why_nodes_are_unknown(*state); !why.empty()) {
    return Error{ErrorCode::unavailable, why};
  }
  auto nodes = choose_nodes(*state, question.nodes, question.locality);
  if (!nodes && question.waits() &&
      may_still_join(*state, question.nodes, question.locality, question.wait)) {
    return Error{ErrorCode::unavailable,
                 "nodes may still be joining (" + nodes.error().message + ")"};
  }
  if (!nodes || question.locality.empty()) return nodes;
  auto unsure = nodes_perhaps_in(state->nodes, question.locality);
  std::erase_if(unsure, [&](NodeId id) { return std::ranges::count(*nodes, id) > 0; });
  if (unsure.empty()) return nodes;
  return Error{ErrorCode::unavailable, nodes_with_verb(unsure, "has", "have") +
                                           " other locality tiers, and may also be in " +
                                           listed(question.locality) + "; name the nodes instead"};
}

/// The answer's readings are newer than those by which the nodes were chosen, and may show that
/// another node has the address now. So it is asked until the choice stays. Only an answer that
/// `is_final` reserves.
Result<CanIAnswer> answer_from(SourceChoice& sources, const Question& question, bool is_final,
                               milliseconds patience) {
  if (auto* direct = sources.direct(); direct != nullptr && question.waits())
    direct->begin_question(patience);
  const auto chosen = sources.only();
  if (!chosen) return chosen.error();
  auto& cluster = **chosen;
  if (&cluster != sources.direct()) cluster.begin_question(patience);
  const auto ask = is_final && question.reserves() ? ask_and_reserve : ask_about;
  auto nodes = nodes_in_question(cluster, question);
  for (int round = 0; round < 3 && nodes; ++round) {
    auto answer = ask(cluster, question, *nodes);
    if (!answer) return answer;
    const auto asked = std::exchange(nodes, nodes_in_question(cluster, question));
    if (nodes && *nodes == *asked) return answer;
    // If this fails, the reservation ends with its time. So does one that was only extended.
    if (answer->reservation) (void)cluster.release(question.ids.at(*asked));
    question.ids.erase(*asked);
  }
  if (!nodes) return nodes.error();
  return Error{ErrorCode::unavailable, "which nodes these are keeps changing; ask again"};
}

/// What would make reserving fail only after the wait.
Status check_reserving(const Question& question) {
  using Request = api::ReserveRequest;
  if (!question.reserves()) return kDone;
  if (question.reserve < Request::kDurationMin || question.reserve > Request::kDurationMax) {
    return Error{ErrorCode::invalid, "--reserve must be from " +
                                         duration_text(Request::kDurationMin) + " to " +
                                         duration_text(Request::kDurationMax)};
  }
  if (question.holder.size() > Request::kHolderBytesMax) {
    return Error{ErrorCode::invalid,
                 "--holder is too long; use at most " + counted(Request::kHolderBytesMax, "byte")};
  }
  return kDone;
}

int print_answer(const Session& session, const Question& question, const CanIAnswer& answer) {
  const auto text = question.explains ? explained_answer_text : answer_text;
  session.print(text(answer, session.paint()) + origin_line(answer.origin), answer_json(answer));
  return exit_code_of_answer(answer);
}

int can_i(Session& session, const Question& question) {
  const auto is_enough = [&](const auto& snapshot, const auto& basis) {
    return is_read(snapshot, basis) ||
           choose_nodes(snapshot, question.nodes, question.locality).has_value();
  };
  using enum Asking;
  const auto asking = question.waits() ? repeatedly : once;
  if (const auto can = check_reserving(question); !can) return fail(can.error());
  return session.context().ask(asking, is_enough, [&](SourceChoice& sources) {
    note_several_zones(sources.direct() != nullptr ? *sources.direct() : session.cluster(),
                       question.locality);
    const auto ask = [&](bool is_final, milliseconds patience) {
      return answer_from(sources, question, is_final, patience);
    };
    const auto answer = question.waits()
                            ? wait_for_yes(session, question.wait, question.stable, ask)
                            : ask(true, milliseconds::max());
    return answer ? print_answer(session, question, *answer) : fail(answer.error());
  });
}

CLI::App& add_question(Program& program, CLI::App& group, const std::string& name,
                       const std::string& summary) {
  const auto question = std::make_shared<Question>();
  question->is_decommission = name == "decommission";
  if (!question->is_decommission) question->stable = std::chrono::seconds{10};
  auto& command = program.add(
      name, summary, [question](Session& session) { return can_i(session, *question); }, &group);
  command.add_option("NODE", question->nodes, "Nodes by id (n3), container (crdb-3) or address")
      ->delimiter(',');
  program.add_source_flags(command);
  add_locality(command, question->locality, "All nodes in this locality, such as zone=eu-b");
  command.add_flag("--explain", question->explains,
                   "Show each safety check, with its evidence and age");
  auto* wait =
      add_duration(command, "--wait", question->wait,
                   "Keep asking for at most this long, until it has been safe for --stable");
  add_duration(command, "--stable", question->stable, "With --wait: how long it must stay safe")
      ->default_str(question->is_decommission ? "0s" : "10s")
      ->needs(wait);
  question->wait_flag = wait;
  command
      .add_option("--holder", question->holder,
                  "Who asks; a node that somebody else has reserved gets a no. The default is "
                  "FAULTLINE_RESERVED_BY, or else user@host")
      ->type_name("NAME");
  if (question->is_decommission) return command;
  question->reserve_flag =
      add_duration(command, "--reserve", question->reserve,
                   "If it is safe to stop, reserve the nodes for at most this long, or extend your "
                   "reservation; others treat them as unavailable");
  return command;
}

}  // namespace

void add_can_i(Program& program) {
  const std::string of_stop =
      "It exits with 0 for yes, with 1 for no, and with 3 if it cannot tell. Every node that must\n"
      "stay up has to renew its liveness record after you ask, which takes a few seconds.\n"
      "The answer comes from faultline-exporter or, without one, from the cluster at --url.\n"
      "--output json: {answer: yes|no|unknown, reason, wait_for, note, origin, conditions, "
      "impact}.\n"
      "schema/impact.schema.json describes impact, whose own answer is cannot_tell for unknown.\n"
      "--reserve adds reservation and kept.";
  auto& group = program.add_group("can-i", "Ask before you do something to the cluster");
  add_question(program, group, "stop", "Say whether nodes can be stopped without an outage")
      .footer(of_stop);
  add_question(program, group, "restart", "The same as stop").footer(of_stop);
  add_question(program, group, "drain", "The same as stop").footer(of_stop);
  add_question(program, group, "decommission", "Say whether the other nodes can take every replica")
      .footer(
          "It exits with 0 for yes, with 1 for no, and with 3 if it cannot tell. The answer is\n"
          "based on the nodes, their free space and the zone configurations.\n"
          "A yes names any doubt.\n"
          "--output json: {answer: yes|no|unknown, reason, wait_for, note, cannot_know} and more,\n"
          "as in schema/advice.schema.json.");
}

}  // namespace faultline::cli
