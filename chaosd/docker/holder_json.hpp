#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "chaosd/runtime/capability.hpp"
#include "chaosd/runtime/holds.hpp"

namespace faultline::chaos {

// How a helper is made, and what it says. Pure.

// The labels of a helper, beside those of docker_json.hpp.
inline constexpr const char* kHolderRole = "nethold";
inline constexpr const char* kTargetLabel = "io.faultline.held-target";
inline constexpr const char* kPlaceLabel = "io.faultline.held-place";
inline constexpr const char* kDiskPlace = "disk";
inline constexpr const char* kLimitsPlace = "limits";
/// The limits before ours, in case the helper is killed.
inline constexpr const char* kSavedLabel = "io.faultline.held-saved";

struct HolderSpec {
  std::string image;
  std::vector<std::string> arguments;
  std::map<std::string, std::string> labels;
  std::string network;                     ///< "container:<id>" or "none".
  std::string capability = "NET_ADMIN";    ///< Several are separated by commas.
  std::optional<StoreVolume> volume = {};  ///< Mounted at /held.
  std::string cgroup = {};                 ///< Of the target; mounted at /cgroup.
  bool looks_only = false;                 ///< Both are mounted read-only.
  bool sees_processes = false;             ///< Those of the Engine's machine, and their cgroups.
  bool relays = false;                     ///< It needs two open files for each connection.
};

/// The body of POST /containers/create: only these capabilities, no shell, never restarted by the
/// Engine. Only the mounts above are writable, and /inbox, in memory, for new rules.
[[nodiscard]] nlohmann::json create_body(const HolderSpec& spec);

/// The lines of a container's log, which come in frames.
[[nodiscard]] std::vector<std::string> read_log(std::string_view body);
/// "held n=1 rules=4 met=2 owned=yes laid=…". `not_found` when the helper has ended.
struct HeldLine {
  std::int64_t number = 0;
  HoldReport report;
};
[[nodiscard]] Result<HeldLine> read_held_line(const std::string& line);
/// Reads "connections=2 commits=3" in a line of a helper that holds a fault of clients.
[[nodiscard]] Result<ClientHits> read_hits(const std::string& line);
/// What the helper's answer to `probe` says.
[[nodiscard]] MissingAbilities read_probe(const std::vector<std::string>& lines);

}  // namespace faultline::chaos
