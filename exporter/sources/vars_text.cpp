#include "exporter/sources/vars_text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <limits>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"

namespace faultline::sources {

namespace {

/// Of a line that we need. The others may have any length.
constexpr std::size_t kVarsLineMax = 64U << 10U;
/// Metrics times stores times virtual clusters; and peers.
constexpr std::size_t kVarsSeriesMax = 4096;

struct Wanted {
  std::string_view name;
  std::optional<std::int64_t> NodeVars::*field;
  /// Clients of all virtual clusters count. The state of the node is the system's to report.
  bool of_all_tenants = false;
};

constexpr std::array<Wanted, 37> kWanted{{
    {"liveness_livenodes", &NodeVars::live_nodes},
    {"ranges", &NodeVars::ranges},
    {"ranges_unavailable", &NodeVars::ranges_unavailable},
    {"ranges_underreplicated", &NodeVars::ranges_underreplicated},
    {"replicas", &NodeVars::replicas},
    {"replicas_leaseholders", &NodeVars::leaseholders},
    {"leases_leader", &NodeVars::leader_leases},
    {"replicas_leaders", &NodeVars::leaders},
    {"leases_epoch", &NodeVars::epoch_leases},
    {"storage_disk_slow", &NodeVars::slow_disk_operations},
    {"clock_offset_meannanos", &NodeVars::clock_offset_nanos},
    {"sys_fd_open", &NodeVars::files_open},
    {"sys_fd_softlimit", &NodeVars::files_max},
    {"raftlog_behind", &NodeVars::entries_behind},
    {"queue_raftsnapshot_pending", &NodeVars::snapshots_queued},
    {"raft_flows_state_snapshot", &NodeVars::followers_in_snapshot},
    {"raft_flows_state_probe", &NodeVars::followers_probed},
    {"admission_raft_paused_replicas", &NodeVars::followers_paused},
    {"range_snapshots_recv_in_progress", &NodeVars::snapshots_arriving},
    {"range_snapshots_recv_queue", &NodeVars::snapshots_waiting},
    {"range_snapshots_rcvd_bytes", &NodeVars::snapshot_bytes},
    {"range_snapshots_recovery_rcvd_bytes", &NodeVars::recovery_bytes},
    {"raft_commandsapplied", &NodeVars::commands_applied},
    {"admission_io_overload", &NodeVars::stores_overloaded},
    {"kvflowcontrol_send_queue_bytes", &NodeVars::bytes_held_back},
    {"requests_slow_raft", &NodeVars::writes_stuck},
    {"requests_slow_lease", &NodeVars::leases_stuck},
    {"kv_replica_circuit_breaker_num_tripped_replicas", &NodeVars::breakers_tripped},
    {"kv_replica_circuit_breaker_num_tripped_events", &NodeVars::breaker_trips},
    {"distsender_rpc_err_replicaunavailableerrtype", &NodeVars::requests_refused, true},
    {"rpc_heartbeats_nominal", &NodeVars::connections_good},
    {"rpc_heartbeats_initializing", &NodeVars::connections_bad},
    {"rpc_connection_healthy", &NodeVars::connections_good},
    {"rpc_connection_unhealthy", &NodeVars::connections_bad},
    {"rpc_connection_unhealthy_nanos", &NodeVars::connections_bad_nanos},
    {"sql_query_started_count", &NodeVars::statements, true},
    {"sql_failure_count", &NodeVars::statements_failed, true},
}};
constexpr std::string_view kLatency = "sql_service_latency_bucket";

const Wanted* find_wanted(std::string_view name) {
  const auto* found = std::find_if(kWanted.begin(), kWanted.end(),
                                   [&](const Wanted& item) { return item.name == name; });
  return found == kWanted.end() ? nullptr : found;
}

const Wanted* find_wanted_in_sql(std::string_view name) {
  const auto is_same = [](char in_sql, char on_page) {
    return (in_sql == '.' || in_sql == '-' ? '_' : in_sql) == on_page;
  };
  const auto* found = std::find_if(kWanted.begin(), kWanted.end(), [&](const Wanted& item) {
    return item.name.size() == name.size() && std::ranges::equal(name, item.name, is_same);
  });
  return found == kWanted.end() ? nullptr : found;
}

/// The first letters rule out nearly all of a page's 15,000 lines. Plain pointers, because the
/// demo runs this without optimisation.
bool may_be_wanted(const char* line, std::size_t size) {
  const auto begins = [=](const char* with, std::size_t count) {
    return size >= count && std::memcmp(line, with, count) == 0;
  };
  switch (size == 0 ? '#' : *line) {
    case 'a': return begins("admission_raft_p", 16) || begins("admission_io_o", 14);
    case 'c': return begins("clock_offset_me", 15);
    case 'd': return begins("distsender_rpc_err_replicau", 27);
    case 'k': return begins("kv_replica_c", 12) || begins("kvflowcontrol_send_queue_b", 26);
    case 'l': return begins("liveness_l", 10) || begins("leases_le", 9) || begins("leases_ep", 9);
    case 'n': return begins("node_id", 7);
    case 'q': return begins("queue_raftsnapshot_pe", 21);
    case 'r':
      return begins("ranges", 6) || begins("replicas", 8) || begins("rpc_c", 5) ||
             begins("rpc_h", 5) || begins("raftlog_b", 9) || begins("raft_flows_s", 12) ||
             begins("range_snapshots_r", 17) || begins("raft_commandsa", 14) ||
             begins("requests_slow_", 14);
    case 's':
      return begins("sql_query_s", 11) || begins("sql_fai", 7) ||
             begins("sql_service_latency_b", 21) || begins("sys_fd_", 7) ||
             begins("storage_disk_sl", 15);
    default: return false;
  }
}

/// One line. Label values are as on the page, with their escapes.
struct Series {
  std::string_view value;
  std::string_view store;
  std::string_view tenant;
  std::string_view le;
  std::string_view remote_node_id;
  std::string_view advertise_addr;
  std::string_view sql_addr;
  std::string_view http_addr;
  /// It is a part of a total: of one application, database, peer or whatever else a release adds.
  bool is_child = false;
};

void set_label(Series& series, std::string_view name, std::string_view value) {
  if (name == "store") {
    series.store = value;
  } else if (name == "tenant") {
    series.tenant = value;
  } else if (name == "le") {
    series.le = value;
  } else if (name != "node_id") {
    series.is_child = true;
    if (name == "remote_node_id") series.remote_node_id = value;
    if (name == "advertise_addr") series.advertise_addr = value;
    if (name == "sql_addr") series.sql_addr = value;
    if (name == "http_addr") series.http_addr = value;
  }
}

std::optional<Series> parse_series(std::string_view rest) {
  Series series;
  const auto value =
      read_series(rest, [&](auto name, auto text) { set_label(series, name, text); });
  if (!value) return std::nullopt;
  series.value = *value;
  return series;
}

std::optional<std::int64_t> count_of(std::string_view text, const Wanted* wanted = nullptr) {
  const std::string owned{text};
  char* end = nullptr;
  double value = std::strtod(owned.c_str(), &end);
  if (end == owned.c_str() || *end != '\0' || !std::isfinite(value)) return std::nullopt;
  if (wanted != nullptr && wanted->field == &NodeVars::clock_offset_nanos) value = std::abs(value);
  if (value < 0 || value > 9e15) return std::nullopt;
  // A store's score is a fraction, and means overload from 1 on.
  if (wanted != nullptr && wanted->field == &NodeVars::stores_overloaded) return value >= 1 ? 1 : 0;
  return static_cast<std::int64_t>(std::llround(value));
}

/// No page of a node comes near the limit; sums over stores and tenants stay in range below it.
void add_count(std::optional<std::int64_t>& sum, std::int64_t count) {
  constexpr std::int64_t kSumMax = std::int64_t{1} << 60U;
  sum = std::min(sum.value_or(0) + count, kSumMax);
}

void add_wanted(NodeVars& vars, const Wanted& wanted, std::optional<StoreId> store,
                std::int64_t count) {
  add_count(vars.*wanted.field, count);
  // Which stores a node has decides about quorum, so only its counts of ranges are asked.
  if (!wanted.name.starts_with("ranges") && !wanted.name.starts_with("replicas")) return;
  const auto& stores = vars.stores;
  if (store && std::find(stores.begin(), stores.end(), *store) == stores.end()) {
    vars.stores.push_back(*store);
  }
}

bool is_system_tenant(std::string_view tenant) { return tenant.empty() || tenant == "system"; }

}  // namespace

std::vector<std::string_view> status_gauges(bool of_node) {
  std::vector<std::string_view> names;
  const auto add = [&](const CatchUpGauge& gauge) {
    if (gauge.is_of_node == of_node) names.push_back(gauge.name);
  };
  std::ranges::for_each(kCatchUpGauges, add);
  if (of_node) names.insert(names.end(), kConnectionGauges.begin(), kConnectionGauges.end());
  std::ranges::for_each(kTroubleGauges, add);
  return names;
}

bool is_read_from_page(std::string_view name) {
  return find_wanted(name) != nullptr || name == kLatency || name == "node_id";
}

// Clients choose the name of their application: it may contain anything.
std::optional<std::string_view> read_series(std::string_view rest, const OnLabel& on_label) {
  if (rest.starts_with('{')) {
    rest.remove_prefix(1);
    while (!rest.starts_with('}')) {
      const auto equals = rest.find("=\"");
      if (equals == std::string_view::npos) return std::nullopt;
      auto end = equals + 2;
      while (end < rest.size() && rest[end] != '"') end += rest[end] == '\\' ? 2U : 1U;
      if (end >= rest.size()) return std::nullopt;
      on_label(rest.substr(0, equals), rest.substr(equals + 2, end - equals - 2));
      rest.remove_prefix(std::min(rest.find_first_not_of(", ", end + 1), rest.size()));
    }
    rest.remove_prefix(1);
  }
  rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
  return rest.substr(0, rest.find_first_of(" \r"));
}

/// A total stands beside its children, or is left out (server.child_metrics.include_aggregate).
/// Both are kept until the page ends: the total counts if there is one, else the sum.
struct VarsReader::Sums {
  template <class Value>
  struct Both {
    std::optional<Value> total;
    std::optional<Value> children;
    std::optional<Value>& of(const Series& series) { return series.is_child ? children : total; }
    [[nodiscard]] const Value& whole() const { return total ? *total : *children; }
  };
  /// The metric, the tenant, the store.
  using Key = std::tuple<const Wanted*, std::string, std::optional<std::int64_t>>;

