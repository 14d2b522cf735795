#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "simulator/cluster/message.hpp"
#include "simulator/cluster/types.hpp"

namespace faultline::sim::cluster {

// While `crdbsim.snapshot.duration` is set, users' ranges are large and busy. Each makes a change
// every second, which stands for 1 MiB of Raft log. CockroachDB truncates a log at 16 MiB, so a
// follower that has missed more needs a snapshot, and acknowledges nothing until that has arrived.

inline constexpr std::uint64_t kChangesInLog = 16;
inline constexpr double kSnapshotBytesPerSecond = 32 << 20;  ///< kv.snapshot_rebalance.max_rate.

/// Holds the settings `crdbsim.snapshot.duration` and `crdbsim.load.*`.
struct RangeLoad {
  Time snapshot_takes = 0;  ///< 0: the range is idle.
  std::int64_t entries_per_change = 1;
  std::int64_t entries_in_flight = 0;  ///< The entries on their way to a follower that keeps pace.
};

/// Returns whether a replica at index `has` is too far behind to catch up from the Raft log. A new
/// replica, which has no change yet, does not count: it is made at the allocator's pace.
[[nodiscard]] constexpr bool is_beyond_log(std::uint64_t has, std::uint64_t newest) {
  return has != 0 && has + kChangesInLog < newest;
}

/// Counts the entries that a leader's followers lack, and the followers in snapshot or probe state.
struct FollowerCount {
  std::int64_t entries_behind = 0, in_snapshot = 0, probed = 0;
};

/// Tracks the Raft snapshots that a node receives, one after another.
class SnapshotQueue {
 public:
  /// Requests the range's snapshot, unless it is on its way. Returns true once, on its arrival.
  bool has_arrived(RangeNumber range, Time takes, Time now) {
    const auto [entry, is_new] = arrivals_.try_emplace(range, std::max(now, busy_until_) + takes);
    if (is_new) busy_until_ = entry->second;
    if (now < entry->second) return false;
    arrivals_.erase(entry);
    return true;
  }
  [[nodiscard]] bool is_receiving(Time now) const { return now < busy_until_; }

 private:
  std::map<RangeNumber, Time> arrivals_;
  Time busy_until_ = 0;
};

class Node;

/// One node's replica of a range, which is a register with majority writes.
///
/// The leaseholder is the leader. Only it proposes changes, one at a time, with the ballot that a
/// majority has promised. To take the lease, a replica wins a higher ballot, adopts the newest copy
/// it finds, and writes it with the new lease. So a leader that was paused or partitioned cannot
/// write any more, and everything that a majority accepted survives the loss of any minority.
/// There is no log: a replica that missed a change gets the whole copy. Not thread-safe; the node
/// calls it under its lock.
class Replica {
 public:
  Replica(Node& host, Copy copy);

  void receive(NodeNumber from, const Prepare& message);
  void receive(NodeNumber from, const Promise& message);
  void receive(NodeNumber from, const Accept& message);
  void receive(NodeNumber from, const Accepted& message);
  void receive(NodeNumber from, const TakeLease& message);
  void receive(const ClosedTime& closed);

  /// Closes a time that has just passed, if this replica has the lease and no change under way.
  [[nodiscard]] std::optional<ClosedTime> close_time();
  /// Returns whether this replica can answer a read of old data without the leaseholder.
  [[nodiscard]] bool can_read_at(Time time) const {
    return time != 0 && time <= closed_ && time >= copy_.state.history.known_from;
  }

  /// A request from this or another node, which is answered with a KvReply. A request that waits
  /// too long for a lease is dropped, and its sender repeats it. A proposed write can still be
  /// committed when its sender has given up.
  void request(const KvRequest& request);
  /// Leaseholder only; false when another change is under way.
  bool change_replicas(const Descriptor& next);
  /// Takes the lease if there is no valid one, as a read does.
  void touch();
  void step();
  /// Once a second; see RangeLoad. Returns the entries applied since the last call.
  std::int64_t carry_load(const RangeLoad& load);
  void count_followers(FollowerCount& count) const;
  /// Support is about to come back. If the lease has been without it, another replica may have
  /// taken over.
  void note_lapse() { lapsed_ = lapsed_ || (role_ != Role::follower && !lease_valid(lease())); }
  /// Answers from this copy, whatever its age.
  void serve_read(const KvRequest& request);

