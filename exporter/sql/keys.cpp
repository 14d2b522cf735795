#include "exporter/sql/keys.hpp"

#include <algorithm>
#include <cstddef>
#include <initializer_list>

#include "common/base/text.hpp"

namespace faultline::sources {

namespace {

/// Removes the first of `words` that the key begins with.
bool take_key_word(std::string_view& key, std::initializer_list<std::string_view> words) {
  const auto* word = std::ranges::find_if(words, [&](auto one) { return key.starts_with(one); });
  if (word == words.end()) return false;
  key.remove_prefix(word->size());
  return true;
}

/// Removes a leading id such as "/106", and returns it. The span "/10{6-7}" has no whole id.
std::optional<std::int64_t> take_key_id(std::string_view& key) {
  if (!key.starts_with('/')) return std::nullopt;
  const auto end = std::min(key.find_first_of("/ ,:)]\n", 1), key.size());
  const auto id = parse_integer<std::int32_t>(key.substr(1, end - 1));
  if (!id || *id < 0) return std::nullopt;
  key.remove_prefix(end);
  return *id;
}

/// Returns the position of a key that is printed without its table, as in "at /1/42".
std::size_t find_bare_key(std::string_view message) {
  for (auto at = message.find('/'); at < message.size(); at = message.find('/', at + 1)) {
    const bool begins_word =
        at == 0 || std::string_view{" :=([\"'"}.contains(message.substr(at - 1, 1));
    if (begins_word && message.find_first_of("-0123456789", at) == at + 1) return at;
  }
  return std::string_view::npos;
}

std::size_t find_value(std::string_view message, std::string_view sqlstate) {
  auto first = find_bare_key(message);
  // Keys and spans; then rows, raw keys, and what the server itself marks as sensitive.
  for (const char* sign :
       {"/Table/", "/Tenant/", "/NamespaceTable/", "/Meta1/", "/Meta2/", "/Local/", "/{", "/T{",
        "…/", "/\"", "=(", "\\x", "key=", "key \"", "key '", "key 0x", "‹"}) {
    first = std::min(first, message.find(sign));
  }
  // Data exceptions and violated constraints quote the value that caused them.
  if (sqlstate.starts_with("22")) return std::min(first, message.find_first_of("\"'(0123456789"));
  if (sqlstate.starts_with("23")) return std::min(first, message.find_first_of("'[="));
  return first;
}

}  // namespace

KeyPrefix key_prefix(std::string_view key) {
  KeyPrefix prefix;
  auto rest = key;
  // These prefixes are followed by the key that they are about.
  const bool is_about_key = take_key_word(rest, {"/Meta1", "/Meta2", "/Local/Range"});
  if (take_key_word(rest, {"/Tenant"})) prefix.tenant = take_key_id(rest);
  if (take_key_word(rest, {"/Table", "/NamespaceTable"})) {
    prefix.table = take_key_id(rest);
    prefix.is_table_start = rest.empty() || rest == "/1";
    if (prefix.table) {
      prefix.index = take_key_id(rest);
    } else {
      take_key_word(rest, {"/SystemConfigSpan/Start", "/Max"});
    }
  } else if (take_key_word(rest, {"/System"})) {
    take_key_word(rest, {"/NodeLivenessMax", "/NodeLiveness", "/tsd", "/\"tse\""});
  } else {
    take_key_word(rest, {"/Min", "/Max"});
  }
  prefix.name = key.substr(0, key.size() - rest.size());
  return is_about_key ? KeyPrefix{prefix.name} : prefix;
}

std::string without_values(std::string_view message, std::string_view sqlstate) {
  const auto at = find_value(message, sqlstate);
  if (at == std::string_view::npos) return std::string{message};
  const auto rest = message.substr(at);
  std::string kept{trimmed(message.substr(0, at + key_prefix(rest).name.size()))};
  kept += " [values left out]";
  for (const char* cause : {"replica unavailable", "lost quorum", "result is ambiguous"}) {
    if (rest.contains(cause) && !kept.contains(cause)) kept.append(": ").append(cause);
  }
  return kept;
}

}  // namespace faultline::sources
