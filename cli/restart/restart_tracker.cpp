#include "cli/restart/restart_tracker.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/links.hpp"
#include "common/cluster/membership.hpp"
#include "common/report/sentences.hpp"
#include "exporter/sources/roster.hpp"

namespace faultline::cli {

namespace {

AddressClaim claim_in(const NodeView& node) {
  return {node.id,          node.address,
          node.started_at,  node.liveness.state == Liveness::decommissioned,
          node.sql_address, node.up == true};
}

/// Returns whether the wait for nodes to catch up is over, or is known to be for other nodes.
bool has_caught_up(NodeId id, const ClusterSnapshot& snapshot) {
  const auto& catch_up = snapshot.healing.catch_up;
  auto awaited = catch_up.nodes;
  const auto& stuck = snapshot.verdict.stuck_nodes;
  awaited.insert(awaited.end(), stuck.begin(), stuck.end());
  return !catch_up.is_awaited() || (!awaited.empty() && std::ranges::count(awaited, id) == 0);
}

/// Returns what the cluster's state of catching up says about a node that is done.
const char* catch_up_words(CatchUpState state) {
  if (state == CatchUpState::unknown)
    return ", but the Raft metrics do not confirm that it has caught up";
  return state == CatchUpState::caught_up ? ", and has caught up"
                                          : ", and the remaining wait is for other nodes";
}

/// Returns whether the node's process is there, though it may hang or not be ready.
bool is_running(const NodeView& node) {
  return node.up == true || node.process.state == ProcessState::reachable ||
         node.process.state == ProcessState::unresponsive;
}

void read_view(RestartTracker::Node& node, const NodeView& view, const ClusterSnapshot& snapshot) {
  auto& seen = node.seen;
  if (snapshot.verdict.state != VerdictState::unreachable) seen.at = snapshot.at;
  const auto liveness = view.liveness.state;
  if (node.course.state == RestartState::waiting && view.up == true)
    node.was_leaving = liveness == Liveness::decommissioning;
  // A node that is being decommissioned is never ready, not even after its restart.
  const bool is_ready =
      view.process.ready != false || (node.was_leaving && liveness == Liveness::decommissioning);
  seen.is_serving = view.up == true && is_ready && liveness != Liveness::draining;
  node.runs = is_running(view);
  seen.is_down = seen.at && view.up == false;
  seen.is_reachable = view.process.state == ProcessState::reachable &&
                      snapshot.at - view.process.read_at.value_or(snapshot.at) < kChangeShowsWithin;
  seen.has_caught_up = has_caught_up(view.id, snapshot);
  if (has_restarted(node.history.started_at, view.started_at))
    seen.new_start = as_wall(view.started_at);
  node.history = follow_node(node.history, view);
  node.shown.up = view.up;
  // The node that answers may still have the version of the earlier process in its gossip.
  if (view.started_at == node.history.started_at) node.shown.version = view.version;
}

void measure_times(RestartTracker::Node& node, SteadyTime now) {
  if (!node.shown.batch || !node.seen.is_serving) return;
  auto& down = node.shown.down;
  if (node.course.sign < RestartEvidence::likely) {
    down.reset();
    // A new process may serve before gossip shows its start.
    if (now - node.course.away_at >= kChangeShowsWithin) node.served_at = now;
  } else if (!down) {
    down = std::chrono::ceil<milliseconds>(now - std::exchange(node.served_at, now));
  }
  if (!down || !node.seen.has_caught_up) {
    node.caught_up_at.reset();
  } else if (!node.caught_up_at) {
    node.caught_up_at = now;
  }
}

}  // namespace

WallTime after_last_start(const ClusterSnapshot& snapshot) {
  WallTime last{};
  for (const auto& node : snapshot.nodes)
    last = std::max(last, as_wall(node.started_at).value_or(last));
  return std::chrono::floor<std::chrono::seconds>(last) + std::chrono::seconds{1};
}

std::vector<NodeView> members_of(const ClusterSnapshot& snapshot) {
  std::vector<AddressClaim> claims(snapshot.nodes.size());
  std::ranges::transform(snapshot.nodes, claims.begin(), claim_in);
  auto nodes = snapshot.nodes;
  std::erase_if(nodes, [&](const NodeView& node) {
    return claim_in(node).decommissioned || is_replaced(claim_in(node), claims);
  });
  return nodes;
}

std::vector<NodeId> nodes_in_doubt(const ClusterSnapshot& snapshot) {
  auto nodes = snapshot.verdict.stuck_nodes;
  const auto& behind = snapshot.healing.catch_up.nodes;
  nodes.insert(nodes.end(), behind.begin(), behind.end());
  for (const auto& cut : failing_links(snapshot.connectivity))
    nodes.insert(nodes.end(), {cut.a, cut.b});
  for (const auto& node : snapshot.nodes) {
    if (!is_running(node)) continue;
    const auto liveness = node.liveness.state;
    const bool is_unready = node.process.ready == false && liveness != Liveness::decommissioning;
    if (node.up != true || is_unready || liveness == Liveness::draining || node.stores_missing > 0)
      nodes.push_back(node.id);
  }
  return nodes;
}

bool RestartTracker::Node::can_restart() const {
  if (!is_chosen || !history.started_at || shown.command.empty() || shown.batch) return false;
  // A node that was found drained needs its command even if it has restarted earlier.
  if (is_drained() && !has_served) return true;
  return course.state == RestartState::waiting && (runs || (is_named && seen.is_down));
}

RestartTracker::RestartTracker(Goal goal, const ClusterSnapshot& first, SteadyTime now)
    : goal_(std::move(goal)) {
  auto& version = goal_.version;
  if (!version.empty() && !version.starts_with('v')) version.insert(0, 1, 'v');
  for (const auto& view : first.nodes) {
    auto& node = add(view.id);
    node.is_chosen = std::ranges::count(goal_.chosen, view.id) > 0;
    node.is_named = std::ranges::count(goal_.named, view.id) > 0;
    if (goal_.done_since) node.left_alone_until = now + kCommandActsWithin;
  }
  see(first, {}, now);
}

RestartTracker::Node& RestartTracker::add(NodeId id) {
  return nodes_[id] = {.course = {.id = id}, .shown = {.node_id = id}};
}

void RestartTracker::see(const ClusterSnapshot& snapshot, const std::vector<NodeId>& excused,
                         SteadyTime now) {
  const auto& cluster_id = snapshot.cluster.cluster_id;
  if (!cluster_id_) cluster_id_ = cluster_id;
  if (cluster_id && cluster_id != cluster_id_) {
    fail("another cluster (" + *cluster_id +
         ") responds now; check the address, and that the nodes have kept their stores");
    return;
  }
  catch_up_ = snapshot.healing.catch_up.state;
  for (auto& [id, node] : nodes_) {
    node.seen = {};
    node.runs = false;
    node.shown.up.reset();
  }
  for (const auto& view : snapshot.nodes) {
    if (nodes_.contains(view.id)) continue;
    add(view.id).has_joined = true;
    news_.push_back(node_name(view.id) + " has joined the cluster, and is not part of this run");
  }
  for (const auto& view : snapshot.nodes) {
    auto& node = nodes_.at(view.id);
    const bool is_first_start = !node.history.started_at;
    const bool is_excused = std::ranges::count(excused, view.id) > 0;
    read_view(node, view, snapshot);
    check_need(node, view);
    check_identity(node, view, snapshot);
    if (is_excused) node.must_stay_up = false;
    check_bystander(node);
    if (node.is_chosen && goal_.done_since && as_wall(view.started_at) >= goal_.done_since &&
        (is_first_start || (node.seen.new_start && !is_excused)) && has_version(node)) {
      apply(node, FoundRestarted{}, now);
    }
  }
  for (auto& [id, node] : nodes_) {
    // While the cluster cannot be seen, a node that has served may still do so.
    if (node.seen.is_serving || (!node.seen.at && node.left_alone_until > now))
      node.left_alone_until = now + kCommandActsWithin;
    apply(node, node.seen, now);
  }
}

/// Takes a node out of the run if it no longer belongs to the cluster.
void RestartTracker::check_need(Node& node, const NodeView& view) {
  if (!node.is_chosen || must_stay_reserved(node.course.state) ||
      node.course.state == RestartState::done)
    return;
  const auto name = node_name(view.id);
  // In a list of hosts, a node that died long ago is a leftover. Named alone, it is meant.
  const bool may_be_started =
      node.is_named && goal_.chosen.size() == 1 && node.history.started_at && !view.address.empty();
  if (is_member(view) || (view.liveness.state == Liveness::dead && may_be_started)) return;
  node.is_chosen = false;
  news_.push_back(awaits_removal(view) ? why_no_members({view}) + ", so it needs no restart; " +
                                             how_to_remove({view})
                                       : name + " has been decommissioned, and needs no restart");
}

void RestartTracker::check_identity(Node& node, const NodeView& view,
                                    const ClusterSnapshot& snapshot) {
  const auto name = node_name(view.id);
  const auto liveness = view.liveness.state;
  const bool has_left = liveness == Liveness::decommissioned;
  const bool is_leaving = has_left || liveness == Liveness::decommissioning;
  if (is_leaving) node.must_stay_up = false;
  if (!node.is_chosen || node.seen.is_serving) return;
  if ((has_left || (is_leaving && !node.was_leaving)) && must_stay_reserved(node.course.state)) {
    fail(name + (has_left ? " has been" : " is being") +
         " decommissioned during its restart; resume when its replicas have moved");
  }
  if (const auto& why = view.process.reason; why.starts_with(sources::another_cluster_at(""))) {
    node.is_replaced = true;
    fail(name + " is missing, and " + why + "; check its store and its --join before you resume");
  }
  const auto successor = std::ranges::find_if(snapshot.nodes, [&](const NodeView& other) {
    return nodes_.at(other.id).has_joined && has_replaced(claim_in(other), claim_in(view));
  });
  if (!is_leaving && successor != snapshot.nodes.end()) {
    node.is_replaced = true;
    fail(name + " came back as the new node " + node_name(successor->id) +
         ", so it has lost its store; check that the command keeps the store, and decommission " +
         name + " before you resume");
  }
}

/// Fails the run if a node stops or restarts out of turn. Until the first command has run, nodes
/// may come and go, because an earlier run may still be at work.
void RestartTracker::check_bystander(const Node& node) {
  if (!node.must_stay_up || (!node.seen.new_start && !node.seen.is_down)) return;
  const auto what = node_name(node.course.id) + (node.seen.new_start ? " restarted" : " went down");
  const auto meant =
      all_that([](const Node& each) { return each.shown.stage == RestartStage::restarting; });
  if (node.course.state == RestartState::done && is_canary(node)) {
    fail(what + " soon after it came back with " + node.shown.version +
         "; find out whether that version or a setting crashes it before any other node gets them");
  } else if (node.course.state == RestartState::done) {
    fail(what + " after it was done; see whether it crashed or was evicted");
  } else if (meant.empty()) {
    fail(what + " although it was not its turn; find out why before you resume");
  } else {
    fail(what + " while it was the turn of " + node_names(meant) +
         "; check that the command restarts the right node");
  }
}

void RestartTracker::apply(Node& node, const RestartEvent& event, SteadyTime now) {
  auto& shown = node.shown;
  node.course = advance(std::move(node.course), event, goal_.rules, now);
  const auto& course = node.course;
  fail(course.failure);
  const auto before = std::exchange(shown.stage, published_stage(course.state));

  if (course.state == RestartState::catching_up && !has_version(node)) {
    fail(node_name(course.id) + " came back with version " + shown.version + " instead of " +
         goal_.version);
  }
  if (std::holds_alternative<NodeObservation>(event)) measure_times(node, now);
  if (shown.stage == RestartStage::restarted && before != shown.stage) finish(node);
}

void RestartTracker::finish(Node& node) {
  auto& shown = node.shown;
  if (node.caught_up_at)
    shown.catch_up = std::chrono::ceil<milliseconds>(*node.caught_up_at - node.served_at);
  node.must_stay_up = batches_ > 0 || is_canary(node);
  if (failure_.empty()) shown.output.clear();
  shown.evidence = std::string{shown.batch ? "it" : "without a command of this run, it"} +
                   " started again at " +
                   report::iso_time(as_wall(node.history.started_at).value_or(WallTime{})) +
                   " with " + shown.version + catch_up_words(catch_up_);
  news_.push_back(node_name(shown.node_id) + " is done: " + shown.evidence);
}

bool RestartTracker::is_canary(const Node& node) const {
  if (!goal_.has_canaries || !node.is_chosen || node.has_passed ||
      node.shown.stage < RestartStage::catching_up)
    return false;
  const auto waiting = in_state(RestartState::waiting);
  if (node.shown.batch.value_or(1) == 1 && !waiting.empty()) return true;
  const auto& version = node.shown.version;
  if (version.empty() || passed_versions_.contains(version)) return false;
  const auto is_other = [&](const std::string& one) { return !one.empty() && one != version; };
  return is_other(node.old_version) || std::ranges::any_of(waiting, [&](NodeId id) {
           return is_other(nodes_.at(id).shown.version);
         });
}

std::vector<NodeId> RestartTracker::canaries() const {
  return all_that([this](const Node& node) { return is_canary(node); });
}

void RestartTracker::pass_canaries() {
  for (const auto id : canaries()) {
    nodes_.at(id).has_passed = true;
    passed_versions_.insert(nodes_.at(id).shown.version);
  }
}

bool RestartTracker::has_version(const Node& node) const {
  const auto& runs = node.shown.version;
  const auto& wanted = goal_.version;
  return wanted.empty() || runs == wanted || runs.starts_with(wanted + ".") ||
         runs.starts_with(wanted + "-");
}

void RestartTracker::use_commands(const NodeCommands& commands) {
  for (const auto& [id, command] : commands) {
    if (nodes_.at(id).shown.batch) continue;
    const auto before = std::exchange(nodes_.at(id).shown.command, command);
    if (before.empty() || command.empty() || before == command) continue;
    news_.push_back(node_name(id) + " has another address or locality now, which its command uses");
  }
}

void RestartTracker::begin_batch(const std::vector<NodeId>& nodes, SteadyTime now) {
  ++batches_;
  for (auto& [id, node] : nodes_) {
    node.must_stay_up = node.shown.up == true;
    node.has_served = node.has_served || node.seen.is_serving;
  }
  for (const auto id : nodes) {
    auto& node = nodes_.at(id);
    node.must_stay_up = false;
    node.shown.batch = batches_;
    node.old_version = node.shown.version;
    node.has_passed = false;
    node.served_at = now;
    apply(node, CommandStarted{node.seen.is_serving}, now);
  }
}

void RestartTracker::end_command(NodeId id, const CommandEnded& ended, std::string output,
                                 SteadyTime now) {
  auto& node = nodes_.at(id);
  node.shown.output = std::move(output);
  apply(node, ended, now);
  if (ended.how != CommandEnd::disconnected || !goal_.rules.reboots) return;
  // A refused ssh login has the same exit code, so the user should see what ssh said.
  const auto last_line = split(node.shown.output, '\n').back();
  news_.push_back("The command for " + node_name(id) + " " + ended.words +
                  ", as it may in a reboot" +
                  (last_line.empty() ? "" : " (\"" + std::string{last_line} + "\")"));
}

void RestartTracker::fail(std::string why) {
  if (failure_.empty()) failure_ = std::move(why);
}

std::vector<std::string> RestartTracker::take_news() { return std::exchange(news_, {}); }

std::vector<NodeId> RestartTracker::in_state(RestartState state) const {
  return all_that([&](const Node& node) { return node.is_chosen && node.course.state == state; });
}

std::map<NodeId, std::optional<ClusterTime>> RestartTracker::running() const {
  std::map<NodeId, std::optional<ClusterTime>> found;
  for (const auto& [id, node] : nodes_) {
    if (node.seen.is_serving) found[id] = node.history.started_at;
  }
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
