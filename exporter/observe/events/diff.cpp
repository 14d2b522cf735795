#include "exporter/observe/events/diff.hpp"

#include <algorithm>
#include <format>
#include <string>

#include "common/base/text.hpp"
#include "common/cluster/links.hpp"
#include "common/report/subjects.hpp"
#include "exporter/observe/nodes/liveness.hpp"

namespace faultline::observe {

namespace {

std::string with_reason(std::string sentence, const std::string& reason) {
  return reason.empty() ? sentence : sentence + ": " + reason;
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
  if (is_bad(before) != is_bad(event) || event.at < before.at) return false;
  return is_bad(event) || event.at - before.at <= kComingBackTakes;
}

/// Collects the events of one step.
class EventList {
 public:
  explicit EventList(const ClusterSnapshot& after) : after_(after) {}

  /// `fault` explains it; null: none does.
  void add(EventKind kind, Severity severity, std::optional<NodeId> node, const FaultView* fault,
           std::string_view code, std::string sentence) {
    ClusterEvent event{0, after_.at, kind, severity, node, {}, std::move(sentence)};
    event.code = code;
    if (fault != nullptr) event.fault_id = fault->id;
    if (fault != nullptr && kind != EventKind::fault) event.cause = words_of(*fault);
    events.push_back(std::move(event));
  }
  void add_of_node(EventKind kind, Severity severity, NodeId node, std::string_view code,
                   std::string sentence) {
    const auto* view = find_node(after_.nodes, node);
    const auto symptom = severity == Severity::info ? std::nullopt : symptom_of(*view, after_);
    add(kind, severity, node, fault_behind(after_, node, symptom), code, std::move(sentence));
  }
  void add_of_cluster(EventKind kind, Severity severity, std::string_view code,
                      std::string sentence) {
    add(kind, severity, {}, only_fault(after_, severity), code, std::move(sentence));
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
             with_reason(report::delay_words(stop), stop.reason));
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
  const auto add = [&](EventKind kind, Severity severity, const char* what, auto state,
                       const std::string& reason, const char* code = nullptr) {
    const auto sentence = std::format("{} {} {}", node_name(after.id), what, to_string(state));
    list.add_of_node(kind, severity, after.id, code == nullptr ? to_string(state) : code,
                     with_reason(sentence, reason));
  };
  if (const auto state = after.container.state; is_change(before.container.state, state))
    add(EventKind::container_state, severity_of(state), "container", state, "");
  if (const auto state = after.process.state; is_change(known.process, state))
    add(EventKind::process_state, is_silent(after.process) ? Severity::warning : Severity::info,
        "process", state, after.process.reason);
  const auto& liveness = after.liveness;
  if (is_back(liveness) && !is_back(before.liveness)) {
    add(EventKind::liveness_state, Severity::info, "is", liveness.state, liveness.reason, "back");
  } else if (is_change(known.liveness, liveness.state)) {
    add(EventKind::liveness_state, severity_of(liveness.state), "is", liveness.state,
        liveness.reason);
  }
}

void add_connectivity(EventList& list, const ClusterSnapshot& before,
                      const ClusterSnapshot& after) {
  const auto& cuts = after.connectivity.sentence;
  if (before.connectivity.sentence == cuts) return;
  // What is no longer known for sure is not mended.
  if (cuts.empty() && !are_links_whole(after.connectivity)) return;
  const auto severity = cuts.empty() ? Severity::info : Severity::warning;
  list.add_of_cluster(EventKind::connectivity, severity, cuts.empty() ? "mended" : "cut",
                      cuts.empty() ? "All nodes can reach each other again" : cuts);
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
  const auto name = node_name(node.id);
  list.add_of_node(EventKind::disagreement, now ? Severity::warning : Severity::info, node.id,
                   now ? "disagree" : "agree",
                   now ? "The gateways disagree on " + name + ": " + node.liveness.disagreement
                       : "The gateways agree on " + name + " again");
}

/// A node that has lost all of its leases.
void add_leases(EventList& list, const NodeView& before, const NodeView& after) {
  const auto had = before.leader_ranges.value_or(0);
  // The gauge of a node that has just come back replaces what gossip remembered of it.
  const bool just_back = after.ready_since && !after.serving;
  if (had <= 0 || after.leader_ranges != 0 || just_back) return;
  list.add_of_node(EventKind::leases_moved, Severity::info, after.id, "",
                   node_name(after.id) + " lost all of its leases; it had " + std::to_string(had));
  list.events.back().count = had;
}

void add_membership(EventList& list, const ClusterSnapshot& before, const ClusterSnapshot& after) {
  if (before.nodes.empty()) return;  // The first inventory is no change.
  for (const auto& node : after.nodes) {
    if (find_node(before.nodes, node.id) != nullptr) continue;
    list.add(EventKind::node_joined, Severity::info, node.id, nullptr, "",
             node_name(node.id) + " joined" + (node.address.empty() ? "" : " at " + node.address));
  }
  for (const auto& node : before.nodes) {
    if (find_node(after.nodes, node.id) != nullptr) continue;
    list.add(EventKind::node_removed, Severity::info, node.id, nullptr, "",
             node_name(node.id) + " left the cluster");
  }
}

void add_faults(EventList& list, const ClusterSnapshot& before, const ClusterSnapshot& after) {
  for (const auto& fault : after.faults) {
    const auto add = [&](bool is_bad, std::string_view code, const std::string& what) {
      const auto node = fault.node_id ? " (" + node_name(*fault.node_id) + ")" : "";
      list.add(EventKind::fault, is_bad ? Severity::critical : Severity::info, fault.node_id,
               &fault, code, std::format("Fault {}{} is {}", words_of(fault), node, what));
    };
    const auto old = std::ranges::find(before.faults, fault.id, &FaultView::id);
    const bool is_new = old == before.faults.end();
    if (const auto state = to_string(fault.state); is_new || old->state != fault.state)
      add(fault.state >= FaultState::failed, state, with_reason(std::string{state}, fault.reason));
    if (fault.overdue && (is_new || !old->overdue))
      add(true, "overdue", "past its deadline and has not been reverted");
  }
}

void add_sources(EventList& list, const ClusterSnapshot& before, const ClusterSnapshot& after) {
  for (const auto& source : after.sources) {
    const auto old = std::ranges::find(before.sources, source.name, &SourceHealth::name);
    if (old == before.sources.end() || old->stale == source.stale) continue;
    // Not every failed read: only when the last good one is too old.
    if (source.stale) {
      list.add(EventKind::source, Severity::warning, {}, nullptr, "stale",
               with_reason("Source " + source.name + " has no recent data", source.error));
    } else if (old->read_at) {  // The first read is no change.
      list.add(EventKind::source, Severity::info, {}, nullptr, "fresh",
               "Source " + source.name + " is up to date");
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
    // The fault behind both says more than the container.
    if (event.cause.empty()) event.cause = before->second.sentence;
    if (!event.fault_id) event.fault_id = before->second.fault_id;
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
                        to_string(after.verdict.state), after.verdict.sentence);
  }
  add_sources(list, *before, after);
  return std::move(list.events);
}

std::vector<ClusterEvent> range_events(RangeCounts& last, const ClusterSnapshot& snapshot) {
  EventList list{snapshot};
  const auto add = [&](Severity severity, const char* code, std::optional<std::int64_t> count,
                       std::string sentence) {
    list.add_of_cluster(EventKind::range_change, severity, code, std::move(sentence));
    list.events.back().count = count;
  };
  // Gauges and the probe count late, or only one range.
  const auto& computed = snapshot.verdict.computed;
  const auto lost = computed.valid ? computed.ranges_unavailable : std::nullopt;
  const auto missing = computed.valid ? snapshot.ranges_underreplicated : std::nullopt;
  const auto had_lost = last.unavailable.value_or(lost.value_or(0));
  const auto had_missing = last.underreplicated.value_or(missing.value_or(0));
  if (missing > 0 && had_missing == 0) {
    add(Severity::warning, "replicas_missing", missing,
        counted(*missing, "range") + (missing == 1 ? " is missing" : " are missing") +
            " a replica");
  }
  if (lost > had_lost) {
    const auto more = *lost - had_lost;
    add(Severity::critical, "quorum_lost", more,
        (snapshot.verdict.at_least ? "At least " : "") +
            counted(more, had_lost > 0 ? "more range" : "range") +
            (more == 1 ? " loses quorum: its" : " lose quorum: their") + " writes fail");
  }
  if (lost == 0 && had_lost > 0)
    add(Severity::info, "quorum_back", {}, "All ranges have quorum again");
  if (missing == 0 && had_missing > 0)
    add(Severity::info, "replicas_back", {}, "All ranges are fully replicated again");
  if (lost) last.unavailable = lost;
  if (missing) last.underreplicated = missing;
  return std::move(list.events);
}

}  // namespace faultline::observe
