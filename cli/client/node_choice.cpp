#include "cli/client/node_choice.hpp"

#include <algorithm>
#include <set>

#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/cluster/node_names.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/net/allowed_host.hpp"

namespace faultline::cli {

namespace {

Error unknown(const std::vector<NamedNode>& nodes, const std::string& name) {
  std::vector<std::string> ids;
  std::vector<std::string> names;
  for (const auto& node : nodes) {
    ids.push_back(node_name(node.id.value_or(NodeId{})));
    names.insert(names.end(), {ids.back(), node.container});
    for (const auto& address : node.addresses) {
      names.insert(names.end(), {address, std::string{net::without_port(address)}});
    }
  }
  const auto close = suggestion(name, names);
  return {
      ErrorCode::invalid,
      "unknown node " + name +
          (close.empty() ? "; the cluster has " + (ids.empty() ? "none" : listed(ids)) : close)};
}

/// A name that is close to it would be another pod, so none is suggested.
Error unknown_pod(const std::vector<NodeView>& nodes, const std::string& name) {
  std::vector<std::string> known;
  for (const auto& node : nodes) {
    const auto own = pod_name_of(node);
    const auto pod = (own.space.empty() ? "pod" : own.space) + "/" + own.pod;
    const auto& place = own.pod.empty() ? node.address : pod;
    known.push_back(node_name(node.id) + (place.empty() ? "" : " (" + place + ")"));
  }
  return {ErrorCode::invalid,
          "unknown node " + name + "; the cluster has " + (known.empty() ? "none" : listed(known))};
}

/// Returns what --locality needs for the place that `name` means, such as "region=eu", or "".
std::string locality_named(const std::vector<NodeView>& nodes, const std::string& name) {
  for (const auto& node : nodes) {
    for (const auto tier : split(node.locality, ',')) {
      auto meant = name.contains("=") ? name : std::string{split(tier, '=').front()} + "=" + name;
      if (has_tiers(node.locality, {meant})) return meant;
    }
  }
  return "";
}

}  // namespace

std::vector<NamedNode> named_targets(const std::vector<api::Target>& targets) {
  std::vector<TargetView> known;
  known.reserve(targets.size());
  for (const auto& one : targets) {
    const auto state = one.state.known().value_or(ContainerState::unknown);
    known.push_back(
        {one.name, one.container_id, {}, state, one.state_since, one.addresses, one.node_id});
  }
  return named_nodes(known);
}

Status check_no_urls(const std::vector<std::string>& names) {
  if (std::ranges::none_of(names, [](const auto& name) { return name.contains("://"); })) {
    return kDone;
  }
  return Error{ErrorCode::invalid,
               "a URL is not the name of a node; use its id, container, pod, host or host:port"};
}

Result<std::vector<NodeId>> choose_nodes(const ClusterSnapshot& state,
                                         const std::vector<std::string>& names,
                                         const std::vector<std::string>& locality) {
  std::vector<NodeId> chosen;
  if (auto plain = check_no_urls(names); !plain) return plain.error();
  const auto& nodes = state.nodes;
  const auto named = named_nodes(state);
  for (const auto& name : names) {
    const auto found = find_named(named, name);
    if (!found && found.error().code == ErrorCode::not_found) {
      if (const auto place = locality_named(nodes, name); !place.empty()) {
        return Error{
            ErrorCode::invalid,
            "unknown node " + name + "; for the nodes of that place, use --locality " + place};
      }
      return name.contains("/") ? unknown_pod(nodes, name) : unknown(named, name);
    }
    if (!found) return Error{ErrorCode::invalid, found.error().message};
    chosen.push_back(nodes[*found].id);
  }
  if (!locality.empty()) {
    std::vector<std::string> localities;
    for (const auto& node : nodes) {
      const auto& own = node.locality;
      if (has_tiers(own, locality)) {
        chosen.push_back(node.id);
      } else if (std::find(localities.begin(), localities.end(), own) == localities.end()) {
        localities.push_back(own);
      }
    }
    if (chosen.size() == names.size()) {
      return Error{ErrorCode::invalid, "no node has the locality " + listed(locality) +
                                           "; the localities are " + listed(localities)};
    }
  }
  if (chosen.empty()) {
    return Error{ErrorCode::invalid, "name a node, such as n3, or give --locality zone=eu-b"};
  }
  std::sort(chosen.begin(), chosen.end());
  chosen.erase(std::unique(chosen.begin(), chosen.end()), chosen.end());
  return chosen;
}

std::string note_on_zones(const ClusterSnapshot& state, const std::vector<std::string>& locality) {
  std::set<std::string> regions;
  std::set<std::string> zones;
  for (const auto& node : state.nodes) {
    if (locality.empty() || !has_tiers(node.locality, locality)) continue;
    regions.insert(region_of(node.locality));
    zones.insert(place_name(zone_of(node.locality)));
  }
  const auto zone =
      std::ranges::find_if(locality, [](const auto& tier) { return !zone_of(tier).empty(); });
  if (regions.size() < 2 || zone == locality.end()) return "";
  return printable(*zone + " takes the zones " + listed(std::vector(zones.begin(), zones.end())) +
                   ", which are in different regions. For one of them, give " +
                   std::string{short_key(*zone)} + "=" + *zones.begin() + ".");
}

}  // namespace faultline::cli
