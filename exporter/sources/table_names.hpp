#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "exporter/sources/gateway_session.hpp"

namespace faultline::sources {

inline constexpr auto kSystemDatabase = "system";

/// A table, or something else that stores rows: a materialised view or a sequence.
struct NamedTable {
  std::string database;
  std::string name;  ///< "database.table", with the schema between unless that is public.
  bool operator==(const NamedTable&) const = default;
};
using TableNames = std::map<std::int64_t, NamedTable>;

/// Says for which tables the names are known.
enum class NamesKnown : std::uint8_t {
  some,     ///< Only some names are known, perhaps none.
  visible,  ///< The tables that the user may see, as of their last read.
  /// The tables of every database but `system`. A table without a name has been dropped, or is a
  /// system table that an upgrade has added: these have ordinary ids.
  of_users,
  all,  ///< All tables. A table without a name has been dropped.
};

/// Parses the rows of system.namespace, which lists views and types like tables.
[[nodiscard]] Result<TableNames> parse_table_names(const sql::Rows& rows);

/// Reads which tables there are. The range descriptors do not tell: they have had no names since
/// v23.2, and a small table begins no range. SHOW RANGES WITH TABLES would compare every range with
/// every table.
///
/// system.namespace has all names in one small range, but needs VIEWSYSTEMTABLE. pg_catalog needs
/// only CONNECT, and tells views from tables, but takes a statement for each database. So with the
/// former, the latter is read only for databases with new names. One thread.
class TableNameReader {
 public:
  static const std::string kNamespaceStatement;
  static const std::string kDatabasesStatement;
  [[nodiscard]] static std::string relations_statement(const std::string& database);
  /// After a refusal, system.namespace is tried again after this many reads.
  static constexpr int kRetryEvery = 10;

  /// Both outlive this.
  TableNameReader(GatewaySession& session, const Clock& clock) : session_(session), clock_(clock) {}

  /// Reads the names through the gateway that answered last. Names that cannot be read are kept.
  void read(Deadline deadline);
  [[nodiscard]] const std::shared_ptr<const TableNames>& names() const { return names_; }
  [[nodiscard]] NamesKnown known() const { return known_; }

 private:
  /// Holds what pg_catalog says about one database.
  struct Catalog {
    TableNames tables;
    std::set<std::int64_t> without_rows;
    std::int64_t turn = 0;          ///< When it was last asked; 0: never.
    std::int64_t read_in_turn = 0;  ///< When it last answered; 0: never.
  };

  void take_namespace(const TableNames& listed, Deadline deadline);
  void read_visible(Deadline deadline);
  /// Reads as many catalogs as `time` allows, beginning with the one that has waited longest.
  void read_catalogs(std::vector<std::string> databases, milliseconds time, Deadline deadline);
  [[nodiscard]] static Result<Catalog> parse_catalog(const std::string& database,
                                                     const sql::Rows& rows);
  void publish(TableNames names, NamesKnown known);

  GatewaySession& session_;
  const Clock& clock_;
  std::shared_ptr<const TableNames> names_ = std::make_shared<const TableNames>();
  NamesKnown known_ = NamesKnown::some;
  std::map<std::string, Catalog> catalogs_;  ///< By database.
  std::set<std::int64_t> listed_;            ///< The ids in system.namespace at its last read.
  SteadyTime began_;                         ///< When the current read began.
  milliseconds took_{0};                     ///< The duration of the last read that gave names.
  std::int64_t turns_ = 0;
  int reads_until_retry_ = 0;
};

}  // namespace faultline::sources
