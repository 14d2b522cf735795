#pragma once

#include <atomic>
#include <chrono>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace faultline::sim::sql {

// Between the two halves of a simulated node: simulator/sql parses and evaluates
// statements over a Catalog; simulator/tables implements the Catalog over the
// simulated cluster. Neither knows the other's insides. Tables and catalogs throw their errors
// as Failure.

/// SQL types by what they look like on the wire (facts: RowDescription OIDs).
enum class Type : std::uint8_t {
  int8,         ///< 20/8
  text,         ///< 25/-1 (STRING)
  name,         ///< 19/-1
  boolean,      ///< 16/1
  float8,       ///< 701/8
  decimal,      ///< 1700/-1
  timestamp,    ///< 1114/24
  timestamptz,  ///< 1184/24
  bytes,        ///< 17/-1
  jsonb,        ///< 3802/-1
  int8_array,   ///< 1016/-1
  text_array,   ///< 1009/-1
  int2vector,   ///< 22/-1
  unknown,      ///< 705/0, the NULL literal
};

struct Null {
  auto operator<=>(const Null&) const = default;
};
/// A cell. Decimals and JSON are kept as text, timestamps as microseconds since the Unix epoch.
struct Micros {
  std::int64_t value = 0;
  auto operator<=>(const Micros&) const = default;
};
using IntArray = std::vector<std::int64_t>;
using TextArray = std::vector<std::optional<std::string>>;
using Value =
    std::variant<Null, bool, std::int64_t, double, std::string, Micros, IntArray, TextArray>;
using Row = std::vector<Value>;

struct Column {
  std::string name;
  Type type = Type::text;
  bool nullable = false;
};

struct TableSchema {
  std::string schema;  ///< "crdb_internal", "public" (also for database system),
                       ///< "information_schema", "pg_catalog".
  std::string name;
  std::uint32_t oid =
      0;  ///< tableOID of RowDescription; 0 for a view such as crdb_internal.ranges.
  std::vector<Column> columns;
  std::vector<std::size_t> primary_key;  ///< Column positions; empty for virtual tables.
};

/// An error as the server sends it: S is always ERROR; D, H where given; F, L, R as recorded.
struct SqlError {
  std::string sqlstate;
  std::string message;
  std::string file = {};
  int line = 0;
  std::string routine = {};
  std::string detail = {};
  std::string hint = {};
  std::string constraint = {};  ///< n, of a violated constraint.
};

/// A statement that fails throws this, and nothing else. Session turns it into the SqlError that
/// callers see.
struct Failure {
  SqlError error;
};

[[nodiscard]] inline Failure failure(std::string sqlstate, std::string message,
                                     std::string file = {}, int line = 0,
                                     std::string routine = {}) {
  return {{std::move(sqlstate), std::move(message), std::move(file), line, std::move(routine)}};
}

/// What a read or write must respect while it waits for the cluster. A statement
/// that hangs without quorum fails with 57014 at its deadline ("query execution
/// canceled due to statement timeout"), or "query execution canceled" once
/// `cancelled` is set, and otherwise hangs for ever, as the real one does.
struct Context {
  std::optional<std::chrono::steady_clock::time_point> deadline;  ///< From statement_timeout.
  const std::atomic<bool>* cancelled = nullptr;  ///< CancelRequest, or the client went away.
  std::string user = "root";
  std::string database = "defaultdb";
  bool database_qualified = false;  ///< The statement names its database ("system.crdb_internal.x",
                                    ///< "\"\".crdb_internal.x").
  /// WHERE allows no other value of the table's first key column.
  std::optional<Value> first_key = {};
  /// WHERE allows no other range_id; empty: any.
  std::vector<std::string> range_ids = {};
  /// With `first_key`: WHERE allows no other primary key; empty: it does.
  Row whole_key = {};
  std::optional<Micros> as_of = {};  ///< The time of AS OF SYSTEM TIME.
};

/// What a transaction did to the row with one key. Empty: there is no such row.
struct RowChange {
  std::optional<Row> before = {};
  std::optional<Row> after = {};
};

/// The simulator has no transactions across ranges.
[[nodiscard]] inline Failure partly_committed() {
  return failure("40003",
                 "result is ambiguous: the simulated server committed a part of the transaction");
}

class Table {
 public:
  virtual ~Table() = default;
  [[nodiscard]] virtual const TableSchema& schema() const = 0;
  [[nodiscard]] virtual std::vector<Row> read(const Context& context) = 0;
  // Virtual tables refuse both with the real server's error.
  virtual std::int64_t upsert(const Context& /*context*/, const std::vector<Row>& /*rows*/,
                              bool /*must_be_new*/) {
    throw read_only();
  }
  virtual std::int64_t erase(const Context& /*context*/, const std::vector<Row>& /*rows*/) {
    throw read_only();
  }
  [[nodiscard]] virtual bool is_writable() const { return false; }
  /// Makes all changes, or, with false, none: a row is no longer as it was before.
  [[nodiscard]] virtual bool change(const Context& /*context*/,
                                    const std::vector<RowChange>& /*changes*/) {
    throw failure("0A000", "unimplemented: this table cannot be written");
  }

