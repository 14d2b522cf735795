#include "cli/proxy/attempt.hpp"

#include <thread>

#include <sys/wait.h>

#include "cli/launch/child.hpp"
#include "cli/launch/folders.hpp"
#include "cli/proxy/variables.hpp"
#include "cli/view/words.hpp"
#include "cli/workload/command.hpp"
#include "common/base/printable.hpp"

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
  Attempt done{std::nullopt,
               0,
               name + " was interrupted",
               workload::shown_output(end->output, proxy.secrets()),
               "",
               name};
  done.has_hung = end->by == workload::CommandEnd::By::deadline;
  if (done.has_hung)
    done.sentence =
        name + " did not end within " + duration_text(commands.timeout) + " (--timeout)";
  if (end->by != workload::CommandEnd::By::itself) return done;
  constexpr int kBySignal = 128;  // As shells have it.
  done.code =
      WIFSIGNALED(end->status) ? kBySignal + WTERMSIG(end->status) : WEXITSTATUS(end->status);
  done.sentence = name + " " + launch::end_in_words(end->status);
  return done;
}

/// Returns a run as "cannot tell", because the server has refused what the proxy had added to it.
Attempt refused(Attempt ran) {
  ran.code.reset();
  ran.has_hung = false;
  ran.sentence =
      "the proxy cannot work here, because the server refused a statement that the proxy had added "
      "(" +
      printable(ran.additions.refusal) +
      "). The proxy needs BEGIN to roll a single statement back, and the catalog to count writes; "
      "connect to the server itself, or to a pooler in transaction mode";
  return ran;
}

}  // namespace

Attempt attempt(Proxy& proxy, const Commands& commands, const std::optional<ProxyFault>& fault,
                int interrupt) {
  auto direct = server_variables(proxy, commands.url);
  const auto run_directly = [&](const char* name, const std::string& script) {
    workload::Command shell{{"/bin/sh", "-c", script}, ".", direct};
    // A service wins over PGHOST and PGDATABASE, and may name another database.
    if (launch::own_variable("PGSERVICE")) shell.not_inherited = {"PGSERVICE"};
    return run_one(name, shell, commands, proxy, interrupt);
  };
  const auto in_vain = [](const Attempt& other) {
    return Attempt{std::nullopt, 0, other.sentence, other.output, "", other.last};
  };
  if (!commands.before.empty()) {
    auto prepared = run_directly("--before", commands.before);
    const auto login = proxy.check_login(interrupt);
    if (!login) prepared.sentence += ", and the proxy " + login.error().message;
    if (prepared.code != 0 || !login) return in_vain(prepared);
  }
  proxy.dialect().clear();
  auto wanted = fault;
  if (wanted) wanted->awaits_writer = !commands.rival.empty();
  const auto earlier = proxy.fault();
  const auto armed = wanted ? proxy.arm(*wanted) : nullptr;
  if (armed) proxy.prepare_questions(*armed, interrupt);
  std::int64_t rival_runs = 0;
  Attempt rival{0, 0, ""};
  const auto run_rivals = [&] {
    while (armed->await_rollback(rival_runs + 1)) {
      if (rival.code == 0) rival = run_directly("--rival", commands.rival);
      armed->release(++rival_runs);
      proxy.send_released();
    }
  };
  auto rival_thread =
      armed && armed->order.awaits_writer ? std::jthread{run_rivals} : std::jthread{};
  const ProxyEnvironment environment{proxy, commands.url};
  workload::Command command{commands.command, ".", environment.variables()};
  command.not_inherited = {"PGHOSTADDR", "PGSERVICE"};  // These would lead past the proxy.
  const auto mark = commands.watches_server ? proxy.mark(interrupt) : std::nullopt;
  auto ran = run_one("the command", command, commands, proxy, interrupt);
  ran.command_code = ran.code.value_or(0);
  const auto last = proxy.fault();
  ran.command_output = std::exchange(ran.output, {});
  // A sweep's log needs the last commits. Any other fault would only hold the sessions up.
  const bool keeps_log = armed && armed->order.keeps_log;
  if (!keeps_log) proxy.disarm();
  const bool is_settled = (commands.check.empty() && !keeps_log) || proxy.settle();
  if (mark) ran.server = proxy.activity(*mark, interrupt);
  // The relay may read a reply after it has forwarded it. Both calls above wait for its thread.
  // After a hit, the fault explains the failure.
  if (ran.command_code != 0 && !proxy.is_cockroachdb() && !(last && last->hits().connections > 0))
    ran.hint = proxy.dialect().explain_failure();
  if (armed) armed->disarm();
  proxy.send_released();
  if (rival_thread.joinable()) rival_thread.join();
  if (rival.code != 0) return in_vain(rival);
  if (last != earlier) ran.additions = last->additions();
  if (!ran.additions.refusal.empty()) return refused(ran);
  if (ran.code && !is_settled)
    return {std::nullopt, 0, "the server still runs a statement of the command, which has ended"};
  if (!ran.code || commands.check.empty()) return ran;
  direct["FAULTLINE_COMMAND_EXIT_CODE"] = std::to_string(ran.command_code);
  direct["FAULTLINE_RIVAL_RUNS"] = std::to_string(rival_runs);
  const auto checked = run_directly("--check", commands.check);
  ran.code = checked.code;
  ran.sentence += ", and " + checked.sentence;
  ran.output = checked.output;
  ran.last = checked.last;
  return ran;
}

}  // namespace faultline::cli::proxy
