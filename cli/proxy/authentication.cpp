#include "cli/proxy/authentication.hpp"

#include <openssl/err.h>
#include <openssl/hmac.h>
#include <openssl/x509.h>
#include <spdlog/fmt/fmt.h>

#include "cli/launch/wiring.hpp"
#include "common/base/encodings.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::cli::proxy {

namespace {

/// Returns OpenSSL's view of a text.
unsigned char* raw(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

std::string digest_of(const EVP_MD* kind, std::string_view text) {
  std::string digest(static_cast<std::size_t>(::EVP_MD_get_size(kind)), '\0');
  ::EVP_Digest(text.data(), text.size(), raw(digest), nullptr, kind, nullptr);
  return digest;
}

std::string md5_of(std::string_view text) {
  const auto digest = digest_of(::EVP_md5(), text);
  return fmt::format("{:02x}",
                     fmt::join(std::vector<unsigned char>(digest.begin(), digest.end()), ""));
}

std::string hmac_of(const std::string& key, std::string text) {
  std::string code(key.size(), '\0');
  ::HMAC(::EVP_sha256(), key.data(), static_cast<int>(key.size()), raw(text), text.size(),
         raw(code), nullptr);
  return code;
}

/// The client's half of SCRAM-SHA-256 (RFC 5802), with the channel binding of RFC 5929.
struct Scram {
  std::string nonce = {};
  std::string binding = {};
  std::string awaited = {};  ///< The message that the server has yet to prove itself with.

  std::string first(std::string_view offered, const X509* certificate) {
    const auto token = launch::random_token();
    nonce = token ? *token : "";
    awaited = "v=";
    const bool binds = certificate != nullptr && offered.contains("SCRAM-SHA-256-PLUS");
    binding = binds ? "p=tls-server-end-point,," : certificate != nullptr ? "y,," : "n,,";
    const auto answer = binding + "n=,r=" + nonce;
    if (binds) {
      int hash = NID_undef;
      ::OBJ_find_sigid_algs(::X509_get_signature_nid(certificate), &hash, nullptr);
      if (hash == NID_undef || hash == NID_md5 || hash == NID_sha1) hash = NID_sha256;
      std::string digest(EVP_MAX_MD_SIZE, '\0');
      unsigned size = 0;
      ::X509_digest(certificate, EVP_get_digestbynid(hash), raw(digest), &size);
      binding.append(digest, 0, size);
    }
    return pg::text(binds ? "SCRAM-SHA-256-PLUS" : "SCRAM-SHA-256") + pg::number(answer.size()) +
           answer;
  }

  /// Returns nothing if the server's "r=NONCE,s=SALT,i=ROUNDS" is malformed.
  std::string last(std::string_view challenge, const std::string& password) {
    constexpr int kRoundsMax = 10'000'000;
    const auto parts = split(challenge, ',');
    if (nonce.empty() || parts.size() != 3 || !parts[0].starts_with("r=" + nonce) ||
        !parts[1].starts_with("s=") || !parts[2].starts_with("i="))
      return {};
    std::string encoded{parts[1].substr(2)};
    auto salt = encoded;
    const int size = ::EVP_DecodeBlock(raw(salt), raw(encoded), static_cast<int>(encoded.size())) -
                     static_cast<int>(std::ranges::count(encoded, '='));
    const int rounds = parse_integer<int>(parts[2].substr(2)).value_or(0);
    std::string salted(SHA256_DIGEST_LENGTH, '\0');
    if (size < 0 || rounds < 1 || rounds > kRoundsMax ||
        ::PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), raw(salt), size,
                            rounds, ::EVP_sha256(), SHA256_DIGEST_LENGTH, raw(salted)) != 1)
      return {};
    const auto answer = ("c=" + base64(binding) + ",").append(parts[0]);
    const auto exchange = ("n=,r=" + nonce + ",").append(challenge) + "," + answer;
    auto key = hmac_of(salted, "Client Key");
    std::ranges::transform(key, hmac_of(digest_of(::EVP_sha256(), key), exchange), key.begin(),
                           [](char one, char other) { return static_cast<char>(one ^ other); });
    awaited = "v=" + base64(hmac_of(hmac_of(salted, "Server Key"), exchange));
    return answer + ",p=" + base64(key);
  }
};

}  // namespace

Result<std::string> authenticate(const Peer& server, std::string_view startup,
                                 const LoginAnswers& answers, bool& has_used_password) {
  enum Question : std::uint8_t { ok, clear_text = 3, md5 = 5, sasl = 10, sasl_next, sasl_end };
  const auto refusal = [](std::string_view why, std::string_view state = {}) {
    return Error{ErrorCode::upstream, printable(why), "", SqlState{state}};
  };
  Scram scram;
  std::string greeting;
  server.write(startup);
  while (const auto message = server.read_message()) {
    auto body = std::string_view{*message}.substr(pg::kHeaderBytes);
    if (message->front() == 'E')
      return refusal(pg::error_field(body, 'M'), pg::error_field(body, 'C'));
    if (std::chrono::steady_clock::now() > server.deadline) break;
    if (message->front() == 'N' && greeting.empty()) continue;
    if (!greeting.empty()) {
      greeting += *message;
      if (message->front() == 'Z') return greeting;
      if (greeting.size() < pg::kStartupMax * 10) continue;
    }
    if (message->front() != 'R' || body.size() < pg::kLengthBytes) break;
    const auto question = pg::number_at(body, 0);
    body.remove_prefix(pg::kLengthBytes);
    std::string answer;
    if (question == sasl) answer = scram.first(body, answers.certificate);
    if (question == sasl_next) answer = scram.last(body, answers.password);
    if (question == clear_text) answer = pg::text(answers.password);
    if (question == md5)
      answer = pg::text("md5" + md5_of(md5_of(answers.password + answers.user).append(body)));
    if (question == sasl_end && body.size() > 2 && body == scram.awaited) scram.awaited.clear();
    if (answers.needs_binding &&
        (!scram.binding.starts_with('p') || question == clear_text || question == md5))
      return refusal("channel_binding=require is set, but the server does not offer it");
    if (question == ok && !scram.awaited.empty())
      return refusal("the server has not proved that it knows the password");
    if (question == ok) greeting = *message;
    if (question == ok || question == sasl_end) continue;
    if (answer.empty()) return refusal("it asks for neither a password nor a client certificate");
    if (answers.password.empty()) return refusal("no password supplied", "28P01");
    has_used_password = true;
    server.write(pg::message('p', answer));
  }
  const char* const alert = ::ERR_reason_error_string(::ERR_peek_last_error());
  return refusal(alert != nullptr ? alert : "it has ended the login without a reason");
}

}  // namespace faultline::cli::proxy
