#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/poll/poller.hpp"
#include "exporter/sources/gateway_session.hpp"
#include "exporter/sources/kv_status.hpp"
#include "exporter/sources/table_names.hpp"
#include "exporter/sources/voter_groups.hpp"

namespace faultline::sources {

/// Where a table's rows are. It points into a PlacementPart; one of the two may be null.
struct UsersTable {
  std::int64_t id = 0;
  const TableGroups* own = nullptr;    ///< The ranges that begin in it.
  const KnownRange* shared = nullptr;  ///< The range that begins before it.

  /// Returns the groups of all these ranges.
  [[nodiscard]] std::vector<std::size_t> groups() const;
};

/// The user's tables that have rows in certain ranges.
struct TablesHit {
  std::vector<std::string> names;     ///< Sorted.
  std::optional<std::int64_t> total;  ///< Hit or not. Empty: unknown tables may be hit, too.
};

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
  NamesKnown names_known = NamesKnown::some;
  /// How long the good read before this one took. One slow read may only have waited for a lease.
  milliseconds previous_took = milliseconds::max();
  UpgradeSettings upgrade = {};
  std::map<StoreId, std::vector<std::string>> store_attributes = {};

  /// Without the system's, the probe's and those that were dropped.
  [[nodiscard]] std::vector<UsersTable> users_tables() const;
  /// The probe's ledger and the counter, as far as their names are known.
  [[nodiscard]] std::vector<UsersTable> probes_tables() const;
  [[nodiscard]] TablesHit tables_in(const std::function<bool(std::size_t group)>& is_hit) const;
  /// Returns whether some ranges are hit, and all of them hold only the probe's tables.
  [[nodiscard]] bool hits_only_own_tables(
      const std::function<bool(std::size_t group)>& is_hit) const;
  /// Empty: not known. Each virtual cluster counts as one, since it keeps its names to itself.
  [[nodiscard]] std::string database_of(std::int64_t table) const;
  /// "database.table", or "table 106" where the name is not known.
  [[nodiscard]] std::string table_name(std::int64_t table) const;
  /// Whether the probe writes to it. It is no table of the user.
  [[nodiscard]] bool is_of_probe(std::int64_t table) const;
  /// The probe's tables and those with the most ranges, `kTablesMax` at most.
  [[nodiscard]] std::vector<std::int64_t> largest_tables() const;
};

[[nodiscard]] Result<PlacementPart> parse_placement(const sql::Rows& rows, VoterGroups groups = {});

/// Tier T4: range descriptors (a scan of meta2; no RPC per range). Fails for as long
/// as the ranges that it reads have no lease, and that is fine. That is one row a range: below
/// 10,000 they are read as often as the cadence says. More are read every ten minutes, counted as
/// they arrive, and may take `kLongRead` more than the deadline. Fewer get more time as well,
/// unless their last read was quick.
class PlacementSource final : public poll::Source<PlacementPart> {
 public:
  static const std::string kReplicasStatement;
  static const std::string kStatement;
  static const std::string kStartsStatement;
  static constexpr std::int64_t kManyRanges = 10'000;
  static constexpr milliseconds kPauseOfMany{600'000};
  static constexpr milliseconds kLongRead{180'000};
  static constexpr milliseconds kSlowRead{35'000};  ///< The least extra time.

  /// All outlive this. The server lets statements of `session` take `kLongRead`.
  /// With `only_few` it stays off unless gossip shows fewer than `kManyRanges`.
  PlacementSource(GatewaySession& session, StatusTables& status, const Clock& clock,
                  bool only_few = false)
      : session_(session),
        status_(status),
        clock_(clock),
        only_few_(only_few),
        names_(session, clock) {}

  [[nodiscard]] Result<PlacementPart> read(Deadline deadline) override;
  [[nodiscard]] std::optional<std::string> gateway() const override { return session_.gateway(); }

 private:
  struct KeptStores {
    std::vector<StoreStatus> all;
    SteadyTime read_at;
    sql::Rows starts;       ///< Of the nodes.
    SteadyTime started_at;  ///< When those were seen to change.
  };

  /// The number of ranges as far as gossip, which is in memory, lets guess: replicas by three, the
  /// least replication there is.
  [[nodiscard]] Result<std::int64_t> guess_ranges(Deadline deadline);
  [[nodiscard]] Result<PlacementPart> read_descriptors(const std::string& statement, bool are_many,
                                                       Deadline deadline);
  [[nodiscard]] Error stay_off(std::int64_t above = VoterGroups::kRangesMax);
  void add_details(PlacementPart& part, Deadline deadline);
  [[nodiscard]] bool can_keep_stores(const VoterGroups& groups, Deadline deadline);
  /// Sets pause, extra time and gateway for the next read.
  void adapt_to(milliseconds took);

  GatewaySession& session_;
  StatusTables& status_;
  const Clock& clock_;
  const bool only_few_;
  TableNameReader names_;
  KeptStores stores_;
  milliseconds took_ = milliseconds::max();  ///< The last good read.
  milliseconds extra_time_ = kSlowRead;      ///< Beyond the deadline, for few descriptors.
  /// Of the session, while its last read found few ranges: there is no need to guess then.
  std::optional<std::int64_t> few_in_generation_;
  bool were_many_ = false;  ///< Known to users who may not read gossip, too.
};

}  // namespace faultline::sources
