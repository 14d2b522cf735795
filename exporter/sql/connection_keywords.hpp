#pragma once

#include <string>
#include <string_view>

#include "common/base/result.hpp"

namespace faultline::sql {

/// Whether the text begins as libpq's other form of a connection string: "host=n1 user=root".
[[nodiscard]] bool has_keywords(std::string_view text);

/// The URL that says the same. Fails with `invalid`, and repeats no part of the text. Pure.
[[nodiscard]] Result<std::string> url_of_keywords(std::string_view text);

}  // namespace faultline::sql
