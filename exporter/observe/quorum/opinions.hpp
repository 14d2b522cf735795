#pragma once

#include "exporter/observe/nodes/nodes.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/observe/quorum/descriptors.hpp"
#include "exporter/observe/quorum/lost_stores.hpp"

namespace faultline::observe {

/// What is kept of the opinions from one run to the next.
struct OpinionMemory {
  Descriptors descriptors;
  Departures departures;
  LostStores lost_stores;
  EarlyLoss early_loss;
  QuorumCounts counts;
  WantedReplicas wanted;
  std::optional<ObserverTime> doubted_since;  ///< Since when the quorum is in doubt.
  std::optional<ObserverTime>
      native_more_since;  ///< Since when the gauges count more than `computed`.
};

/// Nodes whose gauges count more unavailable ranges than the range descriptors explain.
enum class GaugeClaim : std::uint8_t { none, too_young, unconfirmed, confirmed };

/// Writes that may wait although their ranges have quorum. The first two are as in `Verdict`.
struct Stalls {
  std::optional<std::int64_t> ranges;
  std::vector<NodeId> stuck_nodes;
  std::string sentence = {};  ///< Who is behind or stuck, also when nobody waits for that any more.
  std::vector<NodeId> failing_nodes = {};  ///< They are overloaded, or about to fail.
  std::string outage = {};  ///< The signs of ranges that cannot serve; empty if there are none.
};

/// Stage 3: how many ranges have lost their quorum, counted in three ways, and what is in doubt.
struct Opinions {
  Opinion native;    ///< The nodes' gauges.
  Opinion computed;  ///< The range descriptors against the nodes that are up.
  Opinion probe;     ///< Writes of the exporter's own.

  std::optional<Quorum> quorum;  ///< Behind `computed`; empty: the descriptors are no use.
  std::int64_t up = 0;           ///< Nodes up, with those in doubt while that is too young.
  bool doubt_is_young = false;   ///< Too young for an alarm.
  bool on_hold = false;          ///< The quorum is in doubt, and the doubt is young.
  bool at_least = false;         ///< `computed` finds a loss, and nodes in doubt may add to it.
  std::int64_t lost_early = 0;   ///< Ranges that `EarlyLoss` holds back.
  std::string departed = {};     ///< Nodes that left since the descriptors were read; empty: none.
  std::set<NodeId> moved = {};   ///< Of these, whose replicas count as up: they are elsewhere.
  std::int64_t perhaps_moved = 0;  ///< Ranges with quorum only if their replicas are elsewhere.
  GaugeClaim claim = GaugeClaim::none;
  std::int64_t claimed = 0;      ///< Ranges that the gauges count.
  std::string claimed_by = {};   ///< The only node that does, if there is only one.
  std::string lost_stores = {};  ///< Which stores are missing, for people; empty: none.
  std::optional<std::int64_t> underreplicated;
  std::int64_t writes_lost = 0;  ///< Of the probe, since the start.
  bool lost_lately = false;

  std::map<NodeId, std::int64_t> stores_missing = {};  ///< By node, where it is known.
  std::vector<MissingStore> missing_stores = {};
  CatchUp catch_up = {};           ///< Set by `assemble`, because it needs the rest.
  Stalls stalls = {};              ///< The same.
  std::string silent_tables = {};  ///< Also set by `assemble`: which tables do not answer.
  bool links_in_doubt = false;     ///< The same: see `Links::are_in_doubt`.
  StoreOwners owners = {};
  bool descriptors_wanted = false;  ///< They are worth reading at once.
  OpinionMemory kept = {};
};

/// `previous` may be null.
[[nodiscard]] Opinions weigh_opinions(const Inventory& inventory, const Nodes& nodes,
                                      const Readings& readings, const OpinionMemory& before,
                                      const Verdict* previous, ObserverTime now);

/// Whether the probe's own ranges answer, which alone says little about the others: none is called
/// unavailable only if the descriptors agree, and one only after it took no write for `kHold`,
/// through any node.
[[nodiscard]] Opinion probe_opinion(const Readings& readings, const Opinion& computed,
                                    ObserverTime now);

/// The worst valid opinion's number; empty when none is valid.
[[nodiscard]] std::optional<std::int64_t> worst_valid(const Opinions& opinions);

}  // namespace faultline::observe
