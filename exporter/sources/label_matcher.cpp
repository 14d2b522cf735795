#include "exporter/sources/label_matcher.hpp"

#include <regex.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <iomanip>
#include <memory>
#include <optional>
#include <sstream>

#include "common/base/text.hpp"

namespace faultline::sources {

namespace {

using Accepts = std::function<bool(const std::string&)>;

/// Takes a value off `text`: one in quotes, or else all up to the next comma.
std::optional<std::string> take_value(std::string_view& text) {
  if (!text.starts_with('"') && !text.starts_with('\'')) {
    const auto value = trimmed(text.substr(0, text.find(',')));
    text.remove_prefix(std::min(text.find(','), text.size()));
    if (value.empty() || value.find_first_of("\"'={} ") != std::string_view::npos) return {};
    return std::string{value};
  }
  std::string value;
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == text.front()) {
      text = trimmed(text.substr(i + 1));
      return value;
    }
    const bool is_escape = text[i] == '\\' && i + 1 < text.size() &&
                           (text[i + 1] == '\\' || text[i + 1] == text.front());
    value += text[is_escape ? ++i : i];
  }
  return std::nullopt;
}

Result<Accepts> whole_match_of(const std::string& pattern) {
  const Error wrong{ErrorCode::invalid,
                    "use an extended regular expression of POSIX, with [0-9] in place of \\d"};
  // POSIX would take these of Prometheus' syntax for something else.
  if (lower(pattern).contains("\\d") || pattern.contains("(?")) return wrong;
  auto compiled = std::make_unique<regex_t>();
  if (::regcomp(compiled.get(), ("^(" + pattern + ")$").c_str(), REG_EXTENDED | REG_NOSUB) != 0)
    return wrong;
  const std::shared_ptr<regex_t> shared{compiled.release(), [](regex_t* done) {
                                          ::regfree(done);
                                          std::default_delete<regex_t>{}(done);
                                        }};
  return Accepts{[shared](const std::string& value) {
    return ::regexec(shared.get(), value.c_str(), 0, nullptr, 0) == 0;
  }};
}

}  // namespace

Result<std::vector<LabelMatcher>> parse_label_matchers(std::string_view text) {
  constexpr std::array<std::string_view, 4> kOperators{"=~", "!~", "!=", "="};
  const Error wrong{ErrorCode::invalid,
                    R"(use label matchers as in PromQL, such as cluster="prod",env=~"eu|us")"};
  text = trimmed(text);
  if (text.starts_with('{') && text.ends_with('}')) text = trimmed(text.substr(1, text.size() - 2));
  std::vector<LabelMatcher> all;
  while (!text.empty()) {
    const auto is_of_name = [](unsigned char one) { return std::isalnum(one) != 0 || one == '_'; };
    const std::string label{text.begin(), std::ranges::find_if_not(text, is_of_name)};
    text = trimmed(text.substr(label.size()));
    const auto* const sign =
        std::ranges::find_if(kOperators, [&](auto one) { return text.starts_with(one); });
    if (label.empty() || sign == kOperators.end()) return wrong;
    text = trimmed(text.substr(sign->size()));
    const auto value = take_value(text);
    if (!value || (!text.empty() && !text.starts_with(','))) return wrong;
    text = trimmed(text.substr(text.empty() ? 0 : 1));
    const auto fits = sign->ends_with('~')
                          ? whole_match_of(*value)
                          : Accepts{[wanted = *value](const auto& one) { return one == wanted; }};
    if (!fits) return fits.error();
    all.push_back({label, (std::ostringstream{} << label << *sign << std::quoted(*value)).str(),
                   [fits = *fits, is_negated = sign->starts_with('!')](const std::string& one) {
                     return fits(one) != is_negated;
                   }});
  }
  return all;
}

}  // namespace faultline::sources
