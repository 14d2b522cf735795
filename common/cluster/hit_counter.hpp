#pragma once

#include <chrono>
#include <deque>
#include <mutex>
#include <set>

#include "common/cluster/client_hits.hpp"

namespace faultline {

/// Counts the commits and connections that a fault of SQL clients has hit. Any thread may use it.
class HitCounter {
 public:
  /// What is known of the client of a connection.
  struct Client {
    std::optional<std::string> application;  ///< Empty: its login was not read.
    std::chrono::nanoseconds quiet_for{0};   ///< The time since its last request.
    std::string address = {};
  };

  void note_commit();
  /// Counts a connection that was hit.
  void note_hit(Client client);
  /// Counts a connection that passes because it cannot be read.
  void note_unread();
  /// Takes note of a new session. It shows that a client has noticed a hit, and gives its name.
  void note_login(const std::string& application, const std::string& address = {});
  /// Takes note that Faultline's own connections may come from this address without their mark.
  void doubt(const std::string& address);

  [[nodiscard]] ClientHits hits() const;

 private:
  void count(const Client& client, ClientHits& hits) const;

  mutable std::mutex mutex_;  // Guards all that follows.
  ClientHits settled_;
  std::deque<Client> unsettled_;  ///< Hits about which a login may still tell more.
  std::set<std::string> doubted_;
};

}  // namespace faultline
