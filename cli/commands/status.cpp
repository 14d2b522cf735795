#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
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

Result<client::Received<ClusterSnapshot>> state_with_origin(Session& session) {
  auto state = session.exporter().state();
  if (!state) return state;
  state->document["origin"] = wire::to_json(session.cluster().origin_of(*state));
  return state;
}

std::string text_of_state(Session& session, const ClusterSnapshot& state) {
  return status_text(state, session.paint(), origin_sentence(session.cluster().origin_of(state)));
}

/// Keeps the last state on the screen, with the reason, while the exporter does not answer.
int watch_on_terminal(Session& session) {
  const Interrupt interrupt;
  Screen screen;
  std::string text;
  while (!interrupt.seen()) {
    const auto state = state_with_origin(session);
    if (state) text = text_of_state(session, *state);
    screen.show(state ? text
                      : session.paint()(Tone::bad, "Old data: " + state.error().message) + "\n" +
                            text);
    interrupt.wait(kPause);
  }
  return kOk;
}

/// One line for each thing that is not as it was.
int watch_in_lines(Session& session) {
  const Interrupt interrupt;
  std::vector<std::string> before;
  while (!interrupt.seen() && !is_output_gone()) {
    const auto state = state_with_origin(session);
    auto facts = state ? status_facts(*state) : std::vector{state.error().message};
    if (state) facts.push_back(origin_sentence(session.cluster().origin_of(*state)));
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

int show(Session& session, bool watch) {
  const auto state = state_with_origin(session);
  if (!state) return fail(state.error());
  if (!watch) {
    session.print(text_of_state(session, *state), state->document);
    return state->ledger && state->ledger->lost > 0 ? kNo : kOk;
  }
  const bool live = isatty(STDOUT_FILENO) == 1 && !session.wants_json();
  return live ? watch_on_terminal(session) : watch_in_lines(session);
}

}  // namespace

void add_status(Program& program) {
  const auto watch = std::make_shared<bool>(false);
  auto& command =
      program.add("status", "Show the cluster's health, nodes, faults and last incident",
                  [watch](Session& session) { return show(session, *watch); });
  program.set_needs(command, Needs::exporter);
  command.add_flag("--watch", *watch,
                   "Keep it up to date until Ctrl-C; in a pipe, a line per change");
  command.footer(
      "It exits with 1 if acknowledged writes were lost. An unhealthy cluster still gives 0.\n"
      "--output json: a Snapshot as in schema/stream.schema.json, and origin; with --watch one per "
      "line.");
}

}  // namespace faultline::cli
