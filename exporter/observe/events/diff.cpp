#include "exporter/observe/events/diff.hpp"

#include <algorithm>
#include <string>

#include "common/cluster/links.hpp"
#include "common/report/subjects.hpp"
#include "exporter/observe/facts/fact.hpp"
#include "exporter/observe/nodes/connectivity.hpp"
#include "exporter/observe/nodes/liveness.hpp"

namespace faultline::observe {

namespace {

/// Returns a fact about something that has a name, such as a state or a source.
Fact named(FactCode code, std::string_view name, const std::string& reason = "") {
  return {.code = code, .quote = reason, .names = {std::string{name}}};
}

/// Whether a container's state may explain an event of this kind.
bool is_of_node(EventKind kind) {
  return kind == EventKind::process_state || kind == EventKind::liveness_state ||
         kind == EventKind::leases_moved || kind == EventKind::disagreement;
}

bool is_bad(const ClusterEvent& event) {
  return event.severity != Severity::info || event.kind == EventKind::leases_moved;
}

bool led_to(const ClusterEvent& before, const ClusterEvent& event) {
  constexpr milliseconds kComingBackTakes{60'000};
  if (is_bad(before) != is_bad(event) || event.at < before.at) return false;
  return is_bad(event) || event.at - before.at <= kComingBackTakes;
}

/// Collects the events of one step.
class EventList {
 public:
  explicit EventList(const ClusterSnapshot& after) : after_(after) {}

  /// `fault` explains it; null: none does.
  void add(EventKind kind, Severity severity, std::optional<NodeId> node, const FaultView* fault,
           std::string_view code, const Fact& fact) {
    ClusterEvent event{0, after_.at, kind, severity, node, {}, words_of(fact)};
    event.code = code;
    if (fault != nullptr) event.fault_id = fault->id;
    if (fault != nullptr && kind != EventKind::fault) event.cause = words_of(*fault);
    events.push_back(std::move(event));
  }
  void add_of_node(EventKind kind, Severity severity, NodeId node, std::string_view code,
                   Fact fact) {
    fact.nodes = {node};
    add(kind, severity, node, fault_behind(after_, node, severity != Severity::info), code, fact);
  }
  void add_of_cluster(EventKind kind, Severity severity, std::string_view code, const Fact& fact) {
    add(kind, severity, {}, only_fault(after_, severity), code, fact);
  }

  std::vector<ClusterEvent> events;

 private:
  const ClusterSnapshot& after_;
};

/// A pod that goes on waiting is no news, even if the reason changes.
void add_delays(EventList& list, const ClusterSnapshot& before, const ClusterSnapshot& after) {
  for (const auto& stop : after.delayed_stops) {
    if (std::ranges::count(before.delayed_stops, stop.pod, &DelayedStop::pod) > 0) continue;
    list.add(EventKind::delayed_stop, stop.enforced ? Severity::info : Severity::warning,
             stop.node_id, nullptr, stop.enforced ? "delayed" : "would_delay",
             named(FactCode::stop_delayed, report::delay_words(stop), stop.reason));
    list.events.back().cause = stop.holder;
  }
}

Severity severity_of(ContainerState state) {
  return state == ContainerState::running || state == ContainerState::created ? Severity::info
                                                                              : Severity::warning;
}

Severity severity_of(Liveness state) {
  if (state == Liveness::dead) return Severity::critical;
  return state == Liveness::suspect ? Severity::warning : Severity::info;
}

Severity severity_of(VerdictState state) {
  if (state == VerdictState::available || state == VerdictState::unknown) return Severity::info;
  return state <= VerdictState::settling ? Severity::warning : Severity::critical;
}

void add_node(EventList& list, const NodeView& before, const NodeView& after, NodeHistory& known) {
  // What answered there has turned out to be a load balancer.
  if (before.sql_dial_address && !after.sql_dial_address && !before.process.ready)
    known.process = ProcessState::unknown;
  // A change to or from unknown is about the source, which has an event of its own.
  const auto is_change = [](auto old, auto now) {
    using State = decltype(now);
    return old != now && old != State::unknown && now != State::unknown;
  };
  const auto add = [&](EventKind kind, Severity severity, FactCode what, auto state,
                       const std::string& reason, const char* code = nullptr) {
    list.add_of_node(kind, severity, after.id, code == nullptr ? to_string(state) : code,
                     named(what, to_string(state), reason));
  };
  if (const auto state = after.container.state; is_change(before.container.state, state))
    add(EventKind::container_state, severity_of(state), FactCode::container_changed, state, "");
  if (const auto state = after.process.state; is_change(known.process, state))
    add(EventKind::process_state, is_silent(after.process) ? Severity::warning : Severity::info,
        FactCode::process_changed, state, after.process.reason);
  const auto& liveness = after.liveness;
  if (is_back(liveness) && !is_back(before.liveness)) {
    add(EventKind::liveness_state, Severity::info, FactCode::liveness_changed, liveness.state,
        liveness.reason, "back");
  } else if (is_change(known.liveness, liveness.state)) {
    add(EventKind::liveness_state, severity_of(liveness.state), FactCode::liveness_changed,
        liveness.state, liveness.reason);
  }
}

void add_connectivity(EventList& list, const ClusterSnapshot& before,
                      const ClusterSnapshot& after) {
  const auto& had = before.connectivity.lasting;
  const auto& cuts = after.connectivity.lasting;
  if (cuts == had || fact_of_cuts(cuts) == fact_of_cuts(had)) return;
  // What is no longer known for sure is not mended.
  if (cuts.empty() && !are_links_whole(after.connectivity)) return;
  list.add_of_cluster(EventKind::connectivity, cuts.empty() ? Severity::info : Severity::warning,
                      cuts.empty() ? "mended" : "cut", fact_of_cuts(cuts));
}

/// Two gateways have reported different states for longer than it takes to read both.
bool disagree(const NodeView& node, WallTime at) {
  constexpr milliseconds kPassing{3'000};
  return node.liveness.disagreement_since && at - *node.liveness.disagreement_since >= kPassing;
}

void add_disagreement(EventList& list, bool did_disagree, const NodeView& node, WallTime at) {
  const bool now = disagree(node, at);
  // Without a witness there is no agreement either.
  if (now == did_disagree || (!now && !node.liveness.witness)) return;
  list.add_of_node(EventKind::disagreement, now ? Severity::warning : Severity::info, node.id,
                   now ? "disagree" : "agree",
                   {.code = now ? FactCode::gateways_disagree : FactCode::gateways_agree,
                    .quote = node.liveness.disagreement});
}

/// A node that has lost all of its leases.
void add_leases(EventList& list, const NodeView& before, const NodeView& after) {
  const auto had = before.leader_ranges.value_or(0);
  // The gauge of a node that has just come back replaces what gossip remembered of it.
  const bool just_back = after.ready_since && !after.serving;
  if (had <= 0 || after.leader_ranges != 0 || just_back) return;
  list.add_of_node(EventKind::leases_moved, Severity::info, after.id, "",
                   {FactCode::leases_lost, {}, had});
  list.events.back().count = had;
}

void add_membership(EventList& list, const ClusterSnapshot& before, const ClusterSnapshot& after) {
  if (before.nodes.empty()) return;  // The first inventory is no change.
  for (const auto& node : after.nodes) {
    if (find_node(before.nodes, node.id) != nullptr) continue;
    list.add(EventKind::node_joined, Severity::info, node.id, nullptr, "",
             {.code = FactCode::node_has_joined, .nodes = {node.id}, .quote = node.address});
  }
  for (const auto& node : before.nodes) {
    if (find_node(after.nodes, node.id) != nullptr) continue;
    list.add(EventKind::node_removed, Severity::info, node.id, nullptr, "",
             {FactCode::node_has_left, {node.id}});
  }
}

void add_faults(EventList& list, const ClusterSnapshot& before, const ClusterSnapshot& after) {
  for (const auto& fault : after.faults) {
    const auto add = [&](bool is_bad, std::string_view code, Fact what) {
      what.parts = {{.code = fault.node_id ? FactCode::fault_on_node : FactCode::quoted,
                     .nodes = {fault.node_id.value_or(NodeId{})},
                     .quote = words_of(fault)}};
      list.add(EventKind::fault, is_bad ? Severity::critical : Severity::info, fault.node_id,
               &fault, code, what);
    };
    const auto old = std::ranges::find(before.faults, fault.id, &FaultView::id);
    const bool is_new = old == before.faults.end();
    if (const auto state = to_string(fault.state); is_new || old->state != fault.state)
      add(fault.state >= FaultState::failed, state,
          named(FactCode::fault_changed, state, fault.reason));
    if (fault.overdue && (is_new || !old->overdue)) add(true, "overdue", {FactCode::fault_overdue});
  }
}

void add_sources(EventList& list, const ClusterSnapshot& before, const ClusterSnapshot& after) {
  for (const auto& source : after.sources) {
    const auto old = std::ranges::find(before.sources, source.name, &SourceHealth::name);
    if (old == before.sources.end() || old->stale == source.stale) continue;
    // Not every failed read: only when the last good one is too old.
    if (source.stale) {
      list.add(EventKind::source, Severity::warning, {}, nullptr, "stale",
               named(FactCode::source_stale, source.name, source.error));
    } else if (old->read_at) {  // The first read is no change.
      list.add(EventKind::source, Severity::info, {}, nullptr, "fresh",
               named(FactCode::source_fresh, source.name));
    }
  }
}

}  // namespace

std::string words_of(const FaultView& fault) {
  return std::string{to_string(fault.kind)} + " of " + fault.target;
}

void link_causes(std::vector<ClusterEvent>& events, ContainerEvents& containers) {
  for (auto& event : events) {
    if (!event.node_id) continue;
    if (event.kind == EventKind::container_state) {
      containers.insert_or_assign(*event.node_id, event);
      continue;
    }
    const auto before = containers.find(*event.node_id);
    if (before == containers.end() || !is_of_node(event.kind) || !led_to(before->second, event)) {
      continue;
    }
    event.cause_id = before->second.id;
    if (event.fault_id) continue;  // The fault behind both says more than the container.
    event.cause = before->second.sentence;
    event.fault_id = before->second.fault_id;
  }
}

std::vector<ClusterEvent> diff(const ClusterSnapshot* before, const ClusterSnapshot& after,
                               NodeHistories& known) {
  if (before == nullptr) return {};
  EventList list{after};
  add_faults(list, *before, after);
  add_delays(list, *before, after);
  add_membership(list, *before, after);
  std::vector<std::pair<const NodeView&, const NodeView&>> nodes;  // As they were, and as they are.
  for (const auto& node : after.nodes) {
    if (const auto* old = find_node(before->nodes, node.id)) nodes.emplace_back(*old, node);
  }
  for (const auto& [old, node] : nodes)
    add_node(list, old, node, known[node.id] = follow_node(known[node.id], old));
  for (const auto& [old, node] : nodes)
    add_disagreement(list, disagree(old, before->at), node, after.at);
  for (const auto& [old, node] : nodes) add_leases(list, old, node);
  add_connectivity(list, *before, after);
  if (before->verdict.state != after.verdict.state) {
    list.add_of_cluster(EventKind::verdict, severity_of(after.verdict.state),
                        to_string(after.verdict.state),
                        {.code = FactCode::quoted, .quote = after.verdict.sentence});
  }
  add_sources(list, *before, after);
  return std::move(list.events);
}

std::vector<ClusterEvent> range_events(RangeCounts& last, const ClusterSnapshot& snapshot) {
  using enum FactCode;
  EventList list{snapshot};
  const auto add = [&](Severity severity, const char* code, const Fact& fact) {
    list.add_of_cluster(EventKind::range_change, severity, code, fact);
    if (fact.count > 0) list.events.back().count = fact.count;
  };
  // Gauges and the probe count late, or only one range.
  const auto& computed = snapshot.verdict.computed;
  const auto lost = computed.valid ? computed.ranges_unavailable : std::nullopt;
  const auto missing = computed.valid ? snapshot.ranges_underreplicated : std::nullopt;
  const auto had_lost = last.unavailable.value_or(lost.value_or(0));
  const auto had_missing = last.underreplicated.value_or(missing.value_or(0));
  if (missing > 0 && had_missing == 0)
    add(Severity::warning, "replicas_missing", {replicas_lost, {}, *missing});
  if (lost > had_lost) {
    const Fact more{had_lost > 0 ? more_quorums_end : quorum_ends, {}, *lost - had_lost};
    add(Severity::critical, "quorum_lost",
        snapshot.verdict.at_least ? Fact{at_least, {}, more.count, 0, {more}} : more);
  }
  if (lost == 0 && had_lost > 0) add(Severity::info, "quorum_back", {quorum_back});
  if (missing == 0 && had_missing > 0) add(Severity::info, "replicas_back", {replicas_back});
  if (lost) last.unavailable = lost;
  if (missing) last.underreplicated = missing;
  return std::move(list.events);
}

}  // namespace faultline::observe
