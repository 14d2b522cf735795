#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/cluster/node.hpp"
#include "tests/oracle/dice.hpp"
#include "tests/oracle/history.hpp"

namespace faultline::oracle {

namespace model = sim::cluster;

struct UserTable {
  const char* name;
  std::int64_t id;
  model::RangeNumber first_range;
  model::RangeNumber last_range;
};
/// The user tables share three ranges among themselves, and the last of the probe's four ranges.
inline constexpr std::array kUserTables{
    UserTable{"orders", 106, 45, 45}, UserTable{"customers", 107, 45, 46},
    UserTable{"invoices", 108, 47, 47}, UserTable{"coupons", 109, 47, 47},
    UserTable{"reviews", 113, 51, 51}};
/// The range of invoices and coupons, to which `History::only_replica_on` applies.
inline constexpr model::RangeNumber kLoneRange = 47;
/// The table customers is split at this value.
inline constexpr auto kValueInKey = "ann@example.org";
inline constexpr std::int64_t kFirstUserTable = 106;
inline constexpr std::int64_t kProbeTable = 112;
inline constexpr model::RangeNumber kFirstProbeRange = 48;
inline constexpr int kProbeRanges = 4;
inline constexpr model::Time kFoundedAt = 1'795'000'000 * model::kSecond;

/// Maps each range to the stores of its voters.
using Voters = std::map<model::RangeNumber, std::set<model::StoreNumber>>;

/// Runs the simulator's nodes on their hosts, with a network that takes no time and a clock that
/// only `advance` moves. For speed, the cluster begins with its replicas in place, and has only the
/// system ranges that the simulator uses.
class World {
 public:
  struct Host {
    std::unique_ptr<model::Node> node;  ///< Null while the process does not run.
    model::Gauges last_gauges;  ///< Those of its last process, which a status may still hold.
    bool paused = false;
    bool is_loading = false;  ///< Its process only says that it waits, as it loads its stores.
    bool isolated = false;    ///< Cut off from other nodes, but not from the exporter.
    std::map<int, model::Time>
        cut_from;              ///< The hosts that get none of its packets, and since when.
    bool is_upgraded = false;  ///< It runs v25.4, whatever the release of the history is.
    std::int64_t starts = 0;   ///< Connections end when this changes.
  };

  /// Starts the cluster and runs it until its gauges are healthy. `history` must outlive the world.
  explicit World(const History& history);

  void advance(milliseconds step);
  /// Delivers the messages that `node` was just asked to send, and all answers to them.
  void send_from(model::Node& node);

  /// Starts the node on `host`. With `without_store`, the node is not given its last store.
  void start(int host, bool without_store = false);
  void kill(int host);
  void pause(int host, bool paused) { hosts_.at(host).paused = paused; }
  void set_loading(int host, bool is_loading) { hosts_[host].is_loading = is_loading; }
  void isolate(int host, bool isolated);
  /// Drops the packets from `host` to `peer`, and unless `one_way` those that come back too.
  void cut(int host, int peer, bool one_way);
  void mend(int host, int peer);
  /// Does what `cockroach node decommission` or `recommission` does, through any working node.
  void set_membership(model::NodeNumber node, const std::string& membership);
  /// Returns the nodes with this membership, as the first node that is live knows them.
  [[nodiscard]] std::set<model::NodeNumber> nodes_that_are(const std::string& membership) const;
  /// Moves random replicas between live nodes, as rebalancing by load may: a move never brings a
  /// range's voters closer together. Needs `History::apart_hosts`.
  void move_some_replicas(Dice& dice);
  [[nodiscard]] int moves() const { return moves_; }
  /// Mends the zone configuration of `History::wants_more`.
  void drop_constraints();
  /// Deletes the stores of a host that is down, so that the host joins again as a new node.
  void erase(int host);
  /// Exchanges the stores of a host that is down for those of a disk that is not mounted. At first
  /// that disk is empty.
  void swap_disk(int host);
  /// Stops the nodes of both hosts, and exchanges their stores.
  void move_stores(int host, int other);
  /// Returns the node whose stores are on the host's disk that is not mounted, or 0.
  [[nodiscard]] model::NodeNumber unmounted_node(int host) const;
  /// Chooses the release that the host runs from its next start on.
  void set_upgraded(int host, bool is_upgraded) { hosts_[host].is_upgraded = is_upgraded; }
  /// Deletes all stores, and begins a cluster with another id.
  void wipe();

  [[nodiscard]] model::Time now() const { return now_; }
  [[nodiscard]] const std::map<int, Host>& hosts() const { return hosts_; }
  /// Returns the node on `host`, or null if the node is down or paused.
  [[nodiscard]] model::Node* awake(int host) const;
  /// Returns the id of the node on `host`, even while it is down, or 0 if it has not joined yet.
  [[nodiscard]] model::NodeNumber node_on(int host) const;
  /// Returns the range descriptors that a majority of their replicas has accepted.
  [[nodiscard]] const std::map<model::RangeNumber, model::Descriptor>& ranges() const {
    return ranges_;
  }
  /// Returns the stores of the range's non-voters. The simulator has only voters, so non-voters
  /// appear in the descriptors and change nothing else.
  [[nodiscard]] std::vector<model::StoreNumber> non_voters(const model::Descriptor& range) const;

  /// Returns the store of the learner, or 0 if there is none. The simulator has no learners, so
  /// this one appears only in the first user range's descriptor and in the gauges.
  [[nodiscard]] model::StoreNumber learner() const;
  [[nodiscard]] const History& history() const { return history_; }

  [[nodiscard]] static std::string sql_address(int host);
  [[nodiscard]] static std::string http_address(int host);
  /// Returns the host that has this SQL or HTTP address, or 0 if no host has it.
  [[nodiscard]] static int host_at(const std::string& address);

  /// The voters that the meta range last listed. It learns of each move separately, and a bit late.
  Voters listed;
  std::map<std::string, std::string> settings;  ///< The cluster settings that were changed.
  bool non_voters_leave = false;  ///< A node that is being decommissioned has no non-voters.

 private:
  /// A node saves each change before it acts on it, so `kill` takes the replicas from its memory.
  struct Store final : model::NodeStore {
    void save_identity(model::NodeNumber node, model::StoreNumber store,
                       const std::string& cluster_id) override;
    void save_copy(const model::Copy& /*copy*/) override {}
    void save_change(const model::Copy& /*copy*/, const model::Change& /*change*/) override {}
    void drop_copy(model::RangeNumber /*range*/) override {}
    void save_addresses(const std::vector<std::string>& /*addresses*/) override {}
    model::SavedStore saved;
  };

  void found();
  [[nodiscard]] bool may_begin_on(const model::Descriptor& range, int host,
                                  std::int64_t voters) const;
  [[nodiscard]] std::int64_t voters_in_zone_of(const model::Descriptor& range, int host) const;
  void deliver();
  void connect(int host);
  void follow_descriptors();

  const History& history_;
  model::Time now_ = kFoundedAt;
  int clusters_ = 0;
  int moves_ = 0;
  std::map<std::pair<int, int>, Store> stores_;  ///< By host and store index (from 0).
  std::map<std::pair<int, int>, model::SavedStore> unmounted_;
  std::map<int, Host> hosts_;
  std::map<int, std::vector<std::pair<int, model::Message>>> inboxes_;
  std::map<model::RangeNumber, model::Descriptor> ranges_;
};

}  // namespace faultline::oracle
