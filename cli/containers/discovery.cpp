#include "cli/containers/discovery.hpp"

#include <algorithm>
#include <cerrno>
#include <set>
#include <utility>

#include <arpa/inet.h>
#include <fnmatch.h>
#include <ifaddrs.h>
#include <netdb.h>

#include "chaosd/docker/docker_json.hpp"
#include "chaosd/docker/node_json.hpp"
#include "cli/containers/engine.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;
using NameSet = std::set<std::string>;

constexpr const char* kComposeProjectLabel = "com.docker.compose.project";

/// Returns the container's own name. Docker links add further names, which have a second slash.
std::string listed_name(const json& item) {
  for (const auto& each : wire::list_at(item, "Names")) {
    const auto name = wire::text_at(each, "");
    if (name.rfind('/') == 0) return name.substr(1);
  }
  return wire::text_at(item, "Id");
}

std::string project_of(const json& item) {
  return wire::text_at(wire::at(item, "Labels"), kComposeProjectLabel);
}

bool matches_pattern(const json& item, const std::string& pattern) {
  return ::fnmatch(pattern.c_str(), listed_name(item).c_str(), 0) == 0;
}

/// Returns an ending for an error, "; this Docker Engine has a, b and c", with up to ten names.
std::string there_are(const NameSet& names, const std::string& what) {
  constexpr std::size_t kShown = 10;
  if (names.empty()) return "; this Docker Engine has no " + what + ": start the cluster first";
  std::vector<std::string> shown{names.begin(), names.end()};
  if (shown.size() > kShown) {
    shown.resize(kShown);
    shown.push_back(std::to_string(names.size() - kShown) + " more");
  }
  return "; this Docker Engine has " + listed(shown);
}

/// Returns the ids of the matching containers. Every pattern must match at least one container.
Result<std::vector<std::string>> matching_ids(json all, const ContainerChoice& choice) {
  NameSet names;
  if (!choice.compose_project.empty()) {
    json members = json::array();
    for (const auto& item : all) {
      if (project_of(item) == choice.compose_project) members.push_back(item);
      if (!project_of(item).empty()) names.insert(project_of(item));
    }
    if (members.empty()) {
      return Error{ErrorCode::not_found, "--compose-project " + choice.compose_project +
                                             " has no containers" + there_are(names, "projects")};
    }
    all = std::move(members);
    names.clear();
  }
  for (const auto& item : all) names.insert(listed_name(item));
  for (const auto& pattern : choice.patterns) {
    const auto fits = [&](const json& item) { return matches_pattern(item, pattern); };
    if (std::any_of(all.begin(), all.end(), fits)) continue;
    return Error{ErrorCode::not_found,
                 "--containers '" + pattern + "' matches no name" + there_are(names, "containers")};
  }
  std::vector<std::string> ids;
  for (const auto& item : all) {
    const auto fits = [&](const std::string& pattern) { return matches_pattern(item, pattern); };
    if (choice.patterns.empty() || std::ranges::any_of(choice.patterns, fits)) {
      ids.push_back(wire::text_at(item, "Id"));
    }
  }
  return ids;
}

Result<Container> look_into(chaos::DockerEngine& engine, const std::string& id,
                            const std::string& machine) {
  const auto inspected = engine.inspect(id, engine_deadline());
  if (!inspected) return inspected.error();
  const auto top = engine.get("/containers/" + id + "/top", engine_deadline());
  const auto node = top ? chaos::read_node(*top, *inspected) : top.error();
  auto container = container_from(*inspected, machine, node ? &node->command : nullptr);
  if (container) container->is_starting = !node && top && top->contains("Processes");
  return container;
}

/// Returns the containers that run no node yet, and probably will: any if there is no node, and
/// otherwise those that are started like a node, or that a node joins.
std::vector<std::string> awaited_among(const std::vector<Container>& all) {
  const auto runs = [](const Container& one) {
    return one.is_node && !one.is_starting && one.state == ContainerState::running;
  };
  std::vector<std::string> names;
  for (const auto& one : all) {
    if (one.is_ours || (!one.is_starting && one.state != ContainerState::restarting)) continue;
    const auto expects = [&](const Container& node) {
      const auto is_joined = [&](const std::string& name) { return node.joins.contains(name); };
      return runs(node) &&
             (node.launcher == one.launcher || std::ranges::any_of(one.names, is_joined));
    };
    if (one.is_node || std::ranges::none_of(all, runs) || std::ranges::any_of(all, expects))
      names.push_back(one.name);
  }
  std::ranges::sort(names);
  return names;
}

