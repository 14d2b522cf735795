#pragma once

#include <initializer_list>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "chaosd/runtime/node_command.hpp"
#include "chaosd/runtime/runtime.hpp"

namespace faultline::chaos {

/// The opt-in label, whose value must be "true".
inline constexpr const char* kDefaultTargetLabel = "io.faultline.target";
/// On Faultline's own containers, which are never targets, and on its volumes.
inline constexpr const char* kRoleLabel = "io.faultline.role";
/// On what belongs to a fault: its id, and the opt-in label of the chaosd that made it.
inline constexpr const char* kFaultLabel = "io.faultline.fault";
inline constexpr const char* kOwnerLabel = "io.faultline.owner";

// The Engine's answers. `upstream` if an answer differs from the Engine's API. Unknown fields are
// ignored. Pure.

[[nodiscard]] Error unreadable(const std::string& why);

/// From GET /containers/{id}/json. `node` is the command of its node; null: the configured one.
[[nodiscard]] Result<TargetInfo> read_container(const nlohmann::json& inspected,
                                                const NodeCommand* node = nullptr);
/// Whether a fault may touch it.
[[nodiscard]] bool is_target(const TargetInfo& container, const std::string& label);
/// From GET /version: "Docker Engine 20.10.24, API 1.41". An error if it is not supported.
[[nodiscard]] Result<std::string> read_version(const nlohmann::json& answer);
/// Whether it is supported: Linux containers, API 1.24 or newer. `os`: empty if it is not known.
[[nodiscard]] Status check_engine(const std::string& api, const std::string& os);
/// The "message" of an error; empty if it is not one of an Engine.
[[nodiscard]] std::string engine_error(std::string_view body);
/// The same, or else the first line.
[[nodiscard]] std::string read_message(std::string_view body);

/// The texts of an object's members, by name.
[[nodiscard]] std::map<std::string, std::string> labels_in(const nlohmann::json& labels);
/// The command that a container was created with, which a script may change. COCKROACH_ARGS
/// replaces its arguments, as it does in CockroachDB's image.
[[nodiscard]] NodeCommand configured_command(const nlohmann::json& inspected);
/// These fields of all networks of a container, except for empty ones.
[[nodiscard]] std::vector<std::string> in_networks(const nlohmann::json& container,
                                                   std::initializer_list<const char*> fields);

/// The value of `filters=` for what has all of these labels, each "name" or "name=value";
/// percent-encoded.
[[nodiscard]] std::string label_filter(const std::vector<std::string>& labels);
/// The same for GET /events: only events that change the state of a target. Health checks would be
/// three events per second and container. The targets are `ids`, or else those with the label.
[[nodiscard]] std::string event_filter(const std::string& label,
                                       const std::set<std::string>& ids = {});

}  // namespace faultline::chaos
