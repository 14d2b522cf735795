#include "simulator/tables/user_table.hpp"

#include <array>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <random>
#include <string_view>

#include <nlohmann/json.hpp>

#include "common/base/text.hpp"
#include "simulator/cluster/layout.hpp"
#include "simulator/sql/datum.hpp"
#include "simulator/sql/failure.hpp"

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

}  // namespace

std::string key_prefix(const std::vector<Value>& values) {
  std::string key = "row";
  for (const Value& value : values) key += key_part(value);
  if (key.ends_with('"')) key.pop_back();  // Of a text, which may go on.
  return key;
}

cluster::RangeNumber TableRecord::range_of(const std::string& key) const {
  cluster::RangeNumber found = range;
  for (const Split& split : splits) {
    if (split.from <= key) found = split.range;
  }
  return found;
}

std::vector<cluster::RangeNumber> TableRecord::ranges(const std::string& prefix) const {
  std::vector<cluster::RangeNumber> found = {range_of(prefix)};
  for (const Split& split : splits) {
    if (split.from > prefix && split.from.starts_with(prefix)) found.push_back(split.range);
  }
  return found;
}

std::string encode_table(const TableRecord& record) {
  json splits = json::array();
  for (const auto& split : record.splits) splits.push_back({split.from, split.range});
  json columns = json::array();
  for (const sql::Column& column : record.schema.columns) {
    columns.push_back({{"name", column.name},
                       {"type", static_cast<int>(column.type)},
                       {"nullable", column.nullable}});
  }
  return json({{"id", record.id},
               {"range", record.range},
               {"database", record.database},
               {"schema", record.schema.schema},
               {"name", record.schema.name},
               {"columns", columns},
               {"splits", splits},
               {"shares_range", record.shares_range},
               {"key", record.schema.primary_key}})
      .dump();
}

