#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace faultline {

/// Returns `text` with "[secret]" in place of every password: that of a URL (`user:PASSWORD@host`,
/// also without a scheme or a host) and the value of a parameter such as `password=` or `token=`.
/// Use it on any user input that a message repeats. People do not always escape their passwords, so
/// in doubt it hides too much. Pure.
[[nodiscard]] std::string without_secrets(std::string_view text);

/// Overwrites the secrets of URLs in the arguments, which `ps` shows to every user of the machine.
/// Call it as soon as the arguments are read.
inline void hide_secrets_in_title(int argc, char** argv) {
  for (int i = 1; i < argc; ++i) {
    const std::string given = argv[i];
    const std::string shown = without_secrets(given);
    // An argument cannot grow, so overwrite it with stars from the first difference to the last.
    const auto first = std::ranges::mismatch(given, shown).in1;
    const auto last =
        std::mismatch(given.rbegin(), given.rend(), shown.rbegin(), shown.rend()).first.base();
    if (first < last)
      std::fill(argv[i] + (first - given.begin()), argv[i] + (last - given.begin()), '*');
  }
}

}  // namespace faultline
