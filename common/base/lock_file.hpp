#pragma once

#include <string>

#include "common/base/descriptor.hpp"

namespace faultline {

/// Opens a file in order to lock it, and creates it if needed. Every lock file is opened here. In a
/// folder that Docker Desktop shares, others do not see a lock on the descriptor that created a
/// file, so this is never that one. If it is empty, errno says why.
[[nodiscard]] Descriptor open_lock_file(const std::string& path);

/// Returns whether both are open, and are the same file.
[[nodiscard]] bool is_same_file(const Descriptor& one, const Descriptor& other);

}  // namespace faultline
