#include "exporter/observe/evidence/catch_up_words.hpp"

#include <algorithm>
#include <limits>
#include <string>
#include <vector>

#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/report/sentences.hpp"
#include "exporter/observe/evidence/node_record.hpp"

namespace faultline::observe {

namespace {

std::string backlog_words(const CatchUp& catch_up, const CatchUpFindings& found,
                          const CatchUpWait& wait) {
  const auto& backlog = found.backlog;
  std::vector<std::string> parts;
  const auto add = [&](std::int64_t count, std::int64_t most, const char* one, const char* many) {
    if (count == 0) return;
    parts.push_back(report::count(count, one, many) +
                    (most > count ? " (down from " + report::with_commas(most) + ")" : ""));
  };
  add(catch_up.snapshots.value_or(0), wait.snapshots_most, "replica is waiting for a snapshot",
      "replicas are waiting for a snapshot");
  add(backlog.sum.paused + (found.any_down ? 0 : backlog.sum.probed), 0,
      "replica is not accepting writes", "replicas are not accepting writes");
  add(found.lags ? catch_up.entries_behind.value_or(0) : 0, wait.entries_most,
      "Raft log entry is outstanding", "Raft log entries are outstanding");
  if (!found.holding.empty())
    parts.push_back("flow control is delaying writes (kvflowcontrol.send_queue.bytes on " +
                    few_node_names({found.holding.begin(), found.holding.end()}) + ")");
  if (const auto& nodes = backlog.overloaded; !nodes.empty())
    parts.push_back("the storage of " + few_node_names({nodes.begin(), nodes.end()}) +
                    " is overloaded (admission.io.overload)");
  return parts.empty() ? "the Raft metrics showed that before another node went down"
                       : listed(parts);
}

constexpr auto kMasked = "the Raft metrics also count replicas that are down";

std::string waiting_sentence(const CatchUp& catch_up, const CatchUpFindings& found,
                             const CatchUpWait& wait) {
  const auto& nodes = catch_up.nodes;
  if (catch_up.state == CatchUpState::behind) {
    return (nodes.empty() ? "some nodes are" : nodes_with_verb(nodes, "is", "are")) +
           " still catching up: " + backlog_words(catch_up, found, wait);
  }
  std::string why = "the Raft metrics take 10 s to show that";
  if (found.is_masked) why = std::string{kMasked} + ", so Faultline waits for a minute";
  if (found.stays_unread && !found.backlog.unread.empty()) why = unread_sentence(found.backlog);
  const auto who = nodes.empty() || found.backlog.may_be_moves
                       ? "some nodes"
                       : nodes_with_verb(nodes, "has", "have") + " just returned and";
  return who + " may still be catching up: " + why;
}

std::string advice_while_waiting(const CatchUp& catch_up, const CatchUpFindings& found,
                                 const StuckWrites& stuck) {
  const std::string way_out = ". If that never happens, see --catch-up.limit";
  const auto or_level = [](const std::string& what, milliseconds time) {
    return ", or " + what + " has not changed for " +
           counted(std::chrono::ceil<std::chrono::minutes>(time).count(), "minute") +
           ", which only an exporter or --wait can observe";
  };
  if (!stuck.nodes().empty()) {
    const auto level = or_level("the count of tripped breakers", StuckWrites::kLevelFor);
    return "Ask again when no writes are stuck" + (stuck.are_only_breakers() ? level : "") +
           way_out;
  }
  const auto& nodes = catch_up.nodes;
  auto advice = "Ask again when " +
                (nodes.empty() ? "they have" : nodes_with_verb(nodes, "has", "have")) +
                " caught up";
  if (catch_up.state != CatchUpState::behind && !found.stays_unread) return advice;
  if (!found.level_for) return advice + way_out;
  return advice + or_level("the backlog", *found.level_for) + way_out;
}

std::string leftovers_sentence(const StuckWrites& stuck) {
  std::vector<NodeId> nodes;
  std::int64_t count = 0;
  for (const auto& [id, tripped] : stuck.leftovers()) {
    nodes.push_back(id);
    count += std::min<std::int64_t>(tripped, std::numeric_limits<std::int32_t>::max());
  }
  return "This answer treats " + counted(count, "tripped circuit breaker") + " on " +
         few_node_names(nodes) +
         " as stale, because the count has not changed and nothing else shows stuck writes";
}

std::string what_a_yes_rests_on(const CatchUpFindings& found, bool is_awaited) {
  const auto& backlog = found.backlog;
  std::string text;
  const auto add = [&](const std::string& more) { add_item(text, ". ", more); };
  if (found.is_masked) {
    add("It is not certain that all replicas have caught up, because " + std::string{kMasked} +
        "; this answer relies on liveness, and on waiting for a minute after a node has returned");
  } else if (!backlog.has_flow_states) {
    add("The catch-up check relies on raftlog_behind and the snapshot queue, because this release "
        "has no raft_flows metrics");
  }
  if (is_awaited) return text;
  if (backlog.sum.snapshots > 0)
    add("This answer treats " + counted(backlog.sum.snapshots, "pending snapshot") +
        " as rebalancing");
  if (!found.any_down && backlog.sum.entries > found.in_flight) {
    const auto most = std::ranges::max(
        backlog.leaders, {}, [](const LeaderGauges& leader) { return leader.followers.entries; });
    add("This answer treats a backlog of " + report::with_commas(backlog.sum.entries) +
        " Raft log entries as the cluster's usual load (raftlog_behind is highest on " +
        node_name(most.id) + ")");
  }
  return text;
}

}  // namespace

std::string unread_sentence(const RaftBacklog& backlog) {
  constexpr std::size_t kGaugesNamedMax = 3;
  if (backlog.unread.empty()) return "";
  std::vector<std::string> names{backlog.missing.begin(), backlog.missing.end()};
  if (names.size() > kGaugesNamedMax) names = {counted(std::ssize(names), "metric")};
  const auto* const verb = backlog.missing.size() == 1 ? " is absent)" : " are absent)";
  return "the Raft metrics of " + few_node_names(backlog.unread) + " could not be read" +
         (names.empty() ? "" : " (" + listed(names) + verb);
}

std::string rests_on_limit(milliseconds limit, const std::string& overruled) {
  return "This answer relies on --catch-up.limit, which ends the wait after " +
         report::duration(limit) + ", although " + overruled;
}

void describe_catch_up(DoubtedFollowers& followers, const CatchUpFindings& found,
                       const CatchUpWait& wait, const StuckWrites& stuck) {
  auto& catch_up = followers.catch_up;
  const auto& backlog = found.backlog;
  if (catch_up.is_awaited() && !backlog.leaders.empty()) {
    const auto receiving = std::ranges::count_if(catch_up.nodes, [&](NodeId id) {
      return backlog.receivers.contains(id) || backlog.queueing.contains(id);
    });
    catch_up.snapshots = std::max<std::int64_t>(backlog.sum.snapshots, receiving);
    if (!found.any_down && !backlog.missing.contains("raftlog.behind"))
      catch_up.entries_behind = backlog.sum.entries;
  }
  if (catch_up.is_awaited()) catch_up.sentence = waiting_sentence(catch_up, found, wait);
  followers.rests_on = what_a_yes_rests_on(found, catch_up.is_awaited());
  if (!stuck.leftovers().empty()) followers.unstuck_rests_on = leftovers_sentence(stuck);
  if (const auto& nodes = stuck.nodes(); !nodes.empty()) {
    add_item(catch_up.sentence, "; ",
             few_node_names(nodes) + (nodes.size() == 1 ? " reports" : " report") +
                 " stuck writes (slow Raft requests or tripped circuit breakers)");
  }
  if (!catch_up.sentence.empty()) followers.wait_for = advice_while_waiting(catch_up, found, stuck);
}

}  // namespace faultline::observe
