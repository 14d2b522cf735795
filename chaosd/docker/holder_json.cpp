#include "chaosd/docker/holder_json.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <utility>

#include "chaosd/runtime/text.hpp"
#include "common/base/url.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

// With room for the Engine's own runtime, which for a moment is within them at an exec.
constexpr std::int64_t kHolderMemory = 96 * 1024 * 1024;
constexpr std::int64_t kHolderPids = 32;
constexpr std::int64_t kRelayFiles = 4096;  // A container may get only 1,024 by default.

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
  if (!spec.capability.empty()) capabilities = split(spec.capability, ',');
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
  if (spec.sees_processes) {
    body["HostConfig"]["PidMode"] = "host";
    // The default profile of AppArmor hides the processes of every other profile.
    body["HostConfig"]["SecurityOpt"].push_back("apparmor=unconfined");
  }
  if (spec.relays) {
    body["HostConfig"]["Ulimits"] = {
        {{"Name", "nofile"}, {"Soft", kRelayFiles}, {"Hard", kRelayFiles}}};
  }
  return body;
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
    return Error{ErrorCode::not_found, "the helper exited: " + line};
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

Result<ClientHits> read_hits(const std::string& line) {
  if (!line.contains(" commits=")) return Error{ErrorCode::upstream, "the helper gave no counts"};
  ClientHits hits{value_of(line, "connections"), value_of(line, "commits")};
  if (const auto idle = value_of(line, "idle")) hits.idle = idle;
  if (const auto unread = value_of(line, "unread")) hits.unread = unread;
  if (const auto bypassed = value_of(line, "bypassed")) hits.bypassed = bypassed;
  for (const auto word : split(line, ' ')) {
    if (word.starts_with("application="))
      hits.applications.push_back(percent_decoded(split(word, '=').back()).value_or(""));
  }
  return hits;
}

MissingAbilities read_probe(const std::vector<std::string>& lines) {
  MissingAbilities missing;
  for (const auto& [ability, name] :
       {std::pair{Ability::nft, "nft"}, std::pair{Ability::owner, "owner"},
        std::pair{Ability::rate, "rate"}, std::pair{Ability::delay, "delay"},
        std::pair{Ability::relay, "relay"}, std::pair{Ability::clients, "clients"},
        std::pair{Ability::fill, "fill"}, std::pair{Ability::throttle, "throttle"},
        std::pair{Ability::writeback, "writeback"}, std::pair{Ability::cpu_quota, "cpu.max"},
        std::pair{Ability::memory_limit, "memory.max"},
        std::pair{Ability::swap_limit, "memory.swap.max"}}) {
    if (auto why = why_not(name, lines); !why.empty()) missing[ability] = why;
  }
  if (const auto owner = missing.find(Ability::owner); owner != missing.end()) {
    owner->second += ": if the helper is killed, its rules stay until chaosd removes them";
  }
  return missing;
}

}  // namespace faultline::chaos
