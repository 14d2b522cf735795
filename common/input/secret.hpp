#pragma once

#include <string>

#include "common/base/result.hpp"
#include "common/base/secret.hpp"

namespace faultline::input {

/// Says how to read a secret. A password may begin with or contain spaces; a token has none.
enum class SecretKind : unsigned char { password, token };

/// Returns the first line of a file that is not blank, without trailing blanks. It logs a warning
/// for a further line, and for a password that is not UTF-8, whose bytes stay as they are. An error
/// message is meant to follow the file's name, and never quotes the content.
/// `RenewedSecret::from_file` uses this function.
[[nodiscard]] Result<Secret> read_secret(const std::string& path, SecretKind kind);

/// Returns `path`, unless it is a pipe. That is read once, into a file in this program's memory.
/// The result is then a path by which the program and its children can read it as often as they
/// like. An error message is meant to follow the file's name.
[[nodiscard]] Result<std::string> keep_if_pipe(const std::string& path);

/// Returns why a certificate or key file cannot be used: a mistake in how it was saved, or else
/// `reported`. OpenSSL and libpq read such files themselves, and only say that they find nothing.
[[nodiscard]] std::string pem_problem(const std::string& path, const std::string& reported);

}  // namespace faultline::input
