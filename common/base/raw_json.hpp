#pragma once

#include <string>

namespace faultline {

/// A part of a document that is passed on as it is, such as a user's request or a manifest.
struct RawJson {
  std::string json_text = "null";
  bool operator==(const RawJson&) const = default;
};

}  // namespace faultline
