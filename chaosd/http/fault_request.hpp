#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "chaosd/lifecycle/chaos_service.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

/// Faults that one call, or one step of an experiment, may inject.
inline constexpr std::size_t kFaultsMax = 16;

/// One fault inside a body; `path` is its JSON pointer. A missing or mistyped field is refused with
/// its pointer, unknown fields are ignored. The service checks the values.
[[nodiscard]] Result<FaultRequest> read_fault_request(const nlohmann::json& object,
                                                      const std::string& path);
/// The body of POST /plans and POST /faults: one fault, or a list under "faults".
[[nodiscard]] Result<InjectOrder> read_inject_order(std::string_view body);

/// The `select` of a body. Whether anybody matches, select_targets() says.
[[nodiscard]] Result<Selector> read_selector(const nlohmann::json& object, const std::string& path);

/// `name` of the original calls POST /api/chaos/node/{stop,start}.
[[nodiscard]] Result<std::string> read_original_name(
    const std::map<std::string, std::string>& query);
/// The parameters of the original call POST /api/chaos/node/stop, percent-decoded.
[[nodiscard]] Result<FaultRequest> read_original_stop(
    const std::map<std::string, std::string>& query, std::chrono::seconds default_duration);

}  // namespace faultline::chaos
