#include "chaosd/docker/docker_json.hpp"

#include <algorithm>
#include <optional>

#include "chaosd/runtime/text.hpp"
#include "common/base/clock.hpp"
#include "common/base/url.hpp"
#include "common/net/address_book.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;
using wire::at;
using wire::is_true_at;
using wire::text_at;

ContainerState state_named(const std::string& status) {
  // The two words of Docker's that are not ours: both mean that it will not run again.
  if (status == "dead" || status == "removing") return ContainerState::removed;
  return parse_enum<ContainerState>(status).value_or(ContainerState::unknown);
}

std::optional<WallTime> since(ContainerState state, const json& inspected) {
  switch (state) {
    case ContainerState::running: return read_time(text_at(inspected, "State/StartedAt"));
    case ContainerState::exited:
    case ContainerState::restarting:
    case ContainerState::removed: return read_time(text_at(inspected, "State/FinishedAt"));
    case ContainerState::created: return read_time(text_at(inspected, "Created"));
    case ContainerState::paused:  // The Engine does not say since when.
    case ContainerState::unknown: return std::nullopt;
  }
  return std::nullopt;
}

/// "host:port" that can name one machine: a wildcard or bare port names none.
bool names_a_host(const std::string& address) {
  const auto endpoint = net::parse_endpoint(address);
  return endpoint && endpoint->host != "0.0.0.0" && endpoint->host != "::";
}

/// What it may advertise itself as, each once.
std::vector<std::string> read_addresses(const std::string& name, const json& inspected,
                                        const NodeCommand& command) {
  std::vector<std::string> addresses;
  const auto add = [&](const std::string& address) {
    if (address.empty()) return;
    if (std::find(addresses.begin(), addresses.end(), address) == addresses.end()) {
      addresses.push_back(address);
    }
  };
  for (const std::string_view flag : {"--advertise-addr", "--listen-addr", "--sql-addr"}) {
    for (const auto& value : command.values({flag})) {
      if (names_a_host(value)) add(value);
    }
  }
  add(name);
  add(text_at(inspected, "Config/Hostname"));
  for (const auto& network : at(inspected, "NetworkSettings/Networks")) {
    for (const char* names : {"Aliases", "DNSNames"}) {
      for (const auto& alias : at(network, names)) add(text_at(alias, ""));
    }
    add(text_at(network, "IPAddress"));
    add(text_at(network, "GlobalIPv6Address"));
    // The only address left of a stopped container that was given a fixed one.
    add(text_at(network, "IPAMConfig/IPv4Address"));
  }
  return addresses;
}

}  // namespace

Error unreadable(const std::string& why) {
  return {ErrorCode::upstream, "cannot read the Docker Engine's response: " + why};
}

bool is_target(const TargetInfo& container, const std::string& label) {
  const auto found = container.labels.find(label);
  return !container.labels.contains(kRoleLabel) && found != container.labels.end() &&
         found->second == "true";
}

Result<std::string> read_version(const json& answer) {
  const std::string api = text_at(answer, "ApiVersion");
  if (auto valid = check_engine(api, text_at(answer, "Os")); !valid) return valid.error();
  // Podman says so in the first of its components only.
  const json& parts = wire::list_at(answer, "Components");
  const bool is_podman = !parts.empty() && text_at(parts.front(), "Name").starts_with("Podman");
  return (is_podman ? "Podman " : "Docker Engine ") + text_at(answer, "Version") + ", API " + api;
}

Status check_engine(const std::string& api, const std::string& os) {
  const auto version = read_numbers<2>(api, '.');
  if (!version) {
    return Error{ErrorCode::upstream,
                 "its API version is \"" + api + "\"; this does not seem to be a Docker Engine"};
  }
  if (*version < std::array<std::int64_t, 2>{1, 24}) {
    return Error{ErrorCode::unsupported, "its API version is " + api +
                                             ", but 1.24 is needed; use Docker Engine 1.12 or "
                                             "newer"};
  }
  if (!os.empty() && os != "linux") {
    return Error{ErrorCode::unsupported,
                 "it serves " + os + " containers; use an Engine that serves Linux containers"};
  }
  return kDone;
}

