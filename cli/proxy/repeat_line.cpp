#include "cli/proxy/repeat_line.hpp"

#include "cli/launch/folders.hpp"
#include "cli/proxy/survey.hpp"
#include "cli/workload/secret_forms.hpp"
#include "common/base/shell_word.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"

namespace faultline::cli::proxy {

std::string repeat_line(const SweepOrder& order, const std::vector<std::string>& secrets,
                        const std::string& kind, const FaultWords& words, const std::string& flag) {
  const auto& commands = order.commands;
  const auto shown = [&](const std::string& word) {
    return " " + shell_word(workload::without_forms_of(secrets, without_secrets(word)));
  };
  // A variable that holds another URL would run --before on another database.
  const bool is_variable = launch::own_variable("DATABASE_URL") == commands.url;
  auto line = "faultline proxy --url " +
              (is_variable ? R"("$DATABASE_URL")" : shell_word(without_secrets(commands.url))) +
              " --fault " + kind;
  for (const auto& [name, value] : words) {
    for (const auto text :
         name == "exclude" ? split(value, '\n') : std::vector<std::string_view>{value})
      line += " --set" + shown((name + "=").append(text));
  }
  if (!flag.empty()) line += " " + flag;
  if (order.port != 0) line += " --port " + std::to_string(order.port);
  line += " --timeout " +
          std::to_string(std::chrono::ceil<std::chrono::seconds>(commands.timeout).count()) + "s";
  if (!commands.before.empty()) line += " --before" + shown(commands.before);
  if (!commands.rival.empty() && meets_rival(kind, words))
    line += " --rival" + shown(commands.rival);
  if (!commands.check.empty()) line += " --check" + shown(commands.check);
  line += " --";
  for (const auto& word : commands.command) line += shown(word);
  return line;
}

}  // namespace faultline::cli::proxy
