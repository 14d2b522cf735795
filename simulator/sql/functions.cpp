#include "simulator/sql/functions.hpp"

#include <poll.h>
#include <regex.h>

#include <algorithm>
#include <cctype>
#include <chrono>

#include "common/base/text.hpp"
#include "simulator/sql/datum.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/real_server.hpp"

namespace faultline::sim::sql {
namespace {

Value pg_sleep(const Runtime& runtime, const Arguments& values) {
  const auto until = std::chrono::steady_clock::now() +
                     std::chrono::duration_cast<std::chrono::microseconds>(
                         std::chrono::duration<double>(std::min(std::get<double>(values[0]), 1e6)));
  // Sleep in short steps, so that a deadline or a cancellation ends the sleep soon.
  while (std::chrono::steady_clock::now() < until) {
    check_patience(runtime.context);
    (void)::poll(nullptr, 0, 10);
  }
  return true;
}

Value array_to_string(const Runtime&, const Arguments& values) {
  std::string text;
  bool first = true;
  for (const Value& element : elements(values[0])) {
    if (is_null(element)) continue;
    if (!first) text += std::get<std::string>(values[1]);
    first = false;
    text += to_text(element, Type::text);
  }
  return text;
}

Value array_length(const Runtime&, const Arguments& values) {
  const auto count = static_cast<std::int64_t>(elements(values[0]).size());
  return count == 0 ? Value(Null{}) : Value(count);
}

Value array_position(const Runtime&, const Arguments& values) {
  const std::vector<Value> all = elements(values[0]);
  const auto found = std::find(all.begin(), all.end(), values[1]);
  return found == all.end() ? Value(Null{}) : Value(std::int64_t{found - all.begin() + 1});
}

/// Returns NULL, because the simulator keeps neither comments nor sizes.
Value not_kept(const Runtime&, const Arguments&) { return Null{}; }

Value owner_name(const Runtime&, const Arguments& values) {
  const auto oid = std::get<std::int64_t>(values[0]);
  if (oid == kRootOid || oid == kNodeOid) return std::string(oid == kRootOid ? "root" : "node");
  return "unknown (OID=" + std::to_string(oid) + ")";
}

Value encoding_name(const Runtime&, const Arguments& values) {
  if (std::get<std::int64_t>(values[0]) != kUtf8Encoding) return Null{};
  return std::string("UTF8");
}

/// root may do everything, and everybody may connect.
Value is_privileged(const Runtime& runtime, const Arguments& values) {
  if (runtime.context.user == "root" || lower(std::get<std::string>(values[1])) == "connect")
    return true;
  throw unsupported("asking for this privilege");
}

/// All tables are in the schema public.
Value is_in_search_path(const Runtime& runtime, const Arguments&) {
  return runtime.settings.get("search_path").value_or("").find("public") != std::string::npos;
}

Value lease_holder(const Runtime& runtime, const Arguments& values) {
  check_internals_are_open(runtime);
  return runtime.catalog.lease_holder(runtime.context, to_hex(std::get<std::string>(values[0])));
}

const std::vector<Function>& functions() {
  static const std::vector<Function> kFunctions{
      {"now",
       {},
       Type::timestamptz,
       [](const Runtime& runtime, const Arguments&) -> Value { return runtime.now; }},
      {"version",
       {},
       Type::text,
       [](const Runtime& runtime, const Arguments&) -> Value {
         return runtime.catalog.identity().version;
       }},
      {"crdb_internal.node_id",
       {},
       Type::int8,
       [](const Runtime& runtime, const Arguments&) -> Value {
         return runtime.catalog.identity().node_id;
       }},
      {"crdb_internal.lease_holder", {Type::bytes}, Type::int8, lease_holder},
      {"pg_sleep", {Type::float8}, Type::boolean, pg_sleep},
      {"array_to_string", {Type::int8_array, Type::text}, Type::text, array_to_string},
      {"array_length", {Type::int8_array, Type::int8}, Type::int8, array_length},
      {"array_position", {Type::int8_array, Type::int8}, Type::int8, array_position},
      // psql needs the following functions to list tables and databases.
      {"has_database_privilege", {Type::text, Type::text}, Type::boolean, is_privileged},
      {"obj_description", {Type::int8, Type::text}, Type::text, not_kept},
      {"pg_database_size", {Type::text}, Type::int8, not_kept},
      {"pg_encoding_to_char", {Type::int8}, Type::text, encoding_name},
      {"pg_get_userbyid", {Type::int8}, Type::text, owner_name},
      {"pg_has_role", {Type::text, Type::text}, Type::boolean, is_privileged},
      {"pg_size_pretty",
       {Type::int8},
       Type::text,
       [](const Runtime&, const Arguments&) -> Value {
         throw unsupported("sizes other than NULL");
       }},
      {"pg_table_is_visible", {Type::int8}, Type::boolean, is_in_search_path},
      {"pg_table_size", {Type::int8}, Type::int8, not_kept},
      {"shobj_description", {Type::int8, Type::text}, Type::text, not_kept}};
  return kFunctions;
}

}  // namespace

const Function& function_named(std::string_view name) {
  constexpr std::string_view kSchema = "pg_catalog.";
  const auto& known = functions();
  const auto found = std::ranges::find(
      known, name.substr(name.starts_with(kSchema) ? kSchema.size() : 0), &Function::name);
  if (found != known.end()) return *found;
  if (real_server_has(NameKind::function, name))
    throw unsupported("the function " + std::string(name) + "()");
  throw undefined_function(name);
}

bool matches_regex(const std::string& text, const std::string& pattern) {
  // The C library reads classes and flags unlike CockroachDB, and repetitions can fill its memory.
  const auto differs = [](char one, char next) {
    return (one == '\\' && std::isalnum(static_cast<unsigned char>(next)) != 0) ||
           (one == '(' && next == '?');
  };
  if (pattern.size() > 200 || pattern.find('{') != std::string::npos ||
      std::ranges::count(pattern, '+') > 4 ||
      std::ranges::adjacent_find(pattern, differs) != pattern.end()) {
    throw unsupported("this regular expression");
  }
  regex_t compiled;
  if (::regcomp(&compiled, pattern.c_str(), REG_EXTENDED | REG_NOSUB) != 0) {
    throw failure("2201B", "invalid regular expression");
  }
  const bool found = ::regexec(&compiled, text.c_str(), 0, nullptr, 0) == 0;
  ::regfree(&compiled);
  return found;
}

}  // namespace faultline::sim::sql
