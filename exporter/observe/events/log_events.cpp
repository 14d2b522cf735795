#include "exporter/observe/events/log_events.hpp"

#include <algorithm>
#include <array>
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

/// Holds the words for one type of entry.
struct LogWords {
  std::string_view type;
  std::string_view words;
};
constexpr auto kLogWords = std::to_array<LogWords>({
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
  if (group.ranges.size() == 1) return "r" + std::to_string(group.ranges.front());
  std::string names;
  for (std::size_t i = 0; i < std::min(group.ranges.size(), kNamed); ++i) {
    names += (i == 0 ? "r" : ", r") + std::to_string(group.ranges[i]);
  }
  if (group.ranges.size() > kNamed) names += ", …";
  return std::to_string(group.ranges.size()) + " ranges (" + names + ")";
}

std::string sentence_of(const Group& group) {
  const auto& entry = *group.first;
  const bool is_one = group.ranges.size() == 1;
  const auto node = entry.node ? node_name(*entry.node) : "a node";
  const auto other = is_one && entry.other_range ? "r" + std::to_string(*entry.other_range) : "";
  const auto* row = std::ranges::find(kLogWords, entry.type, &LogWords::type);
  if (row == kLogWords.end()) return (entry.range ? ranges_of(group) : node) + ": " + entry.type;
  return fill_marks(row->words, [&](std::string_view mark) -> std::string {
    if (mark == "node") return node;
    if (mark == "ranges") return ranges_of(group);
    if (mark == "reason") return entry.reason.empty() ? "" : ": " + entry.reason;
    if (mark == "new_range") return other.empty() ? "" : ": " + other + " begins";
    if (mark == "neighbour") return other.empty() ? "their neighbours" : other;
    return one_or_many(mark, is_one);
  });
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
  ClusterEvent event;
  event.at = as_wall(group.at);
  event.kind = kind_of(entry);
  event.severity = entry.type == "unsafe_quorum_recovery" ? Severity::critical : Severity::info;
  event.node_id = entry.node;
  event.sentence = sentence_of(group);
  // The fault also explains replicas that other nodes give up.
  const FaultView* fault = entry.node ? fault_behind(snapshot, *entry.node) : nullptr;
  if (fault == nullptr && event.kind == EventKind::replica_change)
    fault = only_fault(snapshot, event.severity);
  const bool in_time = fault != nullptr && fault->active_at.value_or(fault->created_at) <= event.at;
  if (in_time) {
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
