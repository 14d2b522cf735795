#include "simulator/cluster/report.hpp"

#include <map>
#include <optional>
#include <string_view>

#include "simulator/cluster/layout.hpp"

namespace faultline::sim::cluster {
namespace {

using State = RpcLink::State;

std::int64_t loops(const Node& node, State state) {
  std::int64_t count = 0;
  for (const auto& [peer, link] : node.rpc_links()) count += link->count(state);
  return count;
}

/// One RPC connection of a release that has the rpc.connection metrics.
struct RpcConnection {
  NodeNumber peer;
  const char* connection_class;
  const RpcLink* link;  ///< Null: to the node itself.
  bool is_named;        ///< Gossip dials an address without knowing the node's id.

  [[nodiscard]] bool healthy() const {
    const std::size_t loop = std::string_view(connection_class) == "system" ? 0 : 1;
    return link == nullptr || link->state(loop) == State::nominal;
  }
};

// As in the documentation of v25.4: three to the node itself, three to each peer, and one more to
// a peer for gossip. The class "raft" shares the heartbeats of "default". A connection for
// rangefeeds is made on demand (#92067), which here is to every third peer.
std::vector<RpcConnection> rpc_connections(const Node& node) {
  std::vector<RpcConnection> all = {{node.self(), "system", nullptr, false},
                                    {node.self(), "default", nullptr, true},
                                    {node.self(), "system", nullptr, true}};
  const auto links = node.rpc_links();
  for (const auto& [peer, link] : links) {
    for (const char* each : {"default", "raft", "system"}) all.push_back({peer, each, link, true});
    if (peer % 3 == node.self() % 3) all.push_back({peer, "rangefeed", link, true});
  }
  if (!links.empty()) all.push_back({links.begin()->first, "system", links.begin()->second, false});
  return all;
}

/// Its share of a metric that is a sum over the connections.
double share_of(const RpcConnection& each, const Node& node, std::string_view name) {
  const bool healthy = each.healthy();
  const Time since = each.link == nullptr ? node.started_at() : each.link->changed_at();
  const auto lasted = static_cast<double>(node.now() - since);
  if (name == "rpc.connection.healthy") return healthy ? 1 : 0;
  if (name == "rpc.connection.unhealthy") return healthy ? 0 : 1;
  if (name == "rpc.connection.healthy_nanos") return healthy ? lasted : 0;
  if (name == "rpc.connection.unhealthy_nanos") return healthy ? 0 : lasted;
  const bool has_latency = healthy && each.link != nullptr;
  return name == "rpc.connection.avg_round_trip_latency" && has_latency ? each.link->latency() : 0;
}

std::optional<double> connection_value(const Node& node, const std::string& name) {
  if (!name.starts_with("rpc.connection.")) return std::nullopt;
  double sum = 0;
  for (const auto& [peer, link] : node.rpc_links()) {
    if (name == "rpc.connection.heartbeats") sum += static_cast<double>(link->heartbeats());
    if (name == "rpc.connection.failures") sum += static_cast<double>(link->failures());
  }
  for (const RpcConnection& each : rpc_connections(node)) sum += share_of(each, node, name);
  return sum;
}

std::optional<double> heartbeat_value(const Node& node, const std::string& name) {
  // One connection to the node itself and two to each peer.
  if (name == "rpc.heartbeats.nominal") {
    return static_cast<double>(1 + loops(node, State::nominal));
  }
  if (name == "rpc.heartbeats.initializing") {
    return static_cast<double>(loops(node, State::initializing));
  }
  if (name == "rpc.heartbeats.failed") return static_cast<double>(loops(node, State::failed));
  if (name == "liveness.heartbeatsuccesses") {
    return static_cast<double>(node.heartbeat().successes());
  }
  if (name == "liveness.heartbeatfailures") return static_cast<double>(node.heartbeat().failures());
  if (name == "liveness.heartbeatsinflight") return node.heartbeat().in_flight() ? 1 : 0;
  return std::nullopt;
}

}  // namespace

std::vector<StoreNumber> stores_of(const Node& node, const MetricName& metric) {
  return metric.per_store ? node.store_ids() : std::vector<StoreNumber>{0};
}

double metric_value(const Node& node, const std::string& name, StoreNumber store) {
  if (const auto value = heartbeat_value(node, name)) return *value;
  if (const auto value = connection_value(node, name)) return *value;
  if (name == "liveness.livenodes") return static_cast<double>(node.livenodes());
  if (name == "leases.liveness") {
    const Replica* replica = node.replica(kLivenessRange);
    return replica != nullptr && replica->serves() && node.store_of(kLivenessRange) == store ? 1
                                                                                             : 0;
  }
  if (name == "range.snapshots.recv-in-progress") {
    return node.receives_snapshot() && store == node.store_ids().front() ? 1 : 0;
  }
  if (name == "sys.uptime") return static_cast<double>((node.now() - node.started_at()) / kSecond);
  if (name == "node-id") return static_cast<double>(node.self());
  return node.gauges().value(name, store);
}

std::vector<ConnectionValue> connection_values(const Node& node, const std::string& name) {
  std::vector<ConnectionValue> values;
  const bool known = name == "rpc.connection.healthy" || name == "rpc.connection.unhealthy" ||
                     name == "rpc.connection.avg_round_trip_latency";
  if (!known || node.setting("server.child_metrics.enabled", "false") != "true") return values;
  std::map<NodeNumber, std::string> addresses;
  for (const NodeDescriptor& each : node.nodes()) addresses[each.node] = each.address;
  for (const RpcConnection& each : rpc_connections(node)) {
    values.push_back({each.is_named ? each.peer : 0, addresses[each.peer], each.connection_class,
                      share_of(each, node, name)});
  }
  return values;
}

bool shown_live(const Node& node, NodeNumber who, Time now) {
  if (node.profile().is_live_by_liveness()) {
    const auto record = node.liveness(who);
    return record && record->expiration > now;
  }
  return who == node.self() || node.gossip().value(row_key("gossip-clients", who), now).has_value();
}

const Histogram* histogram_of(const Node& node, const std::string& name) {
  if (name == "sql.service.latency") return &node.service_latency();
  return name == "round-trip-latency" ? &node.round_trips() : nullptr;
}

double histogram_count(const Node& node, const std::string& name) {
  if (name == "liveness.heartbeatlatency") {
    return static_cast<double>(node.heartbeat().successes());
  }
  const Histogram* histogram = histogram_of(node, name);
  return histogram == nullptr ? 0 : static_cast<double>(histogram->count());
}

}  // namespace faultline::sim::cluster
