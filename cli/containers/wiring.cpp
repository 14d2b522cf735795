#include "cli/containers/wiring.hpp"

#include <algorithm>
#include <map>

#include "cli/view/table.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"

namespace faultline::cli {

namespace {

std::string way_text(const FoundNode& node) {
  const Container& container = node.container;
  if (container.state != ContainerState::running) {
    return std::string{to_string(container.state)} + " by a fault of an earlier run";
  }
  if (!node.network.empty()) {
    return container.addresses.at(node.network) + ":" + container.sql.number + " in " +
           node.network;
  }
  if (container.sql.published.empty()) return "not reached from here";
  return container.sql.published + (container.addresses.empty() ? "" : ", published");
}

/// Explains what the user loses if this machine cannot reach the containers' own addresses.
std::string cost_of_published_ports(const Discovery& found) {
  std::vector<std::string> hidden;
  bool uses_them = false;
  for (const auto& [container, network] : found.nodes) {
    if (!network.empty() || container.addresses.empty()) continue;
    uses_them = true;
    if (container.sql.published.empty()) hidden.push_back(container.name);
  }
  if (!uses_them) return "";
  std::string text =
      "This machine cannot reach the containers' own addresses, as with Docker Desktop or "
      "rootless\n"
      "Docker, so published ports are used.\n";
  if (hidden.empty()) return text;
  return text + "Without a published SQL port: " + listed(hidden) +
         ".\n"
         "Of these, only what the other nodes say is known: no metrics, no test writes. While the\n"
         "nodes with a port are down or isolated, nothing is seen, and a report says \"cannot "
         "tell\".\n"
         "Publish the SQL and HTTP port of each node to see everything.\n";
}

/// Returns the container's address in its chosen network, or, if it came later, in another node's.
std::string address_from_here(const Discovery& found, const Container& container) {
  std::string address;
  for (const auto& node : found.nodes) {
    const auto there = container.addresses.find(node.network);
    if (there == container.addresses.end()) continue;
    if (address.empty() || node.container.id == container.id) address = there->second;
  }
  return address;
}

/// Returns a name of the node's container that no other node has.
std::string unique_host(const Discovery& found, const FoundNode& node) {
  const Container& container = node.container;
  const auto shares_host = [&](const FoundNode& other) {
    return &other != &node && other.container.names.contains(container.host);
  };
  return std::ranges::any_of(found.nodes, shares_host) ? lower(container.name) : container.host;
}

}  // namespace

std::string discovery_text(const Discovery& found) {
  std::vector<std::vector<Cell>> rows{{{"  CONTAINER"}, {"ID"}, {"SQL ADDRESS"}}};
  std::vector<std::string> fragile;
  for (const auto& node : found.nodes) {
    const Container& container = node.container;
    rows.push_back({{"  " + container.name}, {container.id.substr(0, 12)}, {way_text(node)}});
    if (container.removed_when_down) fragile.push_back(container.name);
  }
  std::string text = "Faultline may break these containers, and no others:\n" + table(rows, {});
  for (const auto& one : found.left_out) {
    text += printable("Left out " + one.name + ": " + one.why) + ".\n";
  }
  if (!fragile.empty()) {
    text += "Started with --rm, and therefore never stopped or killed: " + listed(fragile) + ".\n";
  }
  return text + cost_of_published_ports(found);
}

std::vector<std::string> seed_arguments(const Discovery& found) {
  std::vector<std::string> arguments;
  for (const auto& node : found.nodes) {
    const Container& container = node.container;
    const auto host = unique_host(found, node);
    const auto add = [&](const std::string& flag, const NodePort& port) {
      const auto address = node.network.empty() ? port.published : host + ":" + port.number;
      if (!address.empty()) arguments.push_back(flag + address);
    };
    add("--cockroach.sql=", container.sql);
    add("--cockroach.http=", container.http);
  }
  return arguments;
}

std::string without_published_ports(std::string argument, const Discovery& found) {
  if (!argument.starts_with("--url=") && !argument.starts_with("--cockroach.sql=")) return argument;
  for (const auto& node : found.nodes) {
    const NodePort& sql = node.container.sql;
    if (node.network.empty() || sql.published.empty()) continue;
    for (const char* const host : {"localhost", "127.0.0.1", "[::1]"}) {
      const auto published = host + sql.published.substr(sql.published.rfind(':'));
      const auto at = argument.rfind(published);
      if (at != std::string::npos && !parse_integer(argument.substr(at + published.size(), 1)))
        argument.replace(at, published.size(), unique_host(found, node) + ":" + sql.number);
    }
  }
  return argument;
}

std::string closed_list_argument(const Discovery& found) {
  std::string ids;
  for (const auto& node : found.nodes) add_item(ids, ",", node.container.id);
  return "--docker.containers=" + ids;
}

std::string names_file_text(const Discovery& found, const std::vector<Container>& present) {
  std::map<std::string, std::vector<std::string>> addresses;
  // The name of a container that was removed must not be looked up elsewhere.
  for (const auto& node : found.nodes) {
    for (const auto& name : node.container.names) addresses.try_emplace(name);
  }
  for (const auto& container : present) {
    const auto address = address_from_here(found, container);
    for (const auto& name : container.names) {
      auto& all = addresses[name];
      if (!address.empty()) all.push_back(address);
    }
  }
  std::string text;
  for (const auto& [name, all] : addresses) {
    // A network alias may be any text, so skip aliases that are not valid host names.
    if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") != std::string::npos) {
      continue;
    }
    text += name + (all.size() == 1 ? " " + all.front() : "") + "\n";
  }
  return text;
}

}  // namespace faultline::cli