  [[nodiscard]] const Copy& copy() const { return copy_; }
  [[nodiscard]] const Descriptor& descriptor() const { return copy_.state.descriptor; }
  [[nodiscard]] const Lease& lease() const { return copy_.state.lease; }
  [[nodiscard]] std::int64_t bytes() const;
  /// Whether the lease is valid, as far as this node knows.
  [[nodiscard]] bool lease_valid(const Lease& lease) const;
  [[nodiscard]] bool leads() const { return role_ == Role::leader; }
  [[nodiscard]] bool serves() const;
  /// Returns whether a majority of the replicas' stores supports this one in store liveness.
  [[nodiscard]] bool has_support() const;
  [[nodiscard]] bool awaits_snapshot() const { return awaits_snapshot_; }
  /// Returns the holder of the last lease that this replica has applied. While it awaits a
  /// snapshot, `lease()` is newer, and only serves to redirect requests.
  [[nodiscard]] NodeNumber applied_holder() const {
    return awaits_snapshot_ ? holder_before_snapshot_ : lease().holder;
  }
  [[nodiscard]] bool waiting() const { return !parked_.empty() || wants_lease_; }
  [[nodiscard]] Time waiting_since() const { return waiting_since_; }
  [[nodiscard]] bool tripped() const { return tripped_at_ != 0; }
  /// Returns how often the breaker has tripped since the last call.
  std::int64_t take_trips() { return std::exchange(trips_, 0); }

 private:
  enum class Role : std::uint8_t { follower, candidate, establishing, leader };
  struct Proposal {
    Change change;
    std::vector<NodeNumber> before;  ///< The replicas before the change: both sets need a majority.
    std::set<NodeNumber> acks;
    std::optional<KvReply> reply;  ///< For the sender of `origin`.
    std::optional<KvRequest> origin;
  };
  struct Parked {
    KvRequest request;
    Time since = 0;
  };

  void reply(NodeNumber to, KvReply reply);
  void serve(const KvRequest& request);
  void serve_write(const KvRequest& request);
  void serve_increment(const KvRequest& request);
  void serve_transfer(const KvRequest& request);
  void serve_split(const KvRequest& request);
  /// Refuses the request if its sender has missed a split, and returns whether it did.
  bool refuse_after_split(const KvRequest& request);
  void serve_parked();
  void park(const KvRequest& request);

  void want_lease();
  [[nodiscard]] bool leader_lost();
  void start_election(std::uint64_t consented_sequence);
  void send_prepares();
  void repeat_unfinished_move();
  void win();
  void lead();
  void step_down();

  // The circuit breaker.
  void step_breaker();
  void reset_breaker() { tripped_at_ = 0; }
  void fail_fast(const KvRequest& request, bool ambiguous);
  [[nodiscard]] std::string unavailable_text(bool ambiguous) const;

  void propose(Proposal proposal);
  void propose_next();
  void spread();
  [[nodiscard]] bool must_await_snapshot(const Accept& message);
  void check_commit();
  void extend_expiration();
  void apply(const Change& change);
  [[nodiscard]] bool majority(const std::set<NodeNumber>& votes,
                              const std::vector<NodeNumber>& replicas) const;
  [[nodiscard]] Lease new_lease() const;
  [[nodiscard]] bool leader_lease_valid(const Lease& lease) const;

  Node& host_;
  Copy copy_;
  Role role_ = Role::follower;
  Time closed_ = 0;  ///< This copy has every change up to this time, and all are committed.

  Ballot ballot_;  ///< This node's own ballot, as candidate or leader.
  std::set<NodeNumber> votes_;
  Copy best_;
  std::uint64_t consented_ = 0;
  bool was_refused_ = false;  ///< A voter has refused, so this election ends with the next step.
  Time election_sent_ = 0;
  Time election_allowed_ = 0;  ///< After a lost election, the next one is not earlier.
  Time leader_lost_at_ = 0;    ///< When the leader was lost; 0: it was not.
  Time leader_patience_ = 0;

  /// The generation of the last descriptor that this replica has sent to meta2.
  std::int64_t published_generation_ = 0;
  std::optional<Proposal> inflight_;
  bool lapsed_ = false;  ///< A majority must accept a new change before the next read.
  Time proposed_at_ = 0;
  Time tripped_at_ = 0;  ///< 0: the breaker has not tripped.
  std::int64_t trips_ = 0;
  Time spread_at_ = 0;
  RangeLoad load_;
  std::uint64_t carried_index_ = 0;
  bool awaits_snapshot_ = false;
  NodeNumber holder_before_snapshot_ = 0;
  /// What the leader knows of another replica.
  struct Progress {
    std::uint64_t match = 0;  ///< The last change that it has confirmed.
    std::uint64_t sent = 0;   ///< The last one that is on its way; a link keeps their order.
    Time waited_since = 0;    ///< For its next confirmation.
    Time copy_sent_at = 0;
    bool awaits_snapshot = false;
  };
  std::map<NodeNumber, Progress> progress_;
  std::deque<KvRequest> queue_;
  std::vector<Parked> parked_;
  bool wants_lease_ = false;
  Time waiting_since_ = 0;
  std::uint64_t given_away_ =
      0;  ///< The sequence of the lease that was offered to another node. It is not used again.
  Time given_away_at_ = 0;
};

}  // namespace faultline::sim::cluster
