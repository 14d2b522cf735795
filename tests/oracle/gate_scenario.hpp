#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/oracle/history.hpp"

namespace faultline::oracle {

/// Says how the StatefulSet's template affects a pod. With a wrong probe the node votes, but the
/// pod is never ready. With a wrong command the container runs without a node.
FAULTLINE_ENUM(Template, good, wrong_probe, wrong_command, missing_image);

/// Names what can go wrong around the gate. With `replica_lost`, a replica's machine is silent but
/// the Service still points to it. With `api_absent`, the replicas cannot reach the API server,
/// which still calls them. With `status_lags`, a pod's status is not updated. With `late_eviction`,
/// a second caller evicts a pod that is being replaced, and the API server is slow to do so.
FAULTLINE_ENUM(Trouble, replica_lost, replica_cut_off, connections_reset, api_absent, api_slow,
               budget_refuses, pod_breaks, status_lags, late_eviction);

/// Describes what operators do to a StatefulSet behind the gate, and what goes wrong meanwhile.
struct GateScenario {
  struct Drain {
    milliseconds at;
    int host;
    bool deletes = false;  ///< The caller deletes the pod instead of evicting it.
  };
  struct Rollout {
    milliseconds at;
    Template to;
  };
  /// Describes a period during which one kind of trouble lasts.
  struct Spell {
    Trouble what;
    milliseconds at;
    milliseconds lasts;
    int which = 0;  ///< The replica (0, 1 or kBoth), or the host.
  };

  static constexpr int kBoth = 2;

  History cluster;
  bool has_budget = true;  ///< A disruption budget lets a pod go only if all others are ready.
  bool pods_move = true;   ///< Otherwise a pod waits until its machine's drain has ended.
  std::vector<Drain> drains;
  std::vector<Rollout> rollouts;  ///< The last one is to a good template.
  std::vector<Spell> spells;

  /// Returns the spell of this kind that holds at `now`, or null.
  [[nodiscard]] const Spell* spell(Trouble what, milliseconds now) const;
};

/// Returns a random scenario. A seed gives the same scenario on every machine.
[[nodiscard]] GateScenario make_gate_scenario(std::uint64_t seed);
[[nodiscard]] std::string describe(const GateScenario& scenario);

}  // namespace faultline::oracle
