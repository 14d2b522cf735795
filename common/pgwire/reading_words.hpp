#pragma once

#include <string_view>

namespace faultline::pg {

/// Returns whether a word before a parenthesis in a query is known to write nothing: a keyword, a
/// type, or a built-in function that only reads. The word is in lower case.
[[nodiscard]] bool only_reads(std::string_view word);

}  // namespace faultline::pg
