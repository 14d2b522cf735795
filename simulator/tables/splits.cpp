#include "simulator/tables/splits.hpp"

#include <utility>

#include "simulator/cluster/layout.hpp"

namespace faultline::sim::tables {

std::vector<cluster::Span> spans_of(cluster::Engine& engine, const std::string& prefix) {
  return engine.with([&](cluster::Node& node) {
    return spans_between(node.gossip(), prefix, cluster::end_of_prefix(prefix), node.now());
  });
}

cluster::Span span_at(cluster::Engine& engine, const std::string& key) {
  return spans_of(engine, key).front();
}

std::optional<cluster::KvReply> ask_span(cluster::Engine& engine, const Context& context,
                                         const cluster::Span& span, cluster::KvRequest request) {
  request.range = span.range;
  request.known_end = span.end;
  auto reply = ask_range(engine, context, request);
  if (reply.status != cluster::KvStatus::was_split) return reply;
  wait_until(engine, context, [&](cluster::Node& node) {
    return spans_between(node.gossip(), span.start, span.end, node.now()).size() > 1;
  });
  return std::nullopt;
}

void split_range(cluster::Engine& engine, const Context& context, cluster::Descriptor right) {
  cluster::Span left = span_at(engine, right.start_key);
  if (left.start == right.start_key) return;
  right.range = next_number(engine, context, "range");
  const auto zone = engine.with(
      [&](cluster::Node& node) { return node.zones()(cluster::row_key("zone", left.range)); });
  if (zone && left.range >= cluster::kFirstUserRange &&
      right.start_key != cluster::table_key(right.table_id)) {
    write_gossiped(engine, context, cluster::kSystemConfigRange,
                   {{cluster::row_key("zone", right.range), cluster::encode_zone(*zone), "*"}});
  }
  if (!cluster::poses_as_real()) {
    engine.with([&](cluster::Node& node) { node.allocator().place_new(right); });
  }

  const std::string mark = std::string(cluster::kSplitPrefix) + std::to_string(right.range);
  const cluster::KvRequest split{.op = cluster::KvOp::split,
                                 .puts = {{mark, cluster::encode_descriptor(right), "*"}}};
  std::optional<cluster::KvReply> reply;
  while (!(reply = ask_span(engine, context, left, split))) {
    left = span_at(engine, right.start_key);
    if (left.start == right.start_key) return;
  }
  const auto made = cluster::decode_descriptor(reply->actual).value_or(right);
  engine.with([&](cluster::Node& node) { node.learn_range(made); });
  write_range(engine, context, cluster::kMetaRange,
              {{cluster::row_key("meta2", made.range), reply->actual, "*"}});
  ask_range(engine, context, {.range = made.range, .op = cluster::KvOp::lease});
  ask_range(engine, context, {.range = left.range, .op = cluster::KvOp::write, .erases = {mark}});
}

}  // namespace faultline::sim::tables
