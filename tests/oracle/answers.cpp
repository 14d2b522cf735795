#include "tests/oracle/answers.hpp"

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "exporter/sources/gossip.hpp"
#include "exporter/sources/kv_status.hpp"
#include "exporter/sources/kv_tier.hpp"
#include "exporter/sources/placement.hpp"
#include "exporter/sources/zones.hpp"
#include "simulator/cluster/layout.hpp"
#include "simulator/cluster/report.hpp"
#include "tests/oracle/past.hpp"
#include "tests/oracle/zone_rows.hpp"
#include "tests/unit/exporter/sql/sql_error.hpp"

namespace faultline::oracle {

namespace {

using sources::GossipSource;
using sources::PlacementSource;

std::string decimal_seconds(model::Time time) {
  return std::to_string(time / model::kSecond) + "." +
         std::to_string(model::kSecond + time % model::kSecond).substr(1);
}

std::string comma_list(const std::vector<model::StoreNumber>& stores) {
  std::string text;
  for (const auto store : stores) text += (text.empty() ? "" : ",") + std::to_string(store);
  return text;
}

sql::Rows gossip_rows(const model::Node& node, const World& world) {
  const auto now = world.now();
  sql::Rows rows;
  const auto nodes = node.nodes();
  for (const auto& [id, record] : node.livenesses()) {
    auto& row = rows.emplace_back(sql::Row{
        std::to_string(id), std::to_string(record.epoch), decimal_seconds(record.expiration) + ",0",
        record.draining ? "t" : "f", record.membership, decimal_seconds(now)});
    const auto known = std::ranges::find(nodes, id, &model::NodeDescriptor::node);
    if (known == nodes.end()) continue;
    const auto sum = node.gossiped_sum(id, now);
    row.insert(row.end(), {model::shown_live(node, id, now) ? "t" : "f", known->address,
                           known->sql_address, known->locality, known->build_tag,
                           timestamp_text(shown_start(world, known->started_at)),
                           std::to_string(sum.ranges), std::to_string(sum.leases)});
  }
  if (auto former = gossip_of_former_node(world, decimal_seconds(now)); former && !rows.empty())
    rows.push_back(*std::move(former));
  return rows;
}

sql::Rows descriptor_rows(World& world, const model::KvReply& meta) {
  std::map<model::RangeNumber, sql::Row> in_order;
  for (const auto& [key, value] : meta.rows) {
    const auto range = model::decode_descriptor(value).value();
    world.listed[range.range] = {range.stores.begin(), range.stores.end()};
    in_order[range.range] = {std::to_string(range.range), comma_list(range.stores),
                             range.start_pretty, comma_list(world.non_voters(range)), ""};
  }
  if (const auto store = world.learner())
    in_order.at(model::kFirstUserRange).back() = std::to_string(store);
  sql::Rows rows;
  for (auto& [id, row] : in_order) rows.push_back(std::move(row));
  for (std::size_t i = 0; i < rows.size(); ++i)
    rows[i].push_back(i + 1 < rows.size() ? rows[i + 1][2] : "/Max");
  return rows;
}

/// The last member of that name up to `end`. Parsing the JSON would take a good part of a history.
std::optional<std::string> number_before(const std::string& json, std::string_view name,
                                         std::size_t end) {
  const auto key = json.rfind("\"" + std::string{name} + "\":", end);
  if (key == std::string::npos) return std::nullopt;
  const auto at = json.find(':', key) + 1;
  return json.substr(at, json.find_first_of(",}", at) - at);
}

/// Describes the process that wrote this row of the status range.
Counting counting_in(const std::string& key, const std::string& json) {
  const auto number = [&](const char* name) {
    return std::stoll(number_before(json, name, json.size()).value_or("0"));
  };
  return {std::stoi(key.substr(key.find('/') + 1)), number("started_at"), number("updated_at")};
}

/// The simulator has no learners. This is what one adds to a gauge of a store at that time.
std::int64_t share_of_learner(const World& world, std::string_view gauge, model::StoreNumber store,
                              model::Time at) {
  if (world.learner() == 0) return 0;
  if (store == world.learner()) {
    if (gauge == "range.snapshots.rcvd-bytes") return at / 1000;
    return gauge == "range.snapshots.recv-in-progress" ? 1 : 0;
  }
  if (gauge != "raft.flows.state_snapshot") return 0;
  return std::ranges::count_if(world.hosts(), [&](const auto& each) {
    const auto& node = each.second.node;
    const auto* moving = node ? node->replica(model::kFirstUserRange) : nullptr;
    return moving != nullptr && moving->leads() && node->store_of(model::kFirstUserRange) == store;
  });
}

/// What each node said of its stores when it last wrote its status: their ids, roomy disks, their
/// counts, then these metrics.
sql::Rows store_rows(const World& world, const model::KvReply& status,
                     std::span<const std::string_view> metrics = {}) {
  constexpr std::string_view kStore = "\"store\":";
  sql::Rows rows;
  for (const auto& [key, json] : status.rows) {
    for (auto at = json.find(kStore); at != std::string::npos; at = json.find(kStore, at + 1)) {
      auto& row = rows.emplace_back(
          sql::Row{key.substr(key.find('/') + 1), number_before(json, "store", at)});
      const auto store = std::stoll(row.back().value_or("0"));
      row.insert(row.end(), {"100000000000", "90000000000", "1000000000"});
      for (const auto* count : {"replicas", "replicas.leaseholders"})
        row.emplace_back(std::to_string(std::stoll(number_before(json, count, at).value_or("0"))));
      row.emplace_back("[]");
      const auto counting = counting_in(key, json);
      for (const auto name : metrics) {
        auto& value = row.emplace_back(number_before(json, name, at));
        if (!value) continue;
        value = std::to_string(std::stoll(*value) + share_of_past(world, name, counting) +
                               share_of_learner(world, name, store, counting.at));
      }
    }
  }
  return rows;
}

std::optional<sql::Rows> status_rows(const std::string& statement, const model::KvReply& status,
                                     const World& world) {
  using sources::StatusTables;
  if (statement == StatusTables::kStoresStatement) return store_rows(world, status);
  static const auto of_node = sources::status_gauges(true);
  static const auto of_store = sources::status_gauges(false);
  if (statement == StatusTables::kGaugesStatement) return store_rows(world, status, of_store);
  if (statement != StatusTables::kNodesStatement) return std::nullopt;
  sql::Rows rows;
  for (const auto& [key, json] : status.rows) {
    const auto counting = counting_in(key, json);
    const auto at = counting.at;
    const auto fraction = decimal_seconds(at % model::kSecond).substr(1, 7);
    rows.push_back({key.substr(key.find('/') + 1), timestamp_text(at) + fraction, std::nullopt,
                    decimal_seconds(world.now())});
    for (const auto name : of_node) {
      auto& value = rows.back().emplace_back(number_before(json, name, json.find("\"stores\":")));
      if (!value) continue;
      value =
          std::to_string(std::llround(std::stod(*value)) + share_of_past(world, name, counting));
    }
  }
  return rows;
}

sql::Rows namespace_rows() {
  sql::Rows rows{{"104", "0", "0", "shop"},
                 {"110", "0", "0", "faultline_probe"},
                 {std::to_string(kProbeTable), "110", "111", "ledger"}};
  for (const auto& table : kUserTables)
    rows.push_back({std::to_string(table.id), "104", "105", table.name});
  return rows;
}

bool has_waited(const Error& error) {
  return error.code != ErrorCode::unavailable && error.cause != ErrorCause::login_refused;
}

class NodeSession final : public sql::Session {
 public:
  NodeSession(Way& way, std::string address, ReadTime& time, milliseconds patience)
      : way_(way), connection_{std::move(address)}, time_(time), patience_(patience) {}

