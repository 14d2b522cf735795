#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "simulator/sql/execute.hpp"

namespace faultline::sim::sql {

// Numbers in the tables of pg_catalog, which functions turn into names.
constexpr std::int64_t kRootOid = 1;
constexpr std::int64_t kNodeOid = 2;
constexpr std::int64_t kUtf8Encoding = 6;

using Arguments = std::vector<Value>;

struct Function {
  std::string_view name;
  std::vector<Type> parameters;  ///< int8_array: an array of any kind.
  Type result;
  Value (*run)(const Runtime&, const Arguments&);
};

/// With or without "pg_catalog." before the name. Throws 0A000 or 42883 if there is none.
[[nodiscard]] const Function& function_named(std::string_view name);

/// The operator ~, for the regular expressions that psql makes of its patterns.
[[nodiscard]] bool matches_regex(const std::string& text, const std::string& pattern);

}  // namespace faultline::sim::sql
