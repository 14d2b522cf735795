#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/proxy/attempt.hpp"
#include "common/report/formats.hpp"

namespace faultline::cli::proxy {

// JUnit's elements for the two results that are no pass.
inline constexpr std::string_view kFailed = "failure";
inline constexpr std::string_view kCannotTell = "error";

/// The result of one try.
struct Tried {
  report::TestCase result;
  std::string label;  ///< That of its transaction.
  std::string title;  ///< Its place in the sweep and its name, as in "[3/14] commit 1 …".
  Attempt ended = {};
  std::string remark = {};  ///< What the application did.
  std::string repeat = {};  ///< The line that says how to repeat it.
};

/// Returns the last lines that the command and the other commands wrote.
[[nodiscard]] std::string output_of(const Attempt& ended, std::size_t lines_max = SIZE_MAX);
/// Returns the lines that tell one try.
[[nodiscard]] std::string lines_of(const Tried& tried, std::size_t output_lines_max = SIZE_MAX);
/// Returns a line for each transaction, and one try that has not passed in full. Pure.
[[nodiscard]] std::string summary_by_transaction(const std::vector<Tried>& all);

}  // namespace faultline::cli::proxy
