#include "chaosd/runtime/node_command.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <set>
#include <sstream>

#include "common/base/files.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

namespace fs = std::filesystem;

FlagAddress flag_address(std::string value) {
  std::erase_if(value, [](char c) { return c == '"' || c == '\''; });
  const auto colon = value.ends_with(']') ? std::string::npos : value.rfind(':');
  return {lower(value.substr(0, colon)), colon == std::string::npos ? "" : value.substr(colon + 1)};
}

/// Follows the symbolic links of `path` as a process does whose root folder is `root`.
fs::path real_path(const std::string& root, const fs::path& path, int links_left = 8) {
  fs::path real = "/";
  for (const auto& part : path.relative_path()) {
    const auto next = (real / part).lexically_normal();
    std::error_code no_link;
    const auto to = fs::read_symlink(root + next.string(), no_link);
    real = no_link || links_left == 0 ? next : real_path(root, real / to, links_left - 1);
  }
  return real;
}

/// A line of mountinfo is "36 35 98:0 ROOT POINT OPTIONS [TAG...] - TYPE SOURCE OPTIONS".
std::string mount_under(const std::string& path, const std::string& mountinfo) {
  std::string found;
  std::size_t deepest = 0;
  for (const auto line : split(mountinfo, '\n')) {
    const auto words = split(line, ' ');
    const auto dash = std::ranges::find(words, "-");
    if (dash - words.begin() < 6 || words.end() - dash < 2) continue;
    if (words[4].size() < deepest || !is_under(path, path_in_mountinfo(words[4]))) continue;
    deepest = words[4].size();  // Of two mounts at one point, the later one lies on top.
    found.assign(*(dash + 1)).append(" ").append(words[3]).append(" ").append(words[4]);
  }
  return found;
}

/// Returns the folder of the container's cgroup, or "" if the process is none of its own.
std::string cgroup_of(const fs::path& process, const std::string& container) {
  const auto cgroups = read_file(process / "cgroup");
  return cgroups ? cgroup_folder(*cgroups, container) : "";
}

/// Returns the folders in /proc of the processes in `cgroup` and below it, or of all processes if
/// this program cannot read all of that cgroup.
std::vector<fs::path> processes_in(const fs::path& cgroup) {
  std::vector<fs::path> processes;
  for (const auto& pid : pids_in_cgroup(cgroup)) processes.push_back(fs::path{"/proc"} / pid);
  if (!processes.empty()) return processes;
  std::error_code none;
  return {fs::directory_iterator{"/proc", none}, {}};
}

/// Finds the container's nodes in /proc. The pids that Podman lists count within the container.
std::vector<std::pair<std::string, NodeCommand>> find_nodes(const std::string& container,
                                                            const std::string& cgroup) {
  std::vector<std::pair<std::string, NodeCommand>> nodes;
  for (const auto& process : processes_in(cgroup)) {
    if (cgroup_of(process, container).empty()) continue;
    const auto arguments = read_file(process / "cmdline");
    if (!arguments) continue;
    const auto words = split(*arguments, '\0');
    const NodeCommand command{{words.begin(), words.end()}};
    if (command.is_node()) nodes.emplace_back(process.string(), command);
  }
  return nodes;
}

}  // namespace

NodeCommand NodeCommand::of(std::string_view text) {
  std::istringstream stream{std::string{text}};
  return {{std::istream_iterator<std::string>{stream}, {}}};
}

bool NodeCommand::is_node() const {
  const auto start = std::ranges::find_if(
      words, [](const auto& word) { return word == "start" || word == "start-single-node"; });
  if (start == words.begin() || start == words.end()) return false;
  const std::string program = fs::path{words.front()}.filename();
  if (program.starts_with("cockroach") || program == "crdbsim") return true;
  // A renamed or emulated program is recognised by its flags.
  const auto is_flag = [](const std::string& word) { return word.starts_with('-'); };
  const auto is_of_node = [](const std::string& word) {
    return word.starts_with("--insecure") || word.starts_with("--certs-dir");
  };
  return std::ranges::any_of(words, is_of_node) &&
         (program.starts_with("qemu-") || program == "rosetta" ||
          std::all_of(words.begin() + 1, start, is_flag));
}

std::vector<std::string> NodeCommand::values(std::initializer_list<std::string_view> flags) const {
  std::vector<std::string> found;
  bool is_next = false;
  for (const std::string_view word : words) {
    if (is_next) found.emplace_back(word);
    const auto equals = std::min(word.find('='), word.size());
    const bool is_named = std::ranges::count(flags, word.substr(0, equals)) > 0;
    is_next = is_named && equals == word.size();
    if (is_named && !is_next) found.emplace_back(word.substr(equals + 1));
  }
  return found;
}

FlagAddress NodeCommand::address(std::initializer_list<std::string_view> flags) const {
  FlagAddress found;
  for (const auto flag : flags) {
    const auto given = values({flag});
    if (given.empty()) continue;
    const auto one = flag_address((flag.ends_with("port") ? ":" : "") + given.back());
    if (found.host.empty()) found.host = one.host;
    if (found.port.empty()) found.port = one.port;
  }
  return found;
}

