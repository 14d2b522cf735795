#include "exporter/observe/events/log_events.hpp"

#include <algorithm>
#include <format>
#include <ranges>
#include <string>
#include <string_view>

#include "common/base/text.hpp"
#include "common/cluster/marks.hpp"
#include "exporter/observe/events/diff.hpp"

namespace faultline::observe {

namespace {

using sources::LogEntry;

struct Group {
  const LogEntry* first;
  ClusterTime at;
  std::vector<std::int64_t> ranges;
};

/// Holds the words for each type of entry.
const std::map<std::string_view, std::string_view> kLogWords({
    {"node_join", "{node} joined the cluster for the first time"},
    {"node_restart", "{node} started again"},
    {"node_decommissioning", "{node} is being decommissioned"},
    {"node_decommissioned", "{node} is decommissioned"},
    {"node_recommissioned", "{node} is recommissioned"},
    {"add_voter", "{ranges} {gets|get} a replica on {node}{reason}"},
    {"add_non_voter", "{ranges} {gets|get} a non-voting replica on {node}{reason}"},
    {"remove_voter", "{ranges} {drops|drop} a replica on {node}{reason}"},
    {"remove_non_voter", "{ranges} {drops|drop} a non-voting replica on {node}{reason}"},
    {"split", "{ranges} {is|are} split{new_range}"},
    {"merge", "{ranges} {merges|merge} with {neighbour}"},
    {"unsafe_quorum_recovery",
     "{ranges} {was|were} recovered without quorum: acknowledged writes may be lost"},
});

/// "r72", "3 ranges (r72, r80, r81)".
std::string ranges_of(const Group& group) {
  constexpr std::size_t kNamed = 8;
  std::string names;
  for (const auto id : group.ranges | std::views::take(kNamed))
    add_item(names, ", ", std::format("r{}", id));
  const auto count = group.ranges.size();
  return count == 1 ? names
                    : std::format("{} ranges ({}{})", count, names, count > kNamed ? ", …" : "");
}

std::string sentence_of(const Group& group) {
  const auto& entry = *group.first;
  const bool is_one = group.ranges.size() == 1;
  const auto node = entry.node ? node_name(*entry.node) : "a node";
  const auto other = is_one && entry.other_range ? "r" + std::to_string(*entry.other_range) : "";
  if (!kLogWords.contains(entry.type))
    return (entry.range ? ranges_of(group) : node) + ": " + entry.type;
  return worded(kLogWords.at(entry.type), is_one,
                {{"node", node},
                 {"ranges", ranges_of(group)},
                 {"reason", entry.reason.empty() ? "" : ": " + entry.reason},
                 {"new_range", other.empty() ? "" : ": " + other + " begins"},
                 {"neighbour", other.empty() ? "their neighbours" : other}});
}

EventKind kind_of(const LogEntry& entry) {
  if (!entry.range) return EventKind::node_log;
  return entry.type.ends_with("_voter") ? EventKind::replica_change : EventKind::range_change;
}

bool belong_together(const LogEntry& a, const LogEntry& b) {
  return a.range && b.range && a.type == b.type && a.reason == b.reason && a.node == b.node;
}

ClusterEvent event_of(const Group& group, const ClusterSnapshot& snapshot) {
  const auto& entry = *group.first;
  const auto severity =
      entry.type == "unsafe_quorum_recovery" ? Severity::critical : Severity::info;
  ClusterEvent event{0,  as_wall(group.at), kind_of(entry), severity, entry.node,
                     {}, sentence_of(group)};
  // The fault also explains replicas that other nodes give up.
  const FaultView* fault = entry.node ? fault_behind(snapshot, *entry.node, false) : nullptr;
  if (fault == nullptr && event.kind == EventKind::replica_change)
    fault = only_fault(snapshot, event.severity);
  if (fault != nullptr && fault->active_at.value_or(fault->created_at) <= event.at) {
    event.fault_id = fault->id;
    event.cause = words_of(*fault);
  }
  return event;
}

}  // namespace

std::vector<ClusterEvent> log_events(const sources::ClusterLogPart& log, std::int64_t last_serial,
                                     const ClusterSnapshot& snapshot) {
  std::vector<Group> groups;
  for (const auto& entry : log.entries) {
    if (entry.serial <= last_serial) continue;
    const auto group = std::ranges::find_if(
        groups, [&](const Group& one) { return belong_together(*one.first, entry); });
    if (group == groups.end()) {
      groups.push_back({&entry, entry.at, {entry.range.value_or(0)}});
    } else {
      group->at = entry.at;
      group->ranges.push_back(*entry.range);
    }
  }
  std::ranges::stable_sort(groups, {}, &Group::at);
  std::vector<ClusterEvent> events;
  for (const auto& group : groups) events.push_back(event_of(group, snapshot));
  return events;
}

}  // namespace faultline::observe