/// Returns the ids of the containers that a chaosd has stopped or paused, and not brought back.
Result<NameSet> marked_ids(chaos::DockerEngine& engine) {
  const auto filter = chaos::label_filter({std::string{chaos::kRoleLabel} + "=mark"});
  const auto answer = engine.get("/volumes?filters=" + filter, engine_deadline());
  if (!answer) return answer.error();
  NameSet ids;
  for (const auto& volume : wire::list_at(*answer, "Volumes")) {
    ids.insert(wire::text_at(wire::at(volume, "Labels"), "io.faultline.mark.target-id"));
  }
  return ids;
}

/// Returns why the container is not a target, or "" if it is one.
std::string why_left_out(const Container& container, const NameSet& marked) {
  if (container.is_ours) return "it is a part of Faultline";
  if (marked.contains(container.id)) return "";
  if (!container.is_node) return "it does not run `cockroach start`";
  if (container.state == ContainerState::running) return "";
  const bool paused = container.state == ContainerState::paused;
  return "it is " + std::string{to_string(container.state)} + "; run `docker " +
         (paused ? "unpause " : "start ") + container.name + "` first";
}

/// Returns the networks in which this machine has an address. In other networks, as with Docker
/// Desktop or rootless Docker, a container's address leads nowhere, or to another host.
Result<NameSet> networks_here(chaos::DockerEngine& engine, const ThisMachine& machine) {
  const auto networks = engine.list("/networks", engine_deadline());
  if (!networks) return networks.error();
  NameSet here;
  for (const auto& network : *networks) {
    for (const auto& range : wire::list_at(network, "IPAM/Config")) {
      for (const auto& address : machine.addresses) {
        if (!is_in_subnet(address, wire::text_at(range, "Subnet"))) continue;
        here.insert(wire::text_at(network, "Name"));
      }
    }
  }
  return here;
}

/// Returns the network through which to reach the node, which may listen in only one of them. A
/// node that refuses connections in all of its networks has not opened its port yet.
std::string network_to(const Container& node, const NameSet& here, const ThisMachine& machine) {
  std::string possible;
  for (const auto& [network, address] : node.addresses) {
    if (!here.contains(network)) continue;
    const auto dialled = address.empty() ? ThisMachine::Dialled::refused
                                         : machine.dial(address + ":" + node.sql.number);
    if (dialled == ThisMachine::Dialled::connected) return network;
    if (dialled == ThisMachine::Dialled::refused && possible.empty()) possible = network;
  }
  return possible;
}

/// Returns a node that no chain of shared networks joins to the first node, or null.
const Container* node_apart(const std::vector<FoundNode>& nodes) {
  std::vector<const Container*> rest;
  for (const auto& node : nodes) {
    if (!node.container.addresses.empty()) rest.push_back(&node.container);
  }
  NameSet joined;
  const auto joins = [&](const Container* node) {
    const auto is_joined = [&](const auto& one) { return joined.contains(one.first); };
    if (!joined.empty() && std::ranges::none_of(node->addresses, is_joined)) return false;
    for (const auto& [network, address] : node->addresses) joined.insert(network);
    return true;
  };
  while (std::erase_if(rest, joins) > 0) {
  }
  return rest.empty() ? nullptr : rest.front();
}

