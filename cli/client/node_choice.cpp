#include "cli/client/node_choice.hpp"

#include <algorithm>
#include <iterator>

#include <nlohmann/json.hpp>

#include "cli/view/json_at.hpp"
#include "cli/view/words.hpp"
#include "common/cluster/locality.hpp"
#include "common/net/allowed_host.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

std::optional<WallTime> time_in(const json& object, std::string_view path) {
  const auto ms = number_at(object, path);
  return ms ? std::optional{from_ms(*ms)} : std::nullopt;
}

std::vector<NamedNode> named_nodes(const json& state) {
  const auto targets = named_targets(list_at(state, "targets"));
  std::vector<NamedNode> named;
  for (const auto& node : list_at(state, "nodes")) {
    NamedNode one{NodeId{number_at(node, "node_id").value_or(0)},
                  text_at(node, "container/name"),
                  text_at(node, "container/id"),
                  {text_at(node, "address"), text_at(node, "sql_address"),
                   text_at(node, "sql_dial_address"), text_at(node, "http_address")},
                  text_at(node, "liveness/state") == "decommissioned",
                  is_true_at(node, "up"),
                  time_in(node, "started_at_ms")};
    const auto its = std::ranges::find(targets, one.container, &NamedNode::container);
    if (its != targets.end()) std::ranges::copy(its->addresses, std::back_inserter(one.addresses));
    named.push_back(std::move(one));
  }
  return named;
}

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

}  // namespace

std::vector<NamedNode> named_targets(const json& targets) {
  std::vector<NamedNode> named;
  for (const auto& target : targets) {
    const auto id = number_at(target, "node_id");
    const auto state = text_at(target, "state");
    NamedNode one{.id = id ? std::optional{NodeId{*id}} : std::nullopt,
                  .container = text_at(target, "name"),
                  .container_id = text_at(target, "container_id"),
                  .up = state == "running" || state == "paused",
                  .started_at = time_in(target, "state_since_ms")};
    for (const auto& address : list_at(target, "addresses")) {
      if (address.is_string()) one.addresses.push_back(address.get<std::string>());
    }
    named.push_back(std::move(one));
  }
  return named;
}

Status check_no_urls(const std::vector<std::string>& names) {
  if (std::ranges::none_of(names, [](const auto& name) { return contains(name, "://"); })) {
    return kDone;
  }
  return Error{ErrorCode::invalid,
               "a URL is not the name of a node; use its id, container, pod, host or host:port"};
}

Result<std::vector<std::int64_t>> choose_nodes(const json& state,
                                               const std::vector<std::string>& names,
                                               const std::vector<std::string>& locality) {
  std::vector<std::int64_t> chosen;
  if (auto plain = check_no_urls(names); !plain) return plain.error();
  const auto& nodes = list_at(state, "nodes");
  const auto named = named_nodes(state);
  for (const auto& name : names) {
    const auto found = find_named(named, name);
    if (!found && found.error().code == ErrorCode::not_found) return unknown(named, name);
    if (!found) return Error{ErrorCode::invalid, found.error().message};
    chosen.push_back(number_at(nodes[*found], "node_id").value_or(0));
  }
  if (!locality.empty()) {
    std::vector<std::string> localities;
    for (const auto& node : nodes) {
      const auto own = text_at(node, "locality");
      if (has_tiers(own, locality)) {
        chosen.push_back(number_at(node, "node_id").value_or(0));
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
    return Error{ErrorCode::invalid, "name a node, such as n3, or give --locality zone=b"};
  }
  std::sort(chosen.begin(), chosen.end());
  chosen.erase(std::unique(chosen.begin(), chosen.end()), chosen.end());
  return chosen;
}

}  // namespace faultline::cli
