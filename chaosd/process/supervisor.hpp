#pragma once

#include <string>

#include <sys/types.h>

namespace faultline::chaos {

/// Returns why chaosd must not stop this process, with the remedy, if it is the very process that a
/// supervisor keeps running. Otherwise the text is empty. Running somewhere below a service, as
/// shells and CI jobs do, is no evidence.
[[nodiscard]] std::string supervision_of(pid_t pid);

}  // namespace faultline::chaos
