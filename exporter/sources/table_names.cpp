#include "exporter/sources/table_names.hpp"

#include <algorithm>
#include <utility>

#include "exporter/sql/cells.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::sources {

const std::string TableNameReader::kNamespaceStatement =
    R"(SELECT id, "parentID", "parentSchemaID", name FROM system.namespace)";
const std::string TableNameReader::kDatabasesStatement =
    "SELECT datname, has_database_privilege(datname, 'CONNECT') FROM pg_catalog.pg_database";

// The oid of a table is its id. Those of indexes are hashes.
std::string TableNameReader::relations_statement(const std::string& database) {
  const auto catalog = sql::quoted_identifier(database) + ".pg_catalog.";
  return "SELECT c.oid, n.nspname, c.relname, c.relkind FROM " + catalog + "pg_class AS c JOIN " +
         catalog +
         "pg_namespace AS n ON n.oid = c.relnamespace WHERE c.relkind IN ('r', 'm', 'S', 'v')"
         " AND n.nspname NOT IN ('crdb_internal', 'information_schema', 'pg_catalog', "
         "'pg_extension')";
}

namespace {

// These limits are short, because a question may be waiting for the descriptors meanwhile.
constexpr milliseconds kTimeForMissingNames{5'000};
constexpr milliseconds kTimeForKnownNames{500};

NamedTable named_table(const std::string& database, const std::string& schema,
                       const std::string& table) {
  return {database, database + "." + (schema == "public" ? "" : schema + ".") + table};
}

/// Recognises a type by its array type, which has the next id and the name with a leading "_".
bool is_followed_by_array_type(const TableNames& listed, std::int64_t id) {
  const auto type = listed.find(id);
  const auto array = listed.find(id + 1);
  if (type == listed.end() || array == listed.end()) return false;
  auto name = type->second.name;
  return name.insert(name.rfind('.') + 1, "_") == array->second.name;
}

}  // namespace

Result<TableNames> parse_table_names(const sql::Rows& rows) {
  struct Entry {
    std::int64_t database = 0;
    std::int64_t schema = 0;
    std::string name;
  };
  std::map<std::int64_t, Entry> entries;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    CellReader cells{rows[i], "namespace row " + std::to_string(i + 1)};
    const auto id = cells.integer(0, "id");
    entries[id] = {cells.integer(1, "parentID"), cells.integer(2, "parentSchemaID"),
                   cells.text(3, "name")};
    if (cells.error()) return *cells.error();
  }
  TableNames names;
  for (const auto& [id, entry] : entries) {
    const auto database = entries.find(entry.database);
    if (entry.schema == 0 || database == entries.end()) continue;
    // Before 22.1, the schema public had no entry.
    const auto schema = entries.find(entry.schema);
    names[id] = named_table(database->second.name,
                            schema == entries.end() ? "public" : schema->second.name, entry.name);
  }
  return names;
}

