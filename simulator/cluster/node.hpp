#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "simulator/cluster/allocator.hpp"
#include "simulator/cluster/gauges.hpp"
#include "simulator/cluster/gossip.hpp"
#include "simulator/cluster/heartbeat.hpp"
#include "simulator/cluster/replica.hpp"
#include "simulator/cluster/router.hpp"
#include "simulator/cluster/rpc_link.hpp"

namespace faultline::sim::cluster {

struct NodeConfig {
  std::string address;  ///< Peers connect to it, and it identifies the node.
  std::string sql_address, http_address, locality;
  std::vector<std::string> join;
  double time_scale = 1.0;
  std::uint64_t seed = 0;
  bool secure = false;  ///< Clients need certificates or passwords.
  const Profile* profile = &cluster::profile(Release::v22_1);  ///< The simulated release.
  bool is_single_node = false;  ///< A cluster that it begins keeps one replica of every range.
};

/// The persistent data of a store. Everything is written in order and before any message is sent.
class NodeStore {
 public:
  virtual ~NodeStore() = default;
  virtual void save_identity(NodeNumber node, StoreNumber store, const std::string& cluster_id) = 0;
  virtual void save_copy(const Copy& copy) = 0;
  virtual void save_change(const Copy& copy, const Change& change) = 0;
  virtual void drop_copy(RangeNumber range) = 0;
  virtual void save_addresses(const std::vector<std::string>& addresses) = 0;
};

/// The content of a store at the start.
struct SavedStore {
  NodeNumber node = 0;  ///< 0: a new store without an id.
  StoreNumber store = 0;
  std::string cluster_id;
  std::map<RangeNumber, Copy> copies;
  std::vector<std::string> addresses;
};

/// The default size of a store, as on the recorded machine.
constexpr std::int64_t kDiskBytes = 270'553'174'016;
constexpr std::int64_t kDiskFreeBytes = 69'442'170'880;

/// One --store. The host has checked that it belongs to this node.
struct Disk {
  NodeStore* keeper = nullptr;  ///< Outlives the node.
  SavedStore saved;
  std::vector<std::string> attributes;
  std::int64_t capacity = kDiskBytes;
};

enum class Phase : std::uint8_t {
  uninitialised,  ///< No cluster yet: waits for init or for a peer.
  starting,       ///< Has an id, but no liveness record yet.
  serving,
  draining,
};

struct Outgoing {
  std::string address;
  Message message;
};

enum class LinkState : std::uint8_t {
  refused,     ///< The process is not running.
  connecting,  ///< No answer yet.
  up,
};

/// A simulated node without sockets, threads or a clock: time and events are passed to the
/// functions below. Not thread-safe; see Engine.
class Node {
 public:
  Node(NodeConfig config, std::vector<Disk> disks, Time now);

  void step(Time now);
  void receive(const std::string& from_address, const Message& message, Time now);
  void link_changed(const std::string& address, LinkState state, Time now);
  [[nodiscard]] std::vector<Outgoing> take_outbox();
  /// While its disk hangs a node answers no request, and neither gives nor gets support.
  void set_disk_stalled(bool stalled) { disk_stalled_ = stalled; }
  /// Connections that have been silent for too long and should be opened again. After a partition,
  /// TCP itself would wait for minutes.
  [[nodiscard]] std::vector<std::string> mute_links() const;
  /// The peers to connect to, from --join and gossip.
  [[nodiscard]] std::vector<std::string> peer_addresses() const;

  /// False if the cluster is already initialized.
  bool bootstrap(const std::string& cluster_id, Time now);
  void start_draining(Time now);
  /// Changes the membership in a node's liveness record. This fails if the record changes at the
  /// same time, so callers check gossip and try again.
  void change_membership(NodeNumber node, const std::string& membership);
  /// Drains this node or, with a message, another one.
  void drain_node(NodeNumber node);
  [[nodiscard]] bool decommissioned() const;
  /// Learns of a range that this node has just split off, before it arrives through gossip.
  void learn_range(const Descriptor& range);
  /// Adds a value that this node has just written, before it arrives through gossip.
  void hear(const std::string& key, const std::string& value) { gossip_.add(key, value, now_); }

