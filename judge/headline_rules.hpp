#pragma once

#include <string>
#include <vector>

#include "judge/reconnection.hpp"
#include "judge/sample.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

/// What the rules look at.
struct HeadlineFacts {
  const ClusterSnapshot& snapshot;
  const Sample& sample;
  const Headline& shown;
  const Reconnection& reconnection;
  ClientSource source = ClientSource::none;
  bool failing = false;
  std::vector<NodeId> nodes = {};  ///< That are gone or do not answer.
  std::string who = {};            ///< "n2 is down"; empty: no node is.
  bool leases_held = false;        ///< The cluster still calls one of them live.

  [[nodiscard]] std::string verdict() const { return sentence(snapshot.verdict.sentence); }
};

/// Fills `nodes`, `who` and `leases_held`.
void name_nodes(HeadlineFacts& facts);

/// The worst thing that is true of one snapshot. Pure.
[[nodiscard]] Headline headline_of(const HeadlineFacts& facts);

}  // namespace faultline::judge
