#pragma once

#include <set>
#include <string>
#include <string_view>

namespace faultline::chaos {

/// Lists the only containers that chaosd may break, in place of those with its label. The list
/// holds full ids, so a container that takes the name of a listed container is not in it.
struct ClosedList {
  std::set<std::string> ids = {};  ///< Empty: there is no list, and the label decides.
  /// Unlisted containers on which the journal has an open fault. chaosd may undo that fault.
  std::set<std::string> left_over = {};

  [[nodiscard]] bool is_used() const { return !ids.empty(); }
};

/// Returns whether `id` is 64 hexadecimal digits. Docker tries anything shorter as a name first.
[[nodiscard]] inline bool is_full_id(std::string_view id) {
  return id.size() == 64 && id.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

}  // namespace faultline::chaos