// The ranges with the names may be unavailable while the descriptors are not. Names that are known
// are not worth a long wait then.
void TableNameReader::read(Deadline deadline) {
  constexpr milliseconds kWaitLeast{1'500};
  began_ = clock_.steady();
  if (known_ != NamesKnown::some) {
    deadline = std::min(deadline, std::chrono::steady_clock::now() + kWaitLeast + 2 * took_);
    known_ = NamesKnown::visible;
  }
  if (reads_until_retry_ > 0) --reads_until_retry_;
  if (reads_until_retry_ == 0) {
    const auto rows = session_.query_here(kNamespaceStatement, deadline);
    auto listed = rows ? parse_table_names(*rows) : rows.error();
    if (listed) return take_namespace(*listed, deadline);
    const auto code = listed.error().code;
    if (code == ErrorCode::forbidden || code == ErrorCode::too_large) {
      reads_until_retry_ = kRetryEvery;
    } else if (!listed_.empty()) {
      return;  // pg_catalog may show fewer tables than are known.
    }
  }
  read_visible(deadline);
}

// A name that pg_catalog lacks is kept, because the user may not be allowed to see that table.
void TableNameReader::take_namespace(const TableNames& listed, Deadline deadline) {
  std::set<std::string> databases;
  const auto before = std::exchange(listed_, {});
  for (const auto& [id, table] : listed) {
    listed_.insert(listed_.end(), id);
    databases.insert(table.database);
    if (!before.contains(id)) catalogs_[table.database].turn = 0;
  }
  std::erase_if(catalogs_, [&](const auto& one) { return !databases.contains(one.first); });
  std::erase_if(databases, [&](const auto& one) {
    return one == kSystemDatabase || catalogs_[one].turn != 0;
  });
  read_catalogs({databases.begin(), databases.end()}, kTimeForKnownNames, deadline);
  TableNames names;
  for (const auto& [id, table] : listed) {
    const auto& catalog = catalogs_[table.database];
    const bool is_type =
        !catalog.tables.contains(id) &&
        (is_followed_by_array_type(listed, id) || is_followed_by_array_type(listed, id - 1));
    if (!is_type && !catalog.without_rows.contains(id)) names.emplace_hint(names.end(), id, table);
  }
  publish(std::move(names), listed.empty() ? NamesKnown::visible : NamesKnown::all);
}

void TableNameReader::read_visible(Deadline deadline) {
  const auto rows = session_.query_here(kDatabasesStatement, deadline);
  if (!rows || rows->empty()) return;  // Every cluster has databases, so none is no answer.
  std::set<std::string> databases;
  bool may_see_all = true;
  for (const auto& row : *rows) {
    if (row.empty() || !row.front() || row.front() == kSystemDatabase) continue;
    databases.insert(*row.front());
    may_see_all = may_see_all && row.size() > 1 && row[1] == "t";
  }
  const auto turns_before = turns_;
  std::erase_if(catalogs_, [&](const auto& one) { return !databases.contains(one.first); });
  const auto are_all_read = [&] {
    return std::ranges::all_of(databases,
                               [&](const auto& one) { return catalogs_[one].read_in_turn > 0; });
  };
  read_catalogs({databases.begin(), databases.end()},
                are_all_read() ? kTimeForKnownNames : kTimeForMissingNames, deadline);
  TableNames names;
  for (const auto& [database, catalog] : catalogs_) {
    names.insert(catalog.tables.begin(), catalog.tables.end());
    // An earlier read lacks the tables that were created since.
    may_see_all = may_see_all && catalog.read_in_turn > turns_before;
  }
  const auto known = may_see_all ? NamesKnown::of_users : NamesKnown::visible;
  publish(std::move(names), are_all_read() ? known : NamesKnown::some);
}

void TableNameReader::read_catalogs(std::vector<std::string> databases, milliseconds time,
                                    Deadline deadline) {
  const auto end = clock_.steady() + time;
  std::ranges::stable_sort(databases, {}, [&](const auto& one) { return catalogs_[one].turn; });
  for (const auto& database : databases) {
    const auto rows = session_.query_here(relations_statement(database), deadline);
    if (!rows && rows.error().code == ErrorCode::unavailable) return;
    auto& catalog = catalogs_[database];
    if (auto read = rows ? parse_catalog(database, *rows) : rows.error()) {
      catalog = std::move(read).value();
      catalog.read_in_turn = turns_ + 1;
    }
    catalog.turn = ++turns_;
    if (clock_.steady() >= end) return;
  }
}

Result<TableNameReader::Catalog> TableNameReader::parse_catalog(const std::string& database,
                                                                const sql::Rows& rows) {
  return read_rows<Catalog>(rows, "pg_class", [&](CellReader& cells, Catalog& catalog) {
    const auto id = cells.integer(0, "oid");
    if (cells.text(3, "relkind") == "v") {
      catalog.without_rows.insert(id);
    } else {
      catalog.tables[id] =
          named_table(database, cells.text(1, "nspname"), cells.text(2, "relname"));
    }
  });
}

void TableNameReader::publish(TableNames names, NamesKnown known) {
  if (names != *names_) names_ = std::make_shared<const TableNames>(std::move(names));
  known_ = known;
  took_ = std::chrono::ceil<milliseconds>(clock_.steady() - began_);
}

}  // namespace faultline::sources
