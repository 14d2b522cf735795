#include "chaosd/docker/holder_json.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <utility>

#include "chaosd/docker/docker_engine.hpp"
#include "chaosd/docker/docker_json.hpp"
#include "chaosd/runtime/text.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;
using wire::text_at;

// With room for the Engine's own runtime, which for a moment is within them at an exec.
constexpr std::int64_t kHolderMemory = 96 * 1024 * 1024;
constexpr std::int64_t kHolderPids = 32;

/// "path" of "path", "path=/x" and "size=1GiB,path=/x"; empty for a store in memory.
std::string path_in(const std::string& store) {
  if (store.find('=') == std::string::npos) return store;
  const std::string fields = "," + store;
  const auto at = fields.find(",path=");
  if (at == std::string::npos) return {};
  const auto begin = at + 6;
  return fields.substr(begin, fields.find(',', begin) - begin);
}

bool is_under(const std::string& path, const std::string& folder) {
  return path == folder || path.starts_with(folder.ends_with('/') ? folder : folder + "/");
}

/// A node with several stores has the first of them filled.
std::string store_path(const json& inspected) {
  const auto stores = flag_values(inspected, {"--store", "-s"});
  return stores.empty() ? "" : path_in(stores.front());
}

std::vector<const json*> writable_mounts(const json& inspected) {
  std::vector<const json*> mounts;
  for (const auto& mount : wire::list_at(inspected, "Mounts")) {
    const std::string type = text_at(mount, "Type");
    if (!wire::is_true_at(mount, "RW") || (type != "volume" && type != "bind")) continue;
    mounts.push_back(&mount);
  }
  return mounts;
}

/// Null if there is none.
const json* store_mount(const json& inspected) {
  const std::string path = store_path(inspected);
  const auto mounts = writable_mounts(inspected);
  const json* best = nullptr;
  for (const json* mount : mounts) {
    const std::string at = text_at(*mount, "Destination");
    if (!is_under(path, at)) continue;
    if (best == nullptr || at.size() > text_at(*best, "Destination").size()) best = mount;
  }
  return best == nullptr && mounts.size() == 1 ? mounts.front() : best;
}

/// systemd has "a-b.slice" in "a.slice/a-b.slice".
std::string slice_path(const std::string& slice) {
  std::string path;
  for (auto at = slice.find('-'); at != std::string::npos; at = slice.find('-', at + 1)) {
    path += slice.substr(0, at) + ".slice/";
  }
  return path + slice;
}

/// The number after " name="; 0 if there is none.
std::int64_t value_of(const std::string& line, const std::string& name) {
  const std::string key = " " + name + "=";
  const auto at = line.find(key);
  return at == std::string::npos ? 0 : std::atoll(line.c_str() + at + key.size());
}

/// From "probe nft yes" or "probe nft no <reason>"; empty: it is possible.
std::string why_not(const std::string& name, const std::vector<std::string>& lines) {
  for (const auto& line : lines) {
    if (line == "probe " + name + " yes") return "";
    const std::string no = "probe " + name + " no ";
    if (line.starts_with(no)) return line.substr(no.size());
  }
  return "the helper did not report whether the kernel supports it (" + name + ")";
}

}  // namespace

