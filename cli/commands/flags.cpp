#include "cli/commands/flags.hpp"

#include "cli/launch/folders.hpp"
#include "cli/view/words.hpp"
#include "common/api/plan.hpp"
#include "common/api/reservations.hpp"
#include "common/config/options.hpp"

#include <pwd.h>
#include <unistd.h>

#include <array>

namespace faultline::cli {

void add_locality(CLI::App& command, std::vector<std::string>& values, const std::string& help) {
  // With CLI11's own delimiter, a list of only commas takes the next flag for its value.
  const auto take = [&values](const std::vector<std::string>& lists) {
    for (const auto& list : lists) values.append_range(split_commas(list));
  };
  command.add_option_function<std::vector<std::string>>("--locality", take, help)
      ->type_name("TIER")
      ->allow_extra_args(false);
}

CLI::Option* add_duration(CLI::App& command, const std::string& flag, milliseconds& value,
                          const std::string& help) {
  return command
      .add_option_function<std::string>(
          flag,
          [flag, &value](const std::string& text) {
            const auto duration = config::parse_duration(text);
            if (!duration) throw CLI::ValidationError(flag, duration.error().message);
            value = *duration;
          },
          help)
      ->type_name("DURATION");
}

std::string default_holder() {
  // A container may run as a user who has no name.
  const auto* account = ::getpwuid(::getuid());
  const std::string user = account != nullptr ? account->pw_name : std::to_string(::getuid());
  std::array<char, 256> host{};
  const bool has_host = ::gethostname(host.data(), host.size() - 1) == 0;
  return (has_host ? user + "@" + host.data() : user)
      .substr(0, api::ReserveRequest::kHolderBytesMax);
}

std::string holder_or_default(const std::string& given) {
  if (!given.empty()) return given;
  return launch::own_variable(api::kReservedByVariable).value_or(default_holder());
}

}  // namespace faultline::cli
