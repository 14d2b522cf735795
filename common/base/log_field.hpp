#pragma once

// A log record is a fixed message followed by " key={}" for each value, and each value becomes a
// field. A value ends at the next key. Free text may contain what looks like a key, so it goes last
// under `error`, `reason`, `sentence` or `title`, or else through `log_field`.

#include <string>
#include <string_view>

namespace faultline {

/// Returns " key=value" for a log record, in a form that no value can end. A long value is cut.
[[nodiscard]] std::string log_field(std::string_view key, std::string_view value);

}  // namespace faultline
