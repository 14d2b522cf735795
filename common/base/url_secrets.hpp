#pragma once

#include <string>
#include <string_view>

namespace faultline {

/// Returns `text` with "[secret]" in place of every password: that of a URL (`user:PASSWORD@host`,
/// also without a scheme or a host) and the value of a parameter such as `password=` or `token=`.
/// Use it on any user input that a message repeats. People do not always escape their passwords, so
/// in doubt it hides too much. Pure.
[[nodiscard]] std::string without_secrets(std::string_view text);

}  // namespace faultline
