#pragma once

#include <string>

namespace faultline::net {

/// Returns the path of the system's CA file under `root`, wherever the distribution keeps it. If
/// there is none, it returns kSystemCaFile under `root`, so that an error can name a path.
[[nodiscard]] std::string find_system_ca_file(const std::string& root = "");

}  // namespace faultline::net
