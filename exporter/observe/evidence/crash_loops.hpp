#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/nodes/nodes.hpp"

namespace faultline::observe {

/// Finds the nodes that go down again and again, and so may do that while another node is stopped.
///
/// A node that has crashed three times within five minutes is not relied on until it has stayed up
/// for two minutes. After an upgrade one crash is enough, and the node must stay up for ten. A stop
/// that a fault, a drain or a reservation explains is no crash. A yes still names every node that
/// has gone down three times in a quarter of an hour, as FaultlineNodeFlapping does.
///
/// It is a plain value, which the observer keeps between its runs.
class CrashLoops {
 public:
  void follow(const Nodes& nodes, const Readings& readings,
              const std::vector<Reservation>& reservations, ObserverTime now);
  /// Returns what speaks against relying on the node, or nothing.
  [[nodiscard]] std::optional<Observation> observation_of(NodeId id, ObserverTime now) const;

 private:
  struct Stop {
    ObserverTime at;
    ObserverTime well_at;  ///< When the node was last seen up.
    Symptom symptom = Symptom::stopped;
    bool is_crash = true;
    bool has_ended = false;  ///< The process is known to have ended, and not only to have hung.
    std::string new_version = {};  ///< The version that it ran, if that was new in the cluster.
  };
  /// Says how far the current process is with its drain. The flag of a drain stays in gossip until
  /// the next process is live, so it is not believed again before that.
  enum class Drain : std::uint8_t { none, seen, over };
  struct Watch {
    std::vector<Stop> stops;  ///< Oldest first.
    std::optional<ObserverTime>
        up_since;  ///< Empty until the node is up, and again after each stop.
    ObserverTime well_at;
    std::optional<ClusterTime> started_at;
    ObserverTime start_seen_at;
    bool awaits_start = false;  ///< The stop before the next start is counted already.
    Drain drain = Drain::none;
    std::string version;
    std::optional<ObserverTime> upgraded_at;
  };

  std::map<NodeId, Watch> watches_;
};

}  // namespace faultline::observe
