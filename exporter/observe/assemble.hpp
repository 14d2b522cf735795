#pragma once

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/basis/impact_basis.hpp"
#include "exporter/observe/client_load.hpp"
#include "exporter/observe/evidence/records.hpp"
#include "exporter/observe/healing/healing.hpp"
#include "exporter/observe/healing/intent.hpp"
#include "exporter/observe/healing/replacement.hpp"
#include "exporter/observe/nodes/inventory.hpp"
#include "exporter/observe/nodes/nodes.hpp"
#include "exporter/observe/quorum/opinions.hpp"
#include "exporter/observe/verdict/measured_tables.hpp"

namespace faultline::observe {

/// All that is kept from one run to the next. Each stage returns a new value of its part.
struct Memory {
  SnapshotPtr previous;  ///< The last one published; null before the first.
  Inventory inventory;
  NodeMemory nodes;
  QuorumMemory quorum;
  LoadMemory load;
  CopyPace pace = {};
  EvidenceMemory evidence = {};
  Contents contents = {};  ///< By the descriptors of `quorum`.
  ReplacementMemory replacement = {};
  MachineOffset machine = {};  ///< As it was when `previous` was made.
  TableMemory tables = {};
  ComparedZones zones = {};
  std::optional<ObserverTime> claimed_since = {};  ///< As in `Opinions`.
};

struct Assembled {
  ClusterSnapshot snapshot;         ///< Without boot and seq, which the publisher adds.
  Memory memory;                    ///< For the next run, once `previous` is set.
  ImpactBasis basis = {};           ///< For forecasts; without boot.
  bool descriptors_wanted = false;  ///< Replicas have changed: they are worth reading at once.
};

/// Readings -> snapshot. Pure: the same readings, memory and time give the same. What is too old,
/// or comes from a node that is not live, becomes unknown, never 0.
[[nodiscard]] Assembled assemble(const Readings& readings, const Memory& before, const Seeds& seeds,
                                 ObserverTime now, const CatchUpLimits& limits = {});

}  // namespace faultline::observe