json create_body(const HolderSpec& spec) {
  json mounts = json::array();
  const auto mount = [&](const std::string& type, const std::string& from, const char* to) {
    mounts.push_back(
        {{"Type", type}, {"Source", from}, {"Target", to}, {"ReadOnly", spec.looks_only}});
  };
  if (spec.volume) mount(spec.volume->type, spec.volume->source, "/held");
  if (!spec.cgroup.empty()) mount("bind", spec.cgroup, "/cgroup");
  json capabilities = json::array();
  if (!spec.capability.empty()) capabilities.push_back(spec.capability);
  json body{{"Image", spec.image},
            {"Cmd", spec.arguments},
            {"User", "0:0"},
            {"Labels", spec.labels},
            {"StopSignal", "SIGTERM"},
            {"HostConfig",
             {{"NetworkMode", spec.network},
              {"CapDrop", {"ALL"}},
              {"CapAdd", capabilities},
              {"Mounts", mounts},
              {"Tmpfs", {{"/inbox", "rw,noexec,nosuid,nodev,size=1m,mode=0700"}}},
              {"SecurityOpt", {"no-new-privileges:true"}},
              {"ReadonlyRootfs", true},
              {"Memory", kHolderMemory},
              {"PidsLimit", kHolderPids},
              {"RestartPolicy", {{"Name", "no"}}},
              {"AutoRemove", true},
              // What it says is read from there, whatever the Engine's default is.
              {"LogConfig", {{"Type", "json-file"}, {"Config", {{"max-size", "1m"}}}}}}}};
  if (!spec.cgroup.empty() || spec.sees_processes) {
    // A process may enter a cgroup of version 2 only from where it can see both.
    body["HostConfig"]["CgroupnsMode"] = "host";
    // With userns-remap, a container's root may neither change a cgroup nor see these processes.
    body["HostConfig"]["UsernsMode"] = "host";
  }
  if (spec.sees_processes) body["HostConfig"]["PidMode"] = "host";
  return body;
}

Result<StoreVolume> store_volume(const json& inspected) {
  if (const json* const mount = store_mount(inspected)) {
    const std::string type = text_at(*mount, "Type");
    const std::string source = text_at(*mount, type == "volume" ? "Name" : "Source");
    if (!source.empty()) return StoreVolume{type, source};
  }
  return Error{ErrorCode::unsupported,
               writable_mounts(inspected).empty()
                   ? "its store is on no volume, but on the Engine's own disk; give it a volume"
                   : "none of its volumes is where its --store is; mount one there"};
}

bool is_store_in_memory(const json& inspected, std::string_view mountinfo) {
  std::map<std::string, std::string> types;  // By mount point, so that the deepest comes last.
  for (const auto& [point, options] : labels_in(wire::at(inspected, "HostConfig/Tmpfs"))) {
    types[point] = "tmpfs";
  }
  for (const auto& mount : wire::list_at(inspected, "Mounts")) {
    types[text_at(mount, "Destination")] = text_at(mount, "Type");
  }
  // "36 35 98:0 ROOT POINT OPTIONS [TAG...] - TYPE SOURCE OPTIONS"
  for (const auto line : split(mountinfo, '\n')) {
    const auto words = split(line, ' ');
    const auto dash = std::find(words.begin(), words.end(), "-");
    if (dash - words.begin() < 6 || words.end() - dash < 2) continue;
    types[std::string{words[4]}] = *(dash + 1);
  }
  const auto is_in_memory = [&](const std::string& path) {
    const auto deepest = std::find_if(types.rbegin(), types.rend(),
                                      [&](const auto& one) { return is_under(path, one.first); });
    return deepest != types.rend() && deepest->second == "tmpfs";
  };
  const json* const mount = store_mount(inspected);
  return is_in_memory(store_path(inspected)) ||
         (mount != nullptr && is_in_memory(text_at(*mount, "Destination")));
}

Result<std::string> target_cgroup(const json& inspected, const json& info) {
  const std::string id = text_at(inspected, "Id");
  std::string parent = text_at(inspected, "HostConfig/CgroupParent");
  if (!container_id(id) || parent.find("..") != std::string::npos ||
      parent.find(':') != std::string::npos) {
    return Error{ErrorCode::unsupported, "the Engine does not report where its cgroup is"};
  }
  // Engines before 20.10 do not say, and only know version 1.
  const bool is_v2 = text_at(info, "CgroupVersion") == "2";
  const std::string root = is_v2 ? "/sys/fs/cgroup/" : "/sys/fs/cgroup/blkio/";
  const std::string driver = text_at(info, "CgroupDriver");
  if (driver == "systemd") {
    if (parent.empty()) parent = "system.slice";
    return root + slice_path(parent) + "/docker-" + id + ".scope";
  }
  if (driver == "cgroupfs") {
    if (parent.empty()) parent = "docker";
    parent.erase(0, parent.find_first_not_of('/'));
    while (parent.ends_with('/')) parent.pop_back();
    return root + parent + "/" + id;
  }
  return Error{
      ErrorCode::unsupported,
      "I/O limits need an Engine with cgroups; this one has the driver \"" + driver + "\""};
}

