#include "cli/program/program.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <sstream>
#include <utility>

#include "cli/launch/folders.hpp"
#include "cli/program/guide.hpp"
#include "cli/program/help.hpp"
#include "cli/program/known_names.hpp"
#include "cli/view/words.hpp"
#include "common/base/log.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"
#include "common/cluster/fault_kinds.hpp"
#include "common/config/options.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli {

namespace {

constexpr const char* kExitCodes = R"(Exit codes:
  0    done; the answer is yes
  1    the answer is no, or something is wrong
  2    invalid input
  3    could not run: a daemon does not respond or refuses, the answer is
       unknown, or the output cannot be written
  4    a fault may still be active
  130  interrupted with Ctrl-C

Settings come from flags, then the environment, then ~/.config/faultline.yaml with lines such
as "exporter: http://localhost:8095". If none of them names a daemon, a running `faultline demo` or
`faultline up` is used. Answers come from faultline-exporter. Without one, give --url or a --cockroach
flag to status, can-i, restart-plan, rolling-restart, survival or doctor. run uses these flags for its
SQL checks. faultline-chaosd injects the faults. If these name different clusters, a command does
nothing.)";

/// The command that was reached, for its flags and the commands below it.
const CLI::App& deepest(const CLI::App& app) {
  const CLI::App* found = &app;
  while (!found->get_subcommands().empty()) found = found->get_subcommands().back();
  return *found;
}

/// Every word that could stand where `word` stands.
std::vector<std::string> words_like(const CLI::App& command, const std::string& word) {
  std::vector<std::string> known;
  if (!word.starts_with('-')) {
    for (const auto* one : command.get_subcommands({})) known.push_back(one->get_name());
    return known;
  }
  for (const auto* one = &command; one != nullptr; one = one->get_parent()) {
    for (const auto* option : one->get_options()) {
      for (const auto& name : option->get_lnames()) known.push_back("--" + name);
    }
  }
  return known;
}

/// The words of CLI11's error in one sentence that says what to do. `left` is what was not
/// understood, if that was the trouble.
std::string usage_error(const CLI::App& app, const CLI::ParseError& error,
                        const std::vector<std::string>& left) {
  const CLI::App& command = deepest(app);
  const bool expects_command = !command.get_subcommands({}).empty();
  const auto help = "see `" + full_name(command) + " --help`";
  if (!left.empty()) {
    const auto& word = left.front();
    const char* what = word.starts_with('-') ? "unknown flag "
                       : expects_command     ? "unknown command "
                                             : "unexpected argument ";
    if (command.get_parent() == nullptr && parse_enum<FaultKind>(word))
      return word + " is a kind of fault; use it as in `faultline fault " + word + " n2 --for 30s`";
    const auto ends_fault =
        std::to_array<std::string_view>({"start", "resume", "unpause", "revert", "undo"});
    if (command.get_parent() == nullptr && std::ranges::count(ends_fault, word) > 0)
      return what + word +
             "; to end a fault and bring its node back, use `faultline heal`, as in `faultline "
             "heal n3`";
    const auto close = suggestion(word.substr(0, word.find('=')), words_like(command, word));
    // The value of a misspelt flag may be a password.
    const auto shown = word.starts_with('-') ? word.substr(0, word.find('=')) : word;
    return what + shown + (close.empty() ? "; " + help : close);
  }
  if (error.get_name() == "RequiredError" && expects_command)
    return "a command is missing; " + help;
  return std::string{error.what()} + "; " + help;
}

/// Returns an error if a flag or an argument is given without a value. That is what an unset shell
/// variable leaves, and it must not stand for the default, which may be all nodes or another
/// cluster.
Status check_none_is_empty(const CLI::App& app) {
  const auto is_blank = [](const std::string& text) {
    return text.find_first_not_of(", \t\r\n") == std::string::npos;
  };
  for (const auto* command = &deepest(app); command != nullptr; command = command->get_parent()) {
    for (const auto* option : command->parse_order()) {
      const auto& values = option->results();
      if (!values.empty() && std::ranges::none_of(values, is_blank)) continue;
      const auto name = option->get_name();
      return Error{ErrorCode::invalid, (name == "NODE" ? "the list of nodes" : name) +
                                           " is given but empty; give a value, or leave it out"};
    }
  }
  return kDone;
}

}  // namespace

