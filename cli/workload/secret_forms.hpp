#pragma once

#include <string>
#include <vector>

namespace faultline::cli::workload {

/// Returns `text` with "[secret]" in place of each secret, also where it is encoded for a URL or
/// escaped for a shell, for JSON or for SQL. A secret that is a common word, such as "postgres", is
/// hidden only as a whole word, so that "postgresql" stays readable. Pure.
[[nodiscard]] std::string without_forms_of(std::vector<std::string> secrets, std::string text);

}  // namespace faultline::cli::workload
