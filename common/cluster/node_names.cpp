#include "common/cluster/node_names.hpp"

#include <algorithm>
#include <array>
#include <ranges>

#include <arpa/inet.h>

#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline {

namespace {

constexpr std::size_t kShortContainerId = 12;  // As `docker ps` prints it.

/// An address in normalized form, so that two spellings of it compare equal.
struct SpelledAddress {
  std::string host;
  std::string port;  ///< May be empty.
  bool is_ip = false;

  [[nodiscard]] bool is_loopback() const {
    return host == "localhost" || host == "127.0.0.1" || host == "::1";
  }
  /// For example, "db1.eu.example" is a longer form of "db1" and of "db1.eu".
  [[nodiscard]] bool is_longer_form_of(const SpelledAddress& other) const {
    return !is_ip && !other.is_ip && host.starts_with(other.host + ".");
  }
};

SpelledAddress spell_address(std::string_view text) {
  SpelledAddress address;
  auto host = host_in(text);
  const auto colon = text.find(':', text.find(host) + host.size());
  if (colon != std::string_view::npos) address.port = text.substr(colon + 1);
  if (host.ends_with('.')) host.remove_suffix(1);
  address.host = lower(host);
  for (const int family : {AF_INET, AF_INET6}) {
    in6_addr bytes{};
    std::array<char, INET6_ADDRSTRLEN> shortest{};
    if (::inet_pton(family, address.host.c_str(), &bytes) != 1) continue;
    address.host = ::inet_ntop(family, &bytes, shortest.data(), shortest.size());
    address.is_ip = true;
  }
  return address;
}

std::vector<SpelledAddress> spelled_addresses(const NamedNode& node) {
  auto all = node.addresses | std::views::transform(spell_address) | std::ranges::to<std::vector>();
  std::erase_if(all, [](const auto& address) { return address.host.empty(); });
  return all;
}

bool is_at_exactly(const NamedNode& node, const SpelledAddress& given) {
  return std::ranges::any_of(spelled_addresses(node), [&](const SpelledAddress& own) {
    return own.host == given.host && (given.port.empty() || own.port == given.port);
  });
}

bool is_at_loosely(const NamedNode& node, const SpelledAddress& given) {
  const auto all = spelled_addresses(node);
  // A container's names and IP addresses have no port: any port of the node goes with them.
  const bool has_port = given.port.empty() ||
                        std::ranges::contains(all, given.port, &SpelledAddress::port) ||
                        std::ranges::all_of(all, [](const auto& own) { return own.port.empty(); });
  return std::ranges::any_of(all, [&](const SpelledAddress& own) {
    // Many nodes may be published on loopback, so the port must be that of this very address.
    if (own.is_loopback()) {
      return given.is_loopback() && (given.port.empty() || own.port == given.port);
    }
    // Where the node's domain is known, a name in another domain is not the node's.
    const bool is_longest =
        std::ranges::none_of(all, [&](const auto& other) { return other.is_longer_form_of(own); });
    return has_port && (own.host == given.host || own.is_longer_form_of(given) ||
                        (is_longest && given.is_longer_form_of(own)));
  });
}

/// Whether `name` is pod/NAME or NAMESPACE/NAME of its pod. An unknown namespace fits no name.
bool is_in_pod(const NamedNode& node, const std::string& name) {
  const auto own =
      pod_name_of(node.container_id, node.addresses.empty() ? "" : lower(node.addresses.front()));
  if (own.pod.empty()) return false;
  return name == "pod/" + own.pod || (!own.space.empty() && name == own.space + "/" + own.pod);
}

bool is_container_loosely(const NamedNode& node, const std::string& name) {
  const std::string container = lower(node.container);
  const std::string& id = node.container_id;
  return is_in_pod(node, name) || container == name || container.starts_with(name + "@") ||
         (name.size() >= kShortContainerId && !id.contains(":") && id.starts_with(name));
}

/// Returns the normalized address at which other nodes reach the node, or "" if it has no port.
std::string first_address(const NamedNode& node) {
  const auto all = spelled_addresses(node);
  return all.empty() || all.front().port.empty() ? "" : all.front().host + ":" + all.front().port;
}

/// Returns whether a name that fits both nodes means `node`. If both are up, the user chooses.
bool takes_name_of(const NamedNode& node, const NamedNode& other) {
  if (node.up && other.up && !other.decommissioned) return false;
  if (!node.container.empty() && node.container == other.container) {
    return supersedes(claim_of(node), claim_of(other));
  }
  return has_replaced(claim_of(node, first_address(node)), claim_of(other, first_address(other)));
}

std::vector<std::size_t> fitting_nodes(const std::vector<NamedNode>& nodes, const auto& fits) {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (fits(nodes[i])) all.push_back(i);
  }
  auto current = all;
  std::erase_if(current, [&](std::size_t one) {
    return std::ranges::any_of(all, [&](auto i) { return takes_name_of(nodes[i], nodes[one]); });
  });
  return current;
}

/// Returns the nodes at the address `name`. A decommissioned node counts only if no other matches.
std::vector<std::size_t> nodes_at(const std::vector<NamedNode>& nodes, std::string_view name) {
  const auto given = spell_address(name);
  for (const bool decommissioned : {false, true}) {
    for (const auto is_at : {is_at_exactly, is_at_loosely}) {
      auto found = fitting_nodes(nodes, [&](const NamedNode& node) {
        return node.decommissioned == decommissioned && is_at(node, given);
      });
      if (!found.empty()) return found;
    }
  }
  return {};
}

