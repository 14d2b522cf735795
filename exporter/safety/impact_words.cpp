#include <algorithm>

#include "common/base/ensure.hpp"
#include "common/base/text.hpp"
#include "exporter/safety/impact.hpp"
#include "judge/words.hpp"

namespace faultline::questions {

namespace {

std::string none_or_some(std::int64_t count, const std::string& noun) {
  return count == 0 ? "no " + noun + "s" : counted(count, noun);
}

std::string doing(ImpactFault fault) {
  switch (fault) {
    case ImpactFault::kill: return "killing";
    case ImpactFault::stop: return "stopping";
    case ImpactFault::pause: return "pausing";
    case ImpactFault::partition: return "cutting off";
    case ImpactFault::isolate: return "isolating";
  }
  FAULTLINE_ENSURE(false, "the switch covers every fault");
}

std::string act(const Impact& impact) {
  return doing(impact.fault) + " " + node_names(impact.nodes) +
         (impact.from.empty() ? "" : " from " + node_names(impact.from));
}

}  // namespace

std::string unknown_node(const ImpactBasis& basis, NodeId id) {
  constexpr std::size_t kListed = 20;
  std::vector<NodeId> known;
  for (const auto& node : basis.nodes) {
    if (node.id == id) return "";
    if (known.size() < kListed) known.push_back(node.id);
  }
  return "names " + node_name(id) + ", which the cluster does not have; it has " +
         node_names(known) + (basis.nodes.size() > kListed ? " and more" : "");
}

std::string sentence_of(const Impact& impact) {
  if (!impact.quorum_lost) {
    return "Unknown what " + act(impact) + " would do: " + impact.reason;
  }
  std::string text =
      act(impact) + " takes quorum from " + none_or_some(*impact.quorum_lost, "range");
  if (!impact.system_ranges.empty()) {
    text += " (";
    for (const auto& name : impact.system_ranges) text += name + ", ";
    text.replace(text.size() - 2, 2, ")");
  }
  const auto& system = impact.system_ranges;
  if (std::find(system.begin(), system.end(), "liveness") != system.end()) {
    text += "; without liveness records the whole cluster stops";
  }
  if (impact.lease_lost) text += "; " + none_or_some(*impact.lease_lost, "lease") + " lost";
  if (*impact.under_replicated > 0) {
    text += "; " + counted(*impact.under_replicated, "range") + " with one replica less";
  }
  if (*impact.quorum_lost_already > 0) {
    text += "; " + counted(*impact.quorum_lost_already, "range") + " already without quorum";
  }
  return impact.valid ? judge::capital(text) : "Not certain (" + impact.reason + "): " + text;
}

}  // namespace faultline::questions
