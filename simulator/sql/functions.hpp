#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "simulator/sql/execute.hpp"

namespace faultline::sim::sql {

// These ids appear in the tables of pg_catalog, and SQL functions turn them into names.
constexpr std::int64_t kRootOid = 1;
constexpr std::int64_t kNodeOid = 2;
constexpr std::int64_t kUtf8Encoding = 6;

using Arguments = std::vector<Value>;

/// Describes a built-in SQL function.
struct Function {
  std::string_view name;
  std::vector<Type> parameters;  ///< Here int8_array stands for an array of any type.
  Type result;
  Value (*run)(const Runtime&, const Arguments&);
};

/// Returns the function of that name, with or without "pg_catalog.". Throws 0A000 or 42883 if none.
[[nodiscard]] const Function& function_named(std::string_view name);

/// Implements the operator ~ for the regular expressions that psql makes of its patterns.
[[nodiscard]] bool matches_regex(const std::string& text, const std::string& pattern);

}  // namespace faultline::sim::sql
