#pragma once

#include <string>

#include "common/base/result.hpp"
#include "common/base/secret.hpp"

namespace faultline::input {

/// A password may begin with a space, and have spaces in it. A token has none.
enum class SecretKind : unsigned char { password, token };

/// The first line of a file that is not blank, without the blanks at its end. It logs a warning for
/// a further line, and for a password that is not UTF-8, whose bytes stay as they are. The error is
/// the rest of a sentence about the file, and has nothing of its content.
/// `RenewedSecret::from_file` reads with this.
[[nodiscard]] Result<Secret> read_secret(const std::string& path, SecretKind kind);

}  // namespace faultline::input
