#pragma once

#include <string>
#include <string_view>

namespace faultline {

/// Returns untrusted text, such as a title, a locality or a table name, as one line that is safe
/// for a terminal. Control characters, line ends and text direction overrides are escaped as in
/// JSON (\n, \u001b); invalid UTF-8 becomes U+FFFD. A second pass changes nothing. Pure.
[[nodiscard]] std::string printable(std::string_view text);

}  // namespace faultline
