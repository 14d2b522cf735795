#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "exporter/admission/eviction_gate.hpp"
#include "tests/oracle/dice.hpp"
#include "tests/oracle/exporter.hpp"
#include "tests/oracle/gate_scenario.hpp"
#include "tests/unit/exporter/reservations/shared_store.hpp"

namespace faultline::oracle {

/// Runs the eviction gate's two replicas, each a whole exporter, and their two shared ConfigMaps.
class GateReplicas {
 public:
  /// Tracks the review of one request. Kubernetes asks every ready replica and waits for them all.
  struct Admission {
    struct Call {
      std::size_t replica;
      int boot;
      exporter::EvictionGate::Case one;
    };
    milliseconds began;
    std::vector<Call> open = {};
    bool lacks_answer = false;  ///< The webhook that fails closed has not been answered.
    std::string denial = {};
  };

  /// `scenario` and `world` must outlive this object. `list_pods` returns the API server's pods.
  GateReplicas(const GateScenario& scenario, World& world,
               std::function<exporter::PodList()> list_pods);
  ~GateReplicas();

  /// Steps both replicas. Removes a replica while the scenario says it is lost, then replaces it.
  void step(milliseconds now);
  /// Sends a request to remove `pod` to every replica that Kubernetes considers ready. If it
  /// `fails_closed`, one of them gets it a second time, without the token.
  [[nodiscard]] Admission admit(const exporter::Review& review, bool fails_closed);
  /// Collects the replicas' answers. Returns whether every call has an answer or has timed out.
  [[nodiscard]] bool follow(Admission& admission);

 private:
  class Replica;

  const GateScenario& scenario_;
  World& world_;
  const std::function<exporter::PodList()> list_pods_;
  const MachineClock clock_{world_};
  milliseconds now_{0};
  test::SharedStore::Shared reservations_;
  std::map<std::string, exporter::ReplicaNote> notes_;
  int boots_ = 0;
  Dice dice_{scenario_.cluster.seed};
  std::array<std::unique_ptr<Replica>, 2> replicas_;  // Null while the replica is lost.
};

}  // namespace faultline::oracle