  void take_count(const Wanted& wanted, const Series& series) {
    const auto count = count_of(series.value, &wanted);
    if (!count) return;
    const Key key{&wanted, series.tenant, parse_integer(series.store)};
    add_count(counts[key].of(series), *count);
    const auto peer = parse_integer(series.remote_node_id).value_or(0);
    if (peer >= 1 && wanted.field == &NodeVars::connections_bad) {
      add_count(bad_by_peer[{std::string{series.tenant}, peer}], *count);
    }
  }

  /// A bucket counts what is below its limit; those of one series follow each other.
  void take_bucket(const Series& series) {
    double nanos = std::numeric_limits<double>::infinity();  // from_chars leaves it for "+Inf".
    std::from_chars(series.le.data(), series.le.data() + series.le.size(), nanos);
    if (std::isnan(nanos)) return;
    if (nanos <= last_limit) below = 0;
    last_limit = nanos;
    auto& to = latencies[std::string{series.tenant}].of(series);
    if (!to) to.emplace();
    const auto count = count_of(series.value).value_or(below);
    // A sum that would not fit is no node's.
    if (count <= below || count - below > std::numeric_limits<std::int64_t>::max() - timed) return;
    to->add(nanos / 1e6, count - below);
    timed += count - below;
    below = count;
  }

