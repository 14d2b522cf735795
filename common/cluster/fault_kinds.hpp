#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "common/cluster/impact.hpp"
#include "common/cluster/states.hpp"

namespace faultline {

FAULTLINE_ENUM(FaultFamily, process, network, machine, disk, clients);

/// The part of a target that a fault uses. chaosd/faults/overlap.cpp says which go together.
FAULTLINE_ENUM(Share, run, freeze, isolation, cut, loss, shape, cpu, memory, disk, io, clients);

/// What a fault does to its node. The database must show that a node is stopped or cut off, or
/// stalls for long. A node that loses packets or is slowed down may cope without any sign.
FAULTLINE_ENUM(NodeEffect, stops, cuts, stalls, drops, slows, none);

/// Says whether a kind takes the parameter `peers`.
FAULTLINE_ENUM(PeerRule, none, optional, required);

/// A number that a kind takes, in the unit that its name ends with.
struct NumberParameter {
  std::string_view name;
  std::int64_t least = 0;
  std::int64_t most = 0;
  std::optional<std::int64_t> usual = {};  ///< The value that the web UI offers.
  bool required = false;
};

/// A parameter that is one of some words. The first word is the default.
struct WordParameter {
  std::string_view name;
  std::vector<std::string_view> words;
};

/// How reports name a kind, before the name of a node.
struct KindWords {
  std::string_view order;    ///< As in "Kill n2".
  std::string_view subject;  ///< As in "Killing n2 stopped some writes".
  std::string_view noun;     ///< As in "the kill of n2".
};

/// Describes a kind of fault, in whichever runtime it is injected. chaosd, the judge and the
/// command line read it here, and the web UI reads its copy in schema/fault-kinds.json.
struct FaultRow {
  FaultFamily family;
  Share share;
  NodeEffect effect;
  KindWords words;
  /// The closest fault that the exporter can forecast, and not a milder one.
  ImpactFault judged_as = ImpactFault::kill;
  bool may_end_process = false;  ///< The node's process ends, or may end, because of the fault.
  bool drains = false;           ///< The node gets SIGTERM first, and the kind takes `grace_s`.
  bool ends_at_once = false;     ///< It is reverted when its effect is proven, not at its deadline.
  PeerRule peers = PeerRule::none;
  std::vector<NumberParameter> numbers = {};  ///< Of several, a request needs at least one.
  std::vector<WordParameter> choices = {};
};

/// The parameters that need one relay for all nodes, and why chaosd refuses them.
inline constexpr std::array kOnlyInProxy{"count", "skip", "seed", "match", "committed"};
inline constexpr const char* kNeedsProxy =
    "is not a parameter of chaosd's faults; `faultline proxy` has it";

[[nodiscard]] const FaultRow& row_of(FaultKind kind);

/// Returns whether a kind hits only the clients of its node, which stays as healthy as it was.
[[nodiscard]] inline bool spares_node(FaultKind kind) {
  return row_of(kind).effect == NodeEffect::none;
}

/// Returns every kind, in the order of the enum.
[[nodiscard]] const std::vector<FaultKind>& fault_kinds();

}  // namespace faultline
