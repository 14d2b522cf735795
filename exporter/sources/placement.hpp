#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/poll/source.hpp"
#include "exporter/sources/gateway_session.hpp"
#include "exporter/sources/voter_groups.hpp"

namespace faultline::sources {

/// A table, or a view, sequence or type: system.namespace does not tell them apart.
struct NamedTable {
  std::string database;
  std::string name;  ///< "database.table", with the schema between unless that is public.
  bool operator==(const NamedTable&) const = default;
};
using TableNames = std::map<std::int64_t, NamedTable>;

/// In bytes, as the store's node last reported.
struct StoreSpace {
  std::int64_t capacity = 0;
  std::int64_t available = 0;
  std::int64_t used = 0;
};

/// Where the ranges are. Kept through an outage: then it is the only way to tell
/// which of them have lost their quorum.
struct PlacementPart {
  static constexpr std::size_t kTablesMax = 50;

  VoterGroups groups;
  std::map<StoreId, NodeId> stores = {};  ///< As far as known, as are `space` and `names`.
  std::map<StoreId, StoreSpace> space = {};
  std::shared_ptr<const TableNames> names = std::make_shared<const TableNames>();
  std::optional<milliseconds> time_until_store_dead = {};

  /// "database.table", or "table 106" where the name is not known.
  [[nodiscard]] std::string table_name(std::int64_t table) const;
  /// Whether it is the probe's, which is no table of the user.
  [[nodiscard]] bool is_of_probe(std::int64_t table) const;
  /// The tables with the most ranges, `kTablesMax` at most.
  [[nodiscard]] std::vector<std::int64_t> largest_tables() const;
};

[[nodiscard]] Result<PlacementPart> parse_placement(const sql::Rows& rows);
/// Sets `stores` and `space`.
[[nodiscard]] Status parse_stores(const sql::Rows& rows, PlacementPart& into);
[[nodiscard]] Result<TableNames> parse_table_names(const sql::Rows& rows);

/// Tier T4: range descriptors (a scan of meta2; no RPC per range). Fails for as long
/// as the ranges that it reads have no lease, and that is fine. That is one row a range: below
/// 10,000 they are read as often as the cadence says. More are read every ten minutes, counted as
/// they arrive, and may take `kLongRead` more than the deadline.
class PlacementSource final : public poll::Source<PlacementPart> {
 public:
  static const std::string kReplicasStatement;
  static const std::string kStatement;
  static const std::string kStoresStatement;
  static const std::string kSettingStatement;
  /// One small system range. The descriptors have had no names since 23.2, and SHOW RANGES WITH
  /// TABLES compares every range with every table.
  static const std::string kNamesStatement;
  /// Reads until the names are read again: a table may have been renamed.
  static constexpr int kNamesEvery = 10;
  static constexpr std::int64_t kManyRanges = 10'000;
  static constexpr milliseconds kPauseOfMany{600'000};
  static constexpr milliseconds kLongRead{180'000};

  /// Both outlive this. The server lets statements of `patient` take `kLongRead`.
  PlacementSource(GatewaySession& session, GatewaySession& patient)
      : session_(session), patient_(patient) {}
  explicit PlacementSource(GatewaySession& session) : PlacementSource(session, session) {}

  [[nodiscard]] Result<PlacementPart> read(Deadline deadline) override;
  [[nodiscard]] std::optional<std::string> gateway() const override { return session_.gateway(); }
  [[nodiscard]] std::string off() const override { return off_; }
  [[nodiscard]] milliseconds pause_least() const override { return pause_; }

 private:
  /// The number of ranges as far as gossip, which is in memory, lets guess: replicas by three, the
  /// least replication there is. 0: it does not say.
  [[nodiscard]] std::int64_t guess_ranges(Deadline deadline);
  [[nodiscard]] Result<PlacementPart> read_descriptors(const std::string& statement, bool are_many,
                                                       Deadline deadline);
  [[nodiscard]] Error stay_off();
  void name_tables(PlacementPart& part, GatewaySession& session, Deadline deadline);

  GatewaySession& session_;
  GatewaySession& patient_;
  /// Of the session, while its last read found few ranges: there is no need to guess then.
  std::optional<std::int64_t> few_in_generation_;
  bool were_many_ = false;  ///< Known to users who may not read gossip, too.
  std::shared_ptr<const TableNames> names_ = std::make_shared<const TableNames>();
  std::int64_t named_up_to_ = 0;  ///< No table up to this id is worth reading the names at once.
  int reads_with_names_ = 0;
  std::string off_;
  milliseconds pause_{0};
};

}  // namespace faultline::sources
