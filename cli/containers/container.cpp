#include "cli/containers/container.hpp"

#include <algorithm>
#include <initializer_list>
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
template <class Words>
bool starts_a_node(const Words& words) {
  bool is_cockroach = false;
  for (const std::string_view word : words) {
    if (word.empty() || word.starts_with('-')) continue;
    if (is_cockroach && (word == "start" || word == "start-single-node")) return true;
    const auto program = word.substr(word.rfind('/') + 1);
    is_cockroach = program.starts_with("cockroach") || program == "crdbsim";
  }
  return false;
}

/// The "HOST:PORT" of a CockroachDB flag, in which either part may be left out.
struct FlagAddress {
  std::string host;
  std::string port;
};

/// Returns the host and the port, each from the first of `flags` that gives it.
FlagAddress address_in_flags(const json& inspected, std::initializer_list<std::string_view> flags) {
  FlagAddress address;
  for (const auto flag : flags) {
    const auto values = chaos::flag_values(inspected, {flag});
    if (values.empty()) continue;
    std::string value = values.back();
    std::erase_if(value, [](char c) { return c == '"' || c == '\''; });
    if (flag.ends_with("port")) value.insert(value.begin(), ':');
    const auto colon = value.ends_with(']') ? std::string::npos : value.rfind(':');
    const std::string port = colon == std::string::npos ? "" : value.substr(colon + 1);
    if (address.host.empty()) address.host = lower(value.substr(0, colon));
    if (address.port.empty() && parse_integer<std::uint16_t>(port)) address.port = port;
  }
  return address;
}

std::string host_and_port(std::string host, const std::string& port, const std::string& machine) {
  if (host.empty() || host == "0.0.0.0" || host == "::" || host == "[::]") host = machine;
  const bool needs_brackets = contains(host, ":") && !host.starts_with('[');
  return (needs_brackets ? "[" + host + "]" : host) + ":" + port;
}

NodePort port_of_node(const json& inspected, FlagAddress listen, const char* usual,
                      const std::string& machine) {
  if (listen.port.empty()) listen.port = usual;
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

bool is_insecure_node(const json& inspected) {
  const auto words = chaos::command_words(inspected);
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

Result<Container> container_from(const json& inspected, const std::string& machine) {
  const auto target = chaos::read_container(inspected);
  if (!target) return target.error();
  Container container;
  container.id = target->id;
  container.name = target->name;
  container.state = target->state;
  container.is_ours = target->labels.contains(chaos::kRoleLabel);
  container.removed_when_down = target->removed_when_down;
  auto words = chaos::command_words(inspected);
  words.insert(words.begin(), wire::text_at(inspected, "Path"));
  container.is_node = starts_a_node(words);
  container.is_secure = !is_insecure_node(inspected);
  if (target->network_of.empty()) {
    for (const auto& name : target->addresses) {
      if (contains(name, ":") || net::is_numeric(name) || name == "localhost") continue;
      container.names.insert(lower(name));
    }
    for (const auto& [network, there] : wire::at(inspected, "NetworkSettings/Networks").items()) {
      container.addresses[network] = wire::text_at(there, "IPAddress");
    }
  }
  container.host = address_in_flags(inspected, {"--advertise-sql-addr", "--advertise-addr",
                                                "--advertise-host", "--sql-addr", "--listen-addr"})
                       .host;
  if (container.host.empty()) container.host = lower(wire::text_at(inspected, "Config/Hostname"));
  if (!container.names.contains(container.host)) container.host = lower(container.name);
  const auto sql = address_in_flags(inspected, {"--sql-addr", "--listen-addr", "--port"});
  container.sql = port_of_node(inspected, sql, "26257", machine);
  auto http = address_in_flags(inspected, {"--http-addr", "--http-port"});
  if (http.host.empty()) http.host = address_in_flags(inspected, {"--listen-addr"}).host;
  container.http = port_of_node(inspected, http, "8080", machine);
  return container;
}

json with_command_of_node(json inspected, const json& processes) {
  for (const auto& process : wire::list_at(processes, "Processes")) {
    if (!process.is_array() || process.empty()) continue;
    const auto command = wire::text_at(process.back(), "");
    if (starts_a_node(split(command, ' '))) inspected["Args"] = json::array({command});
  }
  return inspected;
}

}  // namespace faultline::cli
