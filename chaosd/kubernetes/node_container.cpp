#include "chaosd/kubernetes/node_container.hpp"

#include <algorithm>
#include <initializer_list>
#include <span>
#include <utility>

#include "chaosd/runtime/node_command.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos::kubernetes {

namespace {

using CommandWords = std::vector<std::string>;
constexpr int kNestedShellsMax = 4;

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> all) {
  return std::find(all.begin(), all.end(), word) != all.end();
}

std::string_view without_folders(std::string_view path) { return path.substr(path.rfind('/') + 1); }

/// Returns "cockroach" for "registry:5000/cockroachdb/cockroach:v25.4.11@sha256:…".
std::string_view image_name(std::string_view image) {
  const auto name = without_folders(image.substr(0, image.find('@')));
  return name.substr(0, name.find(':'));
}

bool is_node_image(std::string_view image) {
  return is_one_of(image_name(image),
                   {"cockroach", "cockroachdb", "cockroach-unstable", "cockroach-fips", "crdbsim"});
}

bool is_node_program(std::string_view word) {
  return is_one_of(without_folders(word), {"cockroach", "cockroach.sh", "crdbsim"});
}

/// "shell" counts because it is the command with which CockroachDB's entry point runs a shell.
bool is_shell_program(std::string_view word) {
  return is_one_of(without_folders(word), {"sh", "bash", "ash", "dash", "shell"});
}

/// Returns whether `word` is a program or keyword that runs the program that follows it.
bool is_wrapper_program(std::string_view word) {
  return is_one_of(without_folders(word),
                   {"exec", "env", "nice", "ionice", "nohup", "taskset", "numactl", "tini",
                    "dumb-init", "catatonit", "gosu", "su-exec", "setpriv", "busybox", "then",
                    "else", "do", "{", "linkerd-await"});
}

/// Splits a shell script into simple commands, without quotes and comments. Nothing is expanded.
std::vector<CommandWords> commands_of_script(std::string_view script) {
  std::vector<CommandWords> commands(1);
  std::string word;
  char quote = 0;
  for (std::size_t i = 0; i < script.size(); ++i) {
    const char c = script[i];
    if (c == '\\' && quote != '\'' && i + 1 < script.size()) {
      if (script[++i] != '\n') word += script[i];
    } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (quote == 0 && c == '#' && word.empty()) {
      i = std::min(script.find('\n', i), script.size()) - 1;
    } else if (quote != 0 || !contains(" \t\r\n;&|()", {&c, 1})) {
      word += c;
    } else {
      if (!word.empty()) commands.back().push_back(std::exchange(word, {}));
      if (c != ' ' && c != '\t') commands.emplace_back();
    }
  }
  if (!word.empty()) commands.back().push_back(word);
  return commands;
}

bool is_start_command(std::span<const std::string> arguments) {
  const auto command = std::find_if(arguments.begin(), arguments.end(),
                                    [](const auto& word) { return !word.starts_with('-'); });
  return command != arguments.end() && is_one_of(*command, {"start", "start-single-node"});
}

bool starts_node(std::span<const std::string> words, int shells = 0) {
  const auto is_known = [](const auto& w) { return is_node_program(w) || is_shell_program(w); };
  auto program = std::find_if(words.begin(), words.end(),
                              [](const auto& word) { return !contains(word, "="); });
  if (program != words.end() && is_wrapper_program(*program)) {
    program = std::find_if(program, words.end(), is_known);
  }
  if (program == words.end() || !is_known(*program)) return false;
  const std::span<const std::string> arguments{program + 1, words.end()};
  if (is_node_program(*program) && is_start_command(arguments)) return true;
  if (arguments.empty() || shells >= kNestedShellsMax) return false;
  if (is_node_program(*program) && arguments.front() != "shell") return false;
  const auto flag = std::find_if(arguments.begin(), arguments.end(), [](const auto& word) {
    return word.starts_with('-') && !word.starts_with("--") && contains(word, "c");
  });
  if (flag == arguments.end()) return starts_node(arguments, shells + 1);  // bash cockroach.sh …
  const auto script =
      std::find_if(flag, arguments.end(), [](const auto& word) { return !word.starts_with('-'); });
  if (script == arguments.end()) return false;
  const auto commands = commands_of_script(*script);
  return std::any_of(commands.begin(), commands.end(),
                     [&](const auto& command) { return starts_node(command, shells + 1); });
}

/// Recognises a node by its flags when the entry point is unknown, as in a renamed image.
bool are_flags_of_a_node(const CommandWords& words) {
  const auto has = [&](std::string_view flag) {
    return std::any_of(words.begin(), words.end(),
                       [&](const auto& word) { return word.substr(0, word.find('=')) == flag; });
  };
  return (has("--join") || has("start-single-node")) && (has("--insecure") || has("--certs-dir"));
}

}  // namespace

NodeEvidence node_evidence(const ContainerSpec& container) {
  CommandWords words = container.command;
  words.insert(words.end(), container.args.begin(), container.args.end());
  const bool by_image = is_node_image(container.image);
  if (starts_node(words)) return NodeEvidence::command;
  if (container.command.empty() && is_start_command(words) &&
      (by_image || are_flags_of_a_node(words))) {
    return NodeEvidence::command;
  }
  return by_image && (words.empty() || container.has_node_port) ? NodeEvidence::image
                                                                : NodeEvidence::none;
}

std::vector<std::string> stores_of(const ContainerSpec& container) {
  std::string text;
  for (const auto& word : container.command) text += word + " ";
  for (const auto& word : container.args) text += word + " ";
  if (!text.empty() && node_evidence(container) != NodeEvidence::command) return {};
  // The whole script is read, because `$(…)` may stand between the node's flags.
  NodeCommand node;
  for (auto& command : commands_of_script(text)) {
    // The short form of --store may belong to another program, as in `hostname -s`.
    if (std::ranges::count(command, "start") == 0) std::erase(command, "-s");
    node.words.insert(node.words.end(), command.begin(), command.end());
  }
  return node.stores();
}

bool runs_faultline(const ContainerSpec& container) {
  const auto is_ours = [](std::string_view name) {
    return is_one_of(name,
                     {"faultline", "faultline-chaosd", "faultline-exporter", "faultline-page"});
  };
  return is_ours(image_name(container.image)) ||
         (!container.command.empty() && is_ours(without_folders(container.command.front())));
}

}  // namespace faultline::chaos::kubernetes
