// crdb_internal.ranges_no_leases and ranges.
#include <algorithm>
#include <chrono>
#include <string>

#include "simulator/cluster/layout.hpp"
#include "simulator/tables/range_rows.hpp"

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

// replicas is sorted; voting_replicas keeps the order of the descriptor, as recorded.
Row range_row(Node& node, const Descriptor& each, bool names) {
  sql::IntArray sorted = each.stores;
  std::ranges::sort(sorted);
  sql::TextArray localities;
  for (const std::int64_t store : sorted) localities.emplace_back(locality_of(node, each, store));
  Row row = {each.range, bytes_of(each.start_key), each.start_pretty, bytes_of(each.end_key),
             each.end_pretty};
  if (names) {
    row.insert(row.end(), {each.table_id, each.database, each.schema, each.table, std::string()});
  }
  row.insert(row.end(),
             {sorted, localities, each.stores, sql::IntArray{}, sql::IntArray{}, sql::Null{}});
  return row;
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
      Row row = range_row(node, descriptors[i], names);
      if (with_leases) add_lease(row, leases[i], with_errors);
      rows.push_back(std::move(row));
    }
    return rows;
  });
}

/// A table with two schemas. A cluster setting of 23.1 selects one.
class EitherTable final : public sql::Table {
 public:
  EitherTable(const TableMaker& maker, std::unique_ptr<sql::Table> old_one,
              std::unique_ptr<sql::Table> new_one)
      : maker_(maker), old_(std::move(old_one)), new_(std::move(new_one)) {}

  const TableSchema& schema() const override { return now().schema(); }
  Rows read(const Context& context) override { return now().read(context); }

 private:
  [[nodiscard]] sql::Table& now() const {
    return has_old_ranges(maker_.engine, maker_.profile) ? *old_ : *new_;
  }
  TableMaker maker_;
  std::unique_ptr<sql::Table> old_, new_;
};

void add_ranges(const TableMaker& maker, bool with_leases) {
  const auto make = [&](bool names) {
    TableList made;
    const TableMaker into{maker.engine, maker.roles, maker.profile, made};
    into.add(Guard::ranges,
             system_schema(maker.profile, with_leases ? "ranges" : "ranges_no_leases", names),
             [maker, with_leases, names](const Context& context) {
               return read_ranges(maker, context, with_leases, names);
             });
    return std::move(made.front());
  };
  maker.list.push_back(std::make_unique<EitherTable>(maker, make(true), make(false)));
}

}  // namespace

std::string bytes_of(const std::string& hex) {
  std::string out;
  for (std::size_t i = 0; i + 1 < hex.size(); i += 2) {
    out.push_back(static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16)));
  }
  return out;
}

sql::TextArray localities_of(Node& node, const Descriptor& range) {
  sql::TextArray out;
  for (const std::int64_t store : range.stores) out.emplace_back(locality_of(node, range, store));
  return out;
}

std::string locality_of(Node& node, const Descriptor& range, std::int64_t store) {
  for (const auto& each : node.nodes()) {
    if (store != 0 && range.store_on(each.node) == store) return each.locality;
  }
  return "";
}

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
    all.back().end_key = "ffff";
    all.back().end_pretty = "/Max";
  }
  return all;
}

void add_range_tables(const TableMaker& maker) {
  add_ranges(maker, false);
  add_ranges(maker, true);
}

}  // namespace faultline::sim::tables
