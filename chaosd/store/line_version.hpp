#pragma once

#include "common/wire/json_read.hpp"

namespace faultline::chaos {

/// Of the lines of the journal and of experiments.jsonl, as their member `v`.
inline constexpr int kLineVersion = 1;

/// All that can be read of a record of any version.
struct StoredId {
  std::string id;
  FAULTLINE_FIELDS(id);
};

/// A line without a version has version 1.
[[nodiscard]] inline bool has_known_version(const nlohmann::json& line) {
  return !line.contains("v") || wire::ObjectReader{line, ""}.integer("v") == kLineVersion;
}

}  // namespace faultline::chaos
