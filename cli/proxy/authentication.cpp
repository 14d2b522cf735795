#include "cli/proxy/authentication.hpp"

#include <format>

#include <openssl/err.h>
#include <openssl/x509.h>
#include <spdlog/fmt/fmt.h>
#include <stringprep.h>

#include "cli/launch/wiring.hpp"
#include "cli/proxy/url_options.hpp"
#include "common/base/encodings.hpp"
#include "common/base/printable.hpp"
#include "common/base/scram.hpp"
#include "common/base/text.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::cli::proxy {

namespace {

enum Question : std::uint8_t { ok, clear_text = 3, md5 = 5, sasl = 10, sasl_next, sasl_end };

std::string md5_of(std::string_view text) {
  std::array<unsigned char, 16> digest{};
  ::EVP_Digest(text.data(), text.size(), digest.data(), nullptr, ::EVP_md5(), nullptr);
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

/// Returns the proofs of the client and of the server for the messages of a SCRAM exchange. As in
/// PostgreSQL, a password that SASLprep refuses counts as it is.
std::pair<std::string, std::string> proofs_of(std::string password, std::string_view salt,
                                              int rounds, std::string_view exchange) {
  char* prepared = nullptr;
  ::stringprep_profile(password.c_str(), &prepared, "SASLprep", STRINGPREP_NO_UNASSIGNED);
  const std::unique_ptr<char, void (*)(void*)> owner{prepared, std::free};
  if (prepared != nullptr && *prepared != 0) password = prepared;
  const auto salted = scram::salted_password(password, salt, rounds);
  const auto key = scram::hmac_sha256(salted, "Client Key");
  return {",p=" + base64(scram::xor_bytes(key, scram::hmac_sha256(scram::sha256(key), exchange))),
          "v=" + base64(scram::hmac_sha256(scram::hmac_sha256(salted, "Server Key"), exchange))};
}

/// The client's half of SCRAM-SHA-256 (RFC 5802), with the channel binding of RFC 5929.
struct Scram {
  std::string nonce = {};
  std::string binding = {};
  std::string awaited = {};  ///< The message that the server has yet to prove itself with.

  std::string first(std::string_view offered, X509* certificate) {
    const auto token = launch::random_token();
    nonce = token ? *token : "";
    awaited = "v=";
    const bool binds = certificate != nullptr && offered.contains("SCRAM-SHA-256-PLUS");
    binding = binds ? "p=tls-server-end-point,," : certificate != nullptr ? "y,," : "n,,";
    const auto answer = binding + "n=,r=" + nonce;
    if (binds) {
      int hash = NID_undef;
      ::X509_get_signature_info(certificate, &hash, nullptr, nullptr, nullptr);
      if (hash == NID_undef || hash == NID_md5 || hash == NID_sha1) hash = NID_sha256;
      std::string digest(EVP_MAX_MD_SIZE, '\0');
      unsigned size = 0;
      ::X509_digest(certificate, EVP_get_digestbynid(hash),
                    reinterpret_cast<unsigned char*>(digest.data()), &size);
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
    const auto salt = scram::from_base64(parts[1].substr(2));
    const int rounds = parse_integer<int>(parts[2].substr(2)).value_or(0);
    if (!salt || rounds < 1 || rounds > kRoundsMax) return {};
    const auto answer = std::format("c={},{}", base64(binding), parts[0]);
    const auto [proof, servers] =
        proofs_of(password, *salt, rounds, std::format("n=,r={},{},{}", nonce, challenge, answer));
    awaited = servers;
    return answer + proof;
  }
};

}  // namespace

Result<std::string> authenticate(const Peer& server, std::string_view startup,
                                 const LoginAnswers& answers, bool& has_used_password) {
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
    const char* const method = question == clear_text ? "password"
                               : question == md5      ? "md5"
                               : question == ok       ? "none"
                                                      : "scram-sha-256";
    if (!(question == ok && has_used_password) && !allows(answers.require_auth, method))
      return refusal(std::format("its method of login is {}, which require_auth forbids", method));
    if (question == ok && !scram.awaited.empty())
      return refusal("the server has not proved that it knows the password");
    if (question == ok) greeting = *message;
    if (question == ok || question == sasl_end) continue;
    if (answer.empty()) return refusal("it asks for neither a password nor a client certificate");
    if (answers.password.empty()) return refusal("no password supplied", "28P01");
    if (answers.needs_tls)
      return refusal("it asks for a password without TLS; to send one, set sslmode=disable");
    has_used_password = true;
    server.write(pg::message('p', answer));
  }
  const char* const alert = ::ERR_reason_error_string(::ERR_peek_last_error());
  return Error{ErrorCode::unavailable,
               alert != nullptr ? alert : "it has ended the login without a reason"};
}

std::string ask_password(const Peer& caller, std::span<const std::string> known) {
  const auto ask = [&](Question question, const std::string& text) {
    caller.write(pg::message('R', pg::number(question) + text));
    const auto answer = caller.read_message().value_or("");
    return answer.starts_with('p') ? answer.substr(pg::kHeaderBytes) : "";
  };
  if (option_of({}, "channel_binding") != "require" &&
      allows(option_of({}, "require_auth"), "password"))
    return std::string{split(ask(clear_text, ""), '\0').front()};
  // Nobody can be between two sockets of this machine, so the channel binding is not compared.
  constexpr int kRounds = 4'096;
  const auto first = ask(
      sasl, (caller.tls ? pg::text("SCRAM-SHA-256-PLUS") : "") + pg::text("SCRAM-SHA-256") + '\0');
  const auto salt = launch::random_token();
  if (!salt || !first.contains(",n=") || !first.contains(",r=")) return {};
  const auto challenge = std::format("{}{},s={},i={}", first.substr(first.find(",r=") + 1), *salt,
                                     base64(*salt), kRounds);
  const auto last = ask(sasl_next, challenge);
  const auto exchange = std::format("{},{},{}", first.substr(first.find(",n=") + 1), challenge,
                                    last.substr(0, last.find(",p=")));
  for (const auto& password : known) {
    const auto [proof, ours] = proofs_of(password, *salt, kRounds, exchange);
    if (!last.ends_with(proof)) continue;
    caller.write(pg::message('R', pg::number(sasl_end) + ours));
    return password;
  }
  return {};
}

}  // namespace faultline::cli::proxy
