#include "simulator/tables/user_table.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <random>
#include <set>
#include <string_view>

#include <nlohmann/json.hpp>

#include "common/base/text.hpp"
#include "simulator/cluster/layout.hpp"
#include "simulator/sql/datum.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/tables/splits.hpp"

namespace faultline::sim::tables {
namespace {

using nlohmann::json;

constexpr std::size_t kRowsPerStatementMax = 10'000;

// Sorts like the number, so that scans are in key order.
std::string ordered(std::int64_t value) {
  std::array<char, 24> text{};
  std::snprintf(text.data(), text.size(), "%020llu",
                static_cast<unsigned long long>(static_cast<std::uint64_t>(value) ^ (1ULL << 63U)));
  return text.data();
}

// As hex digits, because JSON only supports UTF-8.
json cell(const Value& value) {
  struct Write {
    json operator()(const sql::Null&) const { return nullptr; }
    json operator()(bool flag) const { return flag; }
    json operator()(std::int64_t number) const { return number; }
    json operator()(double number) const {
      std::array<char, 40> text{};
      std::snprintf(text.data(), text.size(), "%a", number);
      return {{"f", text.data()}};
    }
    json operator()(const std::string& text) const { return sql::to_hex(text); }
    json operator()(const sql::Micros& time) const { return {{"t", time.value}}; }
    json operator()(const sql::IntArray& array) const { return {{"i", array}}; }
    json operator()(const sql::TextArray& array) const {
      json out = json::array();
      for (const auto& each : array) out.push_back(each ? json(sql::to_hex(*each)) : json(nullptr));
      return {{"s", out}};
    }
  };
  return std::visit(Write{}, value);
}

std::string key_part(const Value& value) {
  const auto* number = std::get_if<std::int64_t>(&value);
  return "/" + (number != nullptr ? ordered(*number) : cell(value).dump());
}

Value value_of(const json& cell) {
  if (cell.is_null()) return sql::Null{};
  if (cell.is_boolean()) return cell.get<bool>();
  if (cell.is_number_integer()) return cell.get<std::int64_t>();
  if (cell.is_string()) return sql::from_hex(cell.get<std::string>());
  if (cell.contains("f")) return std::strtod(cell["f"].get<std::string>().c_str(), nullptr);
  if (cell.contains("t")) return sql::Micros{cell["t"].get<std::int64_t>()};
  if (cell.contains("i")) return cell["i"].get<sql::IntArray>();
  sql::TextArray array;
  for (const json& each : cell.at("s")) {
    array.push_back(each.is_null() ? std::nullopt
                                   : std::optional(sql::from_hex(each.get<std::string>())));
  }
  return array;
}

/// `mark` identifies the statement, so that a retry after a lost answer is not a duplicate.
std::string stored_text(const Row& row, const std::string& mark) {
  json cells = json::array();
  for (const Value& value : row) cells.push_back(cell(value));
  return json({{"r", cells}, {"u", mark}}).dump();
}

/// Empty: it is no row.
std::optional<Row> stored_row(std::string_view text) {
  const json stored = json::parse(text, nullptr, false);
  if (!stored.is_object() || !stored.contains("r")) return std::nullopt;
  Row row;
  for (const json& each : stored["r"]) row.push_back(value_of(each));
  return row;
}

std::string unique_text() {
  thread_local std::mt19937_64 random{std::random_device{}()};
  return std::to_string(random());
}

std::string shown(const Value& value) {
  if (const auto* number = std::get_if<std::int64_t>(&value)) return std::to_string(*number);
  if (const auto* text = std::get_if<std::string>(&value)) return "'" + *text + "'";
  return "…";
}

std::string row_text(const std::vector<Value>& values) {
  std::string text = "row";
  for (const Value& value : values) text += key_part(value);
  return text;
}

}  // namespace

std::string TableRecord::key_prefix(const std::vector<Value>& values) const {
  std::string text = row_text(values);
  if (text.ends_with('"')) text.pop_back();  // Of a text, which may go on.
  return cluster::key_in_table(id, text);
}

std::string encode_table(const TableRecord& record) {
  json columns = json::array();
  for (const sql::Column& column : record.schema.columns) {
    columns.push_back({{"name", column.name},
                       {"type", static_cast<int>(column.type)},
                       {"nullable", column.nullable}});
  }
  return json({{"id", record.id},
               {"database", record.database},
               {"schema", record.schema.schema},
               {"name", record.schema.name},
               {"columns", columns},
               {"key", record.schema.primary_key}})
      .dump();
}

static std::optional<TableRecord> parse_table(std::string_view text) {
  const json value = json::parse(text, nullptr, false);
  if (!value.is_object()) return std::nullopt;
  try {
    TableRecord record;
    record.id = value.at("id").get<std::int64_t>();
    record.database = value.at("database").get<std::string>();
    record.schema.schema = value.at("schema").get<std::string>();
    record.schema.name = value.at("name").get<std::string>();
    record.schema.oid = static_cast<std::uint32_t>(record.id);
    for (const json& column : value.at("columns")) {
      record.schema.columns.push_back({column.at("name").get<std::string>(),
                                       static_cast<sql::Type>(column.at("type").get<int>()),
                                       column.at("nullable").get<bool>()});
    }
    record.schema.primary_key = value.at("key").get<std::vector<std::size_t>>();
    return record;
  } catch (const json::exception&) {
    return std::nullopt;
  }
}

// Every statement looks at the record of its table, and records seldom change.
std::optional<TableRecord> decode_table(const std::string& text) {
  constexpr std::size_t kRememberedMax = 64;
  thread_local std::map<std::string, std::optional<TableRecord>> parsed;
  if (const auto known = parsed.find(text); known != parsed.end()) return known->second;
  if (parsed.size() >= kRememberedMax) parsed.clear();
  return parsed[text] = parse_table(text);
}

std::string UserTable::key_of(const Row& row) const {
  Row values;
  for (const std::size_t column : record_.schema.primary_key) values.push_back(row[column]);
  return cluster::key_in_table(record_.id, row_text(values));
}

sql::Failure UserTable::duplicate(const std::vector<Row>& rows, const std::string& key) const {
  sql::SqlError error{
      "23505",
      "duplicate key value violates unique constraint \"" + record_.schema.name + "_pkey\"",
      "errors.go", 134, "NewUniquenessConstraintViolationError"};
  error.constraint = record_.schema.name + "_pkey";
  for (const Row& row : rows) {
    if (key_of(row) != key) continue;
    std::string names;
    std::string values;
    for (const std::size_t column : record_.schema.primary_key) {
      add_item(names, ", ", record_.schema.columns[column].name);
      add_item(values, ", ", shown(row[column]));
    }
    error.detail = "Key (" + names + ")=(" + values + ") already exists.";
    break;
  }
  return {error};
}

cluster::Rows UserTable::scan(const Context& context, const cluster::KvRequest& request) {
  auto spans = spans_of(engine_, request.prefix);
  std::erase_if(spans, [&](const cluster::Span& span) {
    return !request.keys.empty() &&
           std::ranges::none_of(request.keys, [&](const auto& key) { return span.has(key); });
  });
  cluster::Rows found;
  for (const cluster::Span& span : spans) {
    auto reply = ask_span(engine_, context, span, request);
    if (!reply) return scan(context, request);
    if (reply->number != 0)
      throw sql::unsupported("AS OF SYSTEM TIME before the history that is kept");
    for (auto& [key, text] : reply->rows) {
      if (span.has(key)) found[key] = std::move(text);
    }
  }
  return found;
}

Rows UserTable::read(const Context& context) {
  check(context, "SELECT");
  cluster::KvRequest request;
  // Equal values of other types may have different keys.
  const auto type = record_.schema.columns[record_.schema.primary_key.front()].type;
  const bool is_exact = context.first_key && (type == sql::Type::int8 || type == sql::Type::text);
  request.prefix = record_.key_prefix(is_exact ? Row{*context.first_key} : Row{});
  if (context.as_of) request.as_of = context.as_of->value * 1000;
  if (context.first_key && !context.whole_key.empty()) {
    request.keys = {cluster::key_in_table(record_.id, row_text(context.whole_key))};
  }
  std::vector<Row> rows;
  for (const auto& [key, text] : scan(context, request)) {
    auto row = stored_row(text);
    if (!row) continue;
    row->resize(record_.schema.columns.size(), sql::Null{});
    rows.push_back(std::move(*row));
  }
  engine_.with([&](cluster::Node& node) { node.cache_database(record_.database); });
  return rows;
}

UserTable::Written UserTable::write(const Context& context, cluster::KvRequest all) {
  Written written;
  while (!all.puts.empty() || !all.erases.empty()) {
    const auto span =
        span_at(engine_, all.puts.empty() ? all.erases.front() : all.puts.front().key);
    cluster::KvRequest part{.op = cluster::KvOp::write}, rest;
    for (const auto& put : all.puts) (span.has(put.key) ? part : rest).puts.push_back(put);
    for (const auto& key : all.erases) (span.has(key) ? part : rest).erases.push_back(key);
    const auto reply = ask_span(engine_, context, span, std::move(part));
    if (!reply) continue;
    written.conflict_key = reply->conflict_key;
    if (reply->status == cluster::KvStatus::conflict) break;
    written.erased += reply->number;
    ++written.ranges;
    all = std::move(rest);
  }
  return written;
}

std::int64_t UserTable::upsert(const Context& context, const std::vector<Row>& rows,
                               bool must_be_new) {
  // An UPSERT also reads. The server checks SELECT first, as recorded.
  check(context, "SELECT");
  check(context, "INSERT");
  if (rows.size() > kRowsPerStatementMax) {
    throw failure("54000", "the simulated server supports at most 10000 rows per statement");
  }
  cluster::KvRequest request;
  const std::string mark = unique_text();
  std::set<std::string> keys;
  for (const Row& row : rows) {
    const std::string key = key_of(row);
    if (!keys.insert(key).second && must_be_new) throw duplicate(rows, key);
    request.puts.push_back({key, stored_text(row, mark), must_be_new ? "" : "*"});
  }
  const Written written = write(context, std::move(request));
  if (!written.conflict_key.empty()) throw duplicate(rows, written.conflict_key);
  return static_cast<std::int64_t>(rows.size());
}

std::int64_t UserTable::erase(const Context& context, const std::vector<Row>& rows) {
  check(context, "DELETE");
  cluster::KvRequest request;
  for (const Row& row : rows) request.erases.push_back(key_of(row));
  return write(context, std::move(request)).erased;
}

bool UserTable::change(const Context& context, const std::vector<sql::RowChange>& changes) {
  if (changes.empty()) return true;
  cluster::KvRequest changed{.prefix = record_.key_prefix({})};
  for (const auto& [before, after] : changes) {
    const char* privilege = !before ? "INSERT" : after ? "UPDATE" : "DELETE";
    check(context, privilege);
    changed.keys.push_back(key_of(before ? *before : after.value()));
  }
  cluster::Rows stored = scan(context, changed);
  const std::string mark = unique_text();
  cluster::KvRequest request;
  for (const auto& [before, after] : changes) {
    const std::string& key = changed.keys[request.puts.size()];
    const std::string& text = stored[key];
    if (stored_row(text) != before) return false;
    // An erase has no condition of its own; it comes after the puts.
    request.puts.push_back({key, after ? stored_text(*after, mark) : "", text});
    if (!after) request.erases.push_back(key);
  }
  const Written written = write(context, std::move(request));
  if (!written.conflict_key.empty() && written.ranges > 0) throw sql::partly_committed();
  return written.conflict_key.empty();
}

}  // namespace faultline::sim::tables
