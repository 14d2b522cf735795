#include "cli/proxy/attempt.hpp"

#include <sys/wait.h>

#include "cli/launch/child.hpp"
#include "cli/proxy/variables.hpp"
#include "cli/view/words.hpp"
#include "cli/workload/command.hpp"
#include "common/base/encodings.hpp"

namespace faultline::cli::proxy {

namespace {

Attempt run_one(const std::string& name, workload::Command command, const Commands& commands,
                const Proxy& proxy, int interrupt) {
  command.uses_terminal = commands.uses_terminal;
  command.finish = interrupt;
  command.grace = std::chrono::seconds{2};
  if (commands.timeout.count() > 0)
    command.deadline = std::chrono::steady_clock::now() + commands.timeout;
  const auto end = workload::run_command(command);
  if (!end) return {std::nullopt, 0, end.error().message};
  const auto& password = proxy.server().password.reveal();
  Attempt done{std::nullopt, 0, name + " was interrupted",
               workload::shown_output(end->output, {password, percent_encoded(password),
                                                    proxy.entrance().password.reveal()})};
  if (end->by == workload::CommandEnd::By::deadline)
    done.sentence =
        name + " did not end within " + duration_text(commands.timeout) + " (--timeout)";
  if (end->by != workload::CommandEnd::By::itself) return done;
  constexpr int kBySignal = 128;  // As shells have it.
  done.code =
      WIFSIGNALED(end->status) ? kBySignal + WTERMSIG(end->status) : WEXITSTATUS(end->status);
  done.sentence = name + " " + launch::end_in_words(end->status);
  return done;
}

}  // namespace

Attempt attempt(Proxy& proxy, const Commands& commands, const std::optional<ProxyFault>& fault,
                int interrupt) {
  auto direct = server_variables(proxy, commands.url);
  const auto run_directly = [&](const char* name, const std::string& script) {
    return run_one(name, {{"/bin/sh", "-c", script}, ".", direct}, commands, proxy, interrupt);
  };
  if (!commands.before.empty()) {
    auto prepared = run_directly("--before", commands.before);
    if (std::exchange(prepared.code, std::nullopt) != 0) return prepared;
  }
  if (fault) proxy.arm(*fault);
  workload::Command command{commands.command, ".", proxy_variables(proxy)};
  // These would lead past the proxy, or ask it for what only the server has.
  command.not_inherited = {"PGHOSTADDR", "PGSERVICE",        "PGSSL",
                           "PGREQUIRE",  "PGCHANNELBINDING", "PGGSSENCMODE"};
  auto ran = run_one("the command", command, commands, proxy, interrupt);
  ran.command_code = ran.code.value_or(0);
  ran.command_output = std::exchange(ran.output, {});
  if (!ran.code || commands.check.empty()) {
    proxy.disarm();
    return ran;
  }
  if (!proxy.settle())
    return {std::nullopt, 0, "the server still runs a statement of the command, which has ended"};
  direct["FAULTLINE_COMMAND_EXIT_CODE"] = std::to_string(ran.command_code);
  const auto checked = run_directly("--check", commands.check);
  return {checked.code, ran.command_code, ran.sentence + ", and " + checked.sentence,
          checked.output, ran.command_output};
}

}  // namespace faultline::cli::proxy