Result<std::string> cgroup_of_process(const std::vector<std::string>& lines,
                                      const std::string& container) {
  // "7:blkio:/docker/ID" of version 1; "0::/user.slice/…/docker-ID.scope" of version 2, which a
  // machine with both has without controllers.
  for (const auto& [begins, root] :
       {std::pair{":blkio:/", "/sys/fs/cgroup/blkio/"}, std::pair{"0::/", "/sys/fs/cgroup/"}}) {
    for (const auto& line : lines) {
      const auto at = line.find(begins);
      if (at == std::string::npos) continue;
      const std::string path = line.substr(at + std::string_view{begins}.size());
      const auto id = path.find(container);
      if (id == std::string::npos || path.find("..") != std::string::npos) continue;
      return root + path.substr(0, path.find('/', id));  // The process may be in one below it.
    }
  }
  return Error{ErrorCode::unsupported, "its process is in no cgroup with the container's id"};
}

std::vector<std::string> read_log(std::string_view body) {
  // Each frame: one byte for the stream, three of nothing, four of length, the bytes.
  constexpr std::size_t kHead = 8;
  std::string text;
  while (body.size() >= kHead) {
    std::size_t length = 0;
    for (std::size_t i = 4; i < kHead; ++i) {
      length = (length << 8U) | static_cast<unsigned char>(body[i]);
    }
    body.remove_prefix(kHead);
    text += body.substr(0, length);
    body.remove_prefix(std::min(length, body.size()));
  }
  std::vector<std::string> lines;
  for (const auto line : split(text, '\n')) {
    if (!line.empty()) lines.emplace_back(line);
  }
  return lines;
}

Result<HeldLine> read_held_line(const std::string& line) {
  if (line.starts_with("removed ")) {
    return Error{ErrorCode::not_found, "the helper ended: " + line};
  }
  if (!line.starts_with("held ")) {
    return Error{ErrorCode::upstream, "the helper said: " + line.substr(0, 200)};
  }
  constexpr std::string_view kNote = " note=";
  constexpr std::string_view kLaid = " laid=";
  const auto note = line.find(kNote);
  HeldLine held{
      value_of(line, "n"),
      {value_of(line, "rules"), value_of(line, "met"), line.find(" owned=yes") != std::string::npos,
       note == std::string::npos ? "" : line.substr(note + kNote.size(), 200)}};
  if (const auto laid = line.substr(0, note).find(kLaid); laid != std::string::npos) {
    const auto word = laid + kLaid.size();
    const auto end = std::min(line.find(' ', word), line.size());
    auto rules = read_word(std::string_view{line}.substr(word, end - word));
    if (!rules) return Error{ErrorCode::upstream, "the helper holds " + rules.error().message};
    held.report.laid = std::move(rules).value();
  }
  return held;
}

MissingAbilities read_probe(const std::vector<std::string>& lines) {
  MissingAbilities missing;
  for (const auto& [ability, name] :
       {std::pair{Ability::nft, "nft"}, std::pair{Ability::owner, "owner"},
        std::pair{Ability::rate, "rate"}, std::pair{Ability::delay, "delay"},
        std::pair{Ability::relay, "relay"}, std::pair{Ability::fill, "fill"},
        std::pair{Ability::throttle, "throttle"}, std::pair{Ability::writeback, "writeback"}}) {
    if (auto why = why_not(name, lines); !why.empty()) missing[ability] = why;
  }
  if (const auto owner = missing.find(Ability::owner); owner != missing.end()) {
    owner->second += ": if the helper is killed, its rules stay until chaosd removes them";
  }
  return missing;
}

}  // namespace faultline::chaos
