#pragma once

#include <optional>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/quorum/quorum_view.hpp"

namespace faultline::observe {

/// Says how far we believe gauges that count more unavailable ranges than the descriptors do. A
/// saturated node may count ranges as unavailable that are not (cockroach#66383).
enum class GaugeClaim : std::uint8_t { none, too_young, of_one_node, believed };

/// Holds the three ways to count ranges without quorum. The gauges and the probe can add to the
/// computed count, but their zero is valid only if the rule says that data is available.
struct Opinions {
  Opinion computed = {};  ///< The rule's better count, if that is a result.
  Opinion native = {};    ///< The nodes' gauges.
  Opinion probe = {};     ///< Writes of the exporter's own.
  GaugeClaim claim = GaugeClaim::none;
  std::int64_t claimed = 0;  ///< The ranges that the gauges count.
  std::vector<NodeId> claimed_by = {};
  std::optional<ObserverTime> claimed_since = {};  ///< Kept for the next run.

  /// Returns the worst valid opinion's number; empty when none is valid.
  [[nodiscard]] std::optional<std::int64_t> worst() const {
    return std::max(
        {computed.ranges_unavailable, native.ranges_unavailable, probe.ranges_unavailable});
  }
};

/// `claimed_since` is that of the last run. Pure.
[[nodiscard]] Opinions gather_opinions(const QuorumView& quorum, const Nodes& nodes,
                                       const Readings& readings,
                                       std::optional<ObserverTime> claimed_since, ObserverTime now);

/// Says whether the probe's own ranges answer, which alone says little about the others: none is
/// called unavailable only if the descriptors agree, and one only after it took no write for
/// `kHold`, through any node.
[[nodiscard]] Opinion probe_opinion(const Readings& readings, const Opinion& computed,
                                    ObserverTime now);

}  // namespace faultline::observe
