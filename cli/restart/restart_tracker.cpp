#include "cli/restart/restart_tracker.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace faultline::cli {

WallTime after_last_start(const ClusterSnapshot& snapshot) {
  WallTime last{};
  for (const auto& node : snapshot.nodes) last = std::max(last, node.started_at.value_or(last));
  return std::chrono::floor<std::chrono::seconds>(last) + std::chrono::seconds{1};
}

RestartTracker::RestartTracker(const NodeCommands& commands, WallTime started_before,
                               std::string version)
    : started_before_(started_before), version_(std::move(version)) {
  if (!version_.empty() && !version_.starts_with('v')) version_.insert(0, 1, 'v');
  for (const auto& [id, command] : commands) {
    nodes_[id] = {.shown = {.node_id = id, .command = command}, .is_chosen = true};
  }
}

void RestartTracker::see(const ClusterSnapshot& snapshot, SteadyTime now) {
  for (const auto& view : snapshot.nodes) {
    auto& node = nodes_[view.id];
    auto& shown = node.shown;
    shown.node_id = view.id;
    shown.up = view.up;
    node.is_serving =
        view.up == true && view.process.ready != false && view.liveness.state != Liveness::draining;
    // Another gateway may still gossip the earlier process.
    if (view.started_at >= node.started_at) shown.version = view.version;
    const bool has_started = node.started_at && view.started_at > node.started_at;
    node.started_at = std::max(node.started_at, view.started_at);
    if (view.liveness.state == Liveness::decommissioned) node.must_stay_up = false;

    if (shown.stage == RestartStage::restarting || shown.stage == RestartStage::catching_up) {
      node.has_new_start = node.has_new_start || has_started;
      if (has_started && node.has_settled)
        fail(node_name(view.id) + " started once more while it caught up; see whether it crashed");
    } else {
      check_bystander(node, has_started);
    }
    if (node.is_chosen) follow_restart(node, snapshot.healing.catch_up, now);
  }
}

/// Until the first command has run, nodes may come and go: an earlier run may still be at work.
void RestartTracker::check_bystander(const Node& node, bool has_started) {
  if (node.must_stay_up && (has_started || node.shown.up == false)) {
    const auto meant = in_stage(RestartStage::restarting);
    fail(node_name(node.shown.node_id) + (has_started ? " restarted" : " went down") +
         (meant.empty() ? " although it was not its turn"
                        : " while it was the turn of " + node_names(meant) +
                              "; check that the command restarts the right node"));
  }
}

void RestartTracker::follow_restart(Node& node, const CatchUp& catch_up, SteadyTime now) {
  auto& shown = node.shown;
  const auto name = node_name(shown.node_id);
  const auto enter = [&](RestartStage stage) {
    shown.stage = stage;
    const auto took = std::chrono::ceil<milliseconds>(now - std::exchange(node.stage_since, now));
    return shown.batch ? std::optional{took} : std::nullopt;
  };
  if (shown.stage == RestartStage::not_restarted && node.started_at >= started_before_ &&
      has_version(node)) {
    enter(RestartStage::catching_up);
  }
  if (!node.is_serving) {
    node.must_react_by.reset();
    return;
  }
  if (shown.stage == RestartStage::restarting) {
    if (node.has_new_start)
      shown.down = enter(RestartStage::catching_up);
    else if (node.must_react_by && now >= *node.must_react_by)
      fail("the command for " + name + " succeeded, but " + name + " has not restarted");
    node.stage_since = now;
  }
  if (shown.stage != RestartStage::catching_up || node.command_runs) return;
  // A command may restart its node twice, and gossip shows the second start a little later.
  constexpr milliseconds kStartIsSeenWithin{5'000};
  node.has_settled = node.command_ended && now - *node.command_ended >= kStartIsSeenWithin;
  if (!has_version(node)) {
    fail(name + " came back with version " + shown.version + " instead of " + version_);
  } else if (!catch_up.is_awaited()) {
    shown.catch_up = enter(RestartStage::restarted);
    node.must_stay_up = batches_ > 0;
    if (failure_.empty()) shown.output.clear();
  }
}

bool RestartTracker::has_version(const Node& node) const {
  const auto& runs = node.shown.version;
  return version_.empty() || runs == version_ || runs.starts_with(version_ + ".") ||
         runs.starts_with(version_ + "-");
}

void RestartTracker::begin_batch(const std::vector<NodeId>& nodes, SteadyTime now) {
  ++batches_;
  for (auto& [id, node] : nodes_) node.must_stay_up = node.shown.up != false;
  for (const auto id : nodes) {
    auto& node = nodes_.at(id);
    node.shown.stage = RestartStage::restarting;
    node.shown.batch = batches_;
    node.command_runs = true;
    node.stage_since = now;
  }
}

void RestartTracker::end_command(NodeId id, const std::string& failure, std::string output,
                                 SteadyTime now, milliseconds patience) {
  auto& node = nodes_.at(id);
  node.command_runs = false;
  node.command_ended = now;
  node.shown.output = std::move(output);
  node.must_react_by = now + patience;
  if (!failure.empty()) fail("the command for " + node_name(id) + " " + failure);
}

void RestartTracker::fail(std::string why) {
  if (failure_.empty()) failure_ = std::move(why);
}

std::vector<NodeId> RestartTracker::in_stage(RestartStage stage) const {
  std::vector<NodeId> found;
  for (const auto& [id, node] : nodes_) {
    if (node.is_chosen && node.shown.stage == stage) found.push_back(id);
  }
  return found;
}

std::vector<NodeId> RestartTracker::candidates() const {
  auto found = in_stage(RestartStage::not_restarted);
  std::erase_if(found, [this](NodeId id) {
    const auto& node = nodes_.at(id);
    return !node.is_serving || !node.started_at || node.shown.command.empty();
  });
  return found;
}

std::vector<NodeRestart> RestartTracker::chosen() const {
  std::vector<NodeRestart> found;
  for (const auto& [id, node] : nodes_) {
    if (node.is_chosen) found.push_back(node.shown);
  }
  return found;
}

}  // namespace faultline::cli
