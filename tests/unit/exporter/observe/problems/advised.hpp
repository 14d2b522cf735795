#pragma once

#include <string>
#include <vector>

#include "exporter/reservations/reservation_table.hpp"
#include "exporter/safety/proofs.hpp"
#include "judge/advice/steps.hpp"
#include "judge/judge.hpp"
#include "tests/unit/exporter/observe/loaded_cluster.hpp"
#include "tests/unit/exporter/safety/laid_out.hpp"

namespace faultline::test {

/// Shows each snapshot of a toy cluster to a judge, as the observer does.
struct Advised : LoadedCluster {
  explicit Advised(int nodes = 3, int voters = 3, int stores = 1) {
    toy = ToyCluster{nodes, 30, voters, stores};
    steps_after(5s);
  }

  std::vector<std::string> steps_after(milliseconds time) {
    for (; time > 0ms; time -= 1s) {
      pass(1s);
      read();
      state = snapshot();
      if (!reserved.empty()) state.reservations.emplace_back().nodes = reserved;
      state.problems = questions::problems_with_proofs(
          questions::with_reservations(toy.basis, state.reservations));
      judge.see(state);
    }
    std::vector<std::string> titles;
    if (!state.judgement.action) return titles;
    for (const auto& one : action().steps.value()) titles.push_back(one.step.title);
    return titles;
  }
  void drain(int node) {
    bend_gossip([node](sources::GossipView& view) {
      view.rows.at(static_cast<std::size_t>(node) - 1).draining = true;
    });
  }
  /// Has chaosd report a fault on the node from now on. The test itself makes its effects.
  FaultView& inject(FaultKind kind, int node) {
    auto& fault = faults.emplace_back();
    fault.id = {"f-" + std::to_string(faults.size())};
    fault.kind = kind;
    fault.state = FaultState::active;
    fault.target = "crdb-" + std::to_string(node);
    fault.node_id = NodeId{node};
    fault.active_at = fault.created_at = toy.now;
    fault.expires_at = toy.now + 1h;
    bend = [this](observe::Readings& all) {
      auto chaos = all.containers ? *all.containers->part : ChaosView{"c-1", 1, {}, {}};
      chaos.faults = faults;
      all.containers = good(std::move(chaos), toy.now);
    };
    return fault;
  }
  [[nodiscard]] const NextAction& action() const { return state.judgement.action.value(); }
  [[nodiscard]] bool is_routine() const { return !action().unplanned && !state.judgement.incident; }

  std::vector<NodeId> reserved;
  std::vector<FaultView> faults;
  ClusterSnapshot state;
  judge::Judge judge;
};

inline std::vector<std::string> steps_of(LaidOut& cluster) {
  std::vector<std::string> titles;
  for (const auto& one : questions::problems_with_proofs(cluster.basis()))
    titles.push_back(judge::step_for(one).step.title);
  return titles;
}

}  // namespace faultline::test