  // For tables, HTTP and tests.
  [[nodiscard]] Phase phase() const { return phase_; }
  [[nodiscard]] const NodeConfig& config() const { return config_; }
  [[nodiscard]] const std::string& cluster_id() const { return cluster_id_; }
  [[nodiscard]] Time started_at() const { return started_at_; }
  [[nodiscard]] const Gossip& gossip() const { return gossip_; }
  [[nodiscard]] Router& router() { return router_; }
  [[nodiscard]] const Gauges& gauges() const { return gauges_; }
  [[nodiscard]] bool receives_snapshot() const { return snapshots_.is_receiving(now_); }
  [[nodiscard]] Allocator& allocator() { return allocator_; }
  [[nodiscard]] const Heartbeat& heartbeat() const { return heartbeat_; }
  /// This node's stores that have ids, in order.
  [[nodiscard]] std::vector<StoreNumber> store_ids() const;
  /// The store of this node's replica; 0: no replica.
  [[nodiscard]] StoreNumber store_of(RangeNumber range) const;
  /// The sum over a node's stores, as gossiped.
  [[nodiscard]] StoreDescriptor gossiped_sum(NodeNumber node, Time now) const;
  [[nodiscard]] bool live_now() const { return live(self()); }
  [[nodiscard]] std::int64_t livenodes() const;
  /// A peer that does not answer although its port is open. `crdb_internal.ranges` hangs on it.
  [[nodiscard]] bool has_silent_peer() const;
  /// The RPC connections to all known nodes that are not decommissioned.
  [[nodiscard]] std::map<NodeNumber, const RpcLink*> rpc_links() const;
  [[nodiscard]] const Histogram& round_trips() const { return round_trips_; }
  /// Counts a statement of a client that has ended.
  void count_statement(bool succeeded, Time took);
  [[nodiscard]] const Histogram& service_latency() const { return service_latency_; }
  [[nodiscard]] const Profile& profile() const { return *config_.profile; }
  [[nodiscard]] std::vector<NodeDescriptor> nodes() const;
  [[nodiscard]] std::map<NodeNumber, Liveness> livenesses() const;
  [[nodiscard]] bool database_cached(const std::string& name) const {
    return cached_databases_.contains(name);
  }
  /// Whether this node may read users from gossip: for `Profile::users_known_s` after it last read
  /// them from the system config range. With quorum it reads them again before that time is over.
  [[nodiscard]] bool users_known() const { return now_ < users_known_until_; }
  void know_users() { users_known_until_ = now_ + timing_.of(profile().users_known_s()); }
  void cache_database(const std::string& name) { cached_databases_.insert(name); }
  [[nodiscard]] std::string setting(const std::string& name, const std::string& fallback) const;
  [[nodiscard]] const Replica* replica(RangeNumber range) const;

  // For the replicas, the router, the heartbeat and the allocator, too.
  [[nodiscard]] Time now() const { return now_; }
  [[nodiscard]] const Timing& timing() const { return timing_; }
  [[nodiscard]] NodeNumber self() const { return self_; }
  [[nodiscard]] bool reachable(NodeNumber node) const;
  /// Store liveness: whether this node supports that store, and whether that store supports this
  /// node.
  [[nodiscard]] bool supports(NodeNumber node, StoreNumber store) const;
  [[nodiscard]] bool supported_by(NodeNumber node, StoreNumber store) const;
  [[nodiscard]] std::optional<Liveness> liveness(NodeNumber node) const;
  [[nodiscard]] bool live(NodeNumber node) const;
  [[nodiscard]] double random();  ///< In [0, 1).
  void send(NodeNumber to, Message message);
  /// Increments `node`'s epoch in the liveness range. Repeated calls are cheap.
  void bump_epoch(NodeNumber node, std::int64_t epoch);
  /// Writes to disk, before any message is sent. `change` null: the whole copy.
  void persist(const Copy& copy, const Change* change);
  /// The change is committed. `change` null: the first state of a new leaseholder.
  void committed(const Copy& copy, const Change* change);
  void lease_result(RangeNumber range, bool success);
  /// How long a request waits before the circuit breaker trips; 0: no breaker.
  [[nodiscard]] Time breaker_threshold() const;
  [[nodiscard]] SnapshotQueue& snapshots() { return snapshots_; }
  [[nodiscard]] std::optional<Descriptor> local_descriptor(RangeNumber range) const;
  [[nodiscard]] std::optional<Descriptor> first_range() const;
  std::uint64_t call(KvRequest request, Router::Done done, Time give_up_at);
  void publish_liveness(NodeNumber node, const std::string& text);
  [[nodiscard]] std::map<RangeNumber, std::unique_ptr<Replica>>& replicas() { return replicas_; }
  [[nodiscard]] std::vector<StoreLoad> stores() const;
  [[nodiscard]] double dead_after_seconds() const;
  /// How long a node gets no leases and replicas after it has returned.
  [[nodiscard]] Time suspect_time() const;
  /// The zone configuration that applies to the range.
  [[nodiscard]] Zone zone(const Descriptor& range) const;
  /// The zone configurations as gossiped.
  [[nodiscard]] ZoneLookup zones() const;
  [[nodiscard]] StoreNumber emptiest_store() const;
  /// The zone allows a replica on that node.
  [[nodiscard]] bool in_zone(NodeNumber node, const Zone& zone) const;

