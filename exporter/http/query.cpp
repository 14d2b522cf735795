#include "exporter/http/query.hpp"

#include <algorithm>

#include "common/base/encodings.hpp"
#include "common/base/text.hpp"

namespace faultline::stream {

namespace {

std::optional<std::string> decode(std::string_view text) {
  std::string spaced{text};
  std::ranges::replace(spaced, '+', ' ');
  return percent_decoded(spaced);
}

}  // namespace

Query::Query(std::string_view text) {
  for (const auto item : split(text, '&')) {
    if (item.empty()) continue;
    const auto equals = std::min(item.find('='), item.size());
    auto name = decode(item.substr(0, equals));
    auto value = decode(item.substr(std::min(item.size(), equals + 1)));
    if (name && value) {
      items_.emplace_back(std::move(*name), std::move(*value));
    } else {
      fail("the query", "has an invalid escape; write % as %25");
    }
  }
}

std::optional<std::string> Query::one(const std::string& name) {
  const auto values = all(name);
  if (values.empty()) return std::nullopt;
  if (values.size() > 1) {
    fail(name, "is given " + std::to_string(values.size()) + " times; give it once");
  }
  return values.front();
}

std::int64_t Query::number(const std::string& name, std::int64_t fallback, std::int64_t least,
                           std::int64_t most) {
  const auto text = one(name);
  if (!text) return fallback;
  const auto number = parse_integer(*text);
  if (number && *number >= least && *number <= most) return *number;
  fail(name, "is \"" + *text + "\"; use a whole number from " + std::to_string(least) + " to " +
                 std::to_string(most));
  return fallback;
}

std::vector<std::string> Query::all(std::string_view name) const {
  std::vector<std::string> values;
  for (const auto& [key, value] : items_) {
    if (key == name) values.push_back(value);
  }
  return values;
}

void Query::fail(const std::string& name, const std::string& what) {
  if (!error_) error_ = Error{ErrorCode::invalid, what, name};
}

}  // namespace faultline::stream
