#include "cli/commands/launch_flags.hpp"

#include <format>

#include "common/base/text.hpp"
#include "common/config/options.hpp"

namespace faultline::cli {

namespace {

constexpr const char* kEveryAddress = "0.0.0.0";

std::string variable_of_flag(const CLI::App& command, const std::string& flag) {
  return config::Options::environment_name(command.get_name() + "." + flag);
}

/// Adds a flag that `take` checks. With a validator, newer CLI11 would ignore an invalid variable.
CLI::Option& add_checked_flag(CLI::App& command, const std::string& flag, const std::string& help,
                              const std::string& expected,
                              std::function<bool(const std::string&)> take) {
  const auto variable = variable_of_flag(command, flag);
  const auto read = [=, take = std::move(take)](const std::string& text) {
    if (take(text)) return;
    throw CLI::ValidationError{"--" + flag + " (" + variable + ") is \"" + text + "\"; use " +
                               expected};
  };
  return *command.add_option_function<std::string>("--" + flag, read, help)
              ->envname(variable)
              ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
}

/// Adds a flag of both daemons under its own name, which is the one that their refusals advise.
void add_access_flag(CLI::App& command, const std::string& flag, const std::string& help,
                     config::Check check, std::vector<std::string>& given) {
  const auto read = [flag, check = std::move(check), &given](const std::vector<std::string>& all) {
    for (const auto& value : all) {
      if (const auto complaint = check(value); !complaint.empty()) {
        throw CLI::ValidationError{std::format("--{} is not valid; {}", flag, complaint)};
      }
      given.push_back(std::format("--{}={}", flag, value));
    }
  };
  command.add_option_function<std::vector<std::string>>("--" + flag, read, help)
      ->envname(variable_of_flag(command, flag))
      ->type_name("LIST")
      ->delimiter(',')
      ->allow_extra_args(false);
}

}  // namespace

void LaunchFlags::add_to(CLI::App& command, const std::string& dir_help) {
  add_port_flag(command, "port", page_port);
  add_port_flag(command, "exporter-port", exporter_port);
  add_port_flag(command, "chaosd-port", chaosd_port);
  add_checked_flag(command, "bind",
                   "Address of the web UI. It has no TLS, so use 0.0.0.0 only in a container",
                   "127.0.0.1 or 0.0.0.0",
                   [this](const std::string& host) {
                     page_port.host = host;
                     return host == launch::kLoopback || host == kEveryAddress;
                   })
      .type_name("ADDRESS")
      ->default_str(launch::kLoopback);
  add_access_flag(command, "web.allow-origin",
                  "Another address of the web UI, such as https://ops.example:8443",
                  config::is_origin(), access_flags);
  add_access_flag(command, "web.allow-host", "Another host name that clients may use",
                  config::is_host("ops.example"), access_flags);
  command.add_option("--dir", dir, dir_help)->type_name("FOLDER");
  command
      .add_option("--page", page, "Folder with a build of the web UI, instead of the installed one")
      ->type_name("FOLDER");
}

Result<launch::Wiring> LaunchFlags::wiring(launch::Parts parts, std::string chaosd_program,
                                           const std::string& folder) const {
  const auto tokens = launch::write_tokens(folder);
  if (!tokens) return tokens.error();
  return launch::Wiring{.parts = std::move(parts),
                        .chaosd_program = std::move(chaosd_program),
                        .folder = folder,
                        .page_host = page_port.host,
                        .page_port = page_port.first,
                        .exporter_port = exporter_port.first,
                        .chaosd_port = chaosd_port.first,
                        .tokens = *tokens,
                        .access_flags = access_flags};
}

void add_port_flag(CLI::App& command, const std::string& flag, launch::PortRequest& wish) {
  wish.setting = "--" + flag + " or " + variable_of_flag(command, flag);
  const auto help = "Port for " + wish.user +
                    (wish.is_fixed ? "" : "; if the default is in use, the next that is free");
  add_number_flag(command, flag, help, {1, 65'535}, [&wish](int port) {
    wish.first = port;
    wish.is_fixed = true;
  }).default_str(std::to_string(wish.first));
}

CLI::Option& add_number_flag(CLI::App& command, const std::string& flag, const std::string& help,
                             std::pair<int, int> limits, std::function<void(int)> take) {
  const auto expected =
      "a number from " + std::to_string(limits.first) + " to " + std::to_string(limits.second);
  const auto read = [limits, take = std::move(take)](const std::string& text) {
    const auto number = parse_integer<int>(text);
    const bool is_valid = number && *number >= limits.first && *number <= limits.second;
    if (is_valid) take(*number);
    return is_valid;
  };
  return *add_checked_flag(command, flag, help, expected, read).type_name("N");
}

}  // namespace faultline::cli