bool NodeCommand::requires_tls() const {
  return !values({"--certs-dir"}).empty() && std::ranges::none_of(words, [](const auto& word) {
    return word.starts_with("--insecure") || word.starts_with("--accept-sql-without-tls");
  });
}

std::vector<FlagAddress> NodeCommand::joins() const {
  std::vector<FlagAddress> all;
  for (const auto& list : values({"--join", "-j"})) {
    for (const auto one : split(list, ',')) all.push_back(flag_address(std::string{one}));
  }
  return all;
}

std::vector<std::int64_t> NodeCommand::ports() const {
  auto all = joins();
  all.push_back(address({"--listen-addr", "--port"}));
  for (const auto* flag :
       {"--sql-addr", "--advertise-addr", "--advertise-port", "--advertise-sql-addr"}) {
    if (auto own = address({flag}); !own.port.empty()) all.push_back(std::move(own));
  }
  std::set<std::int64_t> numbers;
  for (const auto& one : all) {
    // 26257 is CockroachDB's default. With port 0, the kernel chooses one.
    numbers.insert(parse_integer<std::uint16_t>(one.port.empty() ? "26257" : one.port).value_or(0));
  }
  if (numbers.contains(0)) return {};
  return {numbers.begin(), numbers.end()};
}

std::vector<std::string> NodeCommand::stores() const {
  std::vector<std::string> paths;
  for (const auto& store : values({"--store", "-s"})) {
    auto& path = paths.emplace_back();
    for (const auto field : split(store, ',')) {
      if (!field.contains("=") || field.starts_with("path=")) path = split(field, '=').back();
    }
  }
  if (paths.empty()) paths.emplace_back("cockroach-data");  // CockroachDB's default.
  return paths;
}

std::string cgroup_folder(std::string_view cgroups, const std::string& container) {
  // Version 1 has "7:blkio:/docker/ID". Version 2 has "0::/user.slice/…/docker-ID.scope", which a
  // machine with both has without controllers.
  for (const auto& [begins, root] :
       {std::pair{std::string_view{":blkio:/"}, "/sys/fs/cgroup/blkio/"},
        {"0::/", "/sys/fs/cgroup/"}}) {
    const auto at = cgroups.find(begins);
    if (at == std::string_view::npos) continue;
    const auto path = split(cgroups.substr(at + begins.size()), '\n').front();
    const auto id = path.find(container);
    // The process may be in a cgroup below that of its container.
    if (id != std::string_view::npos && !path.contains(".."))
      return root + std::string{path.substr(0, path.find('/', id))};
  }
  return {};
}

std::vector<std::string> pids_in_cgroup(const std::string& folder) {
  std::vector<std::string> pids;
  std::error_code unread;
  for (fs::recursive_directory_iterator file{folder, unread}, end; file != end;
       file.increment(unread)) {
    if (file->path().filename() != "cgroup.procs") continue;
    const auto listed = read_file(file->path());
    if (!listed) return {};
    for (const auto pid : split(*listed, '\n')) {
      if (!pid.empty()) pids.emplace_back(pid);
    }
  }
  if (unread) return {};
  return pids;
}

bool is_only_node(std::int64_t pid, const NodeCommand& command, const std::string& container) {
  const std::string process = "/proc/" + std::to_string(pid);
  const auto cgroup = cgroup_of(process, container);
  if (cgroup.empty()) return false;
  auto nodes = find_nodes(container, cgroup);
  if (nodes.size() != 1 || nodes.front().first != process) return false;
  std::erase(nodes.front().second.words, "");
  return nodes.front().second.words == command.words;
}

Result<std::vector<std::string>> places_of_process(std::int64_t pid, const std::string& container,
                                                   bool with_stores) {
  std::vector places{cgroup_of("/proc/" + std::to_string(pid), container)};
  if (places.front().empty())
    return Error{ErrorCode::unsupported, "its container has no cgroup of its own"};
  if (!with_stores) return places;
  const auto nodes = find_nodes(container, places.front());
  if (nodes.empty()) return Error{ErrorCode::unsupported, "no node was found in its cgroup"};
  const auto& [process, command] = nodes.front();
  const auto mountinfo = read_file(process + "/mountinfo");
  std::error_code denied;
  const auto folder = fs::read_symlink(process + "/cwd", denied);
  if (!mountinfo || denied) {
    return Error{ErrorCode::unsupported,
                 "the kernel does not let its process be looked into: " +
                     (mountinfo ? denied.message() : mountinfo.error().message)};
  }
  for (const auto& path : command.stores()) {
    places.push_back(path.empty()
                         ? "ramfs / -"
                         : mount_under(real_path(process + "/root", folder / path), *mountinfo));
  }
  return places;
}

std::string path_in_mountinfo(std::string_view field) {
  std::string path{field};
  for (auto at = path.find("\\040"); at != std::string::npos; at = path.find("\\040")) {
    path.replace(at, 4, " ");
  }
  return path;
}

bool is_under(const std::string& path, const std::string& folder) {
  return path == folder || path.starts_with(folder.ends_with('/') ? folder : folder + "/");
}

}  // namespace faultline::chaos
