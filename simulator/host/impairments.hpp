#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "common/pgwire/client_fault.hpp"
#include "simulator/cluster/types.hpp"

namespace faultline::sim::host {

using cluster::Time;

/// The direction of a message, as seen from this node.
enum class Way : std::uint8_t { in, out };

/// Describes what one fault does to this node. A value of 0 turns that effect off.
struct Impairment {
  std::vector<std::string> peers = {};  ///< The affected peers' advertised addresses; empty: all.
  bool in = false;                      ///< The fault applies to what the node receives.
  bool out = false;                     ///< The fault applies to what the node sends.
  std::int64_t loss_percent = 0;        ///< 100 cuts the connection.
  Time delay = 0;
  Time jitter = 0;
  std::int64_t rate_kbit = 0;
  std::int64_t disk_bytes_per_second = 0;
  std::int64_t disk_syncs_per_second = 0;
  std::shared_ptr<ClientFault> clients = {};  ///< What it does to SQL clients, if anything.

  [[nodiscard]] bool is_of_disk() const {
    return disk_bytes_per_second > 0 || disk_syncs_per_second > 0;
  }
};

/// Holds the faults that chaosd has ordered on this node, and computes their effect on messages and
/// writes. It has no socket or clock: times are passed in and never go back. One thread uses it.
///
/// Nodes talk over TCP, so a fault loses no message of a connection that lasts: it makes messages
/// late, and they stay in order.
class Impairments {
 public:
  Impairments(double time_scale, std::uint64_t seed) : timing_(time_scale), random_(seed) {}

  /// Adds a fault that ends after `lasts`, or after `lease` without renew(). Returns false if the
  /// node holds too many faults.
  bool hold(const std::string& id, Impairment what, Time lasts, Time lease, Time now);
  /// Renews a fault. Returns how many messages or writes it has affected, or nothing if it is gone.
  std::optional<std::int64_t> renew(const std::string& id);
  void release(const std::string& id) { held_.erase(id); }
  /// Ends the faults whose time is over. Call it several times a second.
  void expire(Time now);
  [[nodiscard]] std::vector<std::string> ids() const;
  /// Returns the fault of SQL clients that is in effect, or null.
  [[nodiscard]] std::shared_ptr<ClientFault> client_fault() const;
  /// Returns that fault if it is the latest one of SQL clients, even after its end, or else null.
  [[nodiscard]] ClientFault* counts_of(const std::string& id) const {
    return id == latest_id_ ? latest_clients_.get() : nullptr;
  }

  /// Returns whether any fault applies to the messages of that peer.
  [[nodiscard]] bool touches(const std::string& peer, Way way) const;
  [[nodiscard]] bool cuts(const std::string& peer, Way way) const;
  /// Returns whether neither direction is cut, because a handshake needs both.
  [[nodiscard]] bool lets_connect(const std::string& peer) const {
    return !cuts(peer, Way::in) && !cuts(peer, Way::out);
  }
  /// Returns when a message sent now arrives, unless it is cut. `previous` is the last arrival.
  Time arrival(const std::string& peer, Way way, Time previous, Time now);
  /// Returns when `bytes` more bytes will have left, behind those being sent to other peers.
  Time transmit(const std::string& peer, std::size_t bytes, Time now);
  /// Counts an attempt to connect that a cut has stopped.
  void refuse(const std::string& peer);

  /// Returns how many of the bytes `written` since the start are safe on the disk. As in Pebble,
  /// one sync covers all writes that were waiting when it began.
  std::uint64_t sync(std::uint64_t written, Time now);
  /// Returns how long the current sync has lasted, or 0 if there is none.
  [[nodiscard]] Time sync_age(Time now) const { return sync_ ? now - sync_->began : 0; }

 private:
  struct Held {
    Impairment what;
    Time until = 0;
    Time lease = 0;
    Time lease_left = 0;
    Time sending_until = 0;
    std::int64_t met = 0;
  };
  struct Sync {
    Time began = 0;
    std::uint64_t up_to = 0;
  };

  Time retransmission_time(std::int64_t loss_percent);

  cluster::Timing timing_;
  std::mt19937_64 random_;
  std::map<std::string, Held> held_;
  std::string latest_id_;
  std::shared_ptr<ClientFault> latest_clients_;
  Time looked_at_ = 0;
  std::optional<Sync> sync_;
  std::uint64_t synced_ = 0;
};

}  // namespace faultline::sim::host
