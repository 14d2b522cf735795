#include "cli/program/known_names.hpp"

#include <set>
#include <string>

#include "cli/scenario/scenario_file.hpp"
#include "common/base/printable.hpp"
#include "common/cluster/fault_kinds.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_names.hpp"

namespace faultline::cli {

namespace {

std::vector<Candidate> localities_in(const ClusterSnapshot& state) {
  std::set<std::string> tiers;
  for (const auto& node : state.nodes) {
    tiers.insert(place_tier(zone_of(node.locality)));
    tiers.insert(region_of(node.locality));
  }
  std::vector<Candidate> names;
  for (const auto& tier : tiers) {
    if (!tier.empty()) names.push_back({printable(tier), ""});
  }
  return names;
}

}  // namespace

std::vector<Candidate> known_names(
    const CLI::App& command, const CLI::Option& option,
    const std::function<std::optional<ClusterSnapshot>()>& read_state) {
  const auto name = option.get_name();
  std::vector<Candidate> names;
  if (name == "KIND") {
    for (const auto kind : fault_kinds()) names.push_back({std::string{to_string(kind)}, ""});
  }
  const bool is_of_scenarios = command.get_name() == "run" || command.get_name() == "show";
  if (is_of_scenarios && option.get_positional()) {
    if (const auto shipped = shipped_scenarios(Installation::of_this_program())) {
      for (const auto& one : *shipped) names.push_back({one.name, ""});
    }
    return names;
  }
  if (name != "NODE" && name != "TARGET" && name != "ID" && name != "--locality") return names;
  const auto state = read_state();
  if (!state) return names;
  if (name == "--locality") return localities_in(*state);
  for (const auto& node : state->nodes) {
    if (is_member(node)) names.push_back({node_name(node.id), printable(node.address)});
  }
  for (const auto& fault : state->faults) {
    if (command.get_name() == "heal" && is_open(fault.state))
      names.push_back({printable(fault.id.value), std::string{to_string(fault.kind)}});
  }
  return names;
}

}  // namespace faultline::cli
