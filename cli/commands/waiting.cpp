#include "cli/commands/waiting.hpp"

#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "cli/maintenance/steady_yes.hpp"
#include "common/base/standard_output.hpp"
#include "common/poll/wakeup.hpp"

namespace faultline::cli {

namespace {

bool may_pass(const Error& error) {
  return exit_code_of(error) != kUsage && error.code != ErrorCode::unauthorized &&
         error.code != ErrorCode::forbidden && error.code != ErrorCode::unsupported;
}

}  // namespace

Result<CanIAnswer> wait_for_yes(const Session& session, milliseconds limit, milliseconds stable,
                                const AskOnce& ask) {
  const SystemClock clock;
  poll::Wakeup never;
  // Ctrl-C need not wait for the end of a question: at worst a reservation lasts for its time.
  std::signal(SIGINT, [](int) { std::_Exit(kInterrupted); });
  StableYesWait wait{limit, stable, clock.steady()};
  for (;;) {
    const auto asked = clock.steady();
    const auto answer = ask(wait.is_decisive(asked), wait.patience(asked));
    if (!answer && !may_pass(answer.error())) return answer.error();
    const auto news =
        wait.hear(answer ? *answer : unknown_answer(answer.error().message), asked, clock.steady());
    if (wait.is_over()) return wait.answer();
    if (!news.empty() && session.wants_json()) std::fputs((news + "\n").c_str(), stderr);
    if (!news.empty()) session.say(news);
    if (is_output_gone()) return Error{ErrorCode::unavailable, "nobody reads the output any more"};
    never.wait({}, clock.steady() + wait.pause(clock.steady()));
  }
}

}  // namespace faultline::cli
