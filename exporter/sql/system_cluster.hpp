#pragma once

#include <atomic>

#include "exporter/sql/pqxx_session.hpp"
#include "exporter/sql/sql_session.hpp"

namespace faultline::sql {

/// Finds out that a cluster is virtualised, and moves the sessions that read it to its system
/// virtual cluster. Clients that name none get the default one, usually `main`, which refuses
/// gossip and lists only its own ranges. The system virtual cluster is not simply asked for from
/// the start, because the proxy of CockroachDB Cloud takes the name for that of a customer's
/// cluster, and because its users are not those of `main`. Any thread.
class SystemCluster {
 public:
  /// Sessions as `options` say, until one of all that were made here is refused by a virtual
  /// cluster; from then on in the system virtual cluster, beginning with that statement. A cluster
  /// that `options` name is kept. This, `book` and `stop` outlive them.
  [[nodiscard]] SessionFactory sessions(const SessionOptions& options, net::AddressBook& book,
                                        const poll::Wakeup& stop);

  /// Whether the cluster has been found to be virtualised, or the system one was asked for.
  [[nodiscard]] const std::atomic<bool>& is_needed() const { return needed_; }

 private:
  class Following;

  std::atomic<bool> needed_{false};
};

}  // namespace faultline::sql
