#include "simulator/tables/virtual_table.hpp"

#include "simulator/cluster/layout.hpp"
#include "simulator/sql/failure.hpp"

namespace faultline::sim::tables {

std::string expiration_text(cluster::Time expiration) {
  const std::string nanos = std::to_string(cluster::kSecond + expiration % cluster::kSecond);
  return std::to_string(expiration / cluster::kSecond) + "." + nanos.substr(1) + ",0";
}

void need_answer(cluster::WaitEnd end) {
  if (end == cluster::WaitEnd::cancelled) throw sql::query_canceled();
  if (end == cluster::WaitEnd::timed_out) throw sql::query_timed_out();
}

cluster::Patience patience_of(const Context& context) {
  return {context.deadline, context.cancelled};
}

void wait_until(cluster::Engine& engine, const Context& context,
                const std::function<bool(cluster::Node&)>& ready) {
  need_answer(engine.wait_until(patience_of(context), ready));
}

void TableMaker::add(Guard guard, TableSchema schema, VirtualTable::Reader reader) const {
  const std::string name = schema.name;
  list.push_back(std::make_unique<VirtualTable>(
      std::move(schema),
      [maker = *this, guard, name, reader = std::move(reader)](const Context& context) -> Rows {
        check_read(maker.roles, maker.profile, context, guard, name);
        return reader(context);
      }));
}

void TableMaker::add_from_memory(Guard guard, std::string_view name,
                                 std::vector<Row> (*rows)(cluster::Node&)) const {
  add(guard, system_schema(profile, name),
      [&engine = engine, rows](const Context& context) -> Rows {
        need_database(engine, context);
        return engine.with(rows);
      });
}

sql::Failure unavailable_error(cluster::Engine& engine, const cluster::KvReply& reply) {
  const bool breakers =
      engine.with([](cluster::Node& node) { return node.profile().circuit_breakers(); });
  if (!breakers) return failure("XXUUU", reply.actual);
  const bool ambiguous = reply.number != 0;
  return failure(ambiguous ? "40003" : "58C00", reply.actual);
}

cluster::KvReply ask_range(cluster::Engine& engine, const Context& context,
                           const cluster::KvRequest& request) {
  cluster::KvReply reply;
  need_answer(engine.ask(request, patience_of(context), reply));
  if (reply.status == cluster::KvStatus::unavailable) throw unavailable_error(engine, reply);
  return reply;
}

void need_database(cluster::Engine& engine, const Context& context) {
  if (context.database == "system" || context.database.empty() || context.database_qualified) {
    return;
  }
  const bool cached =
      engine.with([&](cluster::Node& node) { return node.database_cached(context.database); });
  if (cached) return;
  cluster::KvRequest request;
  request.range = cluster::kNamespaceRange;
  request.keys = {"database/" + context.database};
  ask_range(engine, context, request);
  engine.with([&](cluster::Node& node) { node.cache_database(context.database); });
}

std::vector<std::pair<std::string, std::string>> read_range(cluster::Engine& engine,
                                                            const Context& context,
                                                            cluster::RangeNumber range,
                                                            const std::string& prefix) {
  cluster::KvRequest request;
  request.range = range;
  request.prefix = prefix;
  return ask_range(engine, context, request).rows;
}

bool write_range(cluster::Engine& engine, const Context& context, cluster::RangeNumber range,
                 const std::vector<cluster::ConditionalPut>& puts) {
  const auto request = cluster::write_request(range, puts);
  return ask_range(engine, context, request).status != cluster::KvStatus::conflict;
}

void write_gossiped(cluster::Engine& engine, const Context& context, cluster::RangeNumber range,
                    const std::vector<cluster::ConditionalPut>& puts) {
  write_range(engine, context, range, puts);
  engine.with([&](cluster::Node& node) {
    for (const auto& put : puts) node.hear(put.key, put.value);
  });
}

std::int64_t next_number(cluster::Engine& engine, const Context& context,
                         const std::string& generator) {
  cluster::KvRequest request;
  request.range = cluster::kStatusRange;
  request.op = cluster::KvOp::increment;
  request.keys = {"generator/" + generator};
  request.amount = 1;
  return ask_range(engine, context, request).number;
}

}  // namespace faultline::sim::tables