 private:
  struct Peer {
    LinkState state = LinkState::connecting;
    Time last_pong = 0;
    Time up_at = 0;
    bool greeted = false;
    Time heard_at = 0;      ///< The last pong, also across connections.
    Time supported_at = 0;  ///< The same while the disks of both worked.
    RpcLink rpc = {};
    bool supported = false;                ///< Store liveness: supported by this node's stores.
    std::vector<StoreNumber> stores = {};  ///< The peer's stores in its last pong.
  };
  struct OwnStore {
    NodeStore* keeper = nullptr;
    StoreNumber id = 0;
    std::vector<std::string> attributes;
    std::int64_t capacity = 0;
    StoreDescriptor shown{0, 0, -1, -1};  ///< The last gossiped value.
  };

  void handle(const std::string& from, const Message& message);
  void on(const std::string& from, const Hello& message);
  void on(const std::string& from, const Ping& message);
  void on(const std::string& from, const GossipInfos& message);
  void on(const std::string& from, const Accept& message);
  void on(const std::string& from, const DropReplica& message);
  void on(const std::string& from, const KvRequest& message);
  void on(const std::string& from, const KvReply& message);
  void on(const std::string& from, const JoinRequest& message);
  void on(const std::string& from, const JoinReply& message);
  void on(const std::string& from, const DrainNode& message);
  template <class T>
  void on(const std::string& from, const T& message);

  void deliver_to_self();
  void step_links();
  void step_support(Peer& peer, bool ping);
  void step_gossip();
  void step_join();
  void step_start();
  void step_traffic();
  void step_load();
  void step_users();
  void become_serving(const std::string& event, Time last_up);
  void publish_self();
  void publish_stores(bool at_once);
  void load_stores(std::vector<Disk> disks);
  void step_store_ids();
  void name_store(OwnStore& own, StoreNumber id);
  void know_stores(const Descriptor& descriptor);
  void drop_replica(RangeNumber range);
  [[nodiscard]] bool owns(StoreNumber store) const;
  [[nodiscard]] std::int64_t replicas_on(StoreNumber store) const;
  [[nodiscard]] bool has_store(NodeNumber node, StoreNumber store, Time heard_within) const;
  void metrics_tick();
  void count_store(const OwnStore& own, const StoreCount& found);
  void publish_alerts();
  void write_status();
  void collect_garbage();
  void admit(const std::string& address, const std::string& key, const std::string& ids);
  [[nodiscard]] const std::string* address_of(NodeNumber node) const;
  [[nodiscard]] NodeNumber node_at(const std::string& address) const;
  [[nodiscard]] bool peer_reachable(const Peer& peer) const;

  NodeConfig config_;
  Timing timing_;
  Time now_ = 0;
  Time started_at_ = 0;
  Phase phase_ = Phase::uninitialised;
  NodeNumber self_ = 0;
  std::string cluster_id_;
  std::mt19937_64 random_;

  Gossip gossip_;
  std::map<std::string, Peer> peers_;
  std::map<NodeNumber, std::string> addresses_;  ///< No two nodes have the same.
  std::set<std::string> strangers_;              ///< Addresses of nodes of other clusters.
  std::vector<std::string> saved_addresses_;
  std::vector<Outgoing> outbox_;
  std::vector<Message> to_self_;
  bool delivering_ = false;
  bool disk_stalled_ = false;

  std::vector<OwnStore> own_stores_;
  /// The node of every known store. Unlike gossip, this does not expire.
  std::map<StoreNumber, NodeNumber> known_stores_;
  bool store_ids_asked_ = false;
  std::map<RangeNumber, std::unique_ptr<Replica>> replicas_;
  std::map<RangeNumber, std::size_t> seats_;  ///< The index in own_stores_ of each replica.
  Router router_;
  Heartbeat heartbeat_;
  Allocator allocator_;
  Gauges gauges_;
  SnapshotQueue snapshots_;
  Histogram round_trips_;
  Histogram service_latency_;

  std::string join_token_;
  std::size_t join_turn_ = 0;
  bool start_asked_ = false;
  Time users_known_until_ = 0;
  bool users_asked_ = false;
  std::set<NodeNumber> bumping_;
  std::set<std::string> cached_databases_;
  std::set<std::string> admitting_;
  Time ping_at_ = 0, clients_at_ = 0, store_at_ = 0, metrics_at_ = 0, join_at_ = 0;
  Time traffic_at_ = 0, garbage_at_ = 0, descriptor_at_ = 0, load_at_ = 0;
  std::uint64_t traffic_turn_ = 0;
};

}  // namespace faultline::sim::cluster
