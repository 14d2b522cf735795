#include "common/net/tls_session.hpp"

#include <array>
#include <utility>

#include "common/net/address_book.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

namespace faultline::net {

namespace {

bool expect_host(SSL* session, const std::string& host) {
  if (is_numeric(host)) {
    return ::X509_VERIFY_PARAM_set1_ip_asc(::SSL_get0_param(session), host.c_str()) == 1;
  }
  ::SSL_set_hostflags(session, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  // The second call tells a peer with several certificates which one to send.
  return ::SSL_set1_host(session, host.c_str()) == 1 &&
         ::SSL_set_tlsext_host_name(session, host.c_str()) == 1;
}

/// The chain and the dates are verified as ever.
bool expect_name(SSL* session, const std::string& name) {
  ::SSL_set_hostflags(session, X509_CHECK_FLAG_NO_WILDCARDS | X509_CHECK_FLAG_ALWAYS_CHECK_SUBJECT);
  return ::SSL_set_purpose(session, X509_PURPOSE_ANY) == 1 &&
         ::SSL_set1_host(session, name.c_str()) == 1;
}

/// Says what the peer's certificate lacks, and what to do.
std::string certificate_advice(long verdict, const TlsFiles& files, const std::string& endpoint) {
  const auto way_out = files.peer_name_advice.empty() ? "" : "; " + files.peer_name_advice;
  const auto to = parse_endpoint(endpoint);
  switch (verdict) {
    case X509_V_ERR_INVALID_PURPOSE: return "its certificate is not a server's" + way_out;
    case X509_V_ERR_CERT_HAS_EXPIRED: return "renew it, or check the clocks";
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      if (!files.peer_name.empty()) return "its certificate must be for " + files.peer_name;
      return "its certificate must be for " + (to ? to->host : endpoint) + way_out;
    default: return "the certificate of its CA must be in " + files.authority;
  }
}

}  // namespace

TlsSession::TlsSession(std::shared_ptr<const TlsTrust> trust, std::string endpoint)
    : trust_(std::move(trust)),
      endpoint_(std::move(endpoint)),
      session_(::SSL_new(trust_->context().get())),
      incoming_(::BIO_new(::BIO_s_mem())),
      outgoing_(::BIO_new(::BIO_s_mem())) {
  ::SSL_set_bio(session_, incoming_, outgoing_);
  ::SSL_set_connect_state(session_);
}

TlsSession::~TlsSession() { ::SSL_free(session_); }

Result<std::unique_ptr<TlsSession>> TlsSession::create(std::shared_ptr<const TlsTrust> trust,
                                                       std::string endpoint,
                                                       const std::string& host) {
  std::unique_ptr<TlsSession> made{new TlsSession{std::move(trust), std::move(endpoint)}};
  const auto& name = made->trust_->files().peer_name;
  if (name.empty() ? expect_host(made->session_, host) : expect_name(made->session_, name))
    return made;
  return Error{ErrorCode::invalid, host + " cannot be the host of a certificate"};
}

Result<bool> TlsSession::handshake() {
  ::ERR_clear_error();
  const int done = ::SSL_do_handshake(session_);
  if (done == 1) return true;
  if (wants_more(done)) return false;
  return failure();
}

void TlsSession::receive(std::string_view bytes) {
  ::BIO_write(incoming_, bytes.data(), static_cast<int>(bytes.size()));
}

Status TlsSession::read(std::string& to) {
  const auto before = to.size();
  std::array<char, 16384> chunk;
  for (;;) {
    ::ERR_clear_error();
    const int count = ::SSL_read(session_, chunk.data(), static_cast<int>(chunk.size()));
    if (count > 0) {
      to.append(chunk.data(), static_cast<std::size_t>(count));
      continue;
    }
    // What came before the end counts; the next call reports the end.
    if (wants_more(count) || to.size() > before) return kDone;
    if (::SSL_get_error(session_, count) == SSL_ERROR_ZERO_RETURN) {
      return Error{ErrorCode::unavailable, endpoint_ + " closed the connection"};
    }
    return failure();
  }
}

Status TlsSession::write(std::string_view text) {
  ::ERR_clear_error();
  // Into memory, which takes all of it at once.
  const int count = ::SSL_write(session_, text.data(), static_cast<int>(text.size()));
  if (std::cmp_equal(count, text.size())) return kDone;
  return failure();
}

std::string TlsSession::to_send() {
  std::string bytes(::BIO_ctrl_pending(outgoing_), '\0');
  if (!bytes.empty()) ::BIO_read(outgoing_, bytes.data(), static_cast<int>(bytes.size()));
  return bytes;
}

bool TlsSession::wants_more(int returned) const {
  const int why = ::SSL_get_error(session_, returned);
  return why == SSL_ERROR_WANT_READ || why == SSL_ERROR_WANT_WRITE;
}

Error TlsSession::failure() const {
  const auto reason = take_tls_error("the connection ended within TLS");
  const long verdict = ::SSL_get_verify_result(session_);
  if (verdict != X509_V_OK) {
    return {ErrorCode::upstream, "certificate problem: " + endpoint_ + ": " +
                                     ::X509_verify_cert_error_string(verdict) + "; " +
                                     certificate_advice(verdict, trust_->files(), endpoint_)};
  }
  // With TLS 1.3 a peer rejects our certificate only after our side of the handshake is complete.
  const auto says = [&](std::string_view word) { return reason.find(word) != std::string::npos; };
  if (says("alert") && (says("certificate") || says("unknown ca") || says("decrypt error"))) {
    return {ErrorCode::upstream,
            endpoint_ +
                (trust_->has_certificate() ? " rejects our client certificate: "
                                           : " requires a client certificate: ") +
                reason};
  }
  return {ErrorCode::upstream, "TLS with " + endpoint_ + " failed: " + reason};
}

}  // namespace faultline::net
