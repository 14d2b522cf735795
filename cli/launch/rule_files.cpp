#include "cli/launch/rule_files.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli::launch {

namespace {

using input::Yaml;

/// Appends a value in YAML's flow style. It keeps the lines, so that Prometheus' errors fit the
/// user's file. `line` is the line in which `text` ends.
void append_in_place(const Yaml& value, std::string& text, int& line) {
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
      append_in_place(key, text, line);
      text += ": ";
      append_in_place(item, text, line);
      text += ", ";
    }
    text += value.is_list() ? "]" : "}";
  }
}

Yaml text_in_any_line(const std::string& text) {
  return Yaml{{.kind = Yaml::Kind::text, .text = text}};
}

/// Returns a copy of a map in which `key` has `value`. A missing value removes the key.
Yaml with_entry(const Yaml& map, const std::string& key, const Yaml& value) {
  auto entries = map.entries();
  const auto found = std::ranges::find(entries, key, [](auto& one) { return one.first.text(); });
  if (found == entries.end()) {
    entries.emplace_back(text_in_any_line(key), value);
  } else {
    found->second = value;
  }
  std::erase_if(entries, [](const Yaml::Entry& one) { return !one.second; });
  return Yaml{{.kind = Yaml::Kind::map, .line = map.line(), .entries = std::move(entries)}};
}

/// Returns a copy of a list with `change` applied to its maps. What has another shape stays, so
/// that Prometheus says what is wrong with it.
template <class Change>
Yaml with_each_map(const Yaml& list, Change change) {
  if (!list.is_list()) return list;
  std::vector<Yaml> items;
  for (const auto& item : list.items()) items.push_back(item.is_map() ? change(item) : item);
  return Yaml{{.kind = Yaml::Kind::list, .line = list.line(), .items = std::move(items)}};
}

/// A PrometheusRule may have an empty duration, which Prometheus refuses.
Yaml without_empty(const Yaml& map, const std::string& key) {
  return map[key].is_text() && map[key].text().empty() ? with_entry(map, key, {}) : map;
}

bool are_labels(const Yaml& labels) {
  return !labels.is_text() && !labels.is_list() &&
         std::ranges::all_of(labels.entries(), [](auto& one) { return one.second.is_text(); });
}

/// Returns a group of a PrometheusRule as Prometheus 2.42 takes it. A group has labels only from
/// 3.0 on, so each rule gets those that it does not set itself.
Yaml plain_group(const Yaml& group) {
  const auto shared = are_labels(group["labels"]) ? group["labels"] : Yaml{};
  const auto rules = with_each_map(group["rules"], [&](const Yaml& rule) {
    auto labels = rule["labels"];
    for (const auto& [name, value] : shared.entries()) {
      if (!labels.is_text() && !labels.is_list() && !labels[name.text()])
        labels = with_entry(labels, name.text(), text_in_any_line(value.text()));
    }
    return without_empty(with_entry(rule, "labels", labels), "for");
  });
  auto plain = with_entry(without_empty(group, "interval"), "rules", rules);
  if (shared) plain = with_entry(plain, "labels", {});
  return with_entry(plain, "partial_response_strategy", {});  // This key is for Thanos.
}

void find_rules(const Yaml& documents, const std::string& path, std::vector<RuleFile>& to) {
  const auto has_rules = [](const Yaml& group) { return !group["rules"].items().empty(); };
  for (const auto& document : documents.items()) {
    find_rules(document["items"], path, to);
    const auto groups = (document["spec"] ? document["spec"] : document)["groups"];
    if (std::ranges::none_of(groups.items(), has_rules)) continue;
    RuleFile file{path, "groups: ", groups};
    int line = 1;
    append_in_place(with_each_map(groups, plain_group), file.text, line);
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
