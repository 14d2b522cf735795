#include "cli/restart/rolling_restart.hpp"

#include <poll.h>

#include <algorithm>
#include <cstdio>
#include <memory>

#include "cli/client/node_choice.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/consent.hpp"
#include "cli/commands/flags.hpp"
#include "cli/maintenance/stop_answer.hpp"
#include "cli/program/program.hpp"
#include "cli/view/advice_text.hpp"
#include "cli/view/restart_text.hpp"
#include "common/base/clock.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"
#include "common/report/sentences.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli {

namespace {

struct RestartFlags {
  std::vector<std::string> nodes;
  std::vector<std::string> locality;
  RestartOptions options;
  bool is_dry = false;
  bool is_agreed = false;
};

class Terminal final : public RestartHost {
 public:
  Terminal(const Session& session, const Interrupt& interrupt)
      : session_(session), interrupt_(interrupt) {}

  [[nodiscard]] SteadyTime now() const override { return std::chrono::steady_clock::now(); }
  void pause(milliseconds duration) override {
    ::poll(nullptr, 0, static_cast<int>(duration.count()));
  }
  [[nodiscard]] int interrupts() const override {
    return (interrupt_.seen() ? 1 : 0) + (interrupt_.is_repeated() ? 1 : 0);
  }
  void say(const std::string& line) override {
    if (session_.wants_json()) std::fputs((printable(line) + "\n").c_str(), stderr);
    session_.say(printable(line));
  }
  [[nodiscard]] std::unique_ptr<RestartProcess> start(
      const std::vector<std::string>& command) override {
    return start_restart_process(command, holder_);
  }
  void name_holder(const std::string& holder) override { holder_ = holder; }

 private:
  std::string holder_;
  const Session& session_;
  const Interrupt& interrupt_;
};

Result<std::vector<NodeId>> nodes_to_restart(const ClusterSnapshot& state,
                                             const RestartFlags& flags) {
  if (const auto why = why_nodes_are_unknown(state); !why.empty())
    return Error{ErrorCode::unavailable, why};
  std::vector<NodeId> nodes;
  for (const auto& node : members_of(state)) nodes.push_back(node.id);
  if (!flags.nodes.empty() || !flags.locality.empty()) {
    const auto chosen = choose_nodes(state, flags.nodes, flags.locality);
    if (!chosen) return chosen.error();
    nodes = nodes_in_both(nodes, *chosen);
  }
  if (nodes.empty())
    return Error{ErrorCode::invalid, "these nodes have been decommissioned or replaced"};
  return nodes;
}

std::string choice_text(const std::vector<NodeId>& nodes, const RestartFlags& flags) {
  if (flags.locality.empty()) {
    return "Chosen: " +
           (flags.nodes.empty() ? "all nodes (" + std::to_string(nodes.size()) + ")"
                                : node_names(nodes)) +
           ".";
  }
  return "Chosen: " + node_names(nodes) + ", that is " +
         (flags.nodes.empty() ? "" : "the named nodes and also ") + "every node in " +
         listed(flags.locality) + ".";
}

std::vector<NodeRestart> with_hidden_secrets(std::vector<NodeRestart> nodes) {
  for (auto& node : nodes) {
    for (auto& word : node.command) word = without_secrets(word);
  }
  return nodes;
}

ExitCode exit_code_of_restart(RestartResult result) {
  if (result == RestartResult::done || result == RestartResult::planned) return kOk;
  if (result == RestartResult::interrupted) return kInterrupted;
  return result == RestartResult::failed ? kNo : kCouldNotRun;
}

Result<RestartSummary> restart_nodes(Session& session, SourceChoice& sources,
                                     const RestartFlags& flags) {
  const auto answering = sources.answering();
  if (!answering) return answering.error();
  // With a URL, the run watches the nodes itself, and so also while the exporter is away.
  auto& cluster = sources.direct() != nullptr ? *sources.direct() : **answering;
  auto* const exporter = *answering == sources.direct() ? nullptr : *answering;
  note_several_zones(cluster, flags.locality);
  const auto state = cluster.state();
  if (!state) return state.error();
  const auto nodes = nodes_to_restart(*state, flags);
  if (!nodes) return nodes.error();
  const auto origin = (*answering)->origin_of(*state);

  auto options = flags.options;
  options.chosen = *nodes;
  if (const auto named = choose_nodes(*state, flags.nodes, {})) options.named = *named;
  options.user = default_holder();
  const Interrupt interrupt;
  Terminal terminal{session, interrupt};
  RollingRestart restart{cluster, exporter, terminal, options, *state};
  if (const auto ready = restart.prepare(); !ready) return ready.error();
  std::vector<NodeId> chosen;
  for (const auto& node : restart.nodes()) chosen.push_back(node.node_id);
  if (chosen.empty()) {
    return Error{ErrorCode::invalid,
                 nodes_with_verb(*nodes, "is down and holds", "are down and hold") +
                     " no replicas; use `cockroach node decommission` instead of a restart"};
  }
  terminal.say(choice_text(chosen, flags));
  terminal.say(origin_sentence(origin));
  if (!flags.is_dry) {
    const auto listing =
        restart_commands_text(with_hidden_secrets(restart.nodes()), session.paint());
    if (!flags.is_agreed && !listing.empty() &&
        !(can_ask() && is_agreed(listing + "Restart these nodes?", interrupt))) {
      return Error{
          ErrorCode::conflict,
          can_ask() ? "nothing was restarted"
                    : "nothing was restarted, because there is no terminal to ask on; add --yes"};
    }
    terminal.say("If this is interrupted, repeat the command with --started-before " +
                 report::iso_time(restart.started_before()));
  }
  auto summary = flags.is_dry ? restart.dry_run() : restart.run();
  summary.origin = origin;
  summary.nodes = with_hidden_secrets(std::move(summary.nodes));
  return summary;
}

/// Returns what is wrong with the flags, or an empty string.
std::string mistake_in(const RestartFlags& flags) {
  const auto& options = flags.options;
  if (options.command.empty()) {
    return "give the command that restarts a node after --, as in: -- ssh {host} sudo "
           "systemctl restart securecockroachdb";
  }
  if (std::min(options.rules.wait, options.command_timeout) < std::chrono::seconds{1})
    return "--wait and --command-timeout must be at least 1s";
  return options.stable < options.rules.wait ? "" : "--wait must be longer than --stable";
}

int rolling_restart(Session& session, const RestartFlags& flags) {
  if (const auto mistake = mistake_in(flags); !mistake.empty()) return fail(kUsage, mistake);
  // Only the first read waits for the nodes. Later reads must not wait for a restarting node.
  const auto is_enough = [was_read = false](const auto& snapshot, const auto& basis) mutable {
    was_read = was_read || is_read(snapshot, basis);
    return was_read;
  };
  using enum Asking;
  const auto asking = flags.is_dry ? once : repeatedly;
  return session.context().ask(asking, is_enough, [&](SourceChoice& sources) -> int {
    const auto summary = restart_nodes(session, sources, flags);
    if (!summary) return fail(summary.error());
    const auto text = flags.is_dry ? restart_preview_text : restart_summary_text;
    session.print(text(*summary, session.paint()), wire::to_json(*summary));
    return exit_code_of_restart(summary->result);
  });
}

}  // namespace

