#pragma once

#include <string>

namespace faultline::input {

/// Returns why a certificate or key file cannot be used: a mistake in how it was saved, or else
/// `reported`. OpenSSL and libpq read such files themselves, and only say that they find nothing.
[[nodiscard]] std::string pem_problem(const std::string& path, const std::string& reported);

}  // namespace faultline::input
