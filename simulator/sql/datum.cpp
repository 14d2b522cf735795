#include "simulator/sql/datum.hpp"

#include <time.h>

#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/base/text.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/types.hpp"

namespace faultline::sim::sql {
namespace {

using nlohmann::json;

constexpr std::int64_t kSecond = 1'000'000;

std::string double_text(double value) {
  std::array<char, 40> buffer{};
  // The shortest text that reads back the same, in the style of Go's %g: plain up to
  // 1e21, an exponent beyond.
  const bool plain = value == 0 || (std::abs(value) < 1e21 && std::abs(value) >= 1e-5);
  const auto [end, problem] =
      std::to_chars(buffer.data(), buffer.data() + buffer.size(), value,
                    plain ? std::chars_format::fixed : std::chars_format::scientific);
  if (problem != std::errc{}) return std::to_string(value);
  return {buffer.data(), end};
}

// "09:26:55.69147": trailing zeros of the fraction are cut.
std::string fraction_text(std::int64_t micros) {
  if (micros == 0) return "";
  std::string digits = std::to_string(kSecond + micros);
  digits[0] = '.';
  digits.erase(digits.find_last_not_of('0') + 1);
  return digits;
}

std::pair<std::int64_t, std::int64_t> seconds_and_micros(Micros moment) {
  const std::int64_t rest = (moment.value % kSecond + kSecond) % kSecond;
  return {(moment.value - rest) / kSecond, rest};
}

std::string timestamp_text(Micros moment, bool with_zone) {
  const auto [seconds, micros] = seconds_and_micros(moment);
  std::tm parts{};
  const std::time_t time = seconds;
  std::array<char, 64> buffer{};
  ::gmtime_r(&time, &parts);
  const std::size_t size = std::strftime(buffer.data(), buffer.size(), "%Y-%m-%d %H:%M:%S", &parts);
  return std::string(buffer.data(), size) + fraction_text(micros) + (with_zone ? "+00" : "");
}

// "2026-11-23", "2026-11-23 09:26:55.69147", "2026-11-23T09:26:55+01:00".
std::optional<Micros> parse_timestamp(const std::string& text, bool with_zone) {
  std::tm parts{};
  const char* rest = ::strptime(text.c_str(), "%Y-%m-%d", &parts);
  if (rest == nullptr) return std::nullopt;
  if (const char* end = ::strptime(rest, *rest == 'T' ? "T%T" : " %T", &parts)) rest = end;
  double fraction = 0;
  if (*rest == '.') {
    char* end = nullptr;
    fraction = std::strtod(rest, &end);
    rest = end;
  }
  std::tm zone{};
  if (const char* end = ::strptime(rest, "%z", &zone)) rest = end;
  if (*rest != '\0') return std::nullopt;
  const auto seconds = ::timegm(&parts) - (with_zone ? zone.tm_gmtoff : 0);
  return Micros{seconds * kSecond + std::llround(fraction * 1e6)};
}

std::string quoted_element(const std::string& text) {
  const bool plain = !text.empty() && lower(text) != "null" &&
                     text.find_first_of("{},=\"\\ \t\r\n") == std::string::npos;
  if (plain) return text;
  std::string made = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') made += '\\';
    made += c;
  }
  return made + '"';
}

std::string array_text(const Value& array) {
  std::string text;
  for (const Value& element : elements(array)) {
    text += text.empty() ? "{" : ",";
    const auto* word = std::get_if<std::string>(&element);
    text += is_null(element)  ? "NULL"
            : word != nullptr ? quoted_element(*word)
                              : to_text(element, Type::int8);
  }
  return text.empty() ? "{}" : text + "}";
}

std::int64_t parse_int8(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (problem == std::errc{} && end == text.data() + text.size()) return value;
  const char* reason =
      problem == std::errc::result_out_of_range ? "value out of range" : "invalid syntax";
  throw unparsable(text, "int",
                   "strconv.ParseInt: parsing \"" + std::string(text) + "\": " + reason);
}

double parse_double(std::string_view text) {
  double value = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (problem == std::errc{} && end == text.data() + text.size() && std::isfinite(value)) {
    return value;
  }
  throw unparsable(text, "float",
                   "strconv.ParseFloat: parsing \"" + std::string(text) + "\": invalid syntax");
}

bool parse_boolean(std::string_view text) {
  const std::string word = lower(text);
  if (word == "true" || word == "t" || word == "1") return true;
  if (word == "false" || word == "f" || word == "0") return false;
  throw unparsable(text, "bool", "invalid bool value");
}

// Deep documents are refused: printing one recurses.
bool is_json(std::string_view text) {
  constexpr int kDepthMax = 100;
  bool deep = false;
  const json parsed = json::parse(
      text,
      [&deep](int depth, json::parse_event_t, json&) {
        deep = deep || depth > kDepthMax;
        return !deep;
      },
      false);
  return !deep && !parsed.is_discarded();
}

double as_double(const Value& value) {
  if (const auto* whole = std::get_if<std::int64_t>(&value)) return static_cast<double>(*whole);
  if (const auto* real = std::get_if<double>(&value)) return *real;
  return std::strtod(std::get<std::string>(value).c_str(), nullptr);
}

int sign(std::partial_ordering found) { return found < 0 ? -1 : found > 0 ? 1 : 0; }

}  // namespace