Program::Program()
    : app_("Break a CockroachDB cluster on purpose, and see how it heals", "faultline") {
  app_.set_help_flag("-h,--help", "Print help and exit");
  app_.set_version_flag("--version", "faultline " + std::string{config::program_version()},
                        "Print the version and exit");
  const auto add_setting = [&](const std::string& flag, const std::string& type,
                               const std::string& help, const std::string& fallback = {}) {
    const auto variable = config::Options::environment_name(flag.substr(flag.find("--") + 2));
    app_.add_option(flag, help)->envname(variable)->type_name(type)->default_str(fallback);
  };
  add_setting("--exporter", "URL", "Address of faultline-exporter: its own port, or the web UI's",
              kDefaultDaemonUrl);
  add_setting("--chaosd", "URL", "Address of faultline-chaosd: its own port, or the web UI's",
              kDefaultDaemonUrl);
  for (const std::string flag : {"--exporter", "--chaosd"}) {
    const auto variable = config::Options::environment_name(flag.substr(2));
    add_setting(flag + "-user", "NAME",
                "User for the login at " + flag + ", unless it is in the URL");
    add_setting(flag + "-password-file", "FILE",
                "File with that user's password; or set " + variable + "_PASSWORD");
  }
  add_setting("--token-file", "FILE", "File with a token for chaosd in its first line");
  add_setting("--exporter-token-file", "FILE",
              "File with a token for the exporter, to reserve and release nodes");
  add_setting("--ca-file", "FILE", "CA certificates for verifying https URLs", net::kSystemCaFile);
  add_setting("--cert-file", "FILE", "Client certificate for https URLs");
  add_setting("--key-file", "FILE", "Key of that certificate");
  add_setting("-o,--output", "{text,json}", "Text for people, or JSON for programs", "text");
  app_.add_flag("--json")->description("The same as --output json");
  app_.require_subcommand(1);
  app_.fallthrough();  // So that these flags may stand behind the command, too.
}

Status Program::read_all_settings() {
  for (const auto* option : app_.parse_order()) {
    const auto key = option->get_single_name();
    if (key == "json") {
      settings_.set(GivenBy::flag, "output", key);
    } else if (!option->results().empty()) {
      settings_.set(GivenBy::flag, key, option->results().back());
    }
  }
  if (auto read = read_settings(launch::own_variable, settings_); !read) return read;
  const auto output = settings_.text("output", "text");
  if (settings_.wants_json() || lower(output) == "text") return kDone;
  return Error{ErrorCode::invalid, "--output is \"" + output + "\"; use text or json"};
}

int Program::run_on_cluster(const CLI::App& command, const Run& run) {
  const auto needs = needs_.contains(&command) ? needs_.at(&command)() : Needs::daemons;
  const auto context =
      settings_read_ ? Context::find(settings_, cluster_flags_, needs) : settings_read_.error();
  if (!context) return give_up(exit_code_of(context.error()), context.error().message);
  Session session{**context, settings_.wants_json()};
  return run(session);
}

CLI::App& Program::add_group(const std::string& name, const std::string& summary) {
  return *app_.add_subcommand(name, summary)->require_subcommand(1);
}

CLI::App& Program::add(const std::string& name, const std::string& summary, Run run,
                       CLI::App* parent) {
  auto* command = (parent == nullptr ? &app_ : parent)->add_subcommand(name, summary);
  command->callback([this, command, run = std::move(run)] {
    if (!command->get_subcommands().empty()) return;  // The command below it was chosen.
    chosen_ = [this, command, run] { return run_on_cluster(*command, run); };
  });
  return *command;
}

CLI::App& Program::add_offline(const std::string& name, const std::string& summary,
                               std::function<int()> run) {
  auto* command = app_.add_subcommand(name, summary);
  command->callback([this, run = std::move(run)] { chosen_ = run; });
  return *command;
}

