#include "chaosd/faults/overlap.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

#include "common/base/result.hpp"

namespace faultline::chaos {

namespace {

constexpr std::size_t kShares = kNames<Share>.size();

/// Why two do not go together.
enum class Clash : std::uint8_t {
  fine,     ///< They do.
  run,      ///< Both decide whether the process runs.
  network,  ///< One lives in the network of the run that the other ends.
  memory,   ///< A node that is frozen or starts cannot live within less of it.
  room,     ///< A node cannot start on a full disk.
  covered,  ///< Nothing is left for the other to act upon.
  peers,    ///< Only when both are about the same peers.
  queue,    ///< A network has one queue to send from.
  limit,    ///< There is one such limit.
  full,     ///< It is being filled already.
  cgroup,   ///< One is a limit of the run that the other ends.
  idle,     ///< What is frozen does nothing to its disk.
  tried,    ///< The one is tried with a file on the disk that the other fills.
  clients,  ///< Both take hold of the connections of its clients.
};

/// Row and column as in Share. The whole matrix: nothing else decides what overlaps.
constexpr auto kMatrix = [] {
  using enum Clash;
  using Row = std::array<Clash, kShares>;
  return std::array<Row, kShares>{
      // Run, freeze, isolation, cut, loss, shape, cpu, memory, disk, io, clients.
      Row{run, run, network, network, network, network, fine, memory, room, cgroup, network},
      Row{run, run, fine, fine, fine, fine, fine, memory, fine, idle, fine},
      Row{network, fine, covered, covered, covered, covered, fine, fine, fine, fine, fine},
      Row{network, fine, covered, peers, peers, peers, fine, fine, fine, fine, fine},
      Row{network, fine, covered, peers, peers, fine, fine, fine, fine, fine, fine},
      Row{network, fine, covered, peers, fine, queue, fine, fine, fine, fine, fine},
      Row{fine, fine, fine, fine, fine, fine, limit, fine, fine, fine, fine},
      Row{memory, memory, fine, fine, fine, fine, fine, limit, fine, fine, fine},
      Row{room, fine, fine, fine, fine, fine, fine, fine, full, tried, fine},
      Row{cgroup, idle, fine, fine, fine, fine, fine, fine, tried, limit, fine},
      Row{network, fine, fine, fine, fine, fine, fine, fine, fine, fine, clients},
  };
}();

/// Without peers it is about everybody.
bool share_a_peer(const FaultParams& a, const FaultParams& b) {
  if (a.peers.empty() || b.peers.empty()) return true;
  return std::any_of(a.peers.begin(), a.peers.end(), [&](const Peer& peer) {
    return std::find(b.peers.begin(), b.peers.end(), peer) != b.peers.end();
  });
}

std::string clause(Clash clash) {
  switch (clash) {
    case Clash::fine: return "";
    case Clash::run: return "both decide whether its process runs";
    case Clash::network: return "network rules end with the process, which the other fault ends";
    case Clash::memory: return "a node that is paused or starting cannot run with less memory";
    case Clash::covered: return "an isolated node has no traffic that the other fault could affect";
    case Clash::peers: return "both affect traffic with the same peers; give each its own peers";
    case Clash::queue: return "both need the queue from which its network sends";
    case Clash::limit: return "both set the same limit";
    case Clash::room: return "a node cannot start while its disk is full";
    case Clash::full: return "its disk is already being filled";
    case Clash::cgroup: return "I/O limits end with the process, which the other fault ends";
    case Clash::idle: return "a paused node does not use its disk";
    case Clash::tried: return "one must write to the disk that the other fills";
    case Clash::clients: return "both affect the connections of its SQL clients";
  }
  FAULTLINE_ENSURE(false, "every clash has its clause");
}

}  // namespace

std::string why_not_together(const Overlapping& a, const Overlapping& b) {
  const auto row = static_cast<std::size_t>(row_of(a.kind).share);
  const auto column = static_cast<std::size_t>(row_of(b.kind).share);
  const Clash clash = kMatrix[row][column];
  // A relay takes connections of clients, of which no queue and no peer knows.
  const int relays =
      (a.params.path == NetPath::sql ? 1 : 0) + (b.params.path == NetPath::sql ? 1 : 0);
  if (relays == 2) return "its SQL clients are already delayed";
  if (relays == 1 && (spares_node(a.kind) || spares_node(b.kind))) return clause(Clash::clients);
  if (relays == 1 && (clash == Clash::peers || clash == Clash::queue)) return "";
  if (clash == Clash::peers && !share_a_peer(a.params, b.params)) return "";
  return clause(clash);
}

}  // namespace faultline::chaos
