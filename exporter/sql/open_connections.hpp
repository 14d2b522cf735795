#pragma once

#include <list>
#include <mutex>
#include <set>
#include <string>

#include "common/base/clock.hpp"
#include "common/base/descriptor.hpp"

namespace faultline::sql {

/// Which SQL addresses may lead to a node that drains.
struct Drains {
  std::set<std::string> nodes;      ///< Each leads to one that does.
  std::set<std::string> balancers;  ///< Each may lead to any node.
  bool any = false;                 ///< Some node drains.
  bool may_be_unseen = false;       ///< The readiness of some live node cannot be read.
};

/// All SQL connections to one cluster, so that none delays a drain, which waits for its clients
/// (server.shutdown.connections.timeout). Any thread.
///
/// A node does not tell its sessions that it drains, and a load balancer hides which node a session
/// has. So a connection through one has a lifetime, as in an application's pool: a short one while
/// some node drains, and a longer one where we would not see that.
class OpenConnections {
 public:
  static constexpr milliseconds kLifetimeInDrain{1'000};
  static constexpr milliseconds kLifetime{10'000};
  /// After a slower login a connection lives longer in proportion.
  static constexpr milliseconds kUsualLogin{250};
  /// So long a statement may run on a node that drains.
  static constexpr milliseconds kGrace{5'000};

  struct Connection {
    std::string address;
    int socket = -1;
    milliseconds login_took{0};
    bool is_replaced_by_owner = false;  ///< At the end of its lifetime; it is not closed here.
  };

  /// Lists a connection, which is in use at first, for as long as this lives.
  class Entry {
   public:
    Entry(OpenConnections& all, Connection connection);
    ~Entry();
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

    void set_in_use(bool in_use);
    [[nodiscard]] bool is_expired() const;

   private:
    friend class OpenConnections;
    [[nodiscard]] bool has_outlived(SteadyTime now) const;

    OpenConnections& all_;
    const Connection connection_;
    const Descriptor socket_;  ///< A duplicate: libpq closes its own whenever it breaks.
    const SteadyTime opened_at_;
    SteadyTime used_since_;  ///< The lowest time while it is idle.
  };

  /// `clock` outlives this.
  explicit OpenConnections(const Clock& clock) : clock_(clock) {}

  /// Shuts down the sockets that must go. Their sessions log in again when they are next used.
  void leave(Drains drains);
  /// True of every address until `leave` has been called.
  [[nodiscard]] bool may_be_balancer(const std::string& address) const;

 private:
  const Clock& clock_;
  mutable std::mutex mutex_;  // Guards all below, and the entries.
  std::list<const Entry*> entries_;
  Drains drains_;
  bool is_informed_ = false;
};

}  // namespace faultline::sql
