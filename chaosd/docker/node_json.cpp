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

/// Completes `store` from its mount's fields. Returns the folder on the Engine's machine under
/// which other mounts may be on the same disk, or nothing if the store is on no volume.
std::string place_store(Store& store, const std::vector<std::string_view>& fields,
                        const json& inspected) {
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
  auto disk = source.ends_with(root) ? source.substr(0, source.size() - root.size()) + "/" : source;
  store.disk = disk == "/"   ? StoreDisk::of_system
               : root == "/" ? StoreDisk::own
                             : StoreDisk::shared;
  return disk;
}

/// Returns the stores with their mounts, and sets `disk` to what `place_store` says of the first.
Stores placed_stores(const NodeCommand& command, const Result<std::vector<std::string>>& places,
                     const json& inspected, std::string& disk) {
  const auto paths = command.stores();
  // One store in memory rules out ending the node, wherever the others are.
  if (!places && std::ranges::contains(paths, "")) return Stores{{Store{}}};
  if (!places) return places.error();
  if (places->size() != paths.size() + 1)
    return Error{ErrorCode::upstream, "the list of its processes shows only a part of its command"};
  if (!wire::at(inspected, "HostConfig/AutoRemove").is_boolean())
    return Error{ErrorCode::upstream, "the Engine does not say whether it was made with --rm"};
  std::vector<Store> stores;
  for (const auto& path : paths) {
    auto& store = stores.emplace_back(Store{path});
    if (path.empty()) continue;
    const auto fields = split(places->at(stores.size()), ' ');
    if (fields.size() != 3) return Error{ErrorCode::upstream, "no mount was found for " + path};
    const auto its_disk = place_store(store, fields, inspected);
    if (stores.size() == 1) disk = its_disk;
  }
  return stores;
}

/// Returns a process's cell under one of these titles, or "". The Engine passes on whatever its
/// machine's ps prints, and that of BusyBox has other columns than that of procps.
std::string cell_of(const json& top, const json& process,
                    std::initializer_list<std::string_view> titles) {
  const json& all = list_at(top, "Titles");
  if (!process.is_array() || process.size() != all.size()) return {};
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (std::ranges::count(titles, text_at(all[i], "")) > 0) return text_at(process[i], "");
  }
  return {};
}

StartScript script_of(const NodeCommand& parent) {
  // An init process, such as docker-init or tini, passes signals on.
  if (parent.words.front().contains("ini")) return StartScript::none;
  const auto has = [&](const char* word) { return std::ranges::count(parent.words, word) > 0; };
  return has("/cockroach/cockroach.sh") && has("start-single-node") && !has("-c")
             ? StartScript::of_image
             : StartScript::of_user;
}

}  // namespace

Result<ContainerNode> read_node(const json& top, const json& inspected) {
  const auto first_pid = wire::number_at(inspected, "State/Pid").value_or(0);
  std::map<std::int64_t, NodeCommand> others;
  std::vector<std::pair<ContainerNode, std::int64_t>> nodes;  // Each with the pid of its parent.
  for (const auto& process : list_at(top, "Processes")) {
    const auto pid = parse_integer(cell_of(top, process, {"PID"}));
    auto command = NodeCommand::of(cell_of(top, process, {"CMD", "COMMAND"}));
    auto& words = command.words;
    // BusyBox puts the name of the process in front, if that is not its program's.
    if (words.size() > 1 && words.front().starts_with('{')) words.erase(words.begin());
    if (!pid || words.empty())
      return Error{ErrorCode::upstream, "the Engine lists its processes without pid or command"};
    if (command.is_node()) {
      const auto user = cell_of(top, process, {"UID", "USER"});
      nodes.push_back({{std::move(command), *pid, StartScript::none, user == "root" || user == "0"},
                       parse_integer(cell_of(top, process, {"PPID"})).value_or(first_pid)});
    } else {
      others[*pid] = std::move(command);
    }
  }
  if (nodes.size() != 1) {
    return Error{ErrorCode::not_found, nodes.empty() ? "no process there runs `cockroach start`"
                                                     : "several nodes run there"};
  }
  auto& [node, parent] = nodes.front();
  if (others.contains(parent)) node.script = script_of(others.at(parent));
  // Podman numbers the processes within the container.
  if (node.pid == 1) node.pid = first_pid;
  if (node.pid <= 0) return Error{ErrorCode::upstream, "the Engine does not give the node's pid"};
  return node;
}

void add_surroundings(TargetInfo& target, const json& inspected, const NodeCommand& command,
                      const Result<std::vector<std::string>>& places,
                      const std::vector<json>& running) {
  if (places && !places->empty()) target.cgroup = places->front();
  std::string disk;
  target.stores = placed_stores(command, places, inspected, disk);
  const json& ports = wire::at(inspected, "NetworkSettings/Ports");
  if (std::any_of(ports.begin(), ports.end(), [](const json& bound) { return !bound.empty(); }))
    target.published = Publishing::from_outside;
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
