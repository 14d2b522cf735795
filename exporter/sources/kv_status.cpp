#include "exporter/sources/kv_status.hpp"

#include <algorithm>
#include <format>

#include "common/config/options.hpp"
#include "common/wire/activity_json.hpp"
#include "exporter/sources/zone_config.hpp"
#include "exporter/sql/cells.hpp"

namespace faultline::sources {

namespace {

constexpr std::string_view kStoreColumns =
    "SELECT node_id, store_id, capacity, available, used, range_count, lease_count, attrs";

std::string gauge_columns(bool of_node) {
  std::string columns;
  for (const auto name : status_gauges(of_node)) columns += std::format(", metrics->>'{}'", name);
  return columns;
}

/// Adds the `gauge_columns` of a store, or else of the node, which begin at `column`.
void add_gauge_columns(NodeVars& vars, std::optional<StoreId> store, CellReader& cells,
                       std::size_t column) {
  for (const auto name : status_gauges(!store))
    add_gauge(vars, name, store, cells.maybe_text(column++).value_or(""));
}

/// A statement that did not reach a node, or that the user may not send, has scanned nothing.
template <class Rows>
bool may_have_scanned(const Result<Rows>& answer) {
  if (answer) return true;
  const auto code = answer.error().code;
  return code != ErrorCode::unavailable && code != ErrorCode::unauthorized &&
         code != ErrorCode::forbidden;
}

}  // namespace

const std::string StatusTables::kNodesStatement =
    "SELECT node_id, updated_at, activity, now()::DECIMAL AS now_s" + gauge_columns(true) +
    " FROM crdb_internal.kv_node_status";
const std::string StatusTables::kStoresStatement =
    std::string{kStoreColumns} + " FROM crdb_internal.kv_store_status";
const std::string StatusTables::kGaugesStatement =
    std::string{kStoreColumns} + gauge_columns(false) + " FROM crdb_internal.kv_store_status";

ClusterSettings parse_settings(const Result<sql::Rows>& rows) {
  if (!rows) return {};
  std::map<sql::Cell, sql::Cell> text;
  for (const auto& row : *rows) {
    if (row.size() == 2) text.emplace(row.front(), row.back());
  }
  const auto duration = [&](const char* name) {
    const auto parsed = config::parse_duration(text[name].value_or(""));
    return parsed ? std::optional{*parsed} : std::nullopt;
  };
  UpgradeSettings upgrade{text["version"], text["cluster.preserve_downgrade_option"], {}};
  const auto enabled = text["cluster.auto_upgrade.enabled"];
  if (enabled == "true" || enabled == "false") upgrade.auto_upgrade_enabled = enabled == "true";
  return {duration("server.time_until_store_dead"), duration("server.time_after_store_suspect"),
          upgrade};
}

Result<std::vector<NodeStatus>> parse_node_status(const sql::Rows& rows) {
  return read_rows<std::vector<NodeStatus>>(rows, "kv_node_status", [](auto& cells, auto& found) {
    NodeStatus status;
    status.node = NodeId{cells.integer(0, "node_id")};
    const auto updated_at = cells.maybe_timestamp(1, "updated_at");
    const auto activity = cells.maybe_text(2);
    const auto now = cells.seconds(3, "now_s");
    if (!updated_at || now - *updated_at > KvStatusSource::kStaleAfter) return;
    status.updated_at = *updated_at;
    status.age = std::max(milliseconds{0}, now - *updated_at);
    add_gauge_columns(status.gauges, std::nullopt, cells, 4);
    if (auto latencies = wire::read_peer_latencies(activity.value_or("{}"))) {
      status.latency_ms = std::move(latencies).value();
    } else {
      cells.fail("activity", "not readable (" + latencies.error().message + ")", "JSON");
    }
    found.push_back(std::move(status));
  });
}

Result<std::vector<StoreStatus>> parse_store_status(const sql::Rows& rows,
                                                    std::span<NodeStatus> nodes) {
  return read_rows<std::vector<StoreStatus>>(
      rows, "kv_store_status", [&](auto& cells, auto& found) {
        const NodeId node{cells.integer(0, "node_id")};
        const StoreView store{
            StoreId{cells.integer(1, "store_id")}, cells.integer(5, "range_count"),
            cells.integer(6, "lease_count"),       cells.integer(2, "capacity"),
            cells.integer(3, "available"),         cells.integer(4, "used")};
        found.push_back({store, node, parse_attributes(cells.maybe_text(7).value_or(""))});
        const auto owner = std::ranges::find(nodes, node, &NodeStatus::node);
        if (owner != nodes.end()) add_gauge_columns(owner->gauges, store.id, cells, 8);
      });
}

milliseconds StatusTables::until_turn_after(const Answer& last) const {
  const auto allowed_in =
      std::max(milliseconds{0},
               std::chrono::ceil<milliseconds>(last.asked_at + read_every() - clock_.steady()));
  // A read shortly before the status is due would use up the turn of the one that is awaited.
  const auto due_in = roster_.status_due() - clock_.now();
  return due_in < allowed_in + read_every() ? std::max(allowed_in, due_in) : allowed_in;
}

std::shared_ptr<const StatusTables::Answer> StatusTables::read(GatewaySession& session,
                                                               Gateway gateway, Deadline deadline) {
  std::unique_lock lock(mutex_);
  if (!answered_.wait_until(lock, deadline, [&] { return !is_asking_; })) {
    const Error late{ErrorCode::timeout, "the status of the nodes was not read in time"};
    return std::make_shared<const Answer>(Answer{clock_.steady(), late, late});
  }
  const auto before = std::exchange(cluster_id_, roster_.cluster_id());
  if (!before.empty() && before != cluster_id_) last_.reset();
  if (last_ && until_turn_after(*last_) > milliseconds{0}) return last_;
  is_asking_ = true;
  lock.unlock();
  auto answer = std::make_shared<const Answer>(ask(session, gateway, deadline));
  lock.lock();
  is_asking_ = false;
  if (may_have_scanned(answer->nodes) || may_have_scanned(answer->stores)) last_ = answer;
  answered_.notify_all();
  return answer;
}

// The nodes come first, so that the stores' gauges are no older than the time that dates them.
StatusTables::Answer StatusTables::ask(GatewaySession& session, Gateway gateway,
                                       Deadline deadline) const {
  const auto ask_first = [&](const std::string& statement) {
    return gateway == Gateway::any ? session.query(statement, deadline)
                                   : session.query_here(statement, deadline);
  };
  const auto asked_at = clock_.steady();
  const auto members = roster_.members();
  if (!options_.reads_nodes || members.size() > kTooManyNodes) {
    const auto rows = ask_first(kStoresStatement);
    return {asked_at, Error{ErrorCode::unavailable, "the status of the nodes was not read"},
            rows ? parse_store_status(*rows) : rows.error()};
  }
  auto rows = ask_first(kNodesStatement);
  if (!rows) return {asked_at, rows.error(), rows.error()};
  auto nodes = parse_node_status(*rows);
  const auto gives_its_page = [&](const NodeStatus& node) {
    return std::ranges::any_of(members, [&](const Member& member) {
      return member.id == node.node && member.answering == Answering::ready;
    });
  };
  // Behind a load balancer there is no other way to the gauges of most nodes.
  const bool needs_gauges =
      nodes && (options_.always_gauges || !std::ranges::all_of(*nodes, gives_its_page));
  rows = session.query_here(needs_gauges ? kGaugesStatement : kStoresStatement, deadline);
  auto stores = rows ? parse_store_status(*rows, needs_gauges ? *nodes : std::span<NodeStatus>{})
                     : rows.error();
  return {asked_at, std::move(nodes), std::move(stores),
          parse_settings(session.query_here(ClusterSettings::kStatement, deadline))};
}

Result<KvStatusPart> KvStatusSource::read(Deadline deadline) {
  const auto began = clock_.steady();
  const auto nodes = roster_.size();
  off_.clear();
  pause_ = nodes > poll::kManyNodes ? kPauseOfMany : milliseconds{0};
  if (nodes > StatusTables::kTooManyNodes) {
    off_ = "off above " + std::to_string(StatusTables::kTooManyNodes) + " nodes (there are " +
           std::to_string(nodes) + "): the nodes' own gauges have the same data";
    return Error{ErrorCode::unavailable, off_};
  }
  const auto answer = tables_.read(session_, StatusTables::Gateway::any, deadline);
  const auto kept_for = std::chrono::ceil<milliseconds>(began - answer->asked_at);
  // A read that comes any sooner would only get this answer again.
  if (may_have_scanned(answer->nodes)) {
    const auto took = std::chrono::ceil<milliseconds>(clock_.steady() - began);
    pause_ = std::max(pause_, took + tables_.until_turn_after(*answer));
  }
  if (!answer->nodes) return answer->nodes.error();
  if (!answer->stores) return answer->stores.error();
  KvStatusPart part{answer->settings, *answer->nodes, *answer->stores, tables_.read_every()};
  for (auto& node : part.nodes) node.age += std::max(kept_for, milliseconds{0});
  std::erase_if(part.stores, [&](const StoreStatus& store) {
    return !std::ranges::contains(part.nodes, store.node, &NodeStatus::node);
  });
  return part;
}

}  // namespace faultline::sources