std::vector<std::size_t> nodes_called(const std::vector<NamedNode>& nodes, std::string_view name) {
  auto found = fitting_nodes(nodes, [&](const NamedNode& node) { return node.container == name; });
  if (!found.empty()) return found;
  if (const auto id = node_id_in(name)) {
    found = fitting_nodes(nodes, [&](const NamedNode& node) { return node.id == id; });
    if (parse_integer(name)) return found;
  }
  auto others = fitting_nodes(
      nodes, [small = lower(name)](const auto& node) { return is_container_loosely(node, small); });
  if (others.empty()) others = nodes_at(nodes, name);
  for (const auto other : others) {
    const bool is_rival = found.empty() || !nodes[other].decommissioned;
    if (is_rival && !std::ranges::contains(found, other)) found.push_back(other);
  }
  std::ranges::sort(found);
  return found;
}

/// Returns an unambiguous name for the node, for the list of candidates in an error.
std::string candidate_text(const NamedNode& node) {
  if (!node.container.empty() || !node.id) return node.container;
  const bool has_address = !node.addresses.empty() && !node.addresses.front().empty();
  return node_name(*node.id) + (has_address ? " (" + node.addresses.front() + ")" : "");
}

}  // namespace

std::vector<NamedNode> named_nodes(const ClusterSnapshot& snapshot) {
  std::vector<NamedNode> named;
  for (const auto& node : snapshot.nodes) {
    named.push_back({node.id,
                     node.container.name.value_or(""),
                     node.container.id.value_or(""),
                     {node.address, node.sql_address, node.sql_dial_address.value_or(""),
                      node.http_address.value_or("")},
                     node.liveness.state == Liveness::decommissioned,
                     node.up.value_or(false),
                     node.started_at});
    for (const auto& target : snapshot.targets) {
      if (target.name == node.container.name) named.back().addresses.append_range(target.addresses);
    }
  }
  return named;
}

std::vector<NamedNode> named_nodes(const std::vector<TargetView>& targets) {
  std::vector<NamedNode> named;
  named.reserve(targets.size());
  for (const auto& target : targets) {
    const bool up =
        target.state == ContainerState::running || target.state == ContainerState::paused;
    named.push_back({target.node_id, target.name, target.container_id, target.addresses, false, up,
                     as_cluster(target.state_since)});
  }
  return named;
}

std::optional<NodeId> node_id_in(std::string_view text) {
  if (text.starts_with('n') || text.starts_with('N')) text.remove_prefix(1);
  const auto number = parse_integer(text).value_or(0);
  return number > 0 ? std::optional{NodeId{number}} : std::nullopt;
}

Result<std::size_t> find_named(const std::vector<NamedNode>& nodes, std::string_view name) {
  const auto found = name.empty() ? std::vector<std::size_t>{} : nodes_called(nodes, name);
  const std::string shown = "\"" + std::string{name} + "\"";
  if (found.empty()) return Error{ErrorCode::not_found, "no node is named " + shown};
  if (found.size() == 1) return found.front();
  std::string candidates;
  for (const auto one : found) {
    add_item(candidates, ", ", candidate_text(nodes[one]));
  }
  return Error{ErrorCode::conflict, shown + " may be " + candidates + "; name one of them"};
}

std::string place_name(std::string_view tiers) {
  std::vector<std::string_view> values;
  for (const auto tier : split(tiers, ',')) {
    const auto value = trimmed(tier.substr(tier.find('=') + 1));
    // A cloud's zone, such as us-east-1a, names its region already, but zone az1 in az does not.
    if (!values.empty() && value.starts_with(values.back()) && value.contains("-"))
      values.pop_back();
    values.push_back(value);
  }
  std::string name;
  for (const auto value : values) add_item(name, "-", value);
  return name;
}

std::string place_tier(std::string_view tiers) {
  const auto last = trimmed(tiers.substr(tiers.rfind(',') + 1));
  return std::string{short_key(last)} + (last.empty() ? "" : "=") + place_name(tiers);
}

bool has_tiers(std::string_view locality, const std::vector<std::string>& tiers) {
  std::vector<std::string> spellings;
  std::string so_far;
  for (const auto untrimmed : split(locality, ',')) {
    const auto tier = trimmed(untrimmed);
    add_item(so_far, ",", tier);
    spellings.emplace_back(tier);
    spellings.push_back(place_tier(so_far));
  }
  return std::ranges::all_of(tiers,
                             [&](auto& tier) { return std::ranges::contains(spellings, tier); });
}

PodName pod_name_of(std::string_view target_id, std::string_view address) {
  constexpr std::string_view kPod = "pod:";
  if (target_id.starts_with(kPod)) {
    const std::string id{target_id.substr(kPod.size())};
    const auto slash = id.find('/');
    return {id.substr(slash + 1), id.substr(0, slash)};
  }
  const std::string host{host_in(address)};
  const bool is_ip =
      host.contains(":") || host.find_first_not_of("0123456789.") == std::string::npos;
  if (is_ip) return {};
  const auto labels = split(host, '.');
  const bool names_namespace = labels.size() > 3
                                   ? labels[3] == "svc"
                                   : labels.size() == 3 && labels[0].starts_with(labels[1]);
  return {std::string{labels[0]}, std::string{names_namespace ? labels[2] : ""}};
}

PodName pod_name_of(const NodeView& node) {
  return pod_name_of(node.container.id.value_or(""), node.address);
}

}  // namespace faultline
