#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultline::cli::workload {

// What a user's program or server wrote may be any bytes, and any number of them. Pure.

/// Appends, and drops all but the last 16 KiB.
void keep_end(std::string& kept, std::string_view more);

/// The last 40 lines, of 4,000 bytes at most: printable, without colours, without the passwords of
/// URLs and without `secrets`.
[[nodiscard]] std::string shown_output(std::string_view kept,
                                       const std::vector<std::string>& secrets);

}  // namespace faultline::cli::workload
