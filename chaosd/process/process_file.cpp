#include "chaosd/process/process_file.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <set>

#include "common/base/log.hpp"
#include "common/input/text.hpp"
#include "common/input/yaml.hpp"

namespace faultline::chaos {

namespace {

constexpr std::array<std::string_view, 7> kFields{"name", "argv",      "pid_file", "log_file",
                                                  "cwd",  "addresses", "env"};

/// Thrown within this file only.
struct Wrong {
  std::string field;
  std::string what;
};

/// The field `name` of what is at `at`.
std::string below(const std::string& at, std::string_view name) {
  std::string field{at};
  return field.append(".").append(input::shown_key(name));
}

std::string text(const input::Yaml& node, const std::string& field) {
  if (!node.is_text() || node.text().empty()) {
    throw Wrong{field, "is missing or is not a text"};
  }
  return node.text();
}

std::vector<std::string> texts(const input::Yaml& node, const std::string& field) {
  if (!node.is_list()) throw Wrong{field, "must be a list of texts"};
  std::vector<std::string> values;
  for (std::size_t i = 0; i < node.items().size(); ++i) {
    if (!node.items()[i].is_text()) {
      throw Wrong{field + "[" + std::to_string(i) + "]", "is not a text"};
    }
    values.push_back(node.items()[i].text());
  }
  return values;
}

std::string path(const input::Yaml& node, const std::string& field, const std::string& folder) {
  return std::filesystem::path{input::path_from(folder, text(node, field))}
      .lexically_normal()
      .string();
}

ProcessSpec read_process(const input::Yaml& node, const std::string& at,
                         const std::string& folder) {
  if (!node.is_map()) throw Wrong{at, "must have the fields name, argv, pid_file and log_file"};
  for (const auto& entry : node.entries()) {
    const std::string& key = entry.first.text();
    if (std::find(kFields.begin(), kFields.end(), key) == kFields.end()) {
      throw Wrong{below(at, key),
                  "in line " + std::to_string(entry.first.line()) +
                      " is not a field; use name, argv, pid_file, log_file, cwd, addresses, env"};
    }
  }
  ProcessSpec spec;
  spec.name = text(node["name"], at + ".name");
  if (!std::all_of(spec.name.begin(), spec.name.end(), [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
      })) {
    throw Wrong{at + ".name", "may have letters, digits, dot, dash and underscore only"};
  }
  spec.argv = texts(node["argv"], at + ".argv");
  if (spec.argv.empty() || spec.argv.front().empty()) {
    throw Wrong{at + ".argv", "must begin with the program"};
  }
  spec.pid_file = path(node["pid_file"], at + ".pid_file", folder);
  spec.log_file = path(node["log_file"], at + ".log_file", folder);
  spec.cwd = node["cwd"] ? path(node["cwd"], at + ".cwd", folder) : folder;
  if (node["addresses"]) spec.addresses = texts(node["addresses"], at + ".addresses");
  if (const auto env = node["env"]) {
    if (!env.is_map()) throw Wrong{at + ".env", "must be a map of names to texts"};
    for (const auto& entry : env.entries()) {
      const std::string& name = entry.first.text();
      if (!entry.second.is_text()) throw Wrong{below(at + ".env", name), "is not a text"};
      spec.env.emplace_back(name, entry.second.text());
    }
  }
  return spec;
}

/// Other keys beside `processes` may hold anchors. A process's field there has lost its
/// indentation.
void check_other_keys(const input::Yaml& document) {
  for (const auto& [key, value] : document.entries()) {
    if (key.text() == "processes" || key.text().starts_with("x-")) continue;
    const auto name = input::shown_key(key.text());
    if (std::ranges::find(kFields, name) != kFields.end() && !value.has_anchor()) {
      throw Wrong{name, "in line " + std::to_string(key.line()) +
                            " belongs to no process; indent it as the process's other fields"};
    }
    if (value.has_anchor()) continue;
    if (std::ranges::any_of(value.items(), [](const auto& one) { return bool{one["argv"]}; })) {
      throw Wrong{name, "in line " + std::to_string(key.line()) +
                            " lists a process; move it below processes"};
    }
    make_logger("files").warn("a key of the process file is not used",
                              {{"key", name}, {"line", key.line()}});
  }
}

}  // namespace

Result<std::vector<ProcessSpec>> parse_processes(const std::string& yaml,
                                                 const std::string& folder) {
  const auto document = input::parse_yaml(yaml);
  if (!document) return document.error();
  try {
    const auto list = (*document)["processes"].items();
    if (list.empty()) {
      throw Wrong{"processes", "must be a list of at least one process"};
    }
    check_other_keys(*document);
    std::vector<ProcessSpec> specs;
    std::set<std::string> names;
    std::set<std::string> pid_files;
    for (std::size_t i = 0; i < list.size(); ++i) {
      const std::string at = "processes[" + std::to_string(i) + "]";
      specs.push_back(read_process(list[i], at, folder));
      if (!names.insert(specs.back().name).second) {
        throw Wrong{at + ".name", "is \"" + specs.back().name + "\" as another's; make it unique"};
      }
      if (!pid_files.insert(specs.back().pid_file).second) {
        throw Wrong{at + ".pid_file", "is another's as well; each process needs its own"};
      }
    }
    return specs;
  } catch (const Wrong& wrong) {
    return Error{ErrorCode::invalid, wrong.field + " " + wrong.what, wrong.field};
  }
}

Result<std::vector<ProcessSpec>> read_process_file(const std::string& path) {
  const auto content = input::read_text_file(path);
  if (!content) {
    return Error{ErrorCode::invalid, path + ": " + content.error().message, "--process.file"};
  }
  const auto folder = std::filesystem::absolute(path).parent_path();
  auto specs = parse_processes(*content, folder.string());
  if (!specs)
    return Error{specs.error().code, path + ": " + specs.error().message, "--process.file"};
  return specs;
}

}  // namespace faultline::chaos
