#pragma once

#include <string>

namespace faultline::cli {

/// Returns user@host, the name in which nodes are reserved unless the user gives another.
[[nodiscard]] std::string default_holder();

}  // namespace faultline::cli
