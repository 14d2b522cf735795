#pragma once

#include <filesystem>

namespace faultline {

/// Returns the folder `faultline` below $XDG_STATE_HOME, or else below ~/.local/state. It need not
/// exist. The path is empty if this user has no home.
[[nodiscard]] std::filesystem::path state_home();

}  // namespace faultline