void add_rolling_restart(Program& program) {
  const auto flags = std::make_shared<RestartFlags>();
  auto& command =
      program.add("rolling-restart", "Restart the nodes with your command, each when it is safe",
                  [flags](Session& session) { return rolling_restart(session, *flags); });
  program.pass_rest_to(command, flags->options.command);
  command
      .add_option("NODE", flags->nodes,
                  "Nodes by id (n3), container or address; all if there is no --locality either")
      ->delimiter(',');
  add_locality(command, flags->locality,
               "The nodes in this locality, such as zone=eu-b, in addition to those named");
  command
      .add_option("--max-parallel", flags->options.max_parallel,
                  "Restart at most this many nodes together")
      ->type_name("N")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'000'000).description(""));
  command.add_flag("--dry-run", flags->is_dry, "Show the batches and commands, and run nothing");
  command.add_flag("-y,--yes", flags->is_agreed, "Do not ask for confirmation");
  command
      .add_option("--expect-version", flags->options.version,
                  "Stop if a node comes back with another version than this, as v25.4 or v25.4.1")
      ->type_name("VERSION");
  const auto take_time = [flags](const std::string& text) {
    flags->options.started_before = read_time(text);
    if (!flags->options.started_before)
      throw CLI::ValidationError{"--started-before", "use a time such as 2026-03-01T12:00:00Z"};
  };
  command
      .add_option_function<std::string>(
          "--started-before", take_time,
          "Resume an interrupted rolling restart, with the time that it printed")
      ->type_name("TIME");
  add_duration(command, "--wait", flags->options.rules.wait,
               "How long to wait until a batch can stop, and until it has caught up")
      ->default_str("10m");
  add_duration(command, "--command-timeout", flags->options.command_timeout,
               "How long your command or health check may take")
      ->default_str("10m");
  add_duration(command, "--pause", flags->options.pause,
               "Watch the nodes for this long between batches, and stop if one goes down");
  add_duration(
      command, "--canary", flags->options.canary,
      "Watch the first batch, and the first with another version, for this long; 0s turns that off")
      ->default_str("2m");
  command
      .add_option("--health-check", flags->options.health_check,
                  "Run this shell command after each batch, and stop unless it exits with 0")
      ->type_name("COMMAND");
  add_duration(command, "--stable", flags->options.stable,
               "How long each batch must stay safe to stop before it is restarted");
  command.add_flag(
      "--reboot", flags->options.rules.reboots,
      "Your command reboots the machine: it may exit with 255, and the reboot may begin later");
  program.add_source_flags(command);
  command.footer(
      "Your command follows --, and runs without a shell.\n"
      "It may contain {id}, {host}, {pod}, {namespace} and {locality.KEY}.\n"
      "It exits with 0 if every node has restarted and caught up, or has been waited for because\n"
      "its Raft metrics cannot tell. It exits with 1 if something went wrong or a node was left\n"
      "out, and with 3 if it cannot tell.\n"
      "--output json: {result, reason, origin, cluster, started_before, reserved, reservations, "
      "nodes:\n"
      "[{node_id, stage, batch, command, version, up, down_ms, catch_up_ms, output, evidence}]}.\n"
      "Progress then goes to stderr.");
}

}  // namespace faultline::cli
