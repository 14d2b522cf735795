#include "exporter/http/query.hpp"

#include "common/base/text.hpp"

namespace faultline::stream {

Query::Query(std::string_view text) {
  auto items = parse_query(text);
  if (items) items_ = std::move(*items);
  if (!items) fail("the query", "has an invalid escape; write % as %25");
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
  for (const auto& item : items_) {
    if (item.name == name) values.push_back(item.value);
  }
  return values;
}

void Query::fail(const std::string& name, const std::string& what) {
  if (!error_) error_ = Error{ErrorCode::invalid, what, name};
}

}  // namespace faultline::stream
