#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"

namespace faultline::sources {

/// One condition on a label, such as cluster="prod". A missing label counts as an empty one.
struct LabelMatcher {
  std::string label;
  std::string promql;  ///< The whole condition, as PromQL spells it.
  std::function<bool(const std::string& value)> accepts;
};

/// Parses conditions such as {cluster="prod", env=~"eu|us"}. The braces and the quotes are
/// optional. The operators are PromQL's, and a regular expression is an extended one of POSIX.
/// Fails with `invalid` and a message that says what to write. Pure.
[[nodiscard]] Result<std::vector<LabelMatcher>> parse_label_matchers(std::string_view text);

}  // namespace faultline::sources
