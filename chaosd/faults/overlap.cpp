#include "chaosd/faults/overlap.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace faultline::chaos {

namespace {

constexpr std::size_t kShares = kNames<Share>.size();

/// A clause that says why two faults do not go together. It is empty if they do.
using Clash = std::string_view;
constexpr Clash kFine = "";
constexpr Clash kRun = "both decide whether its process runs";
constexpr Clash kNet = "network rules end with the process, which the other fault stops";
constexpr Clash kMemory = "a node that is paused or starting cannot run with less memory";
constexpr Clash kRoom = "a node cannot start while its disk is full";
constexpr Clash kCovered = "an isolated node has no traffic that the other fault could affect";
constexpr Clash kPeers = "both affect traffic with the same peers; give each its own peers";
constexpr Clash kQueue = "both need the queue from which its network sends";
constexpr Clash kOneLimit = "both set the same limit";
constexpr Clash kFull = "its disk is already being filled";
constexpr Clash kCgroup = "I/O limits end with the process, which the other fault stops";
constexpr Clash kFrozen = "a paused node does not use its disk";
constexpr Clash kTried = "one must write to the disk that the other fills";
constexpr Clash kClients = "both affect the connections of its SQL clients";

/// Row and column as in Share. The whole matrix: nothing else decides what overlaps.
constexpr std::array<std::array<Clash, kShares>, kShares> kMatrix{{
    // Run, freeze, isolation, cut, loss, shape, cpu, memory, disk, io, clients.
    {kRun, kRun, kNet, kNet, kNet, kNet, kFine, kMemory, kRoom, kCgroup, kNet},
    {kRun, kRun, kFine, kFine, kFine, kFine, kFine, kMemory, kFine, kFrozen, kFine},
    {kNet, kFine, kCovered, kCovered, kCovered, kCovered, kFine, kFine, kFine, kFine, kFine},
    {kNet, kFine, kCovered, kPeers, kPeers, kPeers, kFine, kFine, kFine, kFine, kFine},
    {kNet, kFine, kCovered, kPeers, kPeers, kFine, kFine, kFine, kFine, kFine, kFine},
    {kNet, kFine, kCovered, kPeers, kFine, kQueue, kFine, kFine, kFine, kFine, kFine},
    {kFine, kFine, kFine, kFine, kFine, kFine, kOneLimit, kFine, kFine, kFine, kFine},
    {kMemory, kMemory, kFine, kFine, kFine, kFine, kFine, kOneLimit, kFine, kFine, kFine},
    {kRoom, kFine, kFine, kFine, kFine, kFine, kFine, kFine, kFull, kTried, kFine},
    {kCgroup, kFrozen, kFine, kFine, kFine, kFine, kFine, kFine, kTried, kOneLimit, kFine},
    {kNet, kFine, kFine, kFine, kFine, kFine, kFine, kFine, kFine, kFine, kClients},
}};

/// Without peers it is about everybody.
bool share_a_peer(const FaultParams& a, const FaultParams& b) {
  if (a.peers.empty() || b.peers.empty()) return true;
  return std::any_of(a.peers.begin(), a.peers.end(), [&](const Peer& peer) {
    return std::find(b.peers.begin(), b.peers.end(), peer) != b.peers.end();
  });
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
  if (relays == 1 && (spares_node(a.kind) || spares_node(b.kind))) return std::string{kClients};
  if (relays == 1 && (clash == kPeers || clash == kQueue)) return "";
  if (clash == kPeers && !share_a_peer(a.params, b.params)) return "";
  return std::string{clash};
}

}  // namespace faultline::chaos
