#pragma once

#include <list>
#include <mutex>
#include <set>
#include <string>

#include "common/base/clock.hpp"
#include "common/base/descriptor.hpp"

namespace faultline::sql {

/// Says which SQL addresses may lead to a draining node.
struct Drains {
  std::set<std::string> nodes;      ///< Addresses that lead to a draining node.
  std::set<std::string> balancers;  ///< Addresses that may lead to any node.
  bool any = false;                 ///< Some node drains.
  bool may_be_unseen = false;       ///< The readiness of some live node cannot be read.
};

/// Tracks all SQL connections to one cluster, so that none of them delays a drain, which waits for
/// its clients (server.shutdown.connections.timeout). Any thread may call.
///
/// A node does not tell its sessions that it drains, and a load balancer hides which node a session
/// has. So a connection through a balancer has a lifetime, as in an application's pool: a short one
/// while some node drains, and a longer one while a drain could go unnoticed.
class OpenConnections {
 public:
  static constexpr milliseconds kLifetimeInDrain{1'000};
  static constexpr milliseconds kLifetime{10'000};
  /// A connection whose login took longer than this lives longer in proportion.
  static constexpr milliseconds kUsualLogin{250};
  /// A statement may run for this long on a draining node.
  static constexpr milliseconds kGrace{5'000};

  struct Connection {
    std::string address;
    int socket = -1;
    milliseconds login_took{0};
    bool is_replaced_by_owner = false;  ///< Its owner, not `leave`, ends its lifetime.
  };

  /// Registers a connection for as long as this object lives. The connection starts as in use.
  class Entry {
   public:
    Entry(OpenConnections& all, Connection connection);
    ~Entry();
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

    void set_in_use(bool in_use);
    /// Returns whether the connection leads to a draining node, or has outlived its lifetime.
    [[nodiscard]] bool is_expired() const;

   private:
    friend class OpenConnections;
    [[nodiscard]] bool has_outlived(SteadyTime now) const;

    OpenConnections& all_;
    const Connection connection_;
    const Descriptor socket_;  ///< A duplicate: libpq closes its own whenever it breaks.
    const SteadyTime opened_at_;
    SteadyTime used_since_;  ///< SteadyTime::min() while the connection is idle.
  };

  /// `clock` outlives this.
  explicit OpenConnections(const Clock& clock) : clock_(clock) {}

  /// Shuts down the connections that could delay a drain. Their sessions log in again on next use.
  void leave(Drains drains);
  /// Returns whether the address may be a load balancer's. Always true before the first `leave`.
  [[nodiscard]] bool may_be_balancer(const std::string& address) const;

 private:
  const Clock& clock_;
  mutable std::mutex mutex_;  // Guards all below, and the entries.
  std::list<const Entry*> entries_;
  Drains drains_;
  bool is_informed_ = false;
};

}  // namespace faultline::sql