  Result<sql::Rows> query(const std::string& statement, Deadline /*deadline*/) override {
    const auto node = way_.reach_sql(connection_);
    if (node) version_ = (*node)->profile().version_text();
    auto rows = node ? answer(**node, statement) : node.error();
    if (rows) rows = way_.blinding.rows(statement, std::move(rows).value());
    if (!rows && has_waited(rows.error())) time_.hung += patience_;
    return rows;
  }
  Status open(Deadline /*deadline*/) override {
    const auto node = way_.reach_sql(connection_);
    if (node) return kDone;
    if (has_waited(node.error())) time_.hung += patience_;
    return node.error();
  }
  [[nodiscard]] std::int64_t generation() const override { return connection_.generation; }
  [[nodiscard]] std::string server_version() const override { return version_; }

 private:
  Result<sql::Rows> answer(model::Node& node, const std::string& statement) {
    const auto& world = way_.world();
    if (statement == GossipSource::kStatement) {
      way_.gossip_host = connection_.host;
      return gossip_rows(node, world);
    }
    if (statement == GossipSource::kIdentityStatement) {
      const auto id = std::to_string(node.self());
      return sql::Rows{{id, "ClusterID", node.cluster_id()}, {id, "Build", version_}};
    }
    if (statement == PlacementSource::kReplicasStatement) return sql::Rows{};
    if (statement == sources::ClusterSettings::kStatement) {
      // A node that is back is suspect for 10 s instead of 30, so that runs are short.
      sql::Rows rows{{"server.time_until_store_dead",
                      std::to_string(world.history().dead_after.count()) + "s"},
                     {"server.time_after_store_suspect", "10s"}};
      for (const auto& [name, value] : world.settings) rows.push_back({name, value});
      return rows;
    }
    const Error late = test::sql_error("57014: query execution canceled");
    if (statement == PlacementSource::kStatement) {
      const auto meta = read(node, model::kMetaRange, "meta2/");
      if (!meta) return late;
      time_.clock.waited += world.history().scan_takes;
      return descriptor_rows(way_.world(), *meta);
    }
    if (statement == sources::ZonesSource::kAttributesStatement) return sql::Rows{};
    if (statement == sources::ZonesSource::kRolesStatement)
      return sql::Rows(world.history().hides_zones ? 0 : 1, sql::Row{"admin"});
    if (statement == sources::ZonesSource::kStatement) {
      if (!read(node, model::kSystemConfigRange, "none")) return late;
      return zone_rows(node, world);
    }
    if (statement.ends_with("_status")) {
      const auto status = read(node, model::kStatusRange, "status/");
      // A real node scans the liveness range for these tables as well.
      if (!status || !read(node, model::kLivenessRange, "none")) return late;
      if (auto rows = status_rows(statement, *status, world)) return *std::move(rows);
    }
    if (statement.find("pg_catalog.") != std::string::npos) return sql::Rows{};
    if (statement.find("FROM system.namespace") != std::string::npos) {
      if (!read(node, model::kSystemConfigRange, "none")) return late;
      return namespace_rows();
    }
    ADD_FAILURE() << "tests/oracle/answers.cpp has no answer to " << statement;
    return late;
  }

