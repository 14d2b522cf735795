#include "simulator/sql/scram.hpp"

#include <openssl/rand.h>

#include <charconv>

#include "common/base/encodings.hpp"
#include "common/base/result.hpp"

namespace faultline::sim::sql {
namespace {

constexpr std::string_view kMechanism = "SCRAM-SHA-256$";

}  // namespace

std::string random_bytes(std::size_t count) {
  std::string out(count, '\0');
  FAULTLINE_ENSURE(
      ::RAND_bytes(reinterpret_cast<unsigned char*>(out.data()), static_cast<int>(count)) == 1,
      "the operating system has random bytes");
  return out;
}

std::string make_verifier(std::string_view password, std::string_view salt, int iterations) {
  const std::string salted = scram::salted_password(password, salt, iterations);
  return std::string(kMechanism) + std::to_string(iterations) + ":" + base64(salt) + "$" +
         base64(scram::sha256(scram::hmac_sha256(salted, "Client Key"))) + ":" +
         base64(scram::hmac_sha256(salted, "Server Key"));
}

std::optional<ScramVerifier> parse_verifier(std::string_view text) {
  if (!text.starts_with(kMechanism)) return std::nullopt;
  text.remove_prefix(kMechanism.size());
  const auto colon = text.find(':');
  const auto dollar = text.find('$');
  const auto last = text.rfind(':');
  if (colon == std::string_view::npos || dollar == std::string_view::npos || colon > dollar ||
      last < dollar) {
    return std::nullopt;
  }
  ScramVerifier made;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + colon, made.iterations);
  const auto salt = scram::from_base64(text.substr(colon + 1, dollar - colon - 1));
  const auto stored = scram::from_base64(text.substr(dollar + 1, last - dollar - 1));
  const auto server = scram::from_base64(text.substr(last + 1));
  if (failed != std::errc() || made.iterations < 1 || !salt || !stored || !server) {
    return std::nullopt;
  }
  made.salt = *salt;
  made.stored_key = *stored;
  made.server_key = *server;
  return made;
}

}  // namespace faultline::sim::sql
