#include "simulator/pgwire/binary.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <utility>

#include "common/base/text.hpp"
#include "simulator/pgwire/message.hpp"
#include "simulator/sql/datum.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/types.hpp"

namespace faultline::sim::pgwire {
namespace {

using sql::Type;

constexpr std::uint32_t kDateOid = 1082, kUuidOid = 2950, kJsonbOid = 3802;
constexpr std::int64_t kDayMicros = 86'400'000'000;
constexpr std::int64_t kYear2000 = 10'957 * kDayMicros;  // The protocol counts time from here.
constexpr std::uint64_t kNegative = 0x4000;              // The sign of a decimal.

struct ParameterType {
  std::uint32_t oid;
  Type type;
  std::size_t size = 0;  ///< In the binary format; 0: any.
};

// The simulator has one type for each kind of value, and keeps a UUID as text.
constexpr auto kParameterTypes = std::to_array<ParameterType>({{0, Type::unknown},
                                                               {705, Type::unknown},
                                                               {16, Type::boolean, 1},
                                                               {17, Type::bytes},
                                                               {19, Type::text},
                                                               {20, Type::int8, 8},
                                                               {21, Type::int8, 2},
                                                               {23, Type::int8, 4},
                                                               {25, Type::text},
                                                               {114, Type::jsonb},
                                                               {700, Type::float8, 4},
                                                               {701, Type::float8, 8},
                                                               {1042, Type::text},
                                                               {1043, Type::text},
                                                               {kDateOid, Type::timestamp, 4},
                                                               {1114, Type::timestamp, 8},
                                                               {1184, Type::timestamptz, 8},
                                                               {1700, Type::decimal},
                                                               {kUuidOid, Type::text, 16},
                                                               {kJsonbOid, Type::jsonb}});

const ParameterType& facts_of(std::uint32_t oid) {
  const auto found = std::ranges::find(kParameterTypes, oid, &ParameterType::oid);
  if (found != kParameterTypes.end()) return *found;
  throw sql::unsupported("parameters of the type with OID " + std::to_string(oid));
}

sql::Failure malformed() { return sql::failure("22P03", "incorrect binary data format"); }

std::int64_t signed_integer(std::string_view bytes) {
  const auto unused = 64 - 8 * bytes.size();
  return static_cast<std::int64_t>(read_integer(bytes) << unused) >> unused;
}

std::string integer_bytes(std::int64_t value, int size) {
  std::string bytes;
  append_integer(bytes, static_cast<std::uint64_t>(value), size);
  return bytes;
}

// A decimal is sent as groups of four digits. Its weight says how many of them, after the first,
// stand before the point.
std::string decimal_text(std::string_view bytes) {
  PayloadReader reader(bytes);
  const auto count = static_cast<std::int64_t>(reader.integer(2));
  const auto weight = static_cast<std::int16_t>(reader.integer(2));
  const auto sign = reader.integer(2);
  const auto places = static_cast<std::int64_t>(reader.integer(2));
  std::string digits(weight < 0 ? 4 * static_cast<std::size_t>(-weight) : 0, '0');
  for (std::int64_t at = 0; at < count; ++at)
    digits += std::to_string(10'000 + reader.integer(2) % 10'000).substr(1);
  if (!reader.ok() || (sign != 0 && sign != kNegative)) throw malformed();
  const auto point = 4 * static_cast<std::size_t>(std::max<int>(weight, 0) + 1);
  digits.resize(point + static_cast<std::size_t>(places), '0');
  if (places > 0) digits.insert(point, ".");
  digits.erase(0, std::min(digits.find_first_not_of('0'), point - 1));
  return (sign == kNegative ? "-" : "") + digits;
}

std::string decimal_bytes(std::string digits) {
  if (digits.find_first_not_of("-.0123456789") != std::string::npos)
    throw sql::unsupported("decimals with an exponent in the binary format");
  const bool is_negative = std::erase(digits, '-') > 0;
  const auto point = std::min(digits.find('.'), digits.size());
  std::erase(digits, '.');
  const auto places = digits.size() - point;
  digits.insert(0, 4 - point % 4, '0').append((4 - places % 4) % 4, '0');
  auto weight = static_cast<std::int64_t>(point / 4);
  for (; digits.starts_with("0000"); --weight) digits.erase(0, 4);
  std::string bytes =
      integer_bytes(std::ssize(digits) / 4, 2) + integer_bytes(digits.empty() ? 0 : weight, 2);
  append_integer(bytes, is_negative ? kNegative : 0, 2);
  append_integer(bytes, places, 2);
  for (std::size_t at = 0; at < digits.size(); at += 4)
    bytes += integer_bytes(parse_integer(digits.substr(at, 4)).value_or(0), 2);
  return bytes;
}

std::string array_bytes(const sql::Value& array, Type element) {
  const auto all = sql::elements(array);
  std::string bytes = integer_bytes(all.empty() ? 0 : 1, 4) +  // Its dimensions.
                      integer_bytes(std::ranges::any_of(all, sql::is_null) ? 1 : 0, 4) +
                      integer_bytes(sql::wire_type(element).oid, 4);
  if (!all.empty()) bytes += integer_bytes(std::ssize(all), 4) + integer_bytes(1, 4);
  for (const auto& one : all) {
    const auto cell = sql::is_null(one) ? "" : to_binary(one, element);
    bytes += integer_bytes(sql::is_null(one) ? -1 : std::ssize(cell), 4) + cell;
  }
  return bytes;
}

sql::Micros moment_of(std::string_view bytes, std::int64_t unit) {
  std::int64_t micros = 0;
  if (__builtin_mul_overflow(signed_integer(bytes), unit, &micros) ||
      __builtin_add_overflow(micros, kYear2000, &micros))
    throw sql::failure("22008", "timestamp exceeds supported timestamp bounds");
  return {micros};
}

}  // namespace

Type parameter_type(std::uint32_t oid) { return facts_of(oid).type; }

sql::Value from_text_format(std::string_view text, std::uint32_t oid) {
  return sql::from_text(text, parameter_type(oid));
}

sql::Value from_binary(std::string_view bytes, std::uint32_t oid) {
  const auto& [same, type, size] = facts_of(oid);
  if (size != 0 && bytes.size() != size) throw malformed();
  if (oid == kUuidOid) {
    auto text = sql::to_hex(bytes);
    for (const std::size_t at : {20U, 16U, 12U, 8U}) text.insert(at, "-");
    return text;
  }
  if (oid == kJsonbOid && !bytes.empty()) bytes.remove_prefix(1);  // It begins with a version.
  switch (type) {
    case Type::boolean: return bytes[0] != 0;
    case Type::int8: return signed_integer(bytes);
    case Type::float8:
      if (size == 8) return std::bit_cast<double>(read_integer(bytes));
      return double{std::bit_cast<float>(static_cast<std::uint32_t>(read_integer(bytes)))};
    case Type::decimal: return decimal_text(bytes);
    case Type::timestamp:
    case Type::timestamptz: return moment_of(bytes, oid == kDateOid ? kDayMicros : 1);
    case Type::bytes: return std::string(bytes);
    default: return sql::from_text(bytes, type);
  }
}

std::string to_binary(const sql::Value& value, Type type) {
  switch (type) {
    case Type::boolean: return integer_bytes(std::get<bool>(value) ? 1 : 0, 1);
    case Type::int8: return integer_bytes(std::get<std::int64_t>(value), 8);
    case Type::float8:
      return integer_bytes(std::bit_cast<std::int64_t>(std::get<double>(value)), 8);
    case Type::decimal: return decimal_bytes(sql::to_text(value, type));
    case Type::timestamp:
    case Type::timestamptz: return integer_bytes(std::get<sql::Micros>(value).value - kYear2000, 8);
    case Type::jsonb: return '\1' + sql::to_text(value, type);
    case Type::int8_array:
    case Type::int2vector: return array_bytes(value, Type::int8);
    case Type::text_array: return array_bytes(value, Type::text);
    default: return sql::to_text(value, Type::text);
  }
}

}  // namespace faultline::sim::pgwire
