#include "common/pgwire/reading_words.hpp"

#include <unordered_set>

#include "common/base/text.hpp"

namespace faultline::pg {

namespace {

// A word that is missing here costs a sweep some tries. A wrong one would hide a write.
constexpr std::string_view kWords =
    // Keywords and types.
    "all and any array as between by case cast conflict copy cube distinct else except exists "
    "explain filter for from group grouping having ilike in intersect is join lateral like limit "
    "materialized not of offset on operator or over overlaps rollup row select sets some then to "
    "union using values when where with zone bit char character decimal float interval numeric "
    "string time timestamp timestamptz varchar varying date text int4 int8 uuid "
    // Aggregates and windows.
    "array_agg avg bit_and bit_or bool_and bool_or count cume_dist dense_rank every first_value "
    "lag last_value lead max min mode nth_value ntile percent_rank percentile_cont "
    "percentile_disc rank row_number stddev string_agg sum variance "
    // Conditions, numbers and texts.
    "coalesce greatest if ifnull least nullif abs ceil ceiling div exp floor ln log mod pow power "
    "random round sign sqrt trunc width_bucket ascii btrim char_length chr concat concat_ws "
    "convert_from convert_to decode encode format hashtext initcap left length lower lpad ltrim "
    "md5 octet_length overlay position quote_ident quote_literal regexp_match regexp_matches "
    "regexp_replace regexp_split_to_array repeat replace reverse right rpad rtrim sha256 "
    "split_part starts_with strpos substr substring translate trim upper gen_random_uuid "
    "plainto_tsquery to_tsquery to_tsvector ts_rank websearch_to_tsquery "
    // Times.
    "age clock_timestamp current_timestamp date_bin date_part date_trunc extract "
    "follower_read_timestamp cluster_logical_timestamp make_date make_interval now "
    "statement_timestamp timezone to_char to_date to_number to_timestamp transaction_timestamp "
    "with_max_staleness with_min_timestamp "
    // Arrays and JSON.
    "array_append array_cat array_length array_lower array_position array_remove array_to_json "
    "array_to_string array_upper cardinality generate_series generate_subscripts string_to_array "
    "unnest json_agg json_array_elements json_array_elements_text json_array_length "
    "json_build_array json_build_object json_each json_each_text json_extract_path "
    "json_extract_path_text json_object_agg json_to_recordset json_typeof jsonb_agg "
    "jsonb_array_elements jsonb_array_elements_text jsonb_array_length jsonb_build_array "
    "jsonb_build_object jsonb_each jsonb_each_text jsonb_extract_path jsonb_extract_path_text "
    "jsonb_object_agg jsonb_object_keys jsonb_set jsonb_to_recordset jsonb_typeof row_to_json "
    "to_json to_jsonb "
    // The session and the catalog.
    "col_description current_database current_schema current_schemas current_setting format_type "
    "has_column_privilege has_database_privilege has_schema_privilege has_table_privilege "
    "increment_feature_counter inet_server_addr inet_server_port obj_description set_config "
    "to_regclass to_regnamespace to_regproc to_regtype txid_current version currval lastval";

}  // namespace

bool only_reads(std::string_view word) {
  static const auto kAll = [] {
    const auto words = split(kWords, ' ');
    return std::unordered_set<std::string_view>(words.begin(), words.end());
  }();
  if (word.starts_with("pg_") || word.starts_with("_pg_"))
    return word != "pg_notify" && word != "pg_logical_emit_message";
  return kAll.contains(word);
}

}  // namespace faultline::pg
