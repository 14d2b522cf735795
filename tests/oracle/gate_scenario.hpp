#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/oracle/history.hpp"

namespace faultline::oracle {

/// What the StatefulSet's template does to a pod. With a wrong probe its node votes, and the pod is
/// never ready. With a wrong command its container runs without a node.
FAULTLINE_ENUM(Template, good, wrong_probe, wrong_command, missing_image);

/// What goes wrong around the gate. `replica_lost`: its machine is silent, and still has its
/// Service's address. `api_absent`: the replicas cannot reach the API server, which still calls
/// them.
FAULTLINE_ENUM(Trouble, replica_lost, replica_cut_off, connections_reset, api_absent, api_slow,
               budget_refuses, pod_breaks);

/// What operators do to a StatefulSet behind the gate, and what goes wrong meanwhile.
struct GateScenario {
  struct Drain {
    milliseconds at;
    int host;
  };
  struct Rollout {
    milliseconds at;
    Template to;
  };
  struct Spell {
    Trouble what;
    milliseconds at;
    milliseconds lasts;
    int which = 0;  ///< The replica (0 or 1), or the host.
  };

  History cluster;
  bool has_budget = true;  ///< It lets a pod go while all others are ready.
  bool pods_move = true;   ///< Otherwise a pod waits until its machine's drain has ended.
  std::vector<Drain> drains;
  std::vector<Rollout> rollouts;  ///< The last one is to a good template.
  std::vector<Spell> spells;

  /// Returns the spell of this kind that holds at `now`, or null.
  [[nodiscard]] const Spell* spell(Trouble what, milliseconds now) const;
};

/// The same on every machine.
[[nodiscard]] GateScenario make_gate_scenario(std::uint64_t seed);
[[nodiscard]] std::string describe(const GateScenario& scenario);

}  // namespace faultline::oracle