  /// Empty: the range does not answer at once.
  std::optional<model::KvReply> read(model::Node& node, model::RangeNumber range,
                                     const std::string& prefix) {
    model::KvRequest request;
    request.range = range;
    request.prefix = prefix;
    std::optional<model::KvReply> found;
    const auto call = node.call(
        request, [&found](const model::KvReply* reply) { found = *reply; }, 0);
    way_.world().send_from(node);
    node.router().cancel(call);
    return found;
  }

  Way& way_;
  Way::Connection connection_;
  ReadTime& time_;
  const milliseconds patience_;
  std::string version_;
};

sources::NodeVars gauges_of(const Way& way, const model::Node& node) {
  std::vector<std::pair<std::string, model::StoreNumber>> lines;
  const auto add = [&](const char* name, model::StoreNumber store) {
    lines.emplace_back(name, store);
  };
  for (const auto store : node.store_ids()) {
    for (const char* name : {"ranges", "ranges.unavailable", "ranges.underreplicated", "replicas",
                             "replicas.leaseholders", "replicas.leaders", "leases.epoch"}) {
      add(name, store);
    }
    for (const auto& each : model::raft_gauges(node.profile())) {
      if (each.per_store) add(each.name, store);
    }
    if (node.profile().leader_leases()) add("leases.leader", store);
  }
  for (const auto& each : model::raft_gauges(node.profile())) {
    if (!each.per_store) add(each.name, 0);
  }
  add("liveness.livenodes", 0);
  for (const char* name : model::connection_gauges(node.profile())) add(name, 0);
  sources::NodeVars vars;
  vars.node_id = NodeId{node.self()};
  const Counting counting{node.self(), node.started_at(), way.world().now()};
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (way.blinding.hides_metric(i, lines.size())) continue;
    const auto& [name, store] = lines[i];
    const auto value = static_cast<std::int64_t>(model::metric_value(node, name, store)) +
                       share_of_learner(way.world(), name, store, counting.at) +
                       share_of_past(way.world(), name, counting);
    add_gauge(vars, name, store == 0 ? std::nullopt : std::optional{StoreId{store}},
              std::to_string(value));
  }
  return vars;
}

/// Returns the response to /health?ready=1. `node` is null while the process loads its stores.
net::HttpResponse readiness_of(const model::Node* node) {
  net::HttpResponse response{node != nullptr && is_ready(*node) ? 200 : 503};
  if (node == nullptr || node->phase() == model::Phase::uninitialised)
    response.body = "node is waiting for cluster initialization";
  return response;
}

}  // namespace

