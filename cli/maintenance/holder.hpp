#pragma once

#include <string>

namespace faultline::cli {

/// user@host: in whose name nodes are reserved, unless another is given.
[[nodiscard]] std::string default_holder();

}  // namespace faultline::cli
