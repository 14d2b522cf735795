#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/duration_text.hpp"
#include "common/base/ids.hpp"
#include "common/base/text.hpp"

namespace faultline::cli {

/// "12:30:05" in the time zone of this machine.
[[nodiscard]] std::string clock_text(WallTime time);
/// "n3 (crdb-3)", or the target's name alone when its node is unknown.
[[nodiscard]] std::string target_name(std::optional<NodeId> id, const std::string& name);
/// The parts of "a,b"; empty parts are left out.
[[nodiscard]] std::vector<std::string> split_commas(std::string_view text);

}  // namespace faultline::cli
