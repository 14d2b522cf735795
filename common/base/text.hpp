#pragma once

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.hpp"

namespace faultline {

/// ASCII only.
inline std::string lower(std::string_view text) {
  std::string out{text};
  std::transform(out.begin(), out.end(), out.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return out;
}

/// Without spaces and tabs around it.
inline std::string_view trimmed(std::string_view text) {
  const auto begin = std::min(text.find_first_not_of(" \t"), text.size());
  return text.substr(begin, text.find_last_not_of(" \t") + 1 - begin);
}

/// At least one part, which may be empty.
inline std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (;;) {
    const auto at = text.find(separator);
    parts.push_back(text.substr(0, at));
    if (at == std::string_view::npos) return parts;
    text.remove_prefix(at + 1);
  }
}

/// "1 range", "14 ranges".
inline std::string counted(std::int64_t count, std::string_view noun) {
  return std::to_string(count).append(" ").append(noun).append(count == 1 ? "" : "s");
}

/// "a", "a and b", "a, b and c".
inline std::string listed(const std::vector<std::string>& words, const char* last = " and ") {
  std::string text;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (i > 0) text += i + 1 == words.size() ? last : ", ";
    text += words[i];
  }
  return text;
}

/// Appends an item to a list in words, after `separator` unless it is the first.
inline void add_item(std::string& list, std::string_view separator, std::string_view item) {
  if (!list.empty()) list += separator;
  list += item;
}

/// "n3".
inline std::string node_name(NodeId id) { return "n" + std::to_string(id.value); }

/// "n1", "n1 and n2", "n1, n2 and n3".
inline std::string node_names(const std::vector<NodeId>& nodes) {
  std::vector<std::string> names;
  for (const NodeId id : nodes) names.push_back(node_name(id));
  return listed(names);
}

/// "n2 is", "n2 and n3 are".
inline std::string nodes_with_verb(const std::vector<NodeId>& nodes, const char* one,
                                   const char* many) {
  return node_names(nodes) + " " + (nodes.size() == 1 ? one : many);
}

/// "; did you mean crdb-3?" for the known word that is close to `word`; else empty.
[[nodiscard]] std::string suggestion(std::string_view word, const std::vector<std::string>& known);

/// The whole text as a number; empty if it is anything else, or too large for its type.
template <class Integer = std::int64_t>
[[nodiscard]] std::optional<Integer> parse_integer(std::string_view text, int base = 10) {
  Integer number = 0;
  const char* const end = text.data() + text.size();
  const auto [stopped, error] = std::from_chars(text.data(), end, number, base);
  if (error != std::errc{} || stopped != end) return std::nullopt;
  return number;
}

}  // namespace faultline
