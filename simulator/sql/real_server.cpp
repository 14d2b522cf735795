#include "simulator/sql/real_server.hpp"

#include <algorithm>

#include "common/base/text.hpp"

namespace faultline::sim::sql {
namespace {

// In these lists, a word that ends with * stands for every word with that prefix.
constexpr std::string_view kRealStatements =
    "( abort alter analyse analyze backup begin call cancel check close comment commit copy "
    "create deallocate declare delete discard do drop end execute experimental explain export "
    "fetch grant import insert inspect listen lock move notify pause prepare reassign refresh "
    "reindex release reset restore resume revoke rollback savepoint select set show start table "
    "truncate unlisten update upsert use values with";
constexpr std::string_view kRealFunctions =
    "abs acos* age all array_* ascii asin* atan* avg bit_* bool_* btrim cardinality cbrt ceil* "
    "char_length character_length chr clock_timestamp cluster_logical_timestamp coalesce "
    "col_description concat* convert_* corr cos* cot* covar_* crc32* crdb_internal.* current_* "
    "currval date* decode degrees div encode every exp experimental_* extract* floor fnv* "
    "follower_read_timestamp format* from_* gateway_region gen_* generate_* get_* greatest "
    "has_* if iferror ifnull inet_* initcap isnan json* lastval least length levenshtein ln "
    "localtime* log lower lpad ltrim make_* md5 mod nextval nullif num_* obj_description "
    "octet_length overlay parse_* percentile_* pg_* pi pow power quote_* radians random "
    "regexp_* regr_* repeat replace reverse round row row_* rpad rtrim session_user set_* "
    "setval sha* sign similarity sin* some split_part sqrt st_* statement_timestamp stddev* "
    "string_* strpos substr* tan* timeofday timezone to_* transaction_timestamp translate trim "
    "trunc ts_* unique_rowid unnest unordered_unique_rowid upper uuid_* var_* variance "
    "width_bucket xor_agg";
constexpr std::string_view kRealTypes =
    "bigserial bit blob box2d bpchar bytea char character citext date dec double float4 "
    "geography geometry inet int2* int4 int64 jsonpath ltree name oid* pg_* real refcursor reg* "
    "serial* smallint smallserial time timetz tsquery tsvector uuid varbit vector void";
constexpr std::string_view kRealVariables =
    "autocommit_before_ddl bytea_output check_function_bodies default_* "
    "disallow_full_table_scans distsql* enable_* enforce_home_region experimental_* idle_* "
    "inject_retry_errors_enabled locality lock_timeout max_* node_id optimizer* "
    "reorder_joins_limit results_buffer_size role row_security serial_normalization "
    "server_version_num session_id session_user sql_safe_updates synchronous_commit tracing "
    "transaction_* vectorize xmloption";
constexpr std::string_view kRealShowTopics =
    "all enums functions grants jobs procedures queries regions roles schedules schemas "
    "sequences sessions statements tenants transactions types users";
constexpr std::string_view kRealTables =
    "crdb_internal.cluster_* crdb_internal.create_* crdb_internal.databases "
    "crdb_internal.feature_usage crdb_internal.index_* crdb_internal.jobs crdb_internal.leases "
    "crdb_internal.node_* crdb_internal.partitions crdb_internal.regions "
    "crdb_internal.session_* crdb_internal.statement_* crdb_internal.table* "
    "crdb_internal.transaction_* crdb_internal.zones information_schema.* pg_* system.comments "
    "system.descriptor system.jobs system.lease system.locations system.privileges "
    "system.replication_* system.role_* system.scheduled_jobs system.settings system.sql* "
    "system.statement_* system.table_statistics system.users system.web_sessions system.zones";
constexpr std::string_view kRealValues =
    "all crdb_internal_mvcc_timestamp current_catalog current_date current_role current_schema "
    "current_time* current_user default localtime* session_user tableoid user";

bool is_listed(std::string_view list, std::string_view name) {
  return std::ranges::any_of(split(list, ' '), [name](std::string_view entry) {
    return entry.ends_with('*') ? name.starts_with(entry.substr(0, entry.size() - 1))
                                : name == entry;
  });
}

bool is_token_of(std::string_view list, const Token& token) {
  return (token.kind == TokenKind::word || token.kind == TokenKind::symbol) &&
         is_listed(list, token.text);
}

bool cannot_follow(const Token& first, const Token& second) {
  if (first.kind == TokenKind::number) return is_token_of("select", second);
  if (second.kind == TokenKind::number) return is_token_of("password", first);
  if (is_token_of(",", first)) return is_token_of(", from where", second);
  return is_token_of("to", second) && is_token_of("grant on", first);
}

bool ends_too_early(std::span<const Token> statement) {
  const auto size = statement.size();
  const bool ends_with_label = size > 1 && is_token_of("as .", statement[size - 2]);
  if (!ends_with_label &&
      is_token_of(", . = < > <= >= <> != + - / :: || from into where", statement.back()))
    return true;
  if (is_token_of("grant", statement.front())) {
    return std::ranges::none_of(statement, [](const Token& one) { return is_token_of("to", one); });
  }
  if (!is_token_of("alter create drop", statement.front())) return false;
  return size < 3 || (size == 3 && is_token_of("alter", statement[0]) &&
                      !is_token_of("group role user", statement[1]));
}

}  // namespace

bool real_server_has(NameKind kind, std::string_view name) {
  switch (kind) {
    case NameKind::function: return is_listed(kRealFunctions, name);
    case NameKind::type: return is_listed(kRealTypes, name);
    case NameKind::variable: return is_listed(kRealVariables, name);
    case NameKind::show_topic: return is_listed(kRealShowTopics, name);
    case NameKind::table: return is_listed(kRealTables, name);
    case NameKind::value: return is_listed(kRealValues, name);
  }
  return false;
}

bool is_surely_malformed(std::span<const Token> statement) {
  const auto count = [statement](std::string_view list) {
    return std::ranges::count_if(statement,
                                 [list](const Token& one) { return is_token_of(list, one); });
  };
  return !is_token_of(kRealStatements, statement.front()) || count("( [") != count(") ]") ||
         ends_too_early(statement) ||
         std::ranges::adjacent_find(statement, cannot_follow) != statement.end();
}

}  // namespace faultline::sim::sql
