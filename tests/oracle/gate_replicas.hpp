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
#include "tests/oracle/exporter.hpp"
#include "tests/oracle/gate_scenario.hpp"
#include "tests/unit/exporter/shared_store.hpp"

namespace faultline::oracle {

/// The two replicas of the gate, each a whole exporter, and the two ConfigMaps between them.
class GateReplicas {
 public:
  /// One admission of a request. Kubernetes asks every ready replica, and waits for all of them.
  struct Admission {
    struct Call {
      std::size_t replica;
      int boot;
      exporter::EvictionGate::Case one;
    };
    milliseconds began;
    std::vector<Call> open = {};
    int answers = 0;
    std::string denial = {};
  };

  /// `scenario` and `world` outlive this. `list_pods` says what the API server has at that moment.
  GateReplicas(const GateScenario& scenario, World& world,
               std::function<exporter::PodList()> list_pods);
  ~GateReplicas();

  /// Lets both replicas work, or loses and replaces them.
  void step(milliseconds now);
  [[nodiscard]] Admission admit(exporter::GateOperation operation, const std::string& pod);
  /// Returns whether every call has an answer or has timed out.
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
  std::array<std::unique_ptr<Replica>, 2> replicas_;  // Null: it is lost.
};

}  // namespace faultline::oracle
