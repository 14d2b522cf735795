#include "exporter/sql/cells.hpp"

#include <algorithm>
#include <chrono>

#include "common/base/text.hpp"

namespace faultline::sources {

namespace {

const sql::Cell kNull;

/// Milliseconds of ".123456789"; further digits are cut off. Empty text is 0.
std::optional<std::int64_t> parse_fraction(std::string_view text) {
  if (text.empty()) return 0;
  const auto digits = std::string{text.substr(1)} + "000";
  const bool good =
      text.front() == '.' && digits.find_first_not_of("0123456789") == std::string::npos;
  return good ? parse_integer(std::string_view{digits}.substr(0, 3)) : std::nullopt;
}

std::optional<bool> parse_boolean(std::string_view text) {
  if (text == "t" || text == "true") return true;
  if (text == "f" || text == "false") return false;
  return std::nullopt;
}

std::optional<std::int64_t> parse_count(std::string_view text) { return parse_integer(text); }

}  // namespace

std::optional<ClusterTime> parse_seconds(std::string_view text) {
  text = text.substr(0, text.find(','));
  const auto whole = parse_integer(text.substr(0, text.find('.')));
  const auto fraction = parse_fraction(text.substr(std::min(text.find('.'), text.size())));
  constexpr std::int64_t kMost = 253402300800;  // The year 10000.
  if (!whole || !fraction || *whole < 0 || *whole > kMost) return std::nullopt;
  return ClusterTime{milliseconds{*whole * 1000 + *fraction}};
}

std::optional<ClusterTime> parse_timestamp(std::string_view text) {
  constexpr std::string_view kShape = "0000-00-00 00:00:00";
  const auto fits = [](char shape, char c) {
    return shape == '0' ? c >= '0' && c <= '9' : c == shape;
  };
  if (!std::ranges::equal(kShape, text.substr(0, kShape.size()), fits)) return std::nullopt;
  const auto number = [text](std::size_t at, std::size_t digits = 2) {
    return parse_integer<std::uint16_t>(text.substr(at, digits)).value_or(0);
  };
  const std::chrono::year_month_day date{
      std::chrono::year{number(0, 4)}, std::chrono::month{number(5)}, std::chrono::day{number(8)}};
  // The session's time zone is UTC.
  const auto rest = text.substr(kShape.size());
  const auto fraction = parse_fraction(rest.substr(0, rest.find_first_of("+Z")));
  if (!fraction || !date.ok()) return std::nullopt;
  return as_cluster(WallTime{std::chrono::sys_days{date}}) + std::chrono::hours{number(11)} +
         std::chrono::minutes{number(14)} + std::chrono::seconds{number(17)} +
         milliseconds{*fraction};
}

std::optional<std::vector<StoreId>> parse_store_ids(std::string_view text) {
  std::vector<StoreId> ids;
  while (!text.empty()) {
    const auto comma = std::min(text.find(','), text.size());
    const auto id = parse_integer(text.substr(0, comma));
    if (!id || *id < 1) return std::nullopt;
    ids.push_back(StoreId{*id});
    text.remove_prefix(std::min(comma + 1, text.size()));
  }
  return ids;
}

const sql::Cell& CellReader::cell(std::size_t column) const {
  return column < row_.size() ? row_[column] : kNull;
}

void CellReader::fail(std::string_view name, const std::string& found, std::string_view expected) {
  if (error_) return;
  error_ = Error{ErrorCode::upstream, what_ + ": " + std::string{name} + " is " + found +
                                          "; expected " + std::string{expected}};
}

template <class Value>
std::optional<Value> CellReader::read(std::size_t column, std::string_view name,
                                      std::optional<Value> (*parse)(std::string_view),
                                      std::string_view expected, bool is_needed) {
  const auto& value = cell(column);
  const auto parsed = value ? parse(*value) : std::nullopt;
  if (!value && is_needed) fail(name, "NULL", expected);
  if (value && !parsed) fail(name, "\"" + *value + "\"", expected);
  return parsed;
}

std::int64_t CellReader::integer(std::size_t column, std::string_view name) {
  return read(column, name, parse_count, "an integer", true).value_or(0);
}

std::string CellReader::text(std::size_t column, std::string_view name) {
  const auto& value = cell(column);
  if (!value) fail(name, "NULL", "text");
  return value.value_or("");
}

bool CellReader::boolean(std::size_t column, std::string_view name) {
  return read(column, name, parse_boolean, "t or f", true).value_or(false);
}

ClusterTime CellReader::seconds(std::size_t column, std::string_view name) {
  return read(column, name, parse_seconds, "seconds since the epoch", true).value_or(ClusterTime{});
}

ClusterTime CellReader::timestamp(std::size_t column, std::string_view name) {
  return read(column, name, parse_timestamp, "a timestamp", true).value_or(ClusterTime{});
}

std::optional<std::int64_t> CellReader::maybe_integer(std::size_t column, std::string_view name) {
  return read(column, name, parse_count, "an integer", false);
}

std::optional<bool> CellReader::maybe_boolean(std::size_t column, std::string_view name) {
  return read(column, name, parse_boolean, "t or f", false);
}

std::optional<ClusterTime> CellReader::maybe_timestamp(std::size_t column, std::string_view name) {
  return read(column, name, parse_timestamp, "a timestamp", false);
}

}  // namespace faultline::sources
