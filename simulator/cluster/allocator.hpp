#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/cluster/gauges.hpp"
#include "simulator/cluster/replica.hpp"
#include "simulator/cluster/zone.hpp"

namespace faultline::sim::cluster {

/// A store as gossiped.
struct StoreLoad {
  StoreNumber store = 0;
  NodeNumber node = 0;
  std::int64_t ranges = 0, leases = 0;
  bool live = false;  ///< Its node is live and has the store.
  bool dead = false;  ///< Down for longer than server.time_until_store_dead.
  bool draining = false;
  bool leaving = false;  ///< Its node is being decommissioned.
  std::string locality;
  bool reachable = false;
  bool is_full = false;     ///< It takes leases, but no replicas.
  bool is_suspect = false;  ///< It has just returned, so it gets no leases and no replicas.
  bool operator==(const StoreLoad&) const = default;
};

class Node;

/// The number of voters for a range with that replication factor: with fewer nodes than that, the
/// largest odd number that they can hold.
[[nodiscard]] std::int64_t needed_voters(std::int64_t factor, std::int64_t nodes);

/// The replicate queue, lease rebalancer and scanner of one node. Handles the ranges that this
/// node leads, one action at a time, at the recorded speed.
class Allocator {
 public:
  Allocator(Node& host, Gauges& gauges) : host_(host), gauges_(gauges) {}

  /// `is_hurried`: much faster than a real cluster, so that a demo is ready soon.
  void step(bool draining, bool is_hurried = false);
  /// ALTER TABLE ... SCATTER, for a range that this node leads; done by the next steps.
  void scatter(RangeNumber range) { scattering_.emplace(range, false); }
  /// Gives a new range a replica on this node, and the others where this allocator would put them.
  /// It gives it none if some replica has no place.
  void place_new(Descriptor& range);
  /// Something has changed that may give it work.
  void stir();
  /// The range metrics of each of this node's stores that has a replica.
  [[nodiscard]] std::map<StoreNumber, StoreCount> count();
  [[nodiscard]] std::int64_t purgatory(StoreNumber store) const {
    const auto it = purgatory_.find(store);
    return it == purgatory_.end() ? 0 : it->second;
  }
  /// Whether this node has a lease that it must give to a live node before it can shut down.
  [[nodiscard]] bool must_give_leases() const;
  [[nodiscard]] std::int64_t leases_held() const;
  [[nodiscard]] std::int64_t leases_held(StoreNumber store) const;

 private:
  struct Choice {
    Descriptor next;
    const StoreLoad* added = nullptr;
    const StoreLoad* removed = nullptr;
    std::string reason;
    bool adds_diversity = false;
  };
  void refresh();
  /// Notes whether the store is unavailable now, and returns whether it was so a moment ago.
  bool track_suspicion(const StoreLoad& load);
  bool replicate(Replica& replica, bool quick_only);
  /// The next change of the range's replicas, if it needs one.
  [[nodiscard]] std::optional<Choice> choose(const Replica& replica);
  [[nodiscard]] std::optional<Choice> choose_in(const Replica& replica, const Zone& zone) const;
  /// How far the store is from the range's replicas, without the one on `leaves`.
  [[nodiscard]] std::int64_t diversity(const Descriptor& range, NodeNumber leaves,
                                       const StoreLoad& candidate) const;
  [[nodiscard]] std::optional<Choice> rebalance(const Descriptor& range, const Zone& zone) const;
  /// The live store that is the best place for a new replica of this range. A node that has
  /// one is excluded, except `leaves`, whose replica will be removed. Null: no store.
  [[nodiscard]] const StoreLoad* best_target(const Descriptor& range, NodeNumber leaves,
                                             const Zone& zone) const;
  [[nodiscard]] static bool can_take(const StoreLoad& load);
  /// A replica that violates the zone configuration, on other nodes first; 0: none.
  [[nodiscard]] NodeNumber misplaced(const std::vector<NodeNumber>& replicas,
                                     const Zone& zone) const;
  [[nodiscard]] std::int64_t needed(const Descriptor& range, const Zone& zone) const;
  /// How many replicas the zone's shares lack without the one on `leaves`, and with one on `joins`.
  [[nodiscard]] std::int64_t lacking(const Descriptor& range, const Zone& zone,
                                     NodeNumber leaves = 0, const StoreLoad* joins = nullptr) const;
  /// Whether `joins` may have a replica. One that a share needs is only replaced within that share.
  [[nodiscard]] bool serves_shares(const Descriptor& range, const Zone& zone, NodeNumber leaves,
                                   const StoreLoad& joins) const;
  /// The store whose replica is the best to remove. It is this node's only if the shares say so.
  [[nodiscard]] const StoreLoad* least_needed(const Descriptor& range, const Zone& zone) const;
  /// Nodes that are neither dead nor leaving. They determine the number of replicas.
  [[nodiscard]] std::int64_t staying() const;
  /// The store with the fewest leases among those that may take this one; null: none.
  [[nodiscard]] const StoreLoad* lease_taker(const Replica& replica) const;
  void count_change(const Choice& choice, StoreNumber here);
  void log_change(const Choice& choice, StoreNumber here);
  void log_row(const Choice& choice, StoreNumber here, const std::string& event,
               const StoreLoad& changed, const std::string& reason, const StoreLoad* other);
  /// One step of scattering. False: it is over.
  bool step_scatter(Replica& replica, bool& has_moved);
  [[nodiscard]] std::optional<Choice> random_move(const Descriptor& range);
  void rebalance_leases();
  [[nodiscard]] const StoreLoad* fullest_own() const;
  void drain();
  void give_lease(Replica& replica, const StoreLoad& target);
  void scan();
  /// Moves the replica scanner on, unless crdbsim.replica_scanner.enabled is false.
  void step_scanner();
  [[nodiscard]] bool has_dead_replica(const Descriptor& range) const;
  [[nodiscard]] const StoreLoad* store(StoreNumber id) const;
  /// The store of the node's replica of that range.
  [[nodiscard]] const StoreLoad* store_on(const Descriptor& range, NodeNumber node) const {
    return store(range.store_on(node));
  }

  Node& host_;
  Gauges& gauges_;
  std::map<StoreNumber, StoreLoad> stores_;
  std::map<StoreNumber, StoreLoad>
      seen_;  ///< As last gossiped. Own estimates are used until it changes.
  /// Ranges that need no change with that generation and zone, while the stores stay the same.
  std::map<RangeNumber, std::pair<std::int64_t, Zone>> settled_;
  /// For each store that this node has seen live, when it last saw it unavailable; 0: never.
  std::map<StoreNumber, Time> unavailable_at_;
  bool is_hurried_ = false;
  Time replicate_at_ = 0, repair_at_ = 0, lease_at_ = 0, scan_at_ = 0, busy_at_ = 0;
  RangeNumber turn_ = 0, scan_turn_ = 0;
  std::map<StoreNumber, std::int64_t> purgatory_;
  std::map<RangeNumber, bool> scattering_;  ///< With whether a move was considered.
  bool has_scanner_ = false;
  Time visit_at_ = 0;
  std::vector<RangeNumber> unvisited_;  ///< What is left of the scanner's pass.
  std::set<RangeNumber> queued_;        ///< The ranges that had a dead replica at their last visit.
  std::uint64_t log_count_ = 0;
};

}  // namespace faultline::sim::cluster
