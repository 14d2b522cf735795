#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/scram.hpp"

namespace faultline::sim::sql {

// What is stored of a password. Strings here are raw bytes unless said otherwise.

/// The server's default, as recorded ("i=119680").
inline constexpr int kScramIterations = 119'680;

struct ScramVerifier {
  int iterations = 0;
  std::string salt, stored_key, server_key;
};

/// From the operating system's generator.
[[nodiscard]] std::string random_bytes(std::size_t count);

/// "SCRAM-SHA-256$119680:salt$stored:server", the form that the server itself keeps.
[[nodiscard]] std::string make_verifier(std::string_view password, std::string_view salt,
                                        int iterations = kScramIterations);
[[nodiscard]] std::optional<ScramVerifier> parse_verifier(std::string_view text);

}  // namespace faultline::sim::sql