sql::SessionFactory sessions_over(Way& way, ReadTime& time, milliseconds patience) {
  return [&way, &time, patience](const std::string& address) {
    return std::make_unique<NodeSession>(way, address, time, patience);
  };
}

Result<sources::ProcessPart> HealthChecks::read(Deadline deadline) {
  const auto budget = std::chrono::duration_cast<milliseconds>(deadline - clock_.steady());
  sources::ProcessPart part;
  for (const auto& member : roster_.members()) {
    int connect_error = 0;
    const auto ask = [&](const std::string& address) -> sources::HttpAnswer {
      if (address.empty()) return std::nullopt;
      Way::Connection connection{address};
      auto node = way_.reach(connection);
      if (way_.blinding.hides(BlindSource::health, World::host_at(address)))
        node = Error{ErrorCode::timeout, "no response"};
      if (node) return readiness_of(node.value());
      const auto host = way_.world().hosts().find(World::host_at(address));
      if (host != way_.world().hosts().end() && host->second.is_loading && !way_.drops(address))
        return readiness_of(nullptr);
      if (node.error().code == ErrorCode::timeout) {
        clock_.waited = budget;
      } else {
        connect_error = ECONNREFUSED;
      }
      if (way_.drops(address)) return Error{ErrorCode::unavailable, "cannot connect in time"};
      return node.error();
    };
    const auto ready = ask(member.http.value_or(""));
    const auto greeted = ask(member.sql);
    part.probes.push_back(sources::judge_process(member, ready, greeted, connect_error));
  }
  return part;
}

Result<sources::MetricsPart> GaugeReads::read(Deadline deadline) {
  const auto now = observer_clock_.now();
  const auto budget = std::chrono::duration_cast<milliseconds>(deadline - clock_.steady());
  sources::MetricsPart part;
  for (const auto& member : roster_.members()) {
    const auto address = member.http && !way_.drops(*member.http) ? *member.http : member.sql;
    auto& known = known_.try_emplace(address, Known{{address}, {}}).first->second;
    const bool over_sql = address == member.sql;
    if (!over_sql) known.connection.host = 0;
    auto node = over_sql ? way_.reach_sql(known.connection) : way_.reach(known.connection);
    if (node && (*node)->phase() < model::Phase::serving) node = Error{ErrorCode::upstream, "404"};
    if (node && way_.blinding.hides(BlindSource::pages, (*node)->self()))
      node = Error{ErrorCode::upstream, "500"};
    if (!node) {
      const bool is_awaited = member.answering != sources::Answering::silent;
      if (is_awaited && node.error().code == ErrorCode::timeout) clock_.waited = budget;
      if (!over_sql) part.pages.push_back({address, {}, node.error().message, now});
      continue;
    }
    const auto& http = (*node)->config().http_address;
    if (const NodeId id{(*node)->self()}; over_sql && known.identity.id != id) {
      known.identity = {address, id, http, true, now};
    }
    part.pages.push_back({way_.drops(http) ? "" : http, gauges_of(way_, **node), {}, now});
  }
  if (std::ranges::none_of(part.pages, [](const auto& page) { return page.vars.has_value(); })) {
    return Error{ErrorCode::unavailable, "no node serves its metrics"};
  }
  for (const auto& [address, known] : known_) {
    if (!known.identity.sql.empty()) part.identities.push_back(known.identity);
  }
  return part;
}

}  // namespace faultline::oracle