std::string to_text(const Value& value, Type type) {
  if (const auto* flag = std::get_if<bool>(&value)) return *flag ? "t" : "f";
  if (const auto* number = std::get_if<std::int64_t>(&value)) return std::to_string(*number);
  if (const auto* number = std::get_if<double>(&value)) return double_text(*number);
  if (const auto* text = std::get_if<std::string>(&value)) {
    return type == Type::bytes ? "\\x" + to_hex(*text) : *text;
  }
  if (const auto* moment = std::get_if<Micros>(&value)) {
    return timestamp_text(*moment, type == Type::timestamptz);
  }
  return is_null(value) ? "" : array_text(value);
}

Value from_text(std::string_view text, Type type) {
  switch (type) {
    case Type::int8: return parse_int8(text);
    case Type::boolean: return parse_boolean(text);
    case Type::float8: return parse_double(text);
    case Type::decimal: (void)parse_double(text); break;
    case Type::timestamp:
    case Type::timestamptz:
      if (const auto parsed = parse_timestamp(std::string(text), type == Type::timestamptz))
        return *parsed;
      throw failure("22007", "could not parse \"" + std::string(text) + "\" as type timestamp");
    case Type::jsonb:
      if (!is_json(text)) throw unparsable(text, "json", "unable to decode JSON");
      break;
    case Type::int8_array:
    case Type::text_array:
    case Type::int2vector: throw unsupported("an array as text");
    case Type::bytes:
      if (text.starts_with("\\x")) return from_hex(std::string(text.substr(2)));
      break;
    case Type::text:
    case Type::name:
    case Type::unknown: break;
  }
  return std::string(text);
}

Value cast(const Value& value, Type from, Type to) {
  if (is_null(value) || from == to || to == Type::unknown) return value;
  if (is_text(from)) return from_text(std::get<std::string>(value), to);
  if (is_text(to)) {
    if (from == Type::boolean) return std::string(std::get<bool>(value) ? "true" : "false");
    return to_text(value, from);
  }
  if (is_number(from) && is_number(to)) {
    if (to == Type::decimal) return to_text(value, from);
    if (to == Type::float8) return as_double(value);
    return static_cast<std::int64_t>(std::llround(as_double(value)));
  }
  if (const auto* moment = std::get_if<Micros>(&value)) {
    if (to == Type::timestamp || to == Type::timestamptz) return value;
    if (to == Type::decimal) {
      const auto [seconds, micros] = seconds_and_micros(*moment);
      return std::to_string(seconds) + "." + std::to_string(kSecond + micros).substr(1);
    }
  }
  throw failure("42846", "invalid cast: " + short_name(from) + " -> " + short_name(to));
}

int order(const Value& left, const Value& right) {
  if (is_null(left) || is_null(right)) {
    return static_cast<int>(is_null(right)) - static_cast<int>(is_null(left));
  }
  if (left.index() == right.index()) return sign(left <=> right);
  return sign(as_double(left) <=> as_double(right));
}

std::string to_hex(std::string_view bytes) {
  static constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    text += kDigits[byte >> 4U];
    text += kDigits[byte & 15U];
  }
  return text;
}

std::string from_hex(const std::string& digits) {
  std::string out;
  for (std::size_t i = 0; i + 1 < digits.size(); i += 2) {
    out.push_back(static_cast<char>(std::strtol(digits.substr(i, 2).c_str(), nullptr, 16)));
  }
  return out;
}

std::vector<Value> elements(const Value& array) {
  std::vector<Value> found;
  if (const auto* numbers = std::get_if<IntArray>(&array)) {
    found.assign(numbers->begin(), numbers->end());
  } else if (const auto* texts = std::get_if<TextArray>(&array)) {
    for (const auto& text : *texts) found.push_back(text ? Value(*text) : Value(Null{}));
  }
  return found;
}

Value json_member(const std::string& document, const std::string& key, bool as_text) {
  // A statement often takes many members of one document.
  thread_local std::string last;
  thread_local json parsed;
  if (document != last) {
    parsed = json::parse(std::string_view{document}, nullptr, false);
    last = document;
  }
  const auto found = parsed.is_object() ? parsed.find(key) : parsed.end();
  if (found == parsed.end() || (as_text && found->is_null())) return Null{};
  return as_text && found->is_string() ? found->get<std::string>() : found->dump();
}

}  // namespace faultline::sim::sql
