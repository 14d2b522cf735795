// crdb_internal.ranges_no_leases and ranges, SHOW RANGES FROM TABLE and SHOW CLUSTER RANGES.
#include <algorithm>
#include <chrono>
#include <string>

#include <nlohmann/json.hpp>

#include "simulator/cluster/layout.hpp"
#include "simulator/sql/datum.hpp"
#include "simulator/tables/virtual_table.hpp"

namespace faultline::sim::tables {
namespace {

using cluster::Descriptor;
using cluster::Engine;
using cluster::KvReply;
using cluster::KvRequest;
using cluster::Node;

constexpr const char* kDeprecatedSetting = "sql.show_ranges_deprecated_behavior.enabled";

// How long crdb_internal.ranges waits for a range that does not answer (25.1). The duration is
// an assumption, because it is not documented.
constexpr double kLeaseWaitSeconds = 10;

/// Of the node whose store it is.
std::string locality_of(Node& node, const Descriptor& range, std::int64_t store) {
  for (const auto& each : node.nodes()) {
    if (store != 0 && range.store_on(each.node) == store) return each.locality;
  }
  return "";
}

/// The locality of each replica's node, in the descriptor's order; "" if unknown.
sql::TextArray localities_of(Node& node, const Descriptor& range) {
  sql::TextArray out;
  for (const std::int64_t store : range.stores) out.emplace_back(locality_of(node, range, store));
  return out;
}

/// A range's lease as reported by its holder, or an error.
struct LeaseAnswer {
  std::int64_t holder = 0;  ///< A store id.
  std::int64_t bytes = 0;
  std::string error;  ///< Only of releases with errors per range (25.1 and later).
};

/// The lease of each range, in their order. A range without a valid lease gets one. Before 25.1,
/// one unavailable range makes the whole call fail or hang. Later, that range has an error.
std::vector<LeaseAnswer> ask_each_lease(Engine& engine, const cluster::Profile& profile,
                                        const Context& context,
                                        const std::vector<Descriptor>& descriptors) {
  std::vector<KvRequest> requests;
  for (const Descriptor& each : descriptors) {
    KvRequest request;
    request.range = each.range;
    request.op = cluster::KvOp::lease;
    requests.push_back(request);
  }
  std::vector<KvReply> replies;
  const double wait = profile.ranges_with_errors() ? kLeaseWaitSeconds : 0;
  need_answer(engine.ask_all(requests, patience_of(context), replies, wait));
  std::vector<LeaseAnswer> answers;
  for (const KvReply& reply : replies) {
    if (reply.status != cluster::KvStatus::unavailable) {
      answers.push_back({reply.store, reply.number, ""});
    } else if (profile.ranges_with_errors()) {
      answers.push_back({0, 0, reply.actual});
    } else {
      throw unavailable_error(engine, reply);
    }
  }
  return answers;
}

// The view asks every leaseholder. It hangs while a node is paused, even if that node has no
// leases any more, as recorded from 22.1. SHOW RANGES FROM TABLE, which filters the same view,
// answered meanwhile.
void wait_for_silent_peers(Engine& engine, const cluster::Profile& profile,
                           const Context& context) {
  if (profile.ranges_with_errors() || !context.range_ids.empty()) return;
  wait_until(engine, context, [](Node& node) { return !node.has_silent_peer(); });
}

void add_lease(Row& row, const LeaseAnswer& lease, bool with_errors) {
  if (lease.error.empty()) {
    row.emplace_back(lease.holder);
    row.emplace_back(lease.bytes);
    if (with_errors) row.emplace_back(sql::Null{});
  } else {
    row.emplace_back(sql::Null{});
    row.emplace_back(sql::Null{});
    if (with_errors) row.emplace_back(lease.error);
  }
}

// A real gateway fetches 128 descriptors a round trip, which takes long from another region.
void delay_scan(Engine& engine, const Context& context) {
  const auto began = std::chrono::steady_clock::now();
  wait_until(engine, context, [&](Node& node) {
    const std::chrono::duration<double> delay{
        std::stod(node.setting("crdbsim.range_scan.delay.seconds", "0"))};
    return std::chrono::steady_clock::now() - began >= delay;
  });
}

Rows read_ranges(const TableMaker& maker, const Context& context, bool with_leases, bool names) {
  Engine& engine = maker.engine;
  need_database(engine, context);
  auto descriptors = read_descriptors(engine, context);
  delay_scan(engine, context);
  std::erase_if(descriptors, [&ids = context.range_ids](const Descriptor& each) {
    return !ids.empty() && std::ranges::count(ids, std::to_string(each.range)) == 0;
  });
  std::vector<LeaseAnswer> leases;
  if (with_leases) {
    wait_for_silent_peers(engine, maker.profile, context);
    leases = ask_each_lease(engine, maker.profile, context, descriptors);
  }
  const bool with_errors = maker.profile.ranges_with_errors();
  return engine.with([&](Node& node) {
    std::vector<Row> rows;
    for (std::size_t i = 0; i < descriptors.size(); ++i) {
      const auto locality = [&](std::int64_t store) {
        return locality_of(node, descriptors[i], store);
      };
      Row row = range_row(descriptors[i], names, locality);
      if (with_leases) add_lease(row, leases[i], with_errors);
      rows.push_back(std::move(row));
    }
    return rows;
  });
}

/// ranges or ranges_no_leases, which have two schemas. A cluster setting of 23.1 selects one.
class RangesTable final : public sql::Table {
 public:
  RangesTable(const TableMaker& maker, const char* name)
      : maker_(maker),
        old_(system_schema(maker.profile, name, true)),
        new_(system_schema(maker.profile, name, false)) {}

