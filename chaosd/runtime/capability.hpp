#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "chaosd/runtime/net_rules.hpp"
#include "common/api/chaos_status.hpp"
#include "common/cluster/states.hpp"

namespace faultline::chaos {

/// What a machine must be able to do for some kinds of fault.
enum class Ability : std::uint8_t {
  nft,           ///< nftables rules in a target's network.
  owner,         ///< Rules that the kernel removes when their helper is killed.
  rate,          ///< Limits of bandwidth.
  delay,         ///< netem.
  relay,         ///< Redirecting SQL clients.
  clients,       ///< Resetting and silencing their connections, and losing replies.
  fill,          ///< Filling the disk of a store.
  throttle,      ///< Limits of disk I/O.
  writeback,     ///< The same for what the kernel writes back later.
  cpu_quota,     ///< Limits of a container: CPU, memory and swap.
  memory_limit,  //
  swap_limit,
  freeze,         ///< Pausing a process.
  pod_chaos,      ///< The kinds of objects of Chaos Mesh, in Kubernetes.
  network_chaos,  //
  io_chaos,
  stress_chaos,
  memory_use,  ///< Asking how much memory a target uses.
  firewall,    ///< systemd's filter of a unit's packets.
};
/// What a machine cannot do, and why: tried, not guessed.
using MissingAbilities = std::map<Ability, std::string>;

using api::Support;

/// Whether one kind of fault is possible.
struct FaultSupport {
  FaultKind kind;
  Support support = Support::supported;
  std::string reason;  ///< Empty when supported.
  /// For net.latency, degraded: the paths that cannot be slowed down here, and why.
  std::map<NetPath, std::string> without = {};
  bool simulated = false;  ///< Only simulated nodes can have it.
  bool operator==(const FaultSupport&) const = default;
};

}  // namespace faultline::chaos