static std::optional<TableRecord> parse_table(std::string_view text) {
  const json value = json::parse(text, nullptr, false);
  if (!value.is_object()) return std::nullopt;
  try {
    TableRecord record;
    record.id = value.at("id").get<std::int64_t>();
    record.range = value.at("range").get<std::int64_t>();
    record.shares_range = value.value("shares_range", false);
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
    for (const json& split : value.value("splits", json::array())) {
      record.splits.push_back({split.at(0).get<std::string>(), split.at(1).get<std::int64_t>()});
    }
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
  std::string key = record_.rows_key();
  for (const std::size_t column : record_.schema.primary_key) key += key_part(row[column]);
  return key;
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

TableRecord UserTable::record() const {
  const auto text = engine_.with([this](cluster::Node& node) {
    return node.gossip().value(cluster::row_key("table", record_.id), cluster::wall_now());
  });
  const auto heard = text ? decode_table(*text) : std::nullopt;
  return heard ? *heard : record_;
}

void UserTable::await_split(const Context& context, const TableRecord& record) const {
  const std::string known = encode_table(record);
  wait_until(engine_, context, [&](cluster::Node& node) {
    const auto text =
        node.gossip().value(cluster::row_key("table", record.id), cluster::wall_now());
    return text && *text != known;
  });
}

Rows UserTable::read(const Context& context) {
  check(context, "SELECT");
  const TableRecord record = this->record();
  const std::string prefix = context.first_key ? key_prefix({*context.first_key}) : "row";
  const std::string rows_key = record.rows_key();
  std::vector<Row> rows;
  cluster::KvRequest request;
  if (context.as_of) request.as_of = context.as_of->value * 1000;
  if (context.first_key && !context.whole_key.empty()) {
    request.keys = {kSplitsKey, rows_key};
    for (const Value& value : context.whole_key) request.keys.back() += key_part(value);
  }
  for (const cluster::RangeNumber range : record.ranges(prefix)) {
    request.range = range;
    const auto reply = ask_range(engine_, context, request);
    if (reply.number != 0)
      throw sql::unsupported("AS OF SYSTEM TIME before the history that is kept");
    for (const auto& [key, text] : reply.rows) {
      if (key == kSplitsKey && text != "0" && record.splits.empty() && !record.shares_range) {
        await_split(context, record);
        return read(context);
      }
      auto row = key.starts_with(rows_key) ? stored_row(text) : std::nullopt;
      if (!row) continue;
      row->resize(record_.schema.columns.size(), sql::Null{});
      rows.push_back(std::move(*row));
    }
  }
  engine_.with([&](cluster::Node& node) { node.cache_database(record_.database); });
  return rows;
}

std::optional<std::int64_t> UserTable::write(const Context& context, const TableRecord& record,
                                             Requests requests, std::string& conflict_key) {
  std::int64_t erased = 0;
  for (auto& [range, request] : requests) {
    request.range = range;
    request.op = cluster::KvOp::write;
    // "" as the expected value: absent, or what is written anyway. A table is split only once.
    if (range == record.range && !record.shares_range) {
      const char* expect = record.splits.empty() ? "" : "*";
      request.puts.push_back({kSplitsKey, std::to_string(record.splits.size()), expect});
    }
    const auto reply = ask_range(engine_, context, request);
    erased += reply.number;
    if (reply.status != cluster::KvStatus::conflict) continue;
    if (reply.conflict_key != kSplitsKey) {
      conflict_key = reply.conflict_key;
      return 0;
    }
    await_split(context, record);
    return std::nullopt;
  }
  return erased;
}

std::int64_t UserTable::upsert(const Context& context, const std::vector<Row>& rows,
                               bool must_be_new) {
  // An UPSERT also reads. The server checks SELECT first, as recorded.
  check(context, "SELECT");
  check(context, "INSERT");
  if (rows.size() > kRowsPerStatementMax) {
    throw failure("54000", "the simulated server supports at most 10000 rows per statement");
  }
  const TableRecord record = this->record();
  Requests requests;
  const std::string mark = unique_text();
  for (const Row& row : rows) {
    const std::string key = key_of(row);
    auto& request = requests[record.range_of(key)];
    for (const auto& earlier : request.puts) {
      if (must_be_new && earlier.key == key) throw duplicate(rows, key);
    }
    request.puts.push_back({key, stored_text(row, mark), must_be_new ? "" : "*"});
  }
  std::string conflict_key;
  const auto done = write(context, record, std::move(requests), conflict_key);
  if (!conflict_key.empty()) throw duplicate(rows, conflict_key);
  if (!done) return upsert(context, rows, must_be_new);
  return static_cast<std::int64_t>(rows.size());
}

std::int64_t UserTable::erase(const Context& context, const std::vector<Row>& rows) {
  check(context, "DELETE");
  const TableRecord record = this->record();
  Requests requests;
  for (const Row& row : rows) {
    const std::string key = key_of(row);
    requests[record.range_of(key)].erases.push_back(key);
  }
  std::string none;
  const auto erased = write(context, record, std::move(requests), none);
  return erased ? *erased : erase(context, rows);
}

bool UserTable::change(const Context& context, const std::vector<sql::RowChange>& changes) {
  const TableRecord record = this->record();
  const std::string mark = unique_text();
  std::map<cluster::RangeNumber, std::map<std::string, std::string>> stored;
  Requests requests;
  for (const auto& [before, after] : changes) {
    const char* privilege = !before ? "INSERT" : after ? "UPDATE" : "DELETE";
    check(context, privilege);
    const std::string key = key_of(before ? *before : after.value());
    const auto range = record.range_of(key);
    if (!stored.contains(range)) {
      const auto found = read_range(engine_, context, range, "");
      stored[range] = {found.begin(), found.end()};
    }
    const std::string& text = stored[range][key];
    if (stored_row(text) != before) return false;
    // An erase has no condition of its own; it comes after the puts.
    requests[range].puts.push_back({key, after ? stored_text(*after, mark) : "", text});
    if (!after) requests[range].erases.push_back(key);
  }
  std::string conflict_key;
  const auto done = write(context, record, std::move(requests), conflict_key);
  if (conflict_key.empty()) return done.has_value();
  if (record.range_of(conflict_key) == stored.begin()->first) return false;
  throw sql::partly_committed();
}

}  // namespace faultline::sim::tables
