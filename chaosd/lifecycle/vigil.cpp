#include "chaosd/lifecycle/vigil.hpp"

#include <algorithm>
#include <utility>

#include "chaosd/lifecycle/outcome.hpp"
#include "common/base/text.hpp"
#include "common/poll/wakeup.hpp"
#include "common/report/bounds.hpp"

namespace faultline::chaos {

namespace {

/// It is open, or nothing was recorded after its end yet.
bool needs_a_look(const FaultRecord& record) {
  const auto& view = record.view;
  if (is_open(view.state)) return true;
  return view.active_at && view.ended_at && !(record.outcome && record.outcome->complete);
}

bool was_planned_as_safe(const FaultRecord& record) {
  return record.plan && record.plan->quorum_lost == 0 && record.plan->quorum_lost_already;
}

std::set<NodeId> nodes_of(const std::vector<FaultRecord>& records, bool open_only) {
  std::set<NodeId> nodes;
  for (const auto& record : records) {
    if (open_only && !is_open(record.view.state)) continue;
    if (record.view.node_id && !spares_node(record.view.kind)) nodes.insert(*record.view.node_id);
  }
  return nodes;
}

bool is_out_of_service(ContainerState state) {
  return state == ContainerState::exited || state == ContainerState::paused ||
         state == ContainerState::restarting || state == ContainerState::removed;
}

/// "n1 was paused and n3 died". Only the runtime knows that a process has ended.
std::string what_became_of(const std::set<NodeId>& nodes, const std::vector<TargetView>& targets) {
  std::vector<NodeId> paused;
  std::vector<NodeId> ended;
  std::vector<NodeId> silent;
  for (const NodeId id : nodes) {
    const auto target =
        std::ranges::find_if(targets, [&](const auto& one) { return one.node_id == id; });
    const auto state = target == targets.end() ? ContainerState::unknown : target->state;
    (state == ContainerState::paused ? paused
     : is_out_of_service(state)      ? ended
                                     : silent)
        .push_back(id);
  }
  std::vector<std::string> parts;
  if (!paused.empty()) parts.push_back(nodes_with_verb(paused, "was", "were") + " paused");
  if (!silent.empty()) parts.push_back(node_names(silent) + " stopped responding");
  if (!ended.empty()) parts.push_back(node_names(ended) + " died");
  return listed(parts);
}

/// The highest forecast of all open faults.
std::int64_t forecast_of(const std::vector<FaultRecord>& records) {
  std::int64_t most = 0;
  for (const auto& record : records) {
    if (!is_open(record.view.state) || !record.plan || !record.plan->quorum_lost) continue;
    most = std::max(most, record.plan->quorum_lost_in_all());
  }
  return most;
}

}  // namespace

void Vigil::step() {
  if (!exporter_.is_found()) return;
  const auto since = clock_.now().wall - kComingBack;
  const auto records = ledger_.records_since(since);
  if (std::ranges::none_of(records, needs_a_look)) {
    blind_ = false;
    next_report_.clear();
    return;
  }
  const auto state = exporter_.state();
  // A fault may have begun while the exporter answered. Its node has not died by itself.
  if (mode_ == GuardMode::enforce) protect(ledger_.records_since(since), state);
  note_outcomes(records, state);
}

void Vigil::note_outcomes(const std::vector<FaultRecord>& records,
                          const Result<ClusterState>& state) {
  const Now now = clock_.now();
  bool may_ask = true;  // For one report a step, so that the next look is not late.
  for (const auto& record : records) {
    if (!record.view.active_at || (record.outcome && record.outcome->complete)) continue;
    Outcome outcome = record.outcome.value_or(Outcome{});
    add_look(outcome, state);
    const bool over = !is_open(record.view.state);
    bool is_final = false;
    auto& due = next_report_[record.view.id.value];
    if (state && now.steady >= due && std::exchange(may_ask, false)) {
      due = now.steady + std::max(kReportEvery, kEvery * static_cast<int>(records.size()));
      const auto figures = exporter_.figures(record.view.id);
      add_figures(outcome, figures);
      is_final = figures && figures->has_ended;
    }
    auto& together = outcome.together_with;
    for (const auto& other : records) {
      const FaultId& id = other.view.id;
      if (id == record.view.id || !is_open(other.view.state)) continue;
      if (std::ranges::find(together, id) == together.end()) together.push_back(id);
    }
    const bool waited = over && now.wall - *record.view.ended_at > kLastLook;
    outcome.complete = over && (is_final || waited);
    ledger_.note_outcome(record.view.id, outcome);
  }
}

void Vigil::protect(const std::vector<FaultRecord>& records, const Result<ClusterState>& state) {
  std::vector<FaultRecord> watched;
  for (const auto& record : records) {
    const auto is = record.view.state;
    const bool in_effect =
        is == FaultState::queued || is == FaultState::injecting || is == FaultState::active;
    if (in_effect && was_planned_as_safe(record)) watched.push_back(record);
  }
  if (watched.empty()) {
    blind_ = false;
    return;
  }
  // The runtime reports the death of a target even while the exporter does not answer.
  const auto others = others_down(records, state);
  if (others.empty()) return report_blind(watched, state ? "" : state.error().message);
  const std::string reason = why_undo(records, others, state);
  if (reason.empty()) return;
  for (const auto& record : watched) {
    log_.warn("the guard reverts a fault", {{"fault", record.view.id.value}, {"reason", reason}});
    (void)ledger_.request_undo(record.view.id, reason);
  }
}

std::set<NodeId> Vigil::others_down(const std::vector<FaultRecord>& records,
                                    const Result<ClusterState>& state) const {
  std::set<NodeId> down = state ? state->down : std::set<NodeId>{};
  for (const auto& target : board_.targets()) {
    if (target.node_id && is_out_of_service(target.state)) down.insert(*target.node_id);
  }
  for (const NodeId ours : nodes_of(records, false)) down.erase(ours);
  return down;
}

/// A single partition is asked about as one: the exporter adds the dead nodes by itself. All other
/// faults are judged as if their nodes were killed.
ImpactQuestion Vigil::question(const std::vector<FaultRecord>& records,
                               const std::set<NodeId>& others) const {
  ImpactQuestion asked{nodes_of(records, true), ImpactFault::partition, {}};
  bool is_partition = asked.nodes.size() == 1;
  for (const auto& record : records) {
    if (!is_open(record.view.state) || spares_node(record.view.kind)) continue;
    const auto peers = board_.nodes_of(record.params.peers);
    is_partition = is_partition && row_of(record.view.kind).share == Share::cut && !peers.empty();
    asked.from.insert(peers.begin(), peers.end());
  }
  if (is_partition) return asked;
  asked.nodes.insert(others.begin(), others.end());
  return {asked.nodes, ImpactFault::kill, {}};
}

/// Why the faults that were planned as safe must end; empty: they may stay.
std::string Vigil::why_undo(const std::vector<FaultRecord>& records, const std::set<NodeId>& others,
                            const Result<ClusterState>& state) {
  const auto impact = exporter_.impact(question(records, others), false);
  const std::string cause = what_became_of(others, board_.targets());
  if (impact && impact->valid) {
    report_blind(records, "");
    // The sum is the same whether the cluster has noticed the deaths or not.
    const auto lost = *impact->quorum_lost + *impact->quorum_lost_already - forecast_of(records);
    if (lost <= 0) return "";
    const bool is_exact = report::quorum_loss_of(*impact).is_exact() &&
                          std::ranges::none_of(records, [](const FaultRecord& one) {
                            return is_open(one.view.state) && only_hinders(one.view.kind);
                          });
    return cause + ", and together with this fault " +
           report::ranges_would({.least = is_exact ? lost : 0, .most = lost}, "lose quorum") +
           ": undone";
  }
  // Without quorum the survivors may not report the ranges, but the verdict is still known.
  if (state && state->verdict == VerdictState::unavailable) {
    return cause + ", and together with this fault the cluster is unavailable (" + state->sentence +
           "): undone";
  }
  report_blind(records, cause + ", and the impact together with this fault is not " +
                            "known: " + (impact ? impact->reason : impact.error().message));
  return "";
}

void Vigil::report_blind(const std::vector<FaultRecord>& records, const std::string& why) {
  const bool was_blind = std::exchange(blind_, !why.empty());
  if (was_blind == blind_) return;
  if (blind_) {
    log_.warn("active faults are not watched and end at their deadlines", {{"error", why}});
  } else {
    log_.info("active faults are watched again");
  }
  for (const auto& record : records) {
    if (!is_open(record.view.state)) continue;
    feed_.publish(
        {0, clock_.now().wall, ChaosEvent::Kind::fault_state, record.view.target,
         record.view.node_id, record.view.id, std::string{to_string(record.view.state)},
         describe(record.view) +
             (blind_ ? "; not watched, it ends at its deadline: " + why : "; watched again")});
  }
}

void Vigil::run(const std::stop_token& stop) {
  poll::Wakeup pause;  // Never rung.
  while (!stop.stop_requested()) {
    step();
    (void)pause.wait(stop, std::chrono::steady_clock::now() + kEvery);
  }
}

}  // namespace faultline::chaos