  const TableSchema& schema() const override { return is_old() ? old_ : new_; }
  Rows read(const Context& context) override {
    const bool names = is_old();
    check_read(maker_.roles, maker_.profile, context, Guard::ranges, old_.name);
    return read_ranges(maker_, context, old_.name == "ranges", names);
  }

 private:
  [[nodiscard]] bool is_old() const { return has_old_ranges(maker_.engine, maker_.profile); }

  TableMaker maker_;
  TableSchema old_, new_;
};

// SHOW RANGES.

constexpr double kMegabyte = 1e6;

/// Up to 22.2, and 23.1 with the old behaviour: always includes leases.
Row old_row(Node& node, const Descriptor& range, const LeaseAnswer& lease) {
  return {sql::Null{},  sql::Null{},
          range.range,  static_cast<double>(lease.bytes) / kMegabyte,
          lease.holder, locality_of(node, range, lease.holder),
          range.stores, localities_of(node, range)};
}

void append_lease(Node& node, Row& row, const Descriptor& range, const LeaseAnswer& lease) {
  if (!lease.error.empty()) {
    row.insert(row.end(), {sql::Null{}, sql::Null{}, sql::Null{}});
    return;
  }
  row.insert(row.end(), {static_cast<double>(lease.bytes) / kMegabyte, lease.holder,
                         locality_of(node, range, lease.holder)});
}

std::string span_stats(const LeaseAnswer& lease) {
  return nlohmann::json({{"approximate_disk_bytes", lease.bytes},
                         {"key_count", 0},
                         {"live_bytes", lease.bytes},
                         {"range_count", 1}})
      .dump();
}

/// A range's first or last key as SHOW RANGES FROM TABLE shows it: "…/1/\"a\"" inside the table,
/// and by name at its ends and beyond them.
std::string own_key(const std::string& key, const std::string& pretty, std::int64_t table) {
  const std::string min = cluster::table_key(table), max = cluster::table_key(table + 1);
  if (key < min) return "<before:" + pretty + ">";
  if (key > max) return "<after:" + pretty + ">";
  if (key == min || key == max) return key == min ? "…/<TableMin>" : "…/<TableMax>";
  return "…" + pretty.substr(("/Table/" + std::to_string(table)).size());
}

Row new_row(Node& node, const ShowRanges& asked, const Descriptor& each, const LeaseAnswer* lease) {
  const bool whole = !asked.table_id;
  Row row = {
      whole ? each.start_pretty : own_key(each.start_key, each.start_pretty, *asked.table_id),
      whole ? each.end_pretty : own_key(each.end_key, each.end_pretty, *asked.table_id)};
  if (asked.keys)
    row.insert(row.end(), {sql::from_hex(each.start_key), sql::from_hex(each.end_key)});
  row.emplace_back(each.range);
  if (asked.tables) {
    if (whole) row.emplace_back(each.database);
    row.insert(row.end(), {each.schema, each.table, each.table_id, std::string("…/<TableMin>"),
                           std::string("…/<TableMax>")});
  }
  if (lease != nullptr) append_lease(node, row, each, *lease);
  row.insert(row.end(), {each.stores, localities_of(node, each), each.stores, sql::IntArray{},
                         sql::IntArray{}, sql::Null{}});
  if (lease != nullptr) {
    const bool failed = !lease->error.empty();
    row.push_back(failed ? Value(sql::Null{}) : Value(lease->bytes));
    row.push_back(failed ? Value(sql::Null{}) : Value(span_stats(*lease)));
  }
  return row;
}

Rows read_shown(const TableMaker& maker, const Context& context, const ShowRanges& asked,
                bool old) {
  auto descriptors = read_descriptors(maker.engine, context);
  std::erase_if(descriptors, [&](const Descriptor& each) {
    return asked.table_id && (each.end_key <= cluster::table_key(*asked.table_id) ||
                              each.start_key >= cluster::table_key(*asked.table_id + 1));
  });
  std::vector<LeaseAnswer> answers;
  if (old || asked.details) {
    answers = ask_each_lease(maker.engine, maker.profile, context, descriptors);
  }
  return maker.engine.with([&](Node& node) {
    std::vector<Row> rows;
    for (std::size_t i = 0; i < descriptors.size(); ++i) {
      const LeaseAnswer* lease = asked.details ? &answers[i] : nullptr;
      rows.push_back(old ? old_row(node, descriptors[i], answers[i])
                         : new_row(node, asked, descriptors[i], lease));
    }
    return rows;
  });
}

std::string new_columns(const ShowRanges& asked) {
  std::string columns = "start_key text, end_key text, ";
  if (asked.keys) columns += "raw_start_key bytes, raw_end_key bytes, ";
  columns += "range_id int8, ";
  if (asked.tables) {
    if (!asked.table_id) columns += "database_name text, ";
    columns +=
        "schema_name text, table_name text, table_id int8, table_start_key text, "
        "table_end_key text, ";
  }
  if (asked.details) {
    columns += "range_size_mb float8?, lease_holder int8?, lease_holder_locality text?, ";
  }
  columns +=
      "replicas int8[], replica_localities text[], voting_replicas int8[], "
      "non_voting_replicas int8[], learner_replicas int8[], "
      "split_enforced_until timestamp?";
  if (asked.details) columns += ", range_size int8?, span_stats jsonb?";
  return columns;
}

// For one table: SELECT until 22.2, ZONECONFIG from 23.1 on. For the whole cluster: as for
// crdb_internal.ranges_no_leases.
void check_show_ranges(const TableMaker& maker, const Context& context, const ShowRanges& asked) {
  if (!asked.table_id) {
    return check_read(maker.roles, maker.profile, context, Guard::ranges, "ranges_no_leases");
  }
  const auto dot = asked.table.find('.');
  const bool select = !maker.profile.since(cluster::Release::v23_1);
  check_table(maker.roles, context, select ? "SELECT" : "ZONECONFIG", asked.table.substr(0, dot),
              asked.table.substr(dot + 1));
}

}  // namespace

// replicas is sorted; voting_replicas keeps the order of the descriptor, as recorded.
Row range_row(const Descriptor& range, bool names,
              const std::function<std::string(cluster::StoreNumber)>& locality) {
  sql::IntArray sorted = range.stores;
  std::ranges::sort(sorted);
  sql::TextArray localities;
  for (const std::int64_t store : sorted) localities.emplace_back(locality(store));
  Row row;
  row.reserve(19);  // A fleet has a million rows.
  row.insert(row.end(), {range.range, sql::from_hex(range.start_key), range.start_pretty,
                         sql::from_hex(range.end_key), range.end_pretty});
  if (names) {
    row.insert(row.end(),
               {range.table_id, range.database, range.schema, range.table, std::string()});
  }
  row.insert(row.end(),
             {sorted, localities, range.stores, sql::IntArray{}, sql::IntArray{}, sql::Null{}});
  return row;
}

std::unique_ptr<sql::Table> make_show_ranges(const TableMaker& maker, const ShowRanges& asked) {
  const bool options = asked.details || asked.keys || asked.tables;
  const bool old = has_old_ranges(maker.engine, maker.profile);
  // The old statement has no options and does not support the whole cluster. 23.1 supports both
  // with the new behaviour.
  if (old && (options || !asked.table_id)) return nullptr;
  const std::string columns =
      old ? "start_key text?, end_key text?, range_id int8, range_size_mb float8, "
            "lease_holder int8, lease_holder_locality text, replicas int8[], "
            "replica_localities text[]"
          : new_columns(asked);
  return std::make_unique<VirtualTable>(make_schema("", "show_ranges", 0, columns),
                                        [maker, asked, old](const Context& context) -> Rows {
                                          check_show_ranges(maker, context, asked);
                                          return read_shown(maker, context, asked, old);
                                        });
}

bool has_old_ranges(Engine& engine, const cluster::Profile& profile) {
  if (!profile.ranges_names_by_setting()) return !profile.ranges_without_names();
  return engine.with([](Node& node) { return node.setting(kDeprecatedSetting, "true"); }) == "true";
}

std::vector<Descriptor> read_descriptors(Engine& engine, const Context& context) {
  std::vector<Descriptor> all;
  for (const auto& [key, value] : read_range(engine, context, cluster::kMetaRange, "meta2/")) {
    if (auto descriptor = cluster::decode_descriptor(value)) all.push_back(std::move(*descriptor));
  }
  std::ranges::sort(all, {}, &Descriptor::start_key);
  for (std::size_t i = 0; i + 1 < all.size(); ++i) {
    all[i].end_key = all[i + 1].start_key;
    all[i].end_pretty = all[i + 1].start_pretty;
  }
  if (!all.empty()) {
    all.back().end_key = cluster::kMaxKey;
    all.back().end_pretty = "/Max";
  }
  return all;
}

void add_range_tables(const TableMaker& maker) {
  maker.list.push_back(std::make_unique<RangesTable>(maker, "ranges_no_leases"));
  maker.list.push_back(std::make_unique<RangesTable>(maker, "ranges"));
}

}  // namespace faultline::sim::tables
