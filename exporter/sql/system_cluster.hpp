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
  /// The session setting that selects the system virtual cluster.
  static constexpr auto kSetting = "cluster=system";

  /// Returns a factory of sessions that follow `options` until a virtual cluster refuses any one of
  /// them. From that statement on, all use the system virtual cluster. If `options` name a cluster,
  /// the sessions stay there. This object, `book` and `stop` outlive the sessions.
  [[nodiscard]] SessionFactory sessions(const SessionOptions& options, net::AddressBook& book,
                                        const poll::Wakeup& stop);

  /// Returns whether the cluster was found to be virtualised, or the system one was asked for.
  [[nodiscard]] const std::atomic<bool>& is_needed() const { return needed_; }

 private:
  class Following;

  std::atomic<bool> needed_{false};
};

}  // namespace faultline::sql
