#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "common/base/files.hpp"

namespace faultline::cli {

/// A document of schema/fixtures, which the daemons' own tests hold them to.
inline nlohmann::json fixture(const std::string& name) {
  const auto text = read_file(std::string{FAULTLINE_SOURCE_DIR} + "/schema/fixtures/" + name);
  return nlohmann::json::parse(text.value());
}

}  // namespace faultline::cli
