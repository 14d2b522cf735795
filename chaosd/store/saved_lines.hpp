#pragma once

#include <string>
#include <string_view>

#include "common/wire/json_read.hpp"

namespace faultline::chaos {

/// Returns the text of a file under --state-dir as chaosd wrote it, even after an editor or Windows
/// changed it: without byte order mark, CR, blank lines and trailing blanks. Only a last line that
/// a crash cut short has no newline. The function is pure.
[[nodiscard]] std::string as_written(std::string_view saved);

/// The format version of the lines in the journal and in experiments.jsonl, stored as `v`.
inline constexpr int kLineVersion = 1;

/// Holds the id of a stored record, which is the only field that can be read in every version.
struct StoredId {
  std::string id;
  FAULTLINE_FIELDS(id);
};

/// Returns whether chaosd can read this line's version. A line without a version has version 1.
[[nodiscard]] inline bool has_known_version(const nlohmann::json& line) {
  return !line.contains("v") || wire::ObjectReader{line, ""}.integer("v") == kLineVersion;
}

}  // namespace faultline::chaos