 private:
  [[nodiscard]] Failure read_only() const {
    return failure("42809", "\"" + schema().name + "\" is a virtual object and cannot be modified");
  }
};

/// CREATE USER, ALTER USER, GRANT and REVOKE, as parsed. Keywords are in upper case.
struct RoleChange {
  enum class Act : std::uint8_t { create, alter, grant, revoke };
  enum class On : std::uint8_t { role, system, table, database };
  Act act = Act::create;
  On on = On::role;                  ///< What a grant or revoke is about.
  bool if_not_exists = false;        ///< Of a new role.
  std::vector<std::string> roles;    ///< The roles to change.
  std::vector<std::string> options;  ///< VIEWACTIVITY, NOLOGIN, ...
  std::optional<std::string> password;
  std::vector<std::string> privileges;            ///< Or the roles granted, in lower case.
  std::vector<std::vector<std::string>> objects;  ///< Paths of tables, names of databases.
  std::string variable;                           ///< ALTER ROLE ... SET.
  std::string value;
};

/// What a login has to know of a user.
struct Account {
  std::string verifier;  ///< See scram.hpp; empty: no password was set.
  bool may_login = true;
  std::vector<std::pair<std::string, std::string>> variables;  ///< ALTER ROLE ... SET.
};

/// RANGE, DATABASE or TABLE, and its name.
struct ZoneName {
  std::string range = {};
  std::string database = {};            ///< Also of a table, once that is resolved.
  std::vector<std::string> table = {};  ///< As written.
};

/// ALTER ... CONFIGURE ZONE.
struct ZoneChange {
  ZoneName zone;
  /// None: DISCARD. A setting without a value is COPY FROM PARENT.
  std::vector<std::pair<std::string, std::optional<std::string>>> settings = {};
};

struct NodeIdentity {
  std::int64_t node_id = 0;
  std::string version;  ///< Of version() and crdb_version; names crdbsim.
  /// The default of allow_unsafe_internals; absent: the release has no such variable.
  std::optional<bool> unsafe_internals = {};
};

/// Everything a statement can name. Calls come from many session threads at once.
class Catalog {
 public:
  virtual ~Catalog() = default;
  [[nodiscard]] virtual NodeIdentity identity() const = 0;
  /// Null when there is no such table. Also finds the pseudo tables that SHOW
  /// needs: ("", "show_ranges", "<db>.<table>") and ("", "show_databases", "").
  [[nodiscard]] virtual Table* find_table(std::string_view database, std::string_view schema,
                                          std::string_view name) = 0;
  /// Names of the tables in a database's schema public.
  [[nodiscard]] virtual std::vector<std::string> list_tables(std::string_view database) const = 0;
  [[nodiscard]] virtual bool has_database(std::string_view database) const = 0;
  virtual void create_database(const Context& context, const std::string& name,
                               bool if_not_exists) = 0;
  virtual void create_table(const Context& context, const std::string& database, TableSchema schema,
                            bool if_not_exists) = 0;
  [[nodiscard]] virtual std::optional<std::string> cluster_setting(
      const std::string& name) const = 0;
  virtual void set_cluster_setting(const Context& context, const std::string& name,
                                   const std::string& value) = 0;
  /// Throws if `context.user` may not see that setting.
  virtual void check_setting(const Context& /*context*/, const std::string& /*name*/) {}
  /// Absent: there is no such user. May wait for the cluster; root never does.
  [[nodiscard]] virtual std::optional<Account> find_account(const Context& /*context*/,
                                                            const std::string& user) {
    return user == "root" ? std::optional<Account>(Account{}) : std::nullopt;
  }
  virtual void configure_zone(const Context& /*context*/, const ZoneChange& /*change*/) {
    throw failure("0A000", "the simulated server has no zones here");
  }
  /// Returns `target` and `raw_config_sql` of one zone, or of all that the user may see.
  [[nodiscard]] virtual std::vector<Row> show_zones(const Context& /*context*/,
                                                    const std::optional<ZoneName>& /*zone*/) {
    throw failure("0A000", "the simulated server has no zones here");
  }
  /// `keys` are values of the first columns of the primary key.
  virtual void split_table(const Context& /*context*/, const std::string& /*database*/,
                           const std::string& /*table*/, const std::vector<Row>& /*keys*/) {
    throw failure("0A000", "the simulated server has no ranges here");
  }
  virtual void scatter_table(const Context& /*context*/, const std::string& /*database*/,
                             const std::string& /*table*/, const std::vector<Row>& /*span*/) {
    throw failure("0A000", "the simulated server has no ranges here");
  }
  /// Returns the store with the lease of the range that holds a key, which is given in hexadecimal.
  [[nodiscard]] virtual std::int64_t lease_holder(const Context& /*context*/,
                                                  const std::string& /*key*/) {
    throw failure("0A000", "the simulated server has no ranges here");
  }
  virtual void change_roles(const Context& /*context*/, const RoleChange& /*change*/) {
    throw failure("0A000", "unimplemented: this catalog keeps no roles");
  }
};

}  // namespace faultline::sim::sql
