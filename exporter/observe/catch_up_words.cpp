// The sentences for what catch_up.cpp has found.
#include <algorithm>
#include <chrono>
#include <iterator>
#include <string>
#include <vector>

#include "common/base/text.hpp"
#include "common/report/sentences.hpp"
#include "exporter/observe/catch_up.hpp"

namespace faultline::observe {

namespace {

std::string few_node_names(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kNamedMax = 5;
  return nodes.size() > kNamedMax ? counted(std::ssize(nodes), "node") : node_names(nodes);
}

std::string backlog_words(const CatchUp& catch_up, const CatchUpFindings& found,
                          const CatchUpWait& wait) {
  const auto& backlog = found.backlog;
  std::vector<std::string> parts;
  const auto add = [&](std::int64_t count, std::int64_t most, const char* one, const char* many) {
    if (count == 0) return;
    parts.push_back(report::count(count, one, many) +
                    (most > count ? " (down from " + report::with_commas(most) + ")" : ""));
  };
  add(catch_up.snapshots.value_or(0), wait.snapshots_most, "replica waits for a snapshot",
      "replicas wait for a snapshot");
  add(backlog.sum.paused + (found.any_down ? 0 : backlog.sum.probed), 0, "replica takes no writes",
      "replicas take no writes");
  add(found.lags ? catch_up.entries_behind.value_or(0) : 0, wait.entries_most,
      "Raft log entry is outstanding", "Raft log entries are outstanding");
  if (found.holds_back) parts.emplace_back("flow control holds writes back");
  if (const auto& nodes = backlog.overloaded; !nodes.empty())
    parts.push_back("the storage of " + few_node_names({nodes.begin(), nodes.end()}) +
                    " is overloaded");
  return parts.empty() ? "the Raft metrics showed that before another node went down"
                       : listed(parts);
}

/// Empty: they can.
std::string why_gauges_cannot_tell(const CatchUpFindings& found, bool names_unread) {
  if (names_unread && !found.backlog.unread.empty())
    return "the Raft metrics of " + few_node_names(found.backlog.unread) + " could not be read";
  return found.is_masked ? "the Raft metrics also count replicas that are down" : "";
}

std::string waiting_sentence(const CatchUp& catch_up, const CatchUpFindings& found,
                             const CatchUpWait& wait) {
  const auto& nodes = catch_up.nodes;
  if (catch_up.state == CatchUpState::behind) {
    return (nodes.empty() ? "some nodes are" : nodes_with_verb(nodes, "is", "are")) +
           " still catching up: " + backlog_words(catch_up, found, wait);
  }
  const auto why = why_gauges_cannot_tell(found, found.stays_unread);
  const auto who = nodes.empty() || found.backlog.may_be_moves
                       ? "some nodes"
                       : nodes_with_verb(nodes, "has", "have") + " just returned and";
  return who + " may still be catching up: " +
         (why.empty() ? "the Raft metrics take 10 s to show that"
                      : why + ", so Faultline waits for a minute");
}

std::string advice_while_waiting(const CatchUp& catch_up, const CatchUpFindings& found) {
  const std::string way_out = ". If that never happens, see --catch-up.limit";
  if (!found.stuck.empty()) return "Ask again when no writes are stuck" + way_out;
  const auto& nodes = catch_up.nodes;
  auto advice = "Ask again when " +
                (nodes.empty() ? "they have" : nodes_with_verb(nodes, "has", "have")) +
                " caught up";
  if (catch_up.state != CatchUpState::behind) return advice;
  if (!found.level_for) return advice + way_out;
  return advice + ", or the backlog has stayed level for " +
         counted(std::chrono::ceil<std::chrono::minutes>(*found.level_for).count(), "minute") +
         ", which only an exporter or --wait can see" + way_out;
}

std::string what_a_yes_rests_on(const CatchUpFindings& found, bool is_awaited) {
  const auto& backlog = found.backlog;
  std::string text;
  const auto add = [&](const std::string& more) { text += (text.empty() ? "" : ". ") + more; };
  if (const auto why = why_gauges_cannot_tell(found, found.stays_unread || !is_awaited);
      !why.empty()) {
    add("It is not certain that all replicas have caught up, because " + why +
        "; this answer rests on liveness, and on waiting for a minute after a node has returned");
  } else if (!backlog.has_flow_states) {
    add("That replicas have caught up rests on raftlog_behind and the snapshot queue, because "
        "this release has no raft_flows metrics");
  }
  if (is_awaited) return text;
  if (backlog.sum.snapshots > 0)
    add("This answer takes " + counted(backlog.sum.snapshots, "pending snapshot") +
        " for rebalancing");
  if (!found.any_down && backlog.sum.entries > found.in_flight) {
    const auto most = std::ranges::max(
        backlog.leaders, {}, [](const LeaderGauges& leader) { return leader.followers.entries; });
    add("This answer takes a backlog of " + report::with_commas(backlog.sum.entries) +
        " Raft log entries for the cluster's usual load (raftlog_behind is highest on " +
        node_name(most.id) + ")");
  }
  return text;
}

}  // namespace

void describe_catch_up(Followers& followers, const CatchUpFindings& found,
                       const CatchUpWait& wait) {
  auto& catch_up = followers.catch_up;
  const auto& backlog = found.backlog;
  if (catch_up.is_awaited() && !backlog.leaders.empty()) {
    const auto receiving = std::ranges::count_if(catch_up.nodes, [&](NodeId id) {
      return backlog.receivers.contains(id) || backlog.queueing.contains(id);
    });
    catch_up.snapshots = std::max<std::int64_t>(backlog.sum.snapshots, receiving);
    if (!found.any_down) catch_up.entries_behind = backlog.sum.entries;
  }
  if (catch_up.is_awaited()) catch_up.sentence = waiting_sentence(catch_up, found, wait);
  followers.rests_on = what_a_yes_rests_on(found, catch_up.is_awaited());
  if (!found.stuck.empty()) {
    catch_up.sentence += (catch_up.sentence.empty() ? "" : "; ") + few_node_names(found.stuck) +
                         (found.stuck.size() == 1 ? " reports" : " report") +
                         " stuck writes (slow Raft requests or tripped circuit breakers)";
  }
  if (!catch_up.sentence.empty()) followers.wait_for = advice_while_waiting(catch_up, found);
}

}  // namespace faultline::observe
