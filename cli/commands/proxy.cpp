#include <cstdio>
#include <memory>

#include "cli/commands/commands.hpp"
#include "cli/commands/flags.hpp"
#include "cli/launch/folders.hpp"
#include "cli/program/output_file.hpp"
#include "cli/program/program.hpp"
#include "cli/proxy/host_choice.hpp"
#include "cli/proxy/sweep.hpp"
#include "cli/proxy/url_options.hpp"
#include "cli/proxy/variables.hpp"
#include "cli/workload/command.hpp"
#include "common/base/printable.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"
#include "common/report/sentences.hpp"

namespace faultline::cli {

namespace {

using proxy::ProxyFault;

struct ProxyFlags {
  proxy::SweepOrder order;
  std::string kind;
  std::vector<std::string> parameters;
  bool each_commit = false;
  bool as_try = false;
};

/// Checks the flags, completes `flags.order`, and returns the fault that --fault names.
Result<std::optional<ProxyFault>> read_proxy_flags(ProxyFlags& flags) {
  const auto wrong = [](std::string why) { return Error{ErrorCode::invalid, std::move(why)}; };
  auto& commands = flags.order.commands;
  auto& words = flags.order.words;
  const auto& junit = flags.order.junit;
  flags.as_try = flags.as_try || (flags.order.requires_retry && flags.kind == "client.retry");
  if (commands.url.empty()) return wrong("name the database with --url, or in DATABASE_URL");
  if (!commands.command.empty()) {
    if (auto found = workload::find_program(commands.command.front(), ""); !found)
      return found.error();
  } else if (flags.each_commit || flags.as_try ||
             !(commands.before + commands.check + commands.rival).empty() ||
             commands.timeout.count() > 0) {
    return wrong("the command is missing; put it after --");
  }
  if (auto writable = junit.empty() ? Status{kDone} : check_writable(junit); !writable)
    return writable.error();
  for (const auto& parameter : flags.parameters) {
    const auto name = parameter.substr(0, parameter.find('='));
    if (name == parameter) return wrong("--set " + name + ": use NAME=VALUE, such as count=1");
    if (flags.each_commit && name != "match" && name != "exclude" && name != "reply")
      return wrong("--each-commit takes only the parameters match, exclude and reply");
    const bool adds = name == "exclude" && words.contains(name);
    words[name] = (adds ? words[name] + "\n" : "") + parameter.substr(name.size() + 1);
  }
  const bool has_40001 =
      flags.each_commit ? !words.contains("reply") : flags.kind == "client.retry";
  if (!has_40001 && (!commands.rival.empty() || flags.order.requires_retry)) {
    return wrong(std::string{commands.rival.empty() ? "--require-retry" : "--rival"} +
                 " needs error 40001, which comes with --fault client.retry, or with "
                 "--each-commit and no --set reply");
  }
  if (flags.each_commit) flags.kind = "client.ambiguous";
  if (flags.each_commit || flags.as_try) {
    commands.uses_terminal = false;
    if (commands.timeout.count() == 0) commands.timeout = std::chrono::minutes{1};
  }
  if (flags.kind.empty())
    return words.empty() ? Result{std::optional<ProxyFault>{}} : wrong("--set needs --fault");
  auto fault = proxy::read_proxy_fault(flags.kind, words);
  // No connection is open yet, so a single fault of connections waits for a statement.
  if (fault && !fault->hits_transactions() && !words.contains("every_s")) {
    words.try_emplace("skip", "0");
    fault = proxy::read_proxy_fault(flags.kind, words);
  }
  if (!fault) return fault.error();
  if (flags.as_try && !fault->hits_transactions())
    return wrong("--as-try needs --fault client.ambiguous or client.retry");
  return std::optional{*fault};
}

/// Says on stderr what a fault has hit, because stdout is the command's.
void tell_hits(const ClientFault& fault) {
  auto text = "faultline: the fault " + report::describe(fault.hits());
  if (const auto first = fault.first_hit(); !first.empty())
    text += ", first at " + printable(first);
  if (fault.order.percent < 100) text += ", with seed=" + std::to_string(fault.order.seed);
  std::fprintf(stderr, "%s\n", text.c_str());
}

int serve_until_interrupted(proxy::Proxy& proxy, const std::string& url,
                            const std::optional<ProxyFault>& fault, const Interrupt& interrupt) {
  if (fault) proxy.arm(*fault);
  const proxy::ProxyEnvironment environment{proxy, url, true};
  auto variables = environment.variables();
  print_out("DATABASE_URL=" + variables["DATABASE_URL"] +
            "\nFAULTLINE_FAULT_URL=" + variables["FAULTLINE_FAULT_URL"] + "\n");
  std::fputs("faultline: the proxy runs until you press Ctrl-C\n", stderr);
  while (!interrupt.seen()) interrupt.wait(std::chrono::minutes{1});
  if (const auto last = proxy.fault()) tell_hits(*last);
  return kOk;
}

int run_proxy(ProxyFlags& flags) {
  const auto fault = read_proxy_flags(flags);
  if (!fault) return fail(fault.error());
  const auto& commands = flags.order.commands;
  proxy::expand_service();
  const auto url =
      sql::parse_application_url(commands.url, launch::own_variable("PGPORT").value_or("5432"));
  if (!url) return fail(kUsage, "the URL cannot be used: " + url.error().message);
  if (const auto usable = proxy::check_options(*url); !usable) return fail(usable.error());
  if (const auto once = proxy::check_repeated_hosts(commands.url); !once) return fail(once.error());
  (void)raise_open_files_max();
  const Interrupt interrupt;
  const auto made = proxy::Proxy::create(*url, flags.order.port, interrupt.descriptor(),
                                         !commands.before.empty());
  if (!made) return interrupt.seen() ? kInterrupted : fail(made.error());
  auto& proxy = **made;
  if (flags.as_try) flags.order.only_kind = flags.kind;
  if (flags.each_commit || flags.as_try) return proxy::sweep(proxy, flags.order, interrupt);
  if (commands.command.empty())
    return serve_until_interrupted(proxy, commands.url, *fault, interrupt);
  const auto ran = proxy::attempt(proxy, commands, *fault, interrupt.descriptor());
  if (interrupt.seen()) return kInterrupted;
  if (!ran.hint.empty()) std::fprintf(stderr, "faultline: %s\n", ran.hint.c_str());
  if (ran.code == 0 && proxy.has_missed()) {
    return fail(kCouldNotRun,
                "the fault hit nothing, so this success shows nothing; check that the command uses "
                "DATABASE_URL, and that skip and match leave a commit to hit");
  }
  const bool has_additions = ran.additions.questions + ran.additions.blocks_without_hit > 0;
  if (ran.code && has_additions && ran.hint.empty() && proxy.has_missed()) {
    return fail(kCouldNotRun, "the fault hit nothing, and " + ran.sentence +
                                  ". The proxy had added questions about writes or transaction "
                                  "blocks, which may have caused this");
  }
  if (*fault && proxy.fault()) tell_hits(*proxy.fault());
  if (ran.has_hung && proxy.fault() && !proxy.has_missed())
    return fail(kNo, "after the fault had hit, " + ran.sentence);
  return ran.code ? *ran.code : fail(kCouldNotRun, ran.sentence);
}

/// Adds --each-commit with the flags that need it, and returns the former.
CLI::Option* add_sweep_flags(CLI::App& command, ProxyFlags& flags) {
  constexpr std::int64_t kTriesMost = 20'000;
  auto* const sweeps = command.add_flag("--each-commit", flags.each_commit,
                                        "Fail each transaction that may write in turn: with an "
                                        "unknown outcome, and with error 40001");
  const auto add_number = [&](const char* name, std::int64_t& number, const char* meaning) {
    command.add_option(name, number, meaning)
        ->check(CLI::Range(std::int64_t{1}, kTriesMost).description(""))
        ->type_name("N")
        ->capture_default_str()
        ->needs(sweeps);
  };
  add_number(
      "--occurrences", flags.order.occurrences,
      "How many occurrences of a transaction with the same statements and effects are tested");
  add_number("--max-tries", flags.order.tries_max,
             "The most test cases in a test run; at most six for each transaction are counted");
  command.add_flag("--require-retry", flags.order.requires_retry,
                   "Fail a test case in which the application does not retry after error 40001");
  command
      .add_flag("--each-try", flags.order.shows_each_try,
                "Print the result of each test case, in place of a summary by transaction")
      ->needs(sweeps);
  command
      .add_option("--junit", flags.order.junit, "Write the results of the test run as JUnit XML")
      ->type_name("FILE")
      ->needs(sweeps);
  return sweeps;
}

}  // namespace

void add_proxy(Program& program) {
  const auto flags = std::make_shared<ProxyFlags>();
  auto& commands = flags->order.commands;
  auto& command = program.add_offline("proxy", "Run a command, and fail its commits or connections",
                                      [flags] { return run_proxy(*flags); });
  program.pass_rest_to(command, commands.command);
  command.add_option("--url", commands.url, "The application's database")
      ->envname("DATABASE_URL")
      ->type_name("URL");
  auto* const kind =
      command.add_option("--fault", flags->kind, proxy::kKindNames)->type_name("KIND");
  command
      .add_option("--set", flags->parameters,
                  "A parameter of the fault, such as count=1; repeatable")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
  command
      .add_option("--before", commands.before,
                  "Shell command that prepares the database for each run")
      ->type_name("COMMAND");
  command
      .add_option("--check", commands.check,
                  "Shell command that verifies the data after each run; it gets "
                  "FAULTLINE_COMMAND_EXIT_CODE and FAULTLINE_RIVAL_RUNS")
      ->type_name("COMMAND");
  command
      .add_option(
          "--rival", commands.rival,
          "Shell command that acts as a concurrent writer, between a rollback and its error 40001")
      ->type_name("COMMAND");
  add_duration(command, "--timeout", commands.timeout,
               "How long each command may take; 1m with --each-commit");
  add_sweep_flags(command, *flags)->excludes(kind);
  command
      .add_flag("--as-try", flags->as_try,
                "Run --fault as one test case, with the exit codes of a test run; --require-retry "
                "implies it")
      ->needs(kind);
  command
      .add_option("--port", flags->order.port,
                  "The proxy's port on 127.0.0.1; by default a free one")
      ->type_name("PORT");
  command.footer(
      "The command follows --, and gets DATABASE_URL, the PG* variables and FAULTLINE_FAULT_URL.\n"
      "Its exit code is returned, or 3 for a success in which the fault hit nothing. A test run\n"
      "(--each-commit) exits with 1 if a test case failed, and with 3 if it cannot tell. Without\n"
      "a command, the proxy prints its URLs and runs until Ctrl-C.");
}

}  // namespace faultline::cli
