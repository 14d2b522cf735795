#pragma once

#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "judge/reconnection.hpp"
#include "judge/sample.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

/// Holds the inputs of the headline rules.
struct HeadlineFacts {
  const ClusterSnapshot& snapshot;
  const Sample& sample;
  const Headline& shown;
  const Reconnection& reconnection;
  ClientSource source = ClientSource::none;
  bool failing = false;
  std::vector<NodeId> nodes = {};  ///< The nodes that are gone or do not answer.
  std::string who = {};            ///< Words such as "n2 is down"; empty if no node is.
  bool leases_held = false;        ///< The cluster still calls one of `nodes` live.

  [[nodiscard]] std::string verdict() const { return sentence(snapshot.verdict.sentence); }
};

/// Fills in `nodes`, `who` and `leases_held` from the snapshot.
void name_nodes(HeadlineFacts& facts);

/// Returns the headline for the worst thing that is true of one snapshot. Pure.
[[nodiscard]] Headline headline_of(const HeadlineFacts& facts);

/// Describes the cluster, and leaves out what is not known. For example: "5 nodes in 2 regions run
/// the database bank. Each of its 15 tables has 3 replicas." Pure.
[[nodiscard]] std::string description_of(const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
