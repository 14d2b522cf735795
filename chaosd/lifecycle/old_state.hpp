#pragma once

#include <string>

#include "common/base/log.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

/// The default state folder up to 0.8.0, in the working directory.
inline constexpr const char* kOldStateFolder = "faultline-chaosd-state";

/// Moves the state in `old_folder`, if this user has any there, into `folder`. What `folder` has
/// already stays, and the emergency stop is engaged if it was in either. After a crash it can be
/// repeated. Fails with `conflict` if a chaosd uses one of the two.
[[nodiscard]] Status take_over_state(const std::string& old_folder, const std::string& folder,
                                     const Logger& log);

}  // namespace faultline::chaos
