#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "cli/client/exporter_source.hpp"
#include "cli/client/interrupt.hpp"
#include "cli/commands/commands.hpp"
#include "cli/program/program.hpp"
#include "cli/view/advice_text.hpp"
#include "cli/view/status_text.hpp"
#include "cli/view/table.hpp"
#include "cli/view/words.hpp"
#include "common/base/standard_output.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli {

namespace {

constexpr milliseconds kPause{500};

/// The lines of this terminal that a live text may use. Puts the terminal back when it goes.
class Screen {
 public:
  // The cursor is hidden, and long lines are cut instead of wrapped.
  Screen() { print_out("\x1b[?25l\x1b[?7l"); }
  ~Screen() { print_out("\x1b[?7h\x1b[?25h"); }
  Screen(const Screen&) = delete;
  Screen& operator=(const Screen&) = delete;

  void show(const std::string& text) {
    winsize size{};
    const bool known = ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 2;
    auto lines = lines_of(text, known ? size.ws_row - 1U : 24U);
    print_out(repaint(shown_, lines));
    shown_ = std::move(lines);
  }

 private:
  std::vector<std::string> shown_;
};

/// A snapshot, and where it was read.
struct SourcedState : client::Received<ClusterSnapshot> {
  AnswerOrigin origin;
};
using ReadState = std::function<Result<SourcedState>()>;

SourcedState with_origin(client::Received<ClusterSnapshot> state, const ClusterSource& source) {
  auto origin = source.origin_of(state);
  state.document["origin"] = wire::to_json(origin);
  return {std::move(state), std::move(origin)};
}

Result<SourcedState> state_of_exporter(Session& session) {
  auto state = session.exporter().state();
  if (!state) return state.error();
  return with_origin(std::move(state).value(), session.cluster());
}

/// An exporter of the URL's cluster knows more, so it is asked first. If it fails, the cluster is
/// read even though the exporter was named: unlike an approval, a status needs no reservations.
Result<SourcedState> state_at_url(SourceChoice& sources, bool& needs_headline) {
  // Comparing the two clusters needs only their ids, and a sure headline can take seconds.
  needs_headline = false;
  const auto chosen = sources.answering();
  needs_headline = true;
  if (!chosen && exit_code_of(chosen.error()) == kUsage) return chosen.error();
  ClusterSource& source = chosen ? **chosen : *sources.direct();
  const auto state = source.state();
  if (!state) return state.error();
  return with_origin(client::read_state(wire::to_json(*state)), source);
}

std::string text_of_state(const Session& session, const SourcedState& state) {
  return status_text(state, session.paint(), origin_sentence(state.origin));
}

ExitCode exit_code_of_state(const ClusterSnapshot& state) {
  if (state.ledger && state.ledger->lost > 0) return kNo;
  const bool is_unread = state.verdict.state == VerdictState::unknown && !state.cluster.nodes_known;
  return is_unread ? kCouldNotRun : kOk;
}

/// Keeps the last state on the screen, with the reason, while the exporter does not answer.
int watch_on_terminal(const Session& session, const ReadState& read) {
  const Interrupt interrupt;
  Screen screen;
  std::string text;
  while (!interrupt.seen()) {
    const auto state = read();
    if (state) text = text_of_state(session, *state);
    screen.show(state ? text
                      : session.paint()(Tone::bad, "Old data: " + state.error().message) + "\n" +
                            text);
    interrupt.wait(kPause);
  }
  return kOk;
}

/// One line for each thing that is not as it was.
int watch_in_lines(const Session& session, const ReadState& read) {
  const Interrupt interrupt;
  std::vector<std::string> before;
  while (!interrupt.seen() && !is_output_gone()) {
    const auto state = read();
    auto facts = state ? status_facts(*state) : std::vector{state.error().message};
    if (state) facts.push_back(origin_sentence(state->origin));
    // Programs also wait for the verdict, which changes sooner than the headline.
    if (state && session.wants_json()) facts.push_back(state->verdict.sentence);
    const auto time = clock_text(SystemClock{}.wall());
    std::string changes;
    for (const auto& fact : facts) {
      const bool is_new = std::find(before.begin(), before.end(), fact) == before.end();
      if (is_new) changes += time + " " + fact + "\n";
    }
    if (!changes.empty())
      session.print(changes, state ? state->document : nlohmann::json{{"error", facts[0]}});
    before = facts;
    interrupt.wait(kPause);
  }
  return kOk;
}

int show(const Session& session, bool watch, const ReadState& read) {
  const auto state = read();
  if (!state) return fail(state.error());
  if (!watch) {
    session.print(text_of_state(session, *state), state->document);
    return exit_code_of_state(*state);
  }
  const bool live = isatty(STDOUT_FILENO) == 1 && !session.wants_json();
  return live ? watch_on_terminal(session, read) : watch_in_lines(session, read);
}

int show_at_url(Session& session, bool watch) {
  bool needs_headline = false;
  const auto is_enough = [&](const ClusterSnapshot& state, const observe::ImpactBasis& basis) {
    if (!needs_headline) return true;
    return is_read(state, basis) && !state.judgement.headline.unsure;
  };
  return session.context().ask(Asking::once, is_enough, [&](SourceChoice& sources) {
    return show(session, watch, [&] { return state_at_url(sources, needs_headline); });
  });
}

}  // namespace

void add_status(Program& program) {
  const auto watch = std::make_shared<bool>(false);
  // COCKROACH_URL alone is not read, because in an outage that would only delay the answer.
  const auto reads_url = [&flags = program.cluster_flags()] {
    return flags.names_cluster() || flags.skips_exporter();
  };
  auto& command =
      program.add("status", "Show the cluster's health, nodes, faults and last incident",
                  [watch, reads_url](Session& session) {
                    if (reads_url()) return show_at_url(session, *watch);
                    return show(session, *watch, [&] { return state_of_exporter(session); });
                  });
  command.add_flag("--watch", *watch,
                   "Keep it up to date until Ctrl-C; in a pipe, a line per change");
  program.add_source_flags(command);
  program.set_needs(command,
                    [reads_url] { return reads_url() ? Needs::exporter_or_url : Needs::exporter; });
  command.footer(
      "It exits with 1 if acknowledged writes were lost, and with 3 if nothing is known about the\n"
      "cluster. An unhealthy cluster still gives 0.\n"
      "With --url, it reads the cluster itself unless an exporter of that cluster responds.\n"
      "--output json: a Snapshot as in schema/stream.schema.json, and origin; with --watch one per "
      "line.");
}

}  // namespace faultline::cli
