// Writes the title and the text for the maintenance that maintenance.cpp has found.
#include <algorithm>
#include <string>
#include <vector>

#include "common/base/text.hpp"
#include "common/report/sentences.hpp"
#include "judge/maintenance.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

std::vector<NodeId> nodes_at_stage(const MaintenanceView& view, NodeStage stage) {
  std::vector<NodeId> nodes;
  for (const auto& node : view.nodes) {
    if (node.stage == stage) nodes.push_back(node.node_id);
  }
  std::ranges::sort(nodes);
  return nodes;
}

std::string owner_names(const std::vector<MaintenanceOwner>& owners) {
  constexpr std::size_t kNamedMax = 2;
  std::vector<std::string> names;
  for (const auto& who : owners) {
    if (std::ranges::count(names, who.name) == 0) names.push_back(who.name);
  }
  if (names.size() <= kNamedMax) return listed(names);
  return names.front() + " and " + counted(std::ssize(names) - 1, "other");
}

/// Returns the title. It has a total only for a run, which knows how many nodes it will restart.
std::string maintenance_title(const MaintenanceView& view,
                              const std::vector<MaintenanceOwner>& owners) {
  const auto is_run = [](const MaintenanceOwner& who) { return who.run.has_value(); };
  const std::string what = std::ranges::all_of(owners, is_run) ? "Rolling restart" : "Maintenance";
  auto title = what + " by " + owner_names(owners);
  const auto done = nodes_at_stage(view, NodeStage::restarted);
  if (std::ranges::any_of(owners, &MaintenanceOwner::has_total) && !view.nodes.empty()) {
    return title + ": " + std::to_string(done.size()) + " of " +
           counted(std::ssize(view.nodes), "node") + " restarted";
  }
  return done.empty() ? title : title + ": " + named_nodes(done, {}).name + " restarted";
}

/// Says which nodes the maintenance waits for. Returns an empty string if no node has its turn.
std::string awaited_nodes_sentence(const MaintenanceView& view) {
  std::vector<std::string> parts;
  const auto add = [&](NodeStage stage, const std::string& awaited, const std::string& state) {
    const auto nodes = nodes_at_stage(view, stage);
    if (nodes.empty()) return;
    const auto who = named_nodes(nodes, {});
    parts.push_back(view.ended_at ? who.with("is", "are") + " still " + state
                                  : "for " + who.name + " to " + awaited);
  };
  add(NodeStage::reserved, "restart", "reserved");
  add(NodeStage::down, "come back", "down");
  add(NodeStage::catching_up, "catch up", "catching up");
  return parts.empty() ? "" : sentence((view.ended_at ? "" : "waiting ") + listed(parts));
}

/// Describes the pod that has waited longest, or else the last that was let go. The gate's reason
/// dates from the last attempt, so the caller omits it if it can name the nodes awaited now.
std::string delays_sentence(const std::vector<DelayedStop>& stops, bool with_reason) {
  if (stops.empty()) return "";
  const auto& first = *std::ranges::min_element(stops, [](const auto& a, const auto& b) {
    return a.enforced ? a.since < b.since : a.since > b.since;
  });
  const auto more = std::ssize(stops) - 1;
  const auto pods = delay_words(first) + (more > 0 ? " and " + counted(more, "other pod") : "");
  return sentence(with_reason ? pods + ". At the last attempt, " + first.reason : pods);
}

std::string between_turns_sentence(const std::vector<MaintenanceOwner>& owners,
                                   const ClusterSnapshot& snapshot) {
  if (std::ranges::all_of(owners, &MaintenanceOwner::is_done)) return "It is done.";
  if (std::ranges::any_of(owners, &MaintenanceOwner::is_listed))
    return "Waiting for the reservation to end.";
  for (const auto& who : owners) {
    if (!who.has_work_left()) continue;
    if (who.run->pause.count() > 0 && snapshot.at - who.heard_at < who.run->pause)
      return "It pauses for " + report::duration(who.run->pause) + " between batches.";
    return "It has not reserved the next node yet.";
  }
  return "No node is reserved now.";
}

}  // namespace

void describe_maintenance(MaintenanceView& view, const std::vector<MaintenanceOwner>& owners,
                          const ClusterSnapshot& snapshot) {
  view.title = maintenance_title(view, owners);
  const auto add = [&](const std::string& more) {
    view.text += (view.text.empty() || more.empty() ? "" : " ") + more;
  };
  const auto silent = std::ranges::find_if(
      owners, [](const MaintenanceOwner& who) { return who.is_silent && who.has_work_left(); });
  if (silent != owners.end()) {
    add("The run has not gone on. If it has stopped, resume it with --started-before " +
        report::iso_time(silent->run->started_before) + ".");
  }
  const auto awaited = awaited_nodes_sentence(view);
  add(awaited);
  add(delays_sentence(snapshot.delayed_stops, awaited.empty()));
  if (view.text.empty()) add(between_turns_sentence(owners, snapshot));
}

}  // namespace faultline::judge
