#pragma once

#include <string>
#include <string_view>

namespace faultline::chaos {

/// A file under --state-dir as chaosd wrote it, also after an editor or a copy for Windows: without
/// byte order mark, CR, blank lines and blanks at the end of a line. Only a last line that a crash
/// cut short has no line end. Pure.
[[nodiscard]] std::string as_written(std::string_view saved);

}  // namespace faultline::chaos
