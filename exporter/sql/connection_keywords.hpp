#pragma once

#include <string>
#include <string_view>

#include "common/base/result.hpp"

namespace faultline::sql {

/// Returns whether the text begins like libpq's keyword form: "host=n1 user=root".
[[nodiscard]] bool has_keywords(std::string_view text);

/// Converts libpq's keywords to a URL. Fails with `invalid`, quoting no part of the text. Pure.
[[nodiscard]] Result<std::string> url_of_keywords(std::string_view text);

}  // namespace faultline::sql
