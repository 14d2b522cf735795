#pragma once

#include <array>
#include <string>

#include "common/pgwire/generated_names.hpp"

namespace faultline::cli::proxy {

/// Returns a list for pg::GeneratedNames that covers the names which only one of three runs has.
/// It is empty unless both later runs have new names, because a first run often differs. Pure.
[[nodiscard]] std::string learn_name_patterns(const std::array<pg::Names, 3>& runs);

}  // namespace faultline::cli::proxy
