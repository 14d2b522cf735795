#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "simulator/cluster/profile.hpp"

namespace faultline::sim::cluster {

// The basic types. A node has one or more stores with their own ids. A range has at most one
// replica per node.

using NodeNumber = std::int64_t;
/// A store's id, which is independent of the node's. 0: none yet.
using StoreNumber = std::int64_t;
using RangeNumber = std::int64_t;
/// Nanoseconds since the Unix epoch.
using Time = std::int64_t;
using Rows = std::map<std::string, std::string>;

constexpr Time kMillisecond = 1'000'000;
constexpr Time kSecond = 1'000 * kMillisecond;

/// The node with the highest ballot that a majority has promised may change a range.
struct Ballot {
  std::uint64_t round = 0;
  NodeNumber node = 0;
  auto operator<=>(const Ballot&) const = default;
};

struct Descriptor {
  RangeNumber range = 0;
  std::string start_key, start_pretty, end_key, end_pretty;  ///< Keys as raw hex digits.
  std::int64_t table_id = 0;
  std::string database, schema, table;
  std::int64_t factor = 3;           ///< num_replicas until a zone is configured.
  std::vector<NodeNumber> replicas;  ///< The nodes of the replicas.
  std::vector<StoreNumber> stores;   ///< Their stores, in the same order.
  std::int64_t generation = 0;

  /// 0: no replica on that node.
  [[nodiscard]] StoreNumber store_on(NodeNumber node) const;
  /// Adds a replica, or moves the node's replica to that store.
  void place(NodeNumber node, StoreNumber store);
  void remove(NodeNumber node);
};

/// Epoch 0 is a time-based lease (meta and liveness ranges).
struct Lease {
  NodeNumber holder = 0;
  std::int64_t epoch = 0;
  Time expiration = 0;
  std::uint64_t sequence = 0;
};

/// A row of the liveness range, which is also gossiped.
struct Liveness {
  NodeNumber node = 0;
  std::int64_t epoch = 0;
  Time expiration = 0;
  bool draining = false;
  std::string membership = "active";
};

/// The value that a row had until a change. It is empty if there was no such row.
struct OldRow {
  Time until = 0;
  std::string key, value;
};

/// The recent past of a range's rows, for AS OF SYSTEM TIME. It is not stored on disk.
struct History {
  Time known_from = 0;
  std::vector<OldRow> replaced = {};  ///< The oldest comes first.
  std::size_t bytes = 0;
};

struct RangeState {
  Descriptor descriptor;
  Lease lease;
  Rows rows;
  Time written_at = 0;  ///< When the rows last changed; 0 if that is not known.
  History history = {};
};

/// A committed change of a range.
struct Change {
  bool sets_lease = false;
  Lease lease;
  bool sets_descriptor = false;
  Descriptor descriptor;
  std::vector<std::pair<std::string, std::string>> puts;
  std::vector<std::string> erases;
  Time at = 0;  ///< When a change of users' rows was proposed; 0 for any other change.
};

inline void apply_change(RangeState& state, const Change& change) {
  if (change.at != 0) state.written_at = change.at;
  if (change.sets_lease) state.lease = change.lease;
  if (change.sets_descriptor) state.descriptor = change.descriptor;
  for (const auto& [key, value] : change.puts) state.rows[key] = value;
  for (const std::string& key : change.erases) state.rows.erase(key);
}

/// One node's copy of a range, with its promised and accepted ballots.
struct Copy {
  Ballot promised;
  Ballot accepted;
  std::uint64_t index = 0;
  RangeState state;
};

enum class KvOp : std::uint8_t {
  read,        ///< Rows by keys, or by prefix.
  write,       ///< Conditional puts, and deletes.
  increment,   ///< Adds `amount` to counters and returns the new values.
  lease,       ///< Returns the leaseholder. Takes the lease if there is no valid one.
  transfer,    ///< Gives the lease to `target`.
  scatter,     ///< As `lease`, and the leaseholder scatters the range.
  lease_info,  ///< As `lease`, but like LeaseInfo it waits for no write.
  split,  ///< Splits off the range whose descriptor is the only put, and returns it in `actual`.
};

/// "*" has no condition, "" requires that the key does not exist, any other text that value.
struct ConditionalPut {
  std::string key, value;
  std::string expect = "*";
};

struct KvRequest {
  std::uint64_t id = 0;
  NodeNumber from = 0;
  RangeNumber range = 0;
  KvOp op = KvOp::read;
  std::string prefix = {};
  std::vector<std::string> keys = {};
  std::vector<ConditionalPut> puts = {};
  std::vector<std::string> erases = {};
  std::int64_t amount = 0;
  NodeNumber target = 0;
  NodeNumber forward_to = 0;   ///< The leaseholder, if the sender cannot reach it itself.
  Time as_of = 0;              ///< A read wants the rows of this time; 0: the current ones.
  std::string known_end = {};  ///< Where the sender believes that the range ends, if that matters.
};

[[nodiscard]] inline KvRequest write_request(RangeNumber range, std::vector<ConditionalPut> puts) {
  return {.range = range, .op = KvOp::write, .puts = std::move(puts)};
}

enum class KvStatus : std::uint8_t {
  done,      ///< After a read, `number` 1 means that the history does not reach back to `as_of`.
  conflict,  ///< A condition failed, see `conflict_key` and `actual`.
  not_leaseholder,  ///< The leaseholder may be `hint`.
  not_here,         ///< No replica on this node.
  unavailable,      ///< A circuit breaker's error, in `actual`. `number` 1: the write may have
                    ///< happened.
  not_forwarded,    ///< This node cannot reach `forward_to` either.
  was_split,        ///< The range ends before `known_end`, so nothing was done.
};

struct KvReply {
  std::uint64_t id = 0;
  RangeNumber range = 0;
  KvStatus status = KvStatus::done;
  NodeNumber hint = 0;
  std::vector<std::pair<std::string, std::string>> rows;
  std::string conflict_key, actual;
  std::int64_t number = 0;  ///< Result of increment, rows erased, or the range's size for `lease`.
  StoreNumber store = 0;    ///< For `lease`: the store that holds it.
};

/// A store as gossiped.
struct StoreDescriptor {
  StoreNumber store = 0;
  NodeNumber node = 0;
  std::int64_t ranges = 0, leases = 0;
  bool is_full = false;
};

struct NodeDescriptor {
  NodeNumber node = 0;
  std::string address, sql_address, http_address, locality;
  Time started_at = 0;
  std::string build_tag, server_version;
};

/// The durations of the simulated release, divided by --time-scale.
struct Timing {
  explicit Timing(double scale = 1.0, const Profile& profile = cluster::profile(Release::v22_1))
      : scale_(scale), profile_(&profile) {}

