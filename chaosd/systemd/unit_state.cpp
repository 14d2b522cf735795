#include "chaosd/systemd/unit_state.hpp"

#include <algorithm>
#include <format>
#include <utility>

#include "chaosd/runtime/hosts.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos::systemd {

namespace {

struct NodeProcess {
  NodeCommand command;
  bool is_paused = false;
};

std::vector<NodeProcess> nodes_in(const Reply& reply) {
  std::vector<NodeProcess> nodes;
  for (const auto& line : reply.all("process")) {
    const auto words = split(line, '\x1f');
    NodeCommand command{{words.begin() + 1, words.end()}};
    if (command.is_node()) nodes.push_back({std::move(command), words.front() == "paused"});
  }
  return nodes;
}

/// Reads "{ path=… ; argv[]=cockroach start … ; …", in which variables are not yet replaced.
NodeCommand configured_command(std::string_view exec_start) {
  constexpr std::string_view kArguments = "argv[]=";
  const auto at = exec_start.find(kArguments);
  if (at == std::string_view::npos) return {};
  exec_start.remove_prefix(at + kArguments.size());
  auto command = NodeCommand::of(exec_start.substr(0, exec_start.find(" ; ")));
  return command.is_node() ? command : NodeCommand{};
}

/// Returns the addresses that a node with these flags advertises, by CockroachDB's defaults.
std::vector<std::string> advertised_by(const NodeCommand& command, const std::string& hostname) {
  const auto is_any = [](const std::string& host) {
    return host.empty() || host == "0.0.0.0" || host == "[::]";
  };
  auto node = command.address({"--advertise-addr", "--advertise-host", "--advertise-port",
                               "--listen-addr", "--host", "--port"});
  if (is_any(node.host)) node.host = lower(hostname);
  std::vector addresses{node.host + ":" + (node.port.empty() ? "26257" : node.port)};
  const auto sql = command.address({"--advertise-sql-addr", "--sql-addr"});
  if (!sql.port.empty())
    addresses.push_back((is_any(sql.host) ? node.host : sql.host) + ":" + sql.port);
  return addresses;
}

/// Returns the state, or why it is unknown.
std::pair<ContainerState, std::string> state_in(const Reply& reply, const std::string& unit,
                                                const std::vector<NodeProcess>& nodes,
                                                const NodeCommand& command) {
  using enum ContainerState;
  if (nodes.size() > 1) return {unknown, unit + " runs several nodes"};
  if (nodes.size() == 1) return {nodes.front().is_paused ? paused : running, ""};
  if (reply["LoadState"] == "not-found") return {unknown, "the machine has no " + unit};
  if (!reply["starting"].empty()) return {restarting, ""};
  const bool is_stopping = reply["ActiveState"] == "deactivating";
  const bool has_process = reply.number("MainPID") != 0;
  // A process that is being killed has no command line any more, and one that starts has none yet.
  if (has_process && !command.words.empty()) return {is_stopping ? running : restarting, ""};
  if (has_process || command.words.empty())
    return {unknown, unit + " does not run `cockroach start`"};
  return {exited, ""};
}

}  // namespace

UnitState read_unit_state(const UnitAddress& address, Reply reply,
                          const std::optional<UnitState>& before, WallTime now) {
  const auto nodes = nodes_in(reply);
  UnitState state{.target = {}, .command = nodes.empty() ? NodeCommand{} : nodes.front().command};
  if (state.command.words.empty() && before) state.command = before->command;
  if (state.command.words.empty()) state.command = configured_command(reply["ExecStart"]);

  TargetInfo& target = state.target;
  target.name = target.host = address.name;
  target.id = with_host("systemd:" + address.name, address.name);
  target.instance = reply["run"];
  std::tie(target.state, target.reason) = state_in(reply, address.unit, nodes, state.command);
  if (!state.command.words.empty())
    target.addresses = advertised_by(state.command, reply["hostname"]);
  // The machine's clock does not say when a state began that was already there at the first look.
  if (before) {
    const TargetInfo& old = before->target;
    const bool is_same = old.state == target.state && old.instance == target.instance;
    target.state_since = is_same ? old.state_since : now;
  }
  // ExecMainCode is that of waitid(): 1 for an exit, and 2 or 3 for a signal.
  if (const auto how = reply.number("ExecMainCode");
      target.state == ContainerState::exited && how > 0)
    target.exit_code = reply.number("ExecMainStatus") + (how == 1 ? 0 : 128);
  target.out_of_memory = reply["Result"] == "oom-kill";
  state.reply = std::move(reply);
  return state;
}

}  // namespace faultline::chaos::systemd
