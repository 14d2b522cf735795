#include "cli/proxy/repeat_line.hpp"

#include <algorithm>

#include "cli/launch/folders.hpp"
#include "cli/proxy/survey.hpp"
#include "cli/workload/secret_forms.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"

namespace faultline::cli::proxy {

namespace {

/// Returns a word as a shell needs it, after a blank.
std::string shell_word(const std::string& word) {
  const auto is_plain = [](unsigned char letter) {
    return std::isalnum(letter) != 0 ||
           std::string_view{"_-./=:@,+"}.contains(static_cast<char>(letter));
  };
  if (!word.empty() && std::ranges::all_of(word, is_plain)) return " " + word;
  std::string quoted = " '";
  for (const char letter : word) quoted += letter == '\'' ? "'\\''" : std::string(1, letter);
  return quoted + "'";
}

}  // namespace

std::string repeat_line(const SweepOrder& order, const std::vector<std::string>& secrets,
                        const std::string& kind, const FaultWords& words, const std::string& flag) {
  const auto& commands = order.commands;
  const auto shown = [&](const std::string& word) {
    return shell_word(workload::without_forms_of(secrets, without_secrets(word)));
  };
  // A variable that holds another URL would run --before on another database.
  const bool is_variable = launch::own_variable("DATABASE_URL") == commands.url;
  auto line = "faultline proxy --url" +
              (is_variable ? R"( "$DATABASE_URL")" : shell_word(without_secrets(commands.url))) +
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
