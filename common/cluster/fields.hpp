#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

#include "common/cluster/snapshot.hpp"

namespace faultline {

// Every field of the snapshot once: its name in the stream, and where it is. JSON is written from
// these lists (common/wire/json_write.hpp), and two snapshots are compared by them. To add a
// field: its struct, its line here, schema/stream.schema.json.

/// Whether a change of a field is sent at once. Times of reading, latencies and sentences that name
/// an age change all the time: they go out with the next frame, a second later at most.
enum class Change : bool { sent_at_once, can_wait };
inline constexpr auto kCanWait = Change::can_wait;

template <class Visit>
void visit_fields(const NodeLiveness&, const Visit& field) {
  field("state", &NodeLiveness::state);
  field("reason", &NodeLiveness::reason, kCanWait);
  field("since_ms", &NodeLiveness::since);
  field("next_state", &NodeLiveness::next_state);
  field("next_at_ms", &NodeLiveness::next_at, kCanWait);
  field("epoch", &NodeLiveness::epoch);
  field("expires_at_ms", &NodeLiveness::expires_at, kCanWait);
  field("witness_node_id", &NodeLiveness::witness, kCanWait);
  field("read_at_ms", &NodeLiveness::read_at, kCanWait);
  field("disagreement", &NodeLiveness::disagreement);
  field("disagreement_since_ms", &NodeLiveness::disagreement_since, kCanWait);
}

template <class Visit>
void visit_fields(const NodeProcess&, const Visit& field) {
  field("state", &NodeProcess::state);
  field("reason", &NodeProcess::reason, kCanWait);
  field("ready", &NodeProcess::ready);
  field("since_ms", &NodeProcess::since);
  field("read_at_ms", &NodeProcess::read_at, kCanWait);
  field("untrusted", &NodeProcess::untrusted);
}

template <class Visit>
void visit_fields(const NodeContainer&, const Visit& field) {
  field("state", &NodeContainer::state);
  field("name", &NodeContainer::name);
  field("since_ms", &NodeContainer::since);
  field("read_at_ms", &NodeContainer::read_at, kCanWait);
}

template <class Visit>
void visit_fields(const NodeReplication&, const Visit& field) {
  field("valid", &NodeReplication::valid);
  field("reason", &NodeReplication::reason);
  field("live_nodes", &NodeReplication::live_nodes);
  field("ranges_counted", &NodeReplication::ranges_counted);
  field("ranges_unavailable", &NodeReplication::ranges_unavailable);
  field("ranges_underreplicated", &NodeReplication::ranges_underreplicated);
  field("read_at_ms", &NodeReplication::read_at, kCanWait);
}

template <class Visit>
void visit_fields(const NodeProbe&, const Visit& field) {
  field("valid", &NodeProbe::valid);
  field("reason", &NodeProbe::reason);
  const auto operation = [&](const char* ok, const char* took, ProbeOperation which) {
    field(ok, [which](const NodeProbe& probe) { return probe.of(which).ok; });
    const auto ms = [which](const NodeProbe& probe) {
      const auto& time = probe.of(which).took;
      return time ? std::optional{static_cast<double>(time->count()) / 1000.0} : std::nullopt;
    };
    field(took, ms, kCanWait);
  };
  operation("select_ok", "select_ms", ProbeOperation::select);
  operation("write_ok", "write_ms", ProbeOperation::write);
  operation("read_ok", "read_ms", ProbeOperation::read);
  field("failing_since_ms", &NodeProbe::failing_since);
  field("read_at_ms", &NodeProbe::read_at, kCanWait);
  field("reads_checked", &NodeProbe::reads_checked, kCanWait);
  field("stale_reads", &NodeProbe::stale_reads);
}

template <class Visit>
void visit_fields(const StoreView&, const Visit& field) {
  field("store_id", &StoreView::id);
  field("ranges", &StoreView::ranges);
  field("leases", &StoreView::leases);
  field("capacity_bytes", &StoreView::capacity_bytes);
  field("available_bytes", &StoreView::available_bytes);
  field("used_bytes", &StoreView::used_bytes);
}

template <class Visit>
void visit_fields(const PeerLink&, const Visit& field) {
  field("node_id", &PeerLink::peer);
  field("state", &PeerLink::state);
  field("latency_ms", &PeerLink::latency_ms, kCanWait);
}

template <class Visit>
void visit_fields(const NodeConnectivity&, const Visit& field) {
  field("peers_lost", &NodeConnectivity::peers_lost, kCanWait);
  field("peers", &NodeConnectivity::peers);
  field("source", &NodeConnectivity::source, kCanWait);
  field("read_at_ms", &NodeConnectivity::read_at, kCanWait);
}

/// Numbers that change every second: they go out with the next frame.
template <class Visit>
void visit_fields(const ClientLoad&, const Visit& field) {
  field("valid", &ClientLoad::valid);
  field("reason", &ClientLoad::reason, kCanWait);
  field("at_ms", &ClientLoad::at, kCanWait);
  field("period_ms", &ClientLoad::period, kCanWait);
  field("rate", &ClientLoad::rate, kCanWait);
  field("errors", &ClientLoad::errors, kCanWait);
  field("p50_ms", &ClientLoad::p50_ms, kCanWait);
  field("p99_ms", &ClientLoad::p99_ms, kCanWait);
}

template <class Visit>
void visit_fields(const NodeView&, const Visit& field) {
  field("node_id", &NodeView::id);
  field("address", &NodeView::address);
  field("sql_address", &NodeView::sql_address);
  field("sql_dial_address", &NodeView::sql_dial_address);
  field("http_address", &NodeView::http_address);
  field("locality", &NodeView::locality);
  field("version", &NodeView::version);
  field("started_at_ms", &NodeView::started_at);
  field("membership", &NodeView::membership);
  field("up", &NodeView::up);
  field("is_live", &NodeView::is_live);
  field("ranges", &NodeView::ranges);
  field("leader_ranges", &NodeView::leader_ranges);
  field("container_id", [](const NodeView& node) { return node.container.id; });
  field("container_state", [](const NodeView& node) { return node.container.state; });
  field("liveness", &NodeView::liveness);
  field("process", &NodeView::process);
  field("container", &NodeView::container);
  field("replication", &NodeView::replication);
  field("probe", &NodeView::probe);
  field("connectivity", &NodeView::connectivity);
  field("stores", &NodeView::stores, kCanWait);
  field("stores_missing", &NodeView::stores_missing);
  field("serving", &NodeView::serving);
  field("clients", &NodeView::clients);
  field("traffic", &NodeView::traffic);
  field("status", &NodeView::status, kCanWait);
}

template <class Visit>
void visit_fields(const Cut&, const Visit& field) {
  field("nodes", [](const Cut& cut) { return std::vector{cut.a, cut.b}; });
  field("since_ms", &Cut::since);
}

template <class Visit>
void visit_fields(const LinkRecord&, const Visit& field) {
  field("nodes", [](const LinkRecord& link) { return std::vector{link.a, link.b}; });
  field("state", &LinkRecord::state);
  field("since_ms", &LinkRecord::since);
  field("fails", &LinkRecord::fails);
  field("has_lasted", &LinkRecord::has_lasted);
}

template <class Visit>
void visit_fields(const Connectivity&, const Visit& field) {
  field("valid", &Connectivity::valid);
  field("reason", &Connectivity::reason, kCanWait);
  field("cuts", &Connectivity::cuts, kCanWait);
  field("sentence", &Connectivity::sentence);
  field("links", &Connectivity::links, kCanWait);
}

template <class Visit>
void visit_fields(const Opinion&, const Visit& field) {
  field("valid", &Opinion::valid);
  field("ranges_unavailable", &Opinion::ranges_unavailable);
  field("reason", &Opinion::reason);
  field("read_at_ms", &Opinion::read_at, kCanWait);
}

template <class Visit>
void visit_fields(const Verdict&, const Visit& field) {
  field("state", &Verdict::state);
  field("sentence", &Verdict::sentence);
  field("since_ms", &Verdict::since);
  field("can_lose_nodes", &Verdict::can_lose_nodes);
  field("native", &Verdict::native);
  field("computed", &Verdict::computed);
  field("probe", &Verdict::probe);
  field("ranges_may_stall", &Verdict::ranges_may_stall);
  field("stuck_nodes", &Verdict::stuck_nodes);
  field("cannot_serve", &Verdict::cannot_serve);
  field("at_least", &Verdict::at_least);
  field("only_own_tables", &Verdict::only_own_tables);
  field("lacks", &Verdict::lacks);
  field("has_cuts", &Verdict::has_cuts);
  field("checking", &Verdict::checking);
}

template <class Visit>
void visit_fields(const CatchUp&, const Visit& field) {
  field("state", &CatchUp::state);
  field("nodes", &CatchUp::nodes);
  field("sentence", &CatchUp::sentence, kCanWait);
  field("snapshots", &CatchUp::snapshots, kCanWait);
  field("entries_behind", &CatchUp::entries_behind, kCanWait);
}

template <class Visit>
void visit_fields(const Healing&, const Visit& field) {
  field("state", &Healing::state);
  field("sentence", &Healing::sentence, kCanWait);
  field("ranges", &Healing::ranges);
  field("done_at_ms", &Healing::done_at, kCanWait);
  field("catch_up", &Healing::catch_up);
  field("replacement", &Healing::replacement);
}

template <class Visit>
void visit_fields(const MissingStore&, const Visit& field) {
  field("store_id", &MissingStore::id);
  field("node_id", &MissingStore::node);
}

template <class Visit>
void visit_fields(const ClusterInfo&, const Visit& field) {
  field("cluster_id", &ClusterInfo::cluster_id);
  field("version", &ClusterInfo::version);
  field("simulated", &ClusterInfo::simulated);
  field("nodes_expected", &ClusterInfo::nodes_expected);
  field("nodes_up", &ClusterInfo::nodes_up);
  field("missing_stores", &ClusterInfo::missing_stores);
  field("contents", &ClusterInfo::contents);
  field("upgrade", &ClusterInfo::upgrade);
  field("nodes_known", &ClusterInfo::nodes_known);
  field("time_until_store_dead_ms", &ClusterInfo::time_until_store_dead);
  field("losses", &ClusterInfo::losses, kCanWait);
}

template <class Visit>
void visit_fields(const SourceHealth&, const Visit& field) {
  field("name", &SourceHealth::name);
  field("ok", &SourceHealth::ok);
  field("error", &SourceHealth::error);
  field("gateway", &SourceHealth::gateway);
  field("read_at_ms", &SourceHealth::read_at, kCanWait);
  field("took_ms", &SourceHealth::took_ms, kCanWait);
  field("stale", &SourceHealth::stale);
  field("off", &SourceHealth::off);
  field("grant", &SourceHealth::grant);
}

template <class Visit>
void visit_ledger(const Visit& field) {
  field("acknowledged", &LedgerCounts::acknowledged, kCanWait);
  field("read_back", &LedgerCounts::read_back, kCanWait);
  field("refused", &LedgerCounts::refused, kCanWait);
  field("ambiguous", &LedgerCounts::ambiguous, kCanWait);
  field("landed", &LedgerCounts::landed, kCanWait);
  field("absent", &LedgerCounts::absent, kCanWait);
  field("unresolved", &LedgerCounts::unresolved, kCanWait);
  field("lost", &LedgerCounts::lost, Change::sent_at_once);
  field("phantom", &LedgerCounts::phantom, Change::sent_at_once);
  field("reads_checked", &LedgerCounts::reads_checked, kCanWait);
  field("stale_reads", &LedgerCounts::stale_reads, Change::sent_at_once);
  field("checked_from_ms", &LedgerCounts::checked_from, kCanWait);
  field("checked_until_ms", &LedgerCounts::checked_until, kCanWait);
  field("stale_at_ms", &LedgerCounts::stale_at, kCanWait);
  field("rate", &LedgerCounts::rate, kCanWait);
}

template <class Visit>
void visit_fields(const std::optional<LedgerCounts>&, const Visit& field) {
  using Ledger = std::optional<LedgerCounts>;
  field("on", [](const Ledger& ledger) { return ledger.has_value(); });
  visit_ledger([&](const char* name, auto member, Change change) {
    const auto get = [member](const Ledger& ledger) {
      return ledger ? std::optional{(*ledger).*member} : std::nullopt;
    };
    field(name, get, change);
  });
}

template <class Visit>
void visit_fields(const ClusterSnapshot&, const Visit& field) {
  field("v", [](const ClusterSnapshot&) { return 1; });
  field("boot", &ClusterSnapshot::boot, kCanWait);
  field("seq", &ClusterSnapshot::seq, kCanWait);
  field("timestamp", &ClusterSnapshot::at, kCanWait);
  field("cluster", &ClusterSnapshot::cluster);
  field("verdict", &ClusterSnapshot::verdict);
  field("ranges_total", &ClusterSnapshot::ranges_total);
  field("ranges_unavailable", &ClusterSnapshot::ranges_unavailable);
  field("ranges_underreplicated", &ClusterSnapshot::ranges_underreplicated);
  field("ranges_without_lease", &ClusterSnapshot::ranges_without_lease);
  field("nodes", &ClusterSnapshot::nodes);
  field("connectivity", &ClusterSnapshot::connectivity);
  field("sources", &ClusterSnapshot::sources);
  field("faults", &ClusterSnapshot::faults);
  field("targets", &ClusterSnapshot::targets);
  field("ledger", &ClusterSnapshot::ledger);
  field("clients", &ClusterSnapshot::clients);
  field("clients_balanced", &ClusterSnapshot::clients_balanced);
  field("traffic", &ClusterSnapshot::traffic);
  field("healing", &ClusterSnapshot::healing);
  field("experiments", &ClusterSnapshot::experiments);
  field("outage", &ClusterSnapshot::outage);
  field("outlook", &ClusterSnapshot::outlook, kCanWait);
  field("reservations", &ClusterSnapshot::reservations);
  field("delayed_stops", &ClusterSnapshot::delayed_stops);
  field("alerts", &ClusterSnapshot::alerts);
  field("table_checks", &ClusterSnapshot::table_checks);
  // It follows from the snapshots that are sent.
  field("judgement", &ClusterSnapshot::judgement, kCanWait);
}

struct IgnoreField {
  template <class... Any>
  void operator()(const Any&...) const {}
};
template <class T>
concept HasFields = requires(const T& item) {
  visit_fields(item, IgnoreField{});
};
template <class T>
concept IsList = requires(const T& item) {
  item.begin();
}
&&!std::is_convertible_v<T, std::string>;

/// Whether a reader would see a difference worth sending at once.
template <class T>
[[nodiscard]] bool differs(const T& before, const T& after) {
  if constexpr (HasFields<T>) {
    bool found = false;
    visit_fields(after, [&](const char*, auto get, Change change = Change::sent_at_once) {
      found = found || (change == Change::sent_at_once &&
                        differs(std::invoke(get, before), std::invoke(get, after)));
    });
    return found;
  } else if constexpr (IsList<T>) {
    return !std::equal(before.begin(), before.end(), after.begin(), after.end(),
                       [](const auto& a, const auto& b) { return !differs(a, b); });
  } else {
    return before != after;
  }
}

/// Moves every WallTime in `item` that its lists of fields name. The cluster's times stay.
template <class T>
void shift_times(T& item, milliseconds by) {
  if constexpr (std::is_same_v<T, WallTime>) {
    item += by;
  } else if constexpr (requires { item.has_value(); }) {
    if (item) shift_times(*item, by);
  } else if constexpr (requires { item.emplace_back(); }) {
    for (auto& one : item) shift_times(one, by);
  } else if constexpr (requires { T::kFields; }) {
    item.with_fields([by](auto&... field) { (shift_times(field, by), ...); });
  } else if constexpr (HasFields<T>) {
    visit_fields(item, [&](const char*, auto get, Change = Change::sent_at_once) {
      if constexpr (std::is_member_object_pointer_v<decltype(get)>) shift_times(item.*get, by);
    });
  }
}

/// Returns a copy of `item` as a clock would have dated it that is ahead by `by`.
template <class T>
[[nodiscard]] std::shared_ptr<const T> shifted(T item, milliseconds by) {
  shift_times(item, by);
  return std::make_shared<const T>(std::move(item));
}

}  // namespace faultline
