#pragma once

#include <string>

namespace faultline::input {

/// Why a certificate or key cannot be used: `reported`, unless that is because of how the file was
/// saved. OpenSSL and libpq read such files themselves, and only say that they find nothing in
/// them.
[[nodiscard]] std::string pem_problem(const std::string& path, const std::string& reported);

}  // namespace faultline::input
