#include "exporter/sql/connection_keywords.hpp"

#include <algorithm>
#include <optional>

#include "common/base/percent_encode.hpp"

// PQconninfoParse is not used: its errors repeat parts of a password, and it refuses the keywords
// of later releases.

namespace faultline::sql {

namespace {

constexpr std::string_view kWhiteSpace = " \t\n\r\f\v";

std::string_view take_any_of(std::string_view& text, std::string_view characters) {
  const auto taken = text.substr(0, text.find_first_not_of(characters));
  text.remove_prefix(taken.size());
  return taken;
}

/// Removes "keyword=" from the front of `text`, and returns the keyword; empty if there is none.
std::string_view take_keyword(std::string_view& text) {
  take_any_of(text, kWhiteSpace);
  const auto keyword = take_any_of(text, "abcdefghijklmnopqrstuvwxyz_");
  take_any_of(text, kWhiteSpace);
  if (!text.starts_with('=')) return {};
  text.remove_prefix(1);
  take_any_of(text, kWhiteSpace);
  return keyword;
}

/// Removes a value from the front of `text`, and returns it; empty if its quote is not closed.
std::optional<std::string> take_value(std::string_view& text) {
  const bool is_quoted = text.starts_with('\'');
  const std::string_view ends = is_quoted ? "'" : kWhiteSpace;
  std::string value;
  std::size_t at = is_quoted ? 1 : 0;
  for (; at < text.size() && ends.find(text[at]) == std::string_view::npos; ++at) {
    if (text[at] == '\\') ++at;
    value += text.substr(at, 1);
  }
  if (is_quoted && at >= text.size()) return std::nullopt;
  text.remove_prefix(std::min(at + 1, text.size()));
  take_any_of(text, kWhiteSpace);
  return value;
}

}  // namespace

bool has_keywords(std::string_view text) { return !take_keyword(text).empty(); }

Result<std::string> url_of_keywords(std::string_view text) {
  std::string url = "postgresql:///?";
  while (!text.empty()) {
    const auto keyword = take_keyword(text);
    if (keyword.empty()) {
      return Error{
          ErrorCode::invalid,
          "one of its words is not keyword=value; put a value with spaces in single quotes"};
    }
    const auto value = take_value(text);
    if (!value) {
      return Error{ErrorCode::invalid,
                   "one of its quotes is not closed; write ' in a value as \\'"};
    }
    url.append(keyword).append("=").append(percent_encoded(*value)).append(text.empty() ? "" : "&");
  }
  return url;
}

}  // namespace faultline::sql
