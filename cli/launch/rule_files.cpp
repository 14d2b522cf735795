#include "cli/launch/rule_files.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli::launch {

namespace {

/// Appends a value in YAML's flow style. It keeps the lines, so that Prometheus' errors fit the
/// user's file. `line` is the line in which `text` ends.
void append_in_place(const input::Yaml& value, std::string& text, int& line) {
  for (; line < value.line(); ++line) text += "\n ";
  if (value.is_null()) {
    text += "null";
  } else if (value.is_text()) {
    const bool is_number = value.is_plain() && parse_integer(value.text());
    text += is_number ? value.text() : wire::dump(value.text());
  } else {
    text += value.is_list() ? "[" : "{";
    for (const auto& item : value.items()) {
      append_in_place(item, text, line);
      text += ", ";
    }
    for (const auto& [key, item] : value.entries()) {
      // This key is for Thanos. The Prometheus Operator removes it too.
      if (key.text() == "partial_response_strategy") continue;
      append_in_place(key, text, line);
      text += ": ";
      append_in_place(item, text, line);
      text += ", ";
    }
    text += value.is_list() ? "]" : "}";
  }
}

void find_rules(const input::Yaml& documents, const std::string& path, std::vector<RuleFile>& to) {
  const auto has_rules = [](const input::Yaml& group) { return !group["rules"].items().empty(); };
  for (const auto& document : documents.items()) {
    find_rules(document["items"], path, to);
    const auto groups = (document["spec"] ? document["spec"] : document)["groups"];
    if (std::ranges::none_of(groups.items(), has_rules)) continue;
    RuleFile file{path, "groups: ", groups};
    int line = 1;
    append_in_place(groups, file.text, line);
    to.push_back(std::move(file));
  }
}

}  // namespace

Result<std::vector<RuleFile>> rules_in(const std::string& path, const std::string& text) {
  const auto documents = input::parse_yaml_documents(text);
  if (!documents) return documents.error();
  std::vector<RuleFile> files;
  find_rules(*documents, path, files);
  if (!files.empty()) return files;
  return Error{ErrorCode::invalid,
               "it has no rules; a rule file of Prometheus, or the spec of a PrometheusRule, has "
               "groups, each with name and rules"};
}

}  // namespace faultline::cli::launch
