#include "cli/containers/container.hpp"

#include <algorithm>
#include <string_view>

#include <nlohmann/json.hpp>

#include "chaosd/docker/docker_json.hpp"
#include "common/base/text.hpp"
#include "common/net/address_book.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

/// Returns whether the words run "cockroach start" (not "init"), also within a shell command.
bool starts_a_node(const std::vector<std::string>& words) {
  bool is_cockroach = false;
  for (const std::string_view word : words) {
    if (word.empty() || word.starts_with('-')) continue;
    if (is_cockroach && (word == "start" || word == "start-single-node")) return true;
    const auto program = word.substr(word.rfind('/') + 1);
    is_cockroach = program.starts_with("cockroach") || program == "crdbsim";
  }
  return false;
}

std::string host_and_port(std::string host, const std::string& port, const std::string& machine) {
  if (host.empty() || host == "0.0.0.0" || host == "::" || host == "[::]") host = machine;
  const bool needs_brackets = host.contains(":") && !host.starts_with('[');
  return (needs_brackets ? "[" + host + "]" : host) + ":" + port;
}

NodePort port_of_node(const json& inspected, chaos::FlagAddress listen, const char* usual,
                      const std::string& machine) {
  if (!parse_integer<std::uint16_t>(listen.port)) listen.port = usual;
  if (wire::text_at(inspected, "HostConfig/NetworkMode") == "host") {
    return {listen.port, host_and_port(listen.host, listen.port, machine)};
  }
  // A container that is down has only HostConfig/PortBindings.
  for (const char* place : {"NetworkSettings/Ports", "HostConfig/PortBindings"}) {
    const json& ports = wire::at(inspected, place);
    if (!ports.contains(listen.port + "/tcp")) continue;
    for (const auto& binding : ports[listen.port + "/tcp"]) {
      const auto outside = wire::text_at(binding, "HostPort");
      if (parse_integer<std::uint16_t>(outside).value_or(0) == 0) continue;
      return {listen.port, host_and_port(wire::text_at(binding, "HostIp"), outside, machine)};
    }
  }
  return {listen.port, ""};
}

bool is_insecure_node(const json& inspected, const std::vector<std::string>& words) {
  const json& variables = wire::list_at(inspected, "Config/Env");
  const auto is_flag = [](const std::string& word) {
    return word == "--insecure" || word == "--insecure=true";
  };
  const auto is_variable = [](const json& line) {
    return wire::text_at(line, "") == "COCKROACH_INSECURE=true";
  };
  return std::ranges::any_of(words, is_flag) ||
         std::any_of(variables.begin(), variables.end(), is_variable);
}

}  // namespace

Result<Container> container_from(const json& inspected, const std::string& machine,
                                 const chaos::NodeCommand* running) {
  const auto target = chaos::read_container(inspected, running);
  if (!target) return target.error();
  Container container;
  container.id = target->id;
  container.name = target->name;
  container.state = target->state;
  container.is_ours = target->labels.contains(chaos::kRoleLabel);
  container.removed_when_down = target->removed_when_down;
  const auto command = running != nullptr ? *running : chaos::configured_command(inspected);
  container.is_node = running != nullptr || starts_a_node(command.words);
  container.is_secure = !is_insecure_node(inspected, command.words);
  container.launcher = wire::text_at(inspected, "Image") + wire::text_at(inspected, "Path") +
                       std::to_string(wire::list_at(inspected, "Args").size());
  for (const auto& node : command.joins()) container.joins.insert(node.host);
  if (target->network_of.empty()) {
    for (const auto& name : target->addresses) {
      if (name.contains(":") || net::is_numeric(name) || name == "localhost") continue;
      container.names.insert(lower(name));
    }
    for (const auto& [network, there] : wire::at(inspected, "NetworkSettings/Networks").items()) {
      container.addresses[network] = wire::text_at(there, "IPAddress");
    }
  }
  container.host = command
                       .address({"--advertise-sql-addr", "--advertise-addr", "--advertise-host",
                                 "--sql-addr", "--listen-addr"})
                       .host;
  if (container.host.empty()) container.host = lower(wire::text_at(inspected, "Config/Hostname"));
  if (!container.names.contains(container.host)) container.host = lower(container.name);
  const auto sql = command.address({"--sql-addr", "--listen-addr", "--port"});
  container.sql = port_of_node(inspected, sql, "26257", machine);
  auto http = command.address({"--http-addr", "--http-port"});
  if (http.host.empty()) http.host = command.address({"--listen-addr"}).host;
  container.http = port_of_node(inspected, http, "8080", machine);
  return container;
}

}  // namespace faultline::cli
