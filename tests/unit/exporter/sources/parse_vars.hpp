#pragma once

#include <string_view>

#include "exporter/sources/vars_text.hpp"

namespace faultline::sources {

/// Reads a whole response of `/_status/vars` at once.
inline Result<NodeVars> parse_vars(std::string_view page) {
  VarsReader reader;
  reader.put(page);
  return reader.finish();
}

}  // namespace faultline::sources
