#pragma once

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/base/text.hpp"
#include "common/cluster/fault.hpp"

namespace faultline {

struct ClusterSnapshot;

/// Holds every name by which a user may refer to a node or a chaosd target. Strings may be empty.
struct NamedNode {
  std::optional<NodeId> id;
  std::string container = {};     ///< Or a pod or process name; may end with "@" and a Docker host.
  std::string container_id = {};  ///< The same as in TargetView.
  std::vector<std::string> addresses = {};  ///< "host" or "host:port".
  bool decommissioned = false;
  bool up = false;
  std::optional<ClusterTime> started_at = {};
};

/// Returns the names of each of `snapshot.nodes`, in order, including the addresses of its target.
[[nodiscard]] std::vector<NamedNode> named_nodes(const ClusterSnapshot& snapshot);
/// Returns the names of each of `targets`, in order.
[[nodiscard]] std::vector<NamedNode> named_nodes(const std::vector<TargetView>& targets);

/// Parses a node id such as "n3" or "3".
[[nodiscard]] std::optional<NodeId> node_id_in(std::string_view text);

/// Returns the index of the node that `name` means. The first rule that matches any node decides:
///
///  1. The whole name of a container.
///  2. An id. "n3" is ambiguous if it is also the host of another node; "3" never is.
///  3. A container without its Docker host, its id (12 digits or more), pod/NAME, NAMESPACE/NAME.
///  4. A host or host:port as the node has it, in any case and any spelling of an IP address.
///  5. The same with a shorter or longer domain, or with another name for loopback.
///
/// An address or a container means the node that runs there now, not one that it has replaced. No
/// name is looked up in DNS. Fails with `not_found`, or with `conflict` and the candidates. Pure.
[[nodiscard]] Result<std::size_t> find_named(const std::vector<NamedNode>& nodes,
                                             std::string_view name);

struct NodeView;

/// Names the pod in which a node runs, if it runs in Kubernetes. An empty string means unknown.
struct PodName {
  std::string pod;
  std::string space;  ///< The pod's namespace.
};

/// Derives the pod from the id of chaosd's target, or else from an advertised address such as
/// POD.SERVICE.NAMESPACE.svc.cluster.local. The first label of any host name is taken for a pod, so
/// only a namespace is a sign of Kubernetes. An IP address gives neither. Pure.
[[nodiscard]] PodName pod_name_of(std::string_view target_id, std::string_view address);
[[nodiscard]] PodName pod_name_of(const NodeView& node);

/// Returns the name by which people know a place: "eu-b" for "region=eu,zone=b".
[[nodiscard]] std::string place_name(std::string_view tiers);

/// Returns one tier that selects the place, as `--locality` takes it: "zone=eu-b".
[[nodiscard]] std::string place_tier(std::string_view tiers);

/// Returns a tier's key without the prefix of a Kubernetes label, such as topology.kubernetes.io/.
[[nodiscard]] inline std::string_view short_key(std::string_view tier) {
  const auto key = trimmed(tier.substr(0, tier.find('=')));
  return key.substr(key.rfind('/') + 1);
}

/// Returns whether `locality` has every one of `tiers`, such as "zone=b". A tier may also have the
/// place's whole name, as in "zone=eu-b".
[[nodiscard]] bool has_tiers(std::string_view locality, const std::vector<std::string>& tiers);

/// Cuts a locality such as "cloud=gce,region=eu,zone=a,rack=7" after its first tier with one of
/// `keys`, so that zones of the same name in two regions differ. Returns "" if no tier matches.
[[nodiscard]] inline std::string locality_up_to(std::string_view locality,
                                                std::initializer_list<std::string_view> keys) {
  std::string tiers;
  for (const auto tier : split(locality, ',')) {
    tiers.append(tiers.empty() ? "" : ",").append(trimmed(tier));
    if (std::ranges::count(keys, lower(short_key(tier))) > 0) return tiers;
  }
  return "";
}

[[nodiscard]] inline std::string zone_of(std::string_view locality) {
  auto zone = locality_up_to(locality, {"zone", "az", "availability-zone", "availability_zone"});
  return zone.empty() ? locality_up_to(locality, {"datacenter", "dc"}) : zone;
}

/// Returns only the region's tier, as "region=eu": CockroachDB identifies a region by name alone.
[[nodiscard]] inline std::string region_of(std::string_view locality) {
  const auto tiers = locality_up_to(locality, {"region"});
  return tiers.substr(tiers.rfind(',') + 1);
}

}  // namespace faultline
