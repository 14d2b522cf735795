#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "simulator/cluster/engine.hpp"
#include "simulator/sql/catalog.hpp"
#include "simulator/tables/access.hpp"
#include "simulator/tables/schemas.hpp"

namespace faultline::sim::tables {

using sql::Context;
using sql::failure;
using sql::Row;
using sql::TableSchema;
using sql::Value;

using Rows = std::vector<Row>;

/// A read-only table whose rows are computed when it is read. Any thread.
class VirtualTable final : public sql::Table {
 public:
  using Reader = std::function<Rows(const Context&)>;
  VirtualTable(TableSchema schema, Reader reader)
      : schema_(std::move(schema)), reader_(std::move(reader)) {}

  const TableSchema& schema() const override { return schema_; }
  Rows read(const Context& context) override { return reader_(context); }

 private:
  TableSchema schema_;
  Reader reader_;
};

using TableList = std::vector<std::unique_ptr<sql::Table>>;

/// Creates the system tables and adds them to `list`. The references outlive the tables.
struct TableMaker {
  cluster::Engine& engine;
  Roles& roles;
  const cluster::Profile& profile;
  TableList& list;

  /// Checks the user's privileges before it calls `reader`.
  void add(Guard guard, TableSchema schema, VirtualTable::Reader reader) const;
  /// For rows from this node's memory. Only the session's database is read from KV.
  void add_from_memory(Guard guard, std::string_view name,
                       std::vector<Row> (*rows)(cluster::Node&)) const;
};

/// Throws 57014 if the wait ended without an answer.
void need_answer(cluster::WaitEnd end);
[[nodiscard]] cluster::Patience patience_of(const Context& context);
/// Waits until `ready` returns true, or throws 57014.
void wait_until(cluster::Engine& engine, const Context& context,
                const std::function<bool(cluster::Node&)>& ready);

/// Looks up the session's database. Without quorum this hangs, except for database system and
/// databases that this node has looked up before.
void need_database(cluster::Engine& engine, const Context& context);

/// Sends one request to its range and waits. Errors: the wait ended (57014), or a circuit
/// breaker answered (58C00; 40003 for a write that may have happened; XXUUU in 22.1).
cluster::KvReply ask_range(cluster::Engine& engine, const Context& context,
                           const cluster::KvRequest& request);
/// The error for a reply of status `unavailable`.
[[nodiscard]] sql::Failure unavailable_error(cluster::Engine& engine,
                                             const cluster::KvReply& reply);

/// Rows of a range whose keys begin with `prefix`.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> read_range(
    cluster::Engine& engine, const Context& context, cluster::RangeNumber range,
    const std::string& prefix);
/// Writes rows of a range. Returns false if the condition of one of them does not hold.
bool write_range(cluster::Engine& engine, const Context& context, cluster::RangeNumber range,
                 const std::vector<cluster::ConditionalPut>& puts);
/// Writes rows that are gossiped, and lets this node know them at once.
void write_gossiped(cluster::Engine& engine, const Context& context, cluster::RangeNumber range,
                    const std::vector<cluster::ConditionalPut>& puts);
/// Takes the next id of a kind, such as "range".
[[nodiscard]] std::int64_t next_number(cluster::Engine& engine, const Context& context,
                                       const std::string& generator);

[[nodiscard]] inline Value micros(cluster::Time time) { return sql::Micros{time / 1000}; }

// A fleet makes its rows with these, too.
/// A liveness record's expiration, as "1795426024.688468321,0".
[[nodiscard]] std::string expiration_text(cluster::Time expiration);
[[nodiscard]] Row gossip_node_row(const cluster::NodeDescriptor& node, bool is_live,
                                  std::int64_t ranges, std::int64_t leases);
/// A row of kv_node_status, from the status that a node has written.
[[nodiscard]] Row node_status_row(cluster::NodeNumber node, const nlohmann::json& status);
[[nodiscard]] Rows build_info_rows(const cluster::Profile& profile, cluster::NodeNumber node,
                                   const std::string& cluster_id);
[[nodiscard]] sql::NodeIdentity identity_of(const cluster::Profile& profile,
                                            cluster::NodeNumber node);
/// A row of ranges_no_leases. `names`: with table_id and the four names.
[[nodiscard]] Row range_row(const cluster::Descriptor& range, bool names,
                            const std::function<std::string(cluster::StoreNumber)>& locality);

void add_gossip_tables(const TableMaker& maker);
void add_local_tables(const TableMaker& maker);
void add_kv_tables(const TableMaker& maker);
void add_range_tables(const TableMaker& maker);

/// The arguments of SHOW RANGES.
struct ShowRanges {
  std::optional<std::int64_t> table_id;  ///< Absent: SHOW CLUSTER RANGES.
  std::string table;
  bool details = false, keys = false, tables = false;
};
/// Null if this release does not have the statement.
[[nodiscard]] std::unique_ptr<sql::Table> make_show_ranges(const TableMaker& maker,
                                                           const ShowRanges& asked);
/// Whether SHOW RANGES and ranges_no_leases still have their old columns.
[[nodiscard]] bool has_old_ranges(cluster::Engine& engine, const cluster::Profile& profile);
/// Every range's descriptor in key order with its true end, from meta2.
[[nodiscard]] std::vector<cluster::Descriptor> read_descriptors(cluster::Engine& engine,
                                                                const Context& context);

}  // namespace faultline::sim::tables
