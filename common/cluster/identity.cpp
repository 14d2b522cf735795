#include "common/cluster/identity.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace faultline {

namespace {

/// The ways to match a node to a target, from the most reliable to the least.
enum class MatchedBy : std::uint8_t { address, sql_address, host };

std::string_view key_to_match(const AddressClaim& node, MatchedBy by) {
  if (by == MatchedBy::host) return host_in(node.address);
  return by == MatchedBy::address ? node.address : node.sql_address;
}

/// Returns the indices of the targets that may be `node`, by the most reliable way that finds any.
std::pair<MatchedBy, std::vector<std::size_t>> targets_at(const AddressClaim& node,
                                                          const std::vector<AddressClaim>& nodes,
                                                          const std::vector<NamedNode>& targets) {
  for (const auto by : {MatchedBy::address, MatchedBy::sql_address, MatchedBy::host}) {
    const auto key = key_to_match(node, by);
    std::vector<std::size_t> found;
    for (std::size_t i = 0; i < targets.size() && !key.empty(); ++i) {
      if (std::ranges::contains(targets[i].addresses, key)) found.push_back(i);
    }
    const auto has_key = [&](const AddressClaim& one) { return key_to_match(one, by) == key; };
    const bool is_unique = found.size() == 1 && std::ranges::count_if(nodes, has_key) == 1;
    if (is_unique || (by == MatchedBy::address && !found.empty())) return {by, std::move(found)};
  }
  return {};
}

}  // namespace

AddressClaim claim_of(const NamedNode& node, std::string_view address) {
  return {node.id, address, node.started_at, node.decommissioned, {}, node.up};
}

bool supersedes(const AddressClaim& node, const AddressClaim& other) {
  if (node.decommissioned != other.decommissioned) return other.decommissioned;
  if (node.up != other.up) return node.up;
  const bool starts_differ =
      node.started_at && other.started_at && node.started_at != other.started_at;
  return starts_differ ? node.started_at > other.started_at : node.id > other.id;
}

bool has_replaced(const AddressClaim& node, const AddressClaim& other) {
  return !node.address.empty() && node.address == other.address && supersedes(node, other);
}

bool is_replaced(const AddressClaim& node, const std::vector<AddressClaim>& all) {
  return std::ranges::any_of(all, [&](const auto& other) { return has_replaced(other, node); });
}

std::vector<std::optional<NodeId>> match_targets(const std::vector<NamedNode>& targets,
                                                 const std::vector<AddressClaim>& nodes) {
  auto current = nodes;
  std::erase_if(current, [&](const auto& node) { return is_replaced(node, nodes); });
  std::vector<std::pair<MatchedBy, const AddressClaim*>> best(targets.size());
  for (const auto& node : current) {
    if (std::ranges::contains(targets, node.id, &NamedNode::id)) continue;
    const auto [by, found] = targets_at(node, current, targets);
    for (const auto i : found) {
      const auto [rival_by, rival] = best[i];
      const bool wins =
          rival == nullptr || (by == rival_by ? supersedes(node, *rival) : by < rival_by);
      if (wins && !targets[i].id) best[i] = {by, &node};
    }
  }
  std::vector<std::optional<NodeId>> ids(targets.size());
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const auto* node = best[i].second;
    ids[i] = node == nullptr ? targets[i].id : node->id;
    if (node == nullptr || targets[i].up) continue;
    for (std::size_t other = 0; other < targets.size(); ++other) {
      if (best[other].second != node) continue;
      if (supersedes(claim_of(targets[other]), claim_of(targets[i]))) ids[i].reset();
    }
  }
  return ids;
}

std::string_view host_in(std::string_view address) {
  // Several colons without brackets are an IPv6 address without a port.
  const auto colon = address.rfind(':');
  if (colon != std::string_view::npos &&
      (address.find(':') == colon || address[colon - 1] == ']')) {
    address = address.substr(0, colon);
  }
  const bool has_brackets = address.starts_with('[') && address.ends_with(']');
  return has_brackets ? address.substr(1, address.size() - 2) : address;
}

}  // namespace faultline
