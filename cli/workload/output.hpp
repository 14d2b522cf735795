#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultline::cli::workload {

// These pure functions handle the output of a user's program or server: any bytes, of any length.

/// Appends `more` to `kept`, and drops all but the last 16 KiB.
void keep_end(std::string& kept, std::string_view more);

/// Returns the last 40 lines, at most 4,000 bytes, as printable text. Colours, passwords in URLs
/// and `secrets` are removed.
[[nodiscard]] std::string shown_output(std::string_view kept,
                                       const std::vector<std::string>& secrets);

}  // namespace faultline::cli::workload
