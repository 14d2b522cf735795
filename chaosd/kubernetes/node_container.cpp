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

/// Returns the length of the `$(…)` or the backquoted command at the start of `text`, or else 0.
std::size_t length_of_substitution(std::string_view text) {
  if (text.starts_with('`')) return std::min(text.find('`', 1), text.size() - 1) + 1;
  if (!text.starts_with("$(")) return 0;
  std::size_t length = 2;
  for (int depth = 1; depth > 0 && length < text.size(); ++length) {
    if (text[length] == '(') ++depth;
    if (text[length] == ')') --depth;
  }
  return length;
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
    } else if (const auto length = quote == '\'' ? 0 : length_of_substitution(script.substr(i))) {
      word += "$_";  // Its output is as unknown as a variable's value.
      i += length - 1;
    } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (quote == 0 && c == '#' && word.empty()) {
      i = std::min(script.find('\n', i), script.size()) - 1;
    } else if (quote != 0 || (c == '&' && word.ends_with('>')) ||
               !std::string_view{" \t\r\n;&|()"}.contains(c)) {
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

/// Holds what a container's command does, as far as its words show.
struct NodeStarts {
  std::vector<NodeCommand> nodes;  ///< Several if a script has branches.
  bool changes_folder = false;
};

void find_starts(std::span<const std::string> words, NodeStarts& found, int shells = 0) {
  if (std::ranges::any_of(words, [](auto& word) { return word == "cd" || word == "pushd"; }))
    found.changes_folder = true;
  const auto is_known = [](const auto& w) { return is_node_program(w) || is_shell_program(w); };
  auto program = std::find_if(words.begin(), words.end(),
                              [](const auto& word) { return !word.contains("="); });
  if (program != words.end() && is_wrapper_program(*program)) {
    program = std::find_if(program, words.end(), is_known);
  }
  if (program == words.end() || !is_known(*program)) return;
  const std::span<const std::string> arguments{program + 1, words.end()};
  if (is_node_program(*program) && is_start_command(arguments))
    return found.nodes.push_back({{program, words.end()}});
  if (arguments.empty() || shells >= kNestedShellsMax) return;
  if (is_node_program(*program) && arguments.front() != "shell") return;
  const auto flag = std::find_if(arguments.begin(), arguments.end(), [](const auto& word) {
    return word.starts_with('-') && !word.starts_with("--") && word.contains("c");
  });
  if (flag == arguments.end())
    return find_starts(arguments, found, shells + 1);  // bash cockroach.sh …
  const auto script =
      std::find_if(flag, arguments.end(), [](const auto& word) { return !word.starts_with('-'); });
  if (script == arguments.end()) return;
  for (const auto& command : commands_of_script(*script)) find_starts(command, found, shells + 1);
}

/// Recognises a node by its flags when the entry point is unknown, as in a renamed image.
bool are_flags_of_a_node(const CommandWords& words) {
  const auto has = [&](std::string_view flag) {
    return std::any_of(words.begin(), words.end(),
                       [&](const auto& word) { return word.substr(0, word.find('=')) == flag; });
  };
  return (has("--join") || has("start-single-node")) && (has("--insecure") || has("--certs-dir"));
}

NodeStarts starts_of(const ContainerSpec& container) {
  CommandWords words = container.command;
  words.insert(words.end(), container.args.begin(), container.args.end());
  NodeStarts found;
  find_starts(words, found);
  if (container.command.empty() && is_start_command(words) &&
      (is_node_image(container.image) || are_flags_of_a_node(words)))
    found.nodes.push_back({words});
  return found;
}

/// Returns whether `word` is a variable that may hold flags, because it is not the value of
/// `before`.
bool may_hide_flags(std::string_view before, std::string_view word) {
  const bool takes_value = before.starts_with("--") && !before.contains("=") &&
                           is_one_of(before.substr(before.rfind('-') + 1),
                                     {"addr", "attrs", "cache", "dir", "file", "host", "join",
                                      "locality", "log", "memory", "name", "offset", "port"});
  return word.starts_with('$') && !takes_value;
}

}  // namespace

NodeEvidence node_evidence(const ContainerSpec& container) {
  if (!starts_of(container).nodes.empty()) return NodeEvidence::command;
  const bool is_default = container.command.empty() && container.args.empty();
  return is_node_image(container.image) && (is_default || container.has_node_port)
             ? NodeEvidence::image
             : NodeEvidence::none;
}

Result<std::vector<std::string>> stores_of(const ContainerSpec& container) {
  const auto hidden = [](const char* why) { return Error{ErrorCode::unsupported, why}; };
  const auto starts = starts_of(container);
  if (starts.nodes.empty()) return hidden("the pod's command does not show `cockroach start`");
  auto paths = starts.nodes.front().stores();
  for (const auto& node : starts.nodes) {
    if (node.stores() != paths) return hidden("its script has several ways to name the stores");
    if (std::ranges::adjacent_find(node.words, may_hide_flags) != node.words.end())
      return hidden("a variable in the node's command may name a store");
  }
  for (const auto& path : paths) {
    if (path.contains("$")) return hidden("the path of a store has a variable");
    if (starts.changes_folder && !path.empty() && !path.starts_with('/'))
      return hidden("its script changes the folder, and the path of a store is relative");
  }
  return paths;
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
