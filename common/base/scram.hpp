#pragma once

#include <optional>
#include <string>
#include <string_view>

/// Has the arithmetic that both ends of SCRAM-SHA-256 (RFC 5802, RFC 7677) share. Its strings are
/// raw bytes.
namespace faultline::scram {

[[nodiscard]] std::string hmac_sha256(std::string_view key, std::string_view text);
[[nodiscard]] std::string sha256(std::string_view text);
/// Returns PBKDF2 with HMAC-SHA-256, from which both keys are derived.
[[nodiscard]] std::string salted_password(std::string_view password, std::string_view salt,
                                          int iterations);
[[nodiscard]] std::string xor_bytes(std::string_view left, std::string_view right);
/// Returns nothing if the text is not Base64.
[[nodiscard]] std::optional<std::string> from_base64(std::string_view text);

}  // namespace faultline::scram
