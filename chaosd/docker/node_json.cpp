#include "chaosd/docker/node_json.hpp"

#include <algorithm>
#include <map>

#include "chaosd/docker/docker_json.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;
using wire::list_at;
using wire::text_at;

/// Completes `store` from its mount. Returns the folder on the Engine's machine under which other
/// mounts may be on the same disk, or nothing if the store is on no volume.
std::string place_store(Store& store, std::string_view mount, const json& inspected) {
  const auto fields = split(mount, ' ');
  if (store.path.empty() || fields.size() != 3) return {};
  const std::string root = path_in_mountinfo(fields[1]);
  std::string source;
  for (const auto& given : list_at(inspected, "Mounts")) {
    const std::string type = text_at(given, "Type");
    if (type == "tmpfs" || text_at(given, "Destination") != path_in_mountinfo(fields[2])) continue;
    source = text_at(given, "Source");
    store.volume = {type, type == "volume" ? text_at(given, "Name") : source};
  }
  // The Engine makes a whole tmpfs for one run, also for a volume. One of the host outlives it.
  const bool is_own = root == "/" && (!store.volume || store.volume->type != "bind");
  store.survives_stop = !is_own || (fields[0] != "tmpfs" && fields[0] != "ramfs");
  return source.ends_with(root) ? source.substr(0, source.size() - root.size()) + "/" : source;
}

}  // namespace

Result<ContainerNode> read_node(const json& top, const json& inspected) {
  std::map<std::int64_t, std::string> programs;
  std::vector<std::pair<ContainerNode, std::int64_t>> nodes;  // Each with the pid of its parent.
  for (const auto& process : list_at(top, "Processes")) {
    constexpr std::size_t kColumnsMin = 4;  // As from `ps -ef`: UID, PID, PPID, …, CMD.
    if (!process.is_array() || process.size() < kColumnsMin) continue;
    const auto number = [&](std::size_t column) {
      return parse_integer(text_at(process[column], "")).value_or(0);
    };
    auto command = NodeCommand::of(text_at(process.back(), ""));
    programs[number(1)] = command.words.empty() ? "" : command.words.front();
    if (command.is_node()) nodes.push_back({{std::move(command), number(1)}, number(2)});
  }
  if (nodes.size() != 1) {
    return Error{ErrorCode::not_found, nodes.empty() ? "no process there runs `cockroach start`"
                                                     : "several nodes run there"};
  }
  auto& [node, parent] = nodes.front();
  // An init process, such as docker-init or tini, passes signals on.
  node.behind_script = programs.contains(parent) && !contains(programs[parent], "ini");
  // Podman numbers the processes within the container.
  if (node.pid == 1) node.pid = wire::number_at(inspected, "State/Pid").value_or(0);
  return node;
}

void add_surroundings(TargetInfo& target, const json& inspected, const NodeCommand& command,
                      const std::vector<std::string>& places, const std::vector<json>& running) {
  const auto paths = command.stores();
  if (!places.empty()) target.cgroup = places.front();
  std::string disk;
  for (std::size_t i = 0; i < paths.size(); ++i) {
    if (i + 1 >= places.size() && !paths[i].empty()) continue;
    auto& store = target.stores.emplace_back(Store{paths[i]});
    const auto its_disk = place_store(store, i + 1 < places.size() ? places[i + 1] : "", inspected);
    if (i == 0) disk = its_disk;
  }
  const std::string id = text_at(inspected, "Id");
  const auto is_on_disk = [&](const json& mount) {
    return !disk.empty() && wire::is_true_at(mount, "RW") &&
           is_under(text_at(mount, "Source"), disk);
  };
  for (const auto& other : running) {
    const auto seen = read_container(other);
    if (!seen || seen->id == id || seen->labels.contains(kRoleLabel)) continue;
    const auto joins = [&](const char* mode) { return text_at(other, mode) == "container:" + id; };
    if (joins("HostConfig/NetworkMode")) target.in_network.push_back(seen->name);
    if (joins("HostConfig/NetworkMode") || joins("HostConfig/PidMode")) {
      target.in_namespaces.push_back(seen->name);
    }
    const json& its = list_at(other, "Mounts");
    if (std::any_of(its.begin(), its.end(), is_on_disk)) target.on_disk.push_back(seen->name);
  }
}

}  // namespace faultline::chaos
