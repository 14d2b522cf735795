#include "common/cluster/fault_kinds.hpp"

#include <ranges>
#include <utility>

#include "common/base/result.hpp"

namespace faultline {

namespace {

constexpr bool kRequired = true;

WordParameter on_restart() { return {"on_restart", {"end", "reapply", "ignore"}}; }

FaultRow process_row(ImpactFault judged_as, KindWords words, bool ends_at_once = false) {
  const bool freezes = judged_as == ImpactFault::pause;
  FaultRow row{FaultFamily::process, freezes ? Share::freeze : Share::run, NodeEffect::stops, words,
               judged_as};
  row.may_end_process = !freezes;
  row.drains = judged_as == ImpactFault::stop;
  row.ends_at_once = ends_at_once;
  return row;
}

FaultRow cut_row(Share share, ImpactFault judged_as, KindWords words, PeerRule peers) {
  FaultRow row{FaultFamily::network, share, NodeEffect::cuts, words, judged_as};
  row.peers = peers;
  row.choices = {{"direction", {"both", "in", "out"}}, on_restart()};
  return row;
}

/// Returns the row of a kind that hinders a node or its clients. The node is forecast as lost,
/// unless it is spared.
FaultRow hindrance_row(FaultFamily family, Share share, NodeEffect effect, KindWords words,
                       std::vector<NumberParameter> numbers,
                       std::vector<WordParameter> choices = {}) {
  FaultRow row{family, share, effect, words};
  row.may_end_process = family == FaultFamily::disk || share == Share::memory;
  row.peers = family == FaultFamily::network ? PeerRule::optional : PeerRule::none;
  row.numbers = std::move(numbers);
  row.choices = std::move(choices);
  return row;
}

FaultRow make_row(FaultKind kind) {
  using enum FaultFamily;
  using enum NodeEffect;
  switch (kind) {
    case FaultKind::stop: return process_row(ImpactFault::stop, {"Stop", "Stopping", "stop"});
    case FaultKind::kill: return process_row(ImpactFault::kill, {"Kill", "Killing", "kill"});
    case FaultKind::pause: return process_row(ImpactFault::pause, {"Pause", "Pausing", "pause"});
    case FaultKind::restart:
      return process_row(ImpactFault::stop, {"Restart", "Restarting", "restart"}, true);
    case FaultKind::net_partition:
      return cut_row(Share::cut, ImpactFault::partition, {"Partition", "Partitioning", "partition"},
                     PeerRule::required);
    case FaultKind::net_isolate:
      return cut_row(Share::isolation, ImpactFault::isolate, {"Isolate", "Isolating", "isolation"},
                     PeerRule::none);
    case FaultKind::net_loss:  // By default on receipt: a sender's TCP would notice its own drops.
      return hindrance_row(network, Share::loss, drops,
                           {"Packet loss on", "Packet loss on", "packet loss"},
                           {{"percent", 1, 100, 30, kRequired}},
                           {{"direction", {"in", "out", "both"}}, on_restart()});
    case FaultKind::net_latency:
      return hindrance_row(network, Share::shape, slows,
                           {"Latency on", "Network latency on", "latency"},
                           {{"latency_ms", 1, 60'000, 100, kRequired}, {"jitter_ms", 0, 60'000}},
                           {{"direction", {"out"}}, {"path", {"all", "sql"}}, on_restart()});
    case FaultKind::net_bandwidth:  // Received traffic would have to be limited at every sender.
      return hindrance_row(
          network, Share::shape, slows, {"Low bandwidth on", "Low bandwidth on", "bandwidth limit"},
          {{"rate_kbit", 8, 10'000'000, 1'000, kRequired}}, {{"direction", {"out"}}, on_restart()});
    case FaultKind::cpu_throttle:
      return hindrance_row(machine, Share::cpu, slows,
                           {"Throttle CPU of", "Throttling the CPU of", "CPU limit"},
                           {{"percent", 1, 100'000, 20, kRequired}});
    case FaultKind::memory_pressure:
      return hindrance_row(machine, Share::memory, slows,
                           {"Memory pressure on", "Memory pressure on", "memory pressure"},
                           {{"headroom_mb", 8, 1'000'000, 64, kRequired}});
    case FaultKind::disk_fill:
      return hindrance_row(disk, Share::disk, slows,
                           {"Fill disk of", "Filling the disk of", "full disk"},
                           {{"leave_mb", 0, 1'073'741'824, 16, kRequired}});
    case FaultKind::disk_slow:  // Beyond these limits, a trial cannot tell the fault from the disk.
      return hindrance_row(
          disk, Share::io, slows, {"Slow disk on", "A slow disk on", "slow disk"},
          {{"read_kb_s", 8, 100'000}, {"write_kb_s", 8, 100'000, 256}, {"iops", 2, 5'000}},
          {on_restart()});
    case FaultKind::disk_stall:
      return hindrance_row(disk, Share::io, stalls,
                           {"Stall disk of", "Stalling the disk of", "disk stall"}, {},
                           {on_restart()});
    case FaultKind::client_reset:
      return hindrance_row(clients, Share::clients, none,
                           {"Reset clients of", "Resetting the clients of", "client reset"},
                           {{"every_s", 1, 3'600}});
    case FaultKind::client_silence:
      return hindrance_row(clients, Share::clients, none,
                           {"Silence clients of", "Silencing the clients of", "client silence"},
                           {});
    case FaultKind::client_ambiguous:
      return hindrance_row(clients, Share::clients, none,
                           {"Ambiguous commits on", "Ambiguous commits on", "loss of replies"},
                           {{"percent", 0, 100, 10, kRequired}}, {{"reply", {"close", "error"}}});
  }
  FAULTLINE_ENSURE(false, "every kind of fault has a row");
}

}  // namespace

const FaultRow& row_of(FaultKind kind) {
  static const auto rows =
      fault_kinds() | std::views::transform(make_row) | std::ranges::to<std::vector>();
  return rows.at(static_cast<std::size_t>(kind));
}

const std::vector<FaultKind>& fault_kinds() {
  static const auto kinds = [] {
    std::vector<FaultKind> all(kNames<FaultKind>.size());
    for (std::size_t i = 0; i < all.size(); ++i) all[i] = static_cast<FaultKind>(i);
    return all;
  }();
  return kinds;
}

}  // namespace faultline
