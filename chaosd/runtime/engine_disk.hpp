#pragma once

// What limits of a node's I/O do to the Docker Engine, if the two share a disk.
//
// The Engine syncs its whole file system whenever a container starts or ends. That sync waits for
// the node's unfinished writes, which pass at the rate of the limit. It never waits for reads.

#include <string>

#include "chaosd/runtime/limits.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

/// Returns a sentence if these limits can hold up the Engine, which then needs the user's consent,
/// and "" if they cannot. The sentence names the limits that would need no consent.
[[nodiscard]] std::string harm_to_engine(const DiskThrottle& throttle);

/// Refuses limits under which the Engine might not start a container at all, because the last
/// resort of an undo is a new helper. The error names the limits that would be allowed.
[[nodiscard]] Status check_undo_is_possible(const DiskThrottle& throttle);

/// Refuses the same limits on any disk that also holds `what`.
[[nodiscard]] Status check_shared_disk(const IoLimits& limits, const std::string& what);

/// Returns the refusal to stall a disk that also holds `what`.
[[nodiscard]] Error stall_could_block_undo(const std::string& what);

}  // namespace faultline::chaos
