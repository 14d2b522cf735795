// The ranges of user tables, and how a table is split and scattered.
#include <map>

#include "simulator/cluster/layout.hpp"
#include "simulator/tables/access.hpp"
#include "simulator/tables/catalog.hpp"

namespace faultline::sim::tables {
namespace {

using cluster::Node;
using cluster::RangeNumber;

SqlError unsupported(const std::string& what) {
  return {"0A000", "the simulated server splits a table only " + what};
}

/// /Table/106/1/"a"/2, as the server shows it.
std::string pretty(std::int64_t table, const std::vector<Value>& from) {
  std::string text = "/Table/" + std::to_string(table);
  if (!from.empty()) text += "/1";
  for (const Value& value : from) {
    const auto* number = std::get_if<std::int64_t>(&value);
    const auto* word = std::get_if<std::string>(&value);
    text += "/" + (number != nullptr ? std::to_string(*number)
                                     : "\"" + (word != nullptr ? *word : "") + "\"");
  }
  return text;
}

/// In hex, and in the order of the keys. The bytes of the values are not those of a real server.
std::string start_key(std::int64_t table, const std::vector<Value>& from) {
  std::string key = cluster::table_key(table);
  if (from.empty()) return key;
  constexpr std::string_view kHex = "0123456789abcdef";
  key += "8912";
  for (const char byte : key_prefix(from)) {
    key.push_back(kHex[static_cast<unsigned char>(byte) >> 4U]);
    key.push_back(kHex[static_cast<unsigned char>(byte) & 15U]);
  }
  return key;
}

/// Gives new ranges of this node replicas on others, each on another pair. True: all have them.
bool spread(Node& node, const std::vector<RangeNumber>& ranges) {
  std::map<cluster::NodeNumber, cluster::StoreNumber> found;
  for (const cluster::StoreLoad& load : node.stores()) {
    const bool usable = load.live && !load.draining && !load.leaving;
    if (usable && load.node != node.self()) found.emplace(load.node, load.store);
  }
  const std::vector<std::pair<cluster::NodeNumber, cluster::StoreNumber>> others(found.begin(),
                                                                                 found.end());
  const std::size_t count = others.size();
  const auto wanted =
      static_cast<std::size_t>(cluster::needed_voters(3, static_cast<std::int64_t>(count + 1)));
  bool done = true;
  for (std::size_t i = 0; i < ranges.size(); ++i) {
    const auto replica = node.replicas().find(ranges[i]);
    if (replica == node.replicas().end()) continue;  // It has been moved since.
    cluster::Descriptor next = replica->second->descriptor();
    if (next.replicas.size() >= wanted) continue;
    done = false;
    const std::size_t step = 1 + i / count % (count - 1);
    for (std::size_t at = i; next.replicas.size() < wanted; at += step) {
      next.place(others[at % count].first, others[at % count].second);
    }
    replica->second->change_replicas(next);  // Fails while another change is under way.
  }
  return done;
}

}  // namespace

cluster::Descriptor ClusterCatalog::create_range(const TableRecord& record, RangeNumber range,
                                                 const std::vector<Value>& from) {
  cluster::Descriptor descriptor;
  descriptor.range = range;
  descriptor.start_key = start_key(record.id, from);
  descriptor.start_pretty = pretty(record.id, from);
  descriptor.table_id = record.id;
  descriptor.database = record.database;
  descriptor.schema = record.schema.schema;
  descriptor.table = record.schema.name;
  descriptor.generation = 1;
  return engine_.with([&](Node& node) { return node.create_range(descriptor); });
}

// The statement returns when all replicas exist, so that later writes survive the loss of a
// minority.
std::optional<SqlError> ClusterCatalog::add_range(const Context& context, TableRecord& record) {
  if (shares_ranges()) {
    const auto all = read_descriptors(engine_, context);
    if (const auto* error = std::get_if<SqlError>(&all)) return *error;
    record.range = std::get<std::vector<cluster::Descriptor>>(all).back().range;
    record.shares_range = true;
    return std::nullopt;
  }
  const auto descriptor = create_range(record, record.range, {});
  bool conflict = false;
  if (auto error = write(
          context, cluster::kMetaRange,
          {{cluster::row_key("meta2", record.range), cluster::encode_descriptor(descriptor), ""}},
          conflict)) {
    return error;
  }
  const auto end = engine_.wait_until(patience_of(context), [&](Node& node) {
    const auto known = node.local_descriptor(record.range);
    const auto live = cluster::nodes_of(node.stores(),
                                        [](const cluster::StoreLoad& store) { return store.live; });
    return !known || static_cast<std::int64_t>(known->replicas.size()) >=
                         cluster::needed_voters(known->factor, live);
  });
  if (end != cluster::WaitEnd::answered) return wait_error(end);
  return std::nullopt;
}

// Once and while it is empty, so no row has to move. On a real server the new ranges have the
// replicas of the old one until they are scattered; here they are scattered at once.
SqlResult<std::monostate> ClusterCatalog::split_table(const Context& context,
                                                      const std::string& database,
                                                      const std::string& name,
                                                      const std::vector<Row>& keys) {
  if (auto error = refuse_table(roles_, context, "INSERT", database, name)) return *error;
  UserTable* const table = user_table(database, name);
  if (table == nullptr) return unsupported("of a user");
  TableRecord record = table->record();
  std::map<std::string, Row> wanted;
  for (const Row& key : keys) wanted.emplace(key_prefix(key), key);
  for (const auto& split : record.splits) wanted.erase(split.from);
  if (wanted.empty()) return std::monostate{};
  if (record.shares_range || shares_ranges()) return unsupported("while ranges are not shared");
  if (!record.splits.empty()) return unsupported("once");
  const auto rows = table->read(context);
  if (const auto* error = std::get_if<SqlError>(&rows)) return *error;
  if (!std::get<std::vector<Row>>(rows).empty()) return unsupported("while it is empty");
  const auto last = next_number(context, "range", std::ssize(wanted));
  if (const auto* error = std::get_if<SqlError>(&last)) return *error;
  const RangeNumber first = std::get<std::int64_t>(last) - std::ssize(wanted) + 1;
  std::vector<RangeNumber> ranges;
  std::vector<cluster::ConditionalPut> places;
  for (const auto& [from, key] : wanted) {
    const RangeNumber range = first + std::ssize(ranges);
    ranges.push_back(range);
    record.splits.push_back({from, range});
    places.push_back({cluster::row_key("meta2", range),
                      cluster::encode_descriptor(create_range(record, range, key)), ""});
  }
  bool conflict = false;
  const std::string text = encode_table(record);
  const std::string place = cluster::row_key("table", record.id);
  const std::string count = std::to_string(record.splits.size());
  if (auto error = write(context, cluster::kMetaRange, places, conflict)) return *error;
  if (auto error = write(context, cluster::kSystemConfigRange, {{place, text, "*"}}, conflict)) {
    return *error;
  }
  engine_.with([&](Node& node) { node.hear(place, text); });
  if (auto error = write(context, record.range, {{kSplitsKey, count, "*"}}, conflict)) {
    return *error;
  }
  const auto end =
      engine_.wait_until(patience_of(context), [&](Node& node) { return spread(node, ranges); });
  if (end != cluster::WaitEnd::answered) return wait_error(end);
  return std::monostate{};
}

// It returns when every leaseholder has begun. A real server waits until they have finished.
SqlResult<std::monostate> ClusterCatalog::scatter_table(const Context& context,
                                                        const std::string& database,
                                                        const std::string& name,
                                                        const std::vector<Row>& span) {
  if (auto error = refuse_table(roles_, context, "INSERT", database, name)) return *error;
  const UserTable* const table = user_table(database, name);
  if (table == nullptr)
    return SqlError{"0A000", "the simulated server scatters only users' tables"};
  const TableRecord record = table->record();
  const auto from = key_prefix(span.empty() ? Row{} : span.front());
  std::vector<RangeNumber> ranges{record.range_of(from)};
  for (const auto& split : record.splits) {
    if (split.from > from && (span.empty() || split.from < key_prefix(span.back())))
      ranges.push_back(split.range);
  }
  for (const RangeNumber range : ranges) {
    cluster::KvRequest request;
    request.range = range;
    request.op = cluster::KvOp::scatter;
    const auto answer = ask_range(engine_, context, request);
    if (const auto* error = std::get_if<SqlError>(&answer)) return *error;
  }
  return std::monostate{};
}

}  // namespace faultline::sim::tables
