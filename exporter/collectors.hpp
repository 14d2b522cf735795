#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "exporter/config/config.hpp"
#include "exporter/observe/observer.hpp"
#include "exporter/sources/lease_watch.hpp"
#include "exporter/sources/transport.hpp"

namespace faultline::exporter {

/// All sources of one cluster, each with its own session and thread, so that a
/// hung database does not delay the news of a stopped container. Main's thread only, except
/// where another is named.
class Collectors {
 public:
  /// What it works with; all outlive it.
  struct Links {
    net::AddressBook& book;
    sources::Roster& roster;
    const Clock& clock;
    poll::Wakeup& news;  ///< Rung after each read.
    sources::Transport* transport = nullptr;
  };

  /// Both configs outlive this. `boot` names this run in the probe's table; `logs` begins the names
  /// of its loggers.
  Collectors(const ClusterConfig& cluster, const CollectorConfig& collect, Links links,
             const std::string& boot, const std::string& logs);
  ~Collectors();  ///< Waits for the current reads.

  void start();
  /// In place of `start`: reads one source once, on the caller's thread.
  void step(std::string_view source);
  /// Interrupts SQL statements and asks every thread to end.
  void request_stop();

  [[nodiscard]] observe::Readings readings() const;  ///< Copies; never blocks; any thread.
  /// What the observer controls them with.
  [[nodiscard]] observe::Observer::Wiring wiring();
  /// The leaseholders of a table as last read; also has them read again. Any thread.
  [[nodiscard]] std::optional<sources::LeaseholderDesk::Answer> leaseholders(
      const sources::TableName& table);
  /// The leaseholders of all ranges, as LeaseWatch has them. One thread.
  [[nodiscard]] sources::RangeLeasesPtr range_leases(bool read);
  /// The same thread.
  void follow_ranges(const sources::FollowedRanges& ranges);
  /// Has processes, gossip and whatever else `basis` (or null) lacks for a question of that time
  /// read at once, a few times a second at most. The caller watches from now on. Any thread.
  void read_again(const observe::ImpactBasis* basis, SteadyTime asked);
  [[nodiscard]] std::vector<NodeId> next_nodes() const;  ///< As ContainersSource has them.
  /// Somebody looks at the cluster's state (sources::Audience). Any thread.
  void look();
  /// Whether a node's HTTP address uses TLS. Any thread.
  [[nodiscard]] bool over_tls(const std::string& address) const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace faultline::exporter