Result<TargetInfo> read_container(const json& inspected, const NodeCommand* node) {
  for (const char* field : {"Id", "Name", "State/Status", "State/StartedAt"}) {
    if (text_at(inspected, field).empty()) return unreadable(std::string{field} + " is missing");
  }
  TargetInfo target;
  target.id = text_at(inspected, "Id");
  target.name = text_at(inspected, "Name");
  if (target.name.starts_with('/')) target.name.erase(0, 1);
  target.state = state_named(text_at(inspected, "State/Status"));
  // To the nanosecond, and kept when the run is over, as the pid is not.
  target.instance = text_at(inspected, "State/StartedAt");
  target.state_since = since(target.state, inspected);
  target.addresses = read_addresses(target.name, inspected,
                                    node != nullptr ? *node : configured_command(inspected));
  if (target.state == ContainerState::exited) {
    target.exit_code = wire::number_at(inspected, "State/ExitCode");
    target.out_of_memory = is_true_at(inspected, "State/OOMKilled");
  }
  // Else it has a network namespace of its own. "ns:<path>" is Podman's.
  const std::string mode = text_at(inspected, "HostConfig/NetworkMode");
  if (mode == "host" || mode.starts_with("container:") || mode.starts_with("ns:")) {
    target.network_of = mode;
  }
  target.gateways = in_networks(inspected, {"Gateway", "IPv6Gateway"});
  target.removed_when_down = is_true_at(inspected, "HostConfig/AutoRemove");
  target.labels = labels_in(at(inspected, "Config/Labels"));
  return target;
}

std::string engine_error(std::string_view body) {
  const auto document = wire::parse_json(body);
  return document ? text_at(*document, "message") : "";
}

std::string read_message(std::string_view body) {
  const std::string message = engine_error(body);
  if (!message.empty()) return message;
  return std::string{body.substr(0, std::min<std::size_t>(body.find('\n'), 200))};
}

std::map<std::string, std::string> labels_in(const json& labels) {
  std::map<std::string, std::string> all;
  if (!labels.is_object()) return all;
  for (const auto& [name, value] : labels.items()) all[name] = text_at(value, "");
  return all;
}

NodeCommand configured_command(const json& inspected) {
  // A command given to a shell is one argument with everything in it.
  std::string text;
  for (const auto& argument : at(inspected, "Args")) text += text_at(argument, "") + " ";
  constexpr std::string_view kReplacement = "COCKROACH_ARGS=";
  for (const auto& variable : wire::list_at(inspected, "Config/Env")) {
    const std::string line = text_at(variable, "");
    if (line.starts_with(kReplacement) && line != kReplacement) {
      text = line.substr(kReplacement.size());
    }
  }
  return NodeCommand::of(text_at(inspected, "Path") + " " + text);
}

std::vector<std::string> in_networks(const json& container,
                                     std::initializer_list<const char*> fields) {
  std::vector<std::string> all;
  for (const auto& network : at(container, "NetworkSettings/Networks")) {
    for (const char* field : fields) {
      if (auto text = text_at(network, field); !text.empty()) all.push_back(std::move(text));
    }
  }
  return all;
}

std::string label_filter(const std::vector<std::string>& labels) {
  return percent_encoded(json{{"label", labels}}.dump());
}

std::string event_filter(const std::string& label, const std::set<std::string>& ids) {
  json filter{{"type", {"container"}},
              {"event",
               {"create", "start", "die", "stop", "pause", "unpause", "restart", "oom", "rename",
                "destroy"}}};
  if (ids.empty()) {
    filter["label"] = json::array({label + "=true"});
  } else {
    filter["container"] = ids;
  }
  return percent_encoded(filter.dump());
}

}  // namespace faultline::chaos