  [[nodiscard]] bool counts_for_node(const Wanted& wanted, const std::string& tenant) const {
    return wanted.of_all_tenants || is_system_tenant(tenant) ||
           std::none_of(counts.begin(), counts.end(), [&](const auto& item) {
             return std::get<0>(item.first) == &wanted && is_system_tenant(std::get<1>(item.first));
           });
  }

  std::map<Key, Both<std::int64_t>> counts;
  std::map<std::pair<std::string, std::int64_t>, std::optional<std::int64_t>> bad_by_peer;
  std::map<std::string, Both<Latencies>> latencies;  ///< By tenant.
  double last_limit = 0;
  std::int64_t below = 0;
  std::int64_t timed = 0;
};

VarsReader::VarsReader() : sums_(std::make_unique<Sums>()) {}

VarsReader::~VarsReader() = default;

void VarsReader::put(std::string_view text) {
  const char* at = text.data();
  const char* const end = at + text.size();
  bool continues = !begun_.empty();
  while (at != end) {
    const auto left = static_cast<std::size_t>(end - at);
    const auto* line_end = static_cast<const char*>(std::memchr(at, '\n', left));
    const auto size = line_end == nullptr ? left : static_cast<std::size_t>(line_end - at);
    if (continues || line_end == nullptr) {
      begun_.append(at, std::min(size, kVarsLineMax + 1 - begun_.size()));
      if (line_end == nullptr) return;
      take_line(std::exchange(begun_, {}));
      continues = false;
    } else if (may_be_wanted(at, size)) {
      take_line({at, size});
    }
    at = line_end + 1;
  }
}

void VarsReader::take_line(std::string_view line) {
  const auto name = line.substr(0, line.find_first_of("{ "));
  const auto* wanted = find_wanted(name);
  if (!too_much_.empty() || (wanted == nullptr && !is_read_from_page(name))) return;
  const auto held = sums_->counts.size() + sums_->bad_by_peer.size() + sums_->latencies.size();
  if (line.size() > kVarsLineMax) {
    too_much_ =
        "a line of " + std::string{name} + " over " + std::to_string(kVarsLineMax) + " bytes";
    return;
  }
  if (held > kVarsSeriesMax) {
    too_much_ = "over " + std::to_string(kVarsSeriesMax) + " series of stores, tenants and peers";
    return;
  }
  const auto series = parse_series(line.substr(name.size()));
  if (!series) return;
  if (wanted != nullptr) return sums_->take_count(*wanted, *series);
  if (name == kLatency) return sums_->take_bucket(*series);
  const auto id = count_of(series->value).value_or(0);
  if (id < 1 || (vars_.node_id && !is_system_tenant(series->tenant))) return;
  vars_.node_id = NodeId{id};
  vars_.advertise_address = series->advertise_addr;
  vars_.sql_address = series->sql_addr;
  vars_.http_address = series->http_addr;
}

Result<NodeVars> VarsReader::finish() {
  take_line(std::exchange(begun_, {}));
  if (!too_much_.empty()) return Error{ErrorCode::too_large, "the metrics have " + too_much_};
  if (!vars_.node_id) {
    const auto& counts = sums_->counts;
    const auto of_tenant = [](const auto& item) {
      return !is_system_tenant(std::get<1>(item.first));
    };
    if (!counts.empty() && std::all_of(counts.begin(), counts.end(), of_tenant)) {
      return Error{ErrorCode::upstream,
                   "the metrics have no node_id gauge: they are of a virtual cluster, which does "
                   "not show the node's stores"};
    }
    return Error{ErrorCode::upstream,
                 "the metrics have no node_id gauge: not a CockroachDB node, or "
                 "one that has not joined its cluster yet"};
  }
  for (const auto& [key, both] : sums_->counts) {
    const auto& [wanted, tenant, store] = key;
    if (!sums_->counts_for_node(*wanted, tenant)) continue;
    add_wanted(vars_, *wanted, store ? std::optional{StoreId{*store}} : std::nullopt, both.whole());
  }
  for (const auto& [key, count] : sums_->bad_by_peer) {
    const NodeId peer{key.second};
    if (peer != vars_.node_id && is_system_tenant(key.first)) vars_.bad_by_peer[peer] += *count;
  }
  for (const auto& [tenant, both] : sums_->latencies) vars_.latencies += both.whole();
  return std::move(vars_);
}

void add_gauge(NodeVars& vars, std::string_view name, std::optional<StoreId> store,
               std::string_view value) {
  const auto* wanted = find_wanted_in_sql(name);
  const auto count = count_of(value, wanted);
  if (wanted != nullptr && count) add_wanted(vars, *wanted, store, *count);
}

std::vector<std::string_view> missing_gauges(const NodeVars& vars,
                                             const std::optional<sql::ServerVersion>& release) {
  // The observer asks this for every node, several times a second.
  static const auto kFields = [] {
    std::array<decltype(Wanted::field), kCatchUpGauges.size()> fields{};
    std::ranges::transform(kCatchUpGauges, fields.begin(), [](const CatchUpGauge& gauge) {
      return find_wanted_in_sql(gauge.name)->field;
    });
    return fields;
  }();
  std::vector<std::string_view> missing;
  for (std::size_t i = 0; i < kFields.size(); ++i) {
    const auto& gauge = kCatchUpGauges.at(i);
    if (!(vars.*kFields.at(i)) && (!release || *release >= gauge.since))
      missing.push_back(gauge.name);
  }
  return missing;
}

Result<NodeVars> parse_vars(std::string_view page) {
  VarsReader reader;
  reader.put(page);
  return reader.finish();
}

}  // namespace faultline::sources
