#pragma once

#include <algorithm>
#include <cstdint>
#include <cstdlib>

#include <gtest/gtest.h>

#include "common/base/text.hpp"

namespace faultline::oracle {

/// Returns the whole number in an environment variable, or `otherwise` if the variable is not set.
inline std::uint64_t number_from(const char* variable, std::uint64_t otherwise) {
  const char* text = std::getenv(variable);
  if (text == nullptr) return otherwise;
  const auto number = parse_integer(text).value_or(-1);
  EXPECT_GE(number, 0) << variable << " must be a whole number";
  return static_cast<std::uint64_t>(std::max<std::int64_t>(number, 0));
}

}  // namespace faultline::oracle
