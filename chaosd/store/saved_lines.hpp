#pragma once

#include <string>
#include <string_view>

namespace faultline::chaos {

/// Returns the text of a file under --state-dir as chaosd wrote it, even after an editor or Windows
/// changed it: without byte order mark, CR, blank lines and trailing blanks. Only a last line that
/// a crash cut short has no newline. The function is pure.
[[nodiscard]] std::string as_written(std::string_view saved);

}  // namespace faultline::chaos