Status check_usable(const Discovery& found, const ContainerChoice& choice) {
  if (found.nodes.empty()) {
    std::string text = "no container that matches runs a CockroachDB node";
    for (const auto& one : found.left_out) text += "; " + one.name + ": " + one.why;
    return Error{ErrorCode::not_found, text};
  }
  if (choice.has_url) return kDone;
  const Container& first = found.nodes.front().container;
  if (const Container* apart = node_apart(found.nodes)) {
    return Error{ErrorCode::invalid, first.name + " and " + apart->name +
                                         " share no network, so they seem to be of two clusters; "
                                         "choose the nodes of one with --containers, or add --url"};
  }
  for (const auto& [node, network] : found.nodes) {
    if (choice.has_certificates || !node.is_node || !node.is_secure) continue;
    const auto address = network.empty() && !node.sql.published.empty()
                             ? node.sql.published
                             : node.host + ":" + node.sql.number;
    return Error{ErrorCode::invalid,
                 node.name + " runs without --insecure, so a login is needed; add --url " +
                     "'postgresql://USER:PASSWORD@" + address +
                     "/defaultdb?sslrootcert=ca.crt', or --cockroach.certs-dir"};
  }
  const auto has_way = [](const FoundNode& node) {
    return !node.network.empty() || !node.container.sql.published.empty();
  };
  if (std::ranges::any_of(found.nodes, has_way)) return kDone;
  return Error{ErrorCode::unavailable,
               "this machine cannot reach the containers' addresses, and none publishes its SQL "
               "port; publish one (-p " +
                   first.sql.number + ":" + first.sql.number + " for " + first.name +
                   "), or add --url"};
}

std::vector<std::string> own_ipv4_addresses() {
  std::vector<std::string> addresses;
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return addresses;
  for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
    if (one->ifa_addr == nullptr || one->ifa_addr->sa_family != AF_INET) continue;
    std::string text(INET_ADDRSTRLEN, '\0');
    const int failed = ::getnameinfo(one->ifa_addr, sizeof(sockaddr_in), text.data(),
                                     INET_ADDRSTRLEN, nullptr, 0, NI_NUMERICHOST);
    if (failed == 0) addresses.push_back(text.substr(0, text.find('\0')));
  }
  ::freeifaddrs(all);
  return addresses;
}

}  // namespace

ThisMachine ThisMachine::look(std::string engine, net::AddressBook& book) {
  const auto dial = [&book](const std::string& endpoint) {
    int code = 0;
    const net::HttpRequest request{
        .endpoint = endpoint, .greeting = "GET / HTTP/1.0\r\n\r\n", .connect_error = &code};
    (void)net::HttpClient{book}.call(request,
                                     std::chrono::steady_clock::now() + std::chrono::seconds{2});
    if (code == 0) return Dialled::connected;
    return code == ECONNREFUSED ? Dialled::refused : Dialled::nothing;
  };
  return {std::move(engine), own_ipv4_addresses(), dial};
}

Result<Discovery> discover(chaos::DockerEngine& engine, const ContainerChoice& choice,
                           const ThisMachine& machine) {
  const auto all = engine.list("/containers/json?all=1", engine_deadline());
  const auto ids = all ? matching_ids(*all, choice) : all.error();
  if (!ids) return ids.error();
  // Read the marks before the containers: a revert removes its mark only after the node runs again.
  const auto marked = marked_ids(engine);
  if (!marked) return marked.error();
  const auto here = networks_here(engine, machine);
  if (!here) return here.error();
  std::vector<Container> containers;
  for (const auto& id : *ids) {
    auto container = look_into(engine, id, machine.engine);
    if (!container && container.error().code == ErrorCode::not_found) continue;
    if (!container) return container.error();
    containers.push_back(std::move(container).value());
  }
  Discovery found;
  if (choice.waits) found.awaited = awaited_among(containers);
  if (!found.awaited.empty()) return found;
  for (const auto& container : containers) {
    if (auto why = why_left_out(container, *marked); !why.empty()) {
      found.left_out.push_back({container.name, std::move(why)});
    } else {
      found.nodes.push_back({container, network_to(container, *here, machine)});
    }
  }
  std::ranges::sort(found.nodes, {}, [](const FoundNode& node) { return node.container.name; });
  std::ranges::sort(found.left_out, {}, &LeftOut::name);
  if (auto usable = check_usable(found, choice); !usable) return usable.error();
  return found;
}

bool is_in_subnet(const std::string& address, const std::string& subnet) {
  const auto parts = split(subnet, '/');
  const int bits = parts.size() == 2 ? parse_integer<int>(parts[1]).value_or(0) : 0;
  in_addr one{};
  in_addr first{};
  if (bits < 1 || bits > 32 || ::inet_pton(AF_INET, address.c_str(), &one) != 1 ||
      ::inet_pton(AF_INET, std::string{parts[0]}.c_str(), &first) != 1) {
    return false;
  }
  return ntohl(one.s_addr ^ first.s_addr) >> static_cast<unsigned>(32 - bits) == 0;
}

}  // namespace faultline::cli