int Program::run(int argc, const char* const* argv) {
  add_own_commands();
  app_.footer(kExitCodes);
  arrange_help(app_);
  // What goes wrong is in a command's own output, which log lines would break up.
  if (auto quiet = configure_logging({"error", "logfmt"}); !quiet) return fail(quiet.error());
  if (argc > 1 && std::string_view{argv[1]} == kCompleteCommand) {
    print_completions({argv + 2, argv + argc});
    return kOk;
  }
  if (argc == 1) {
    std::fputs(short_help(app_).c_str(), stderr);
    return kUsage;
  }
  try {
    app_.parse(config::words_for_parser({argv + 1, argv + take_rest(argc, argv)}));
  } catch (const CLI::Success& asked) {  // Help or version.
    std::ostringstream text;
    const int code = app_.exit(asked, text);
    print_out(text.str());
    return code;
  } catch (const CLI::ParseError& error) {
    settings_read_ = read_all_settings();
    return give_up(kUsage, usage_error(app_, error, app_.remaining(true)));
  }
  settings_read_ = read_all_settings();
  if (const auto given = check_none_is_empty(app_); !given)
    return give_up(kUsage, given.error().message);
  try {
    return chosen_();
  } catch (const std::exception& error) {
    return give_up(kCouldNotRun, std::string{"unexpected error: "} + error.what());
  }
}

void Program::add_own_commands() {
  const auto words = std::make_shared<std::vector<std::string>>();
  add_offline("help", "Print the help of a command", [this, words]() -> int {
    app_.clear();  // The help of a program is otherwise that of the command that was given.
    const CLI::App* command = &app_;
    for (const auto& word : *words) {
      const auto below =
          command->get_subcommands([&](const auto* one) { return one->get_name() == word; });
      if (below.empty())
        return fail(kUsage,
                    "unknown command " + word + suggestion(word, words_like(*command, word)));
      command = below.front();
    }
    print_out(command->help(command == &app_ ? "" : full_name(*command->get_parent())));
    return kOk;
  }).add_option("COMMAND", *words, "Such as can-i stop");
  add_offline("version", "Print the version", [this]() -> int {
    const std::string version{config::program_version()};
    print_out((settings_.wants_json() ? wire::dump(nlohmann::json{{"version", version}})
                                      : "faultline " + version) +
              "\n");
    return kOk;
  });
}

void Program::print_completions(const std::vector<std::string>& words) {
  const auto read_state = [&]() -> std::optional<ClusterSnapshot> {
    // The words are not parsed, because they are unfinished.
    const auto flag = std::ranges::find(words, "--exporter");
    if (words.end() - flag > 2) settings_.set(GivenBy::flag, "exporter", flag[1]);
    if (!read_all_settings()) return std::nullopt;
    const auto context = Context::find(settings_, cluster_flags_, Needs::exporter);
    if (!context) return std::nullopt;
    const auto state = (*context)->cluster().state();
    return state ? std::optional{*state} : std::nullopt;
  };
  const auto known = [&](const CLI::App& command, const CLI::Option& option) {
    return known_names(command, option, read_state);
  };
  for (const auto& one : complete(app_, words, known))
    print_out(one.word + "\t" + one.description + "\n");
}

int Program::take_rest(int argc, const char* const* argv) const {
  const auto* const end = argv + argc;
  const auto* const mark = std::find(argv, end, std::string_view{"--"});
  for (const auto* word = argv + 1; word < mark && mark != end; ++word) {
    const auto named =
        app_.get_subcommands([&](const CLI::App* one) { return one->get_name() == *word; });
    if (named.empty()) continue;
    if (!rests_.contains(named.front())) break;
    rests_.at(named.front())->assign(mark + 1, end);
    return static_cast<int>(mark - argv);
  }
  return argc;
}

int Program::give_up(ExitCode code, const std::string& why) const {
  if (const auto failure = failures_.find(&deepest(app_)); failure != failures_.end()) {
    const auto document = wire::dump(failure->second(code, why));
    if (settings_.wants_json()) print_out(document + "\n");
  }
  return fail(code, why);
}

}  // namespace faultline::cli
