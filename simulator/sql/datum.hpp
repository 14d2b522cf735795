#pragma once

#include <cctype>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/sql/catalog.hpp"

namespace faultline::sim::sql {

[[nodiscard]] inline bool is_null(const Value& value) {
  return std::holds_alternative<Null>(value);
}

/// As the protocol sends it. Empty for NULL.
[[nodiscard]] std::string to_text(const Value& value, Type type);
/// The value that a text stands for. Throws 22P02 or 22007.
[[nodiscard]] Value from_text(std::string_view text, Type type);
/// Throws 22P02 for a value that cannot be read, 42846 for a cast that does not exist.
[[nodiscard]] Value cast(const Value& value, Type from, Type to);

/// Less than, equal to or greater than 0: a total order, NULLs first. Numbers of different
/// types are compared by value; other values must be of one type.
[[nodiscard]] int order(const Value& left, const Value& right);

/// Two lower-case hex digits for each byte, and back.
[[nodiscard]] std::string to_hex(std::string_view bytes);
[[nodiscard]] std::string from_hex(const std::string& digits);

/// The elements of an array.
[[nodiscard]] std::vector<Value> elements(const Value& array);

/// A member of a JSON object; `as_text` is the operator ->>. NULL when there is none.
[[nodiscard]] Value json_member(const std::string& document, const std::string& key, bool as_text);

/// ASCII letters in upper case; other bytes stay as they are.
[[nodiscard]] inline std::string raised(std::string_view text) {
  std::string made(text);
  for (char& c : made) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return made;
}

}  // namespace faultline::sim::sql