  [[nodiscard]] Time of(double seconds) const { return static_cast<Time>(seconds * 1e9 / scale_); }
  [[nodiscard]] double scale() const { return scale_; }
  [[nodiscard]] const Profile& profile() const { return *profile_; }

  [[nodiscard]] Time liveness_ttl() const { return of(profile_->liveness_ttl_s); }
  [[nodiscard]] Time heartbeat_interval() const { return of(profile_->heartbeat_s); }
  [[nodiscard]] Time heartbeat_timeout() const { return of(profile_->heartbeat_s); }
  /// Of time-based leases.
  [[nodiscard]] Time lease_ttl() const { return of(profile_->liveness_ttl_s); }
  [[nodiscard]] Time gossip_client_interval() const { return of(2); }
  [[nodiscard]] Time gossip_client_ttl() const { return of(4); }
  [[nodiscard]] Time store_info_ttl() const { return of(profile_->store_info_ttl_s); }
  [[nodiscard]] Time metrics_interval() const { return of(10); }
  [[nodiscard]] Time alert_ttl() const { return of(20); }
  [[nodiscard]] Time ping_interval() const { return of(1); }
  /// Without a ping's answer for this time, a peer gets no more requests.
  [[nodiscard]] Time ping_timeout() const { return of(3); }
  [[nodiscard]] Time rpc_heartbeat_interval() const { return of(3); }
  [[nodiscard]] Time rpc_heartbeat_timeout() const { return of(6); }
  [[nodiscard]] Time rpc_failed_for() const { return of(2); }
  [[nodiscard]] Time slow_request() const { return of(15); }
  /// Store liveness (25.2+): a peer is supported for this time after its last message. The peer
  /// itself relies on it for one second less.
  [[nodiscard]] Time support_ttl() const { return of(3); }
  [[nodiscard]] Time supported_ttl() const { return of(2.5); }
  /// A sync that takes longer holds up the heartbeats of store liveness.
  [[nodiscard]] Time slow_sync() const { return of(0.5); }
  /// storage.max_sync_duration: the node ends itself when a sync takes this long.
  [[nodiscard]] Time max_sync_duration() const { return of(20); }

 private:
  double scale_;
  const Profile* profile_;
};

}  // namespace faultline::sim::cluster
