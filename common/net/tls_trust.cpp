#include "common/net/tls_trust.hpp"

#include <cstdint>
#include <cstring>
#include <vector>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "common/base/text.hpp"
#include "common/input/secret.hpp"
#include "common/net/http_service.hpp"

namespace faultline::net {

namespace {

/// The first error in this thread's OpenSSL queue, which is the cause; empties the queue.
std::string take_tls_error(const std::string& when_none) {
  const unsigned long code = ::ERR_get_error();
  ::ERR_clear_error();
  if (ERR_SYSTEM_ERROR(code)) return std::strerror(ERR_GET_REASON(code));
  const char* const reason = code == 0 ? nullptr : ::ERR_reason_error_string(code);
  return reason == nullptr ? when_none : reason;
}

Error unusable(const std::string& file, const std::string& instead) {
  return {ErrorCode::invalid, "cannot use " + file + ": " +
                                  input::pem_problem(file, take_tls_error("not a PEM file")) +
                                  "; use " + instead};
}

Status load_identity(SSL_CTX* context, const TlsFiles& files) {
  if (::SSL_CTX_use_certificate_chain_file(context, files.certificate.c_str()) != 1) {
    return unusable(files.certificate, "a PEM file with the client's certificate");
  }
  // Without a callback OpenSSL would prompt for a passphrase on the terminal.
  bool has_passphrase = false;
  ::SSL_CTX_set_default_passwd_cb_userdata(context, &has_passphrase);
  ::SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void* flag) {
    *static_cast<bool*>(flag) = true;
    return 0;
  });
  const bool loaded =
      ::SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM) == 1 &&
      ::SSL_CTX_check_private_key(context) == 1;  // A key of another type loads without an error.
  if (has_passphrase) {
    ::ERR_clear_error();
    return Error{ErrorCode::invalid,
                 files.key + " has a passphrase; use a PEM file with an unencrypted key"};
  }
  if (!loaded) return unusable(files.key, "a PEM file with the key of " + files.certificate);
  return kDone;
}

Result<std::shared_ptr<SSL_CTX>> load_client_context(const TlsFiles& files) {
  const std::shared_ptr<SSL_CTX> context{::SSL_CTX_new(::TLS_client_method()), &::SSL_CTX_free};
  ::ERR_clear_error();
  if (::SSL_CTX_load_verify_locations(context.get(), files.authority.c_str(), nullptr) != 1) {
    return unusable(files.authority, "a PEM file with the certificate of a CA");
  }
  if (!files.certificate.empty()) {
    if (auto loaded = load_identity(context.get(), files); !loaded) return loaded.error();
  }
  return context;
}

bool expect_peer(X509_VERIFY_PARAM* checks, const std::string& host, const std::string& name) {
  if (!name.empty()) {  // The chain and the dates are verified as ever.
    ::X509_VERIFY_PARAM_set_hostflags(
        checks, X509_CHECK_FLAG_NO_WILDCARDS | X509_CHECK_FLAG_ALWAYS_CHECK_SUBJECT);
    ::X509_VERIFY_PARAM_set_purpose(checks, X509_PURPOSE_ANY);
  } else {
    ::X509_VERIFY_PARAM_set_hostflags(checks, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  }
  const auto& peer = name.empty() ? host : name;
  return 1 == (is_numeric(peer) ? ::X509_VERIFY_PARAM_set1_ip_asc(checks, peer.c_str())
                                : ::X509_VERIFY_PARAM_set1_host(checks, peer.c_str(), 0));
}

/// Keeps in the context why TLS has failed, which libcurl does not always report: our verdict on
/// the peer's certificate as a positive number, or the peer's alert as a negative one.
void note_failure(const SSL* session, int where, int alert) {
  if ((where & SSL_CB_ALERT) == 0 || alert >> 8 != SSL3_AL_FATAL) return;
  const std::intptr_t why =
      where == SSL_CB_READ_ALERT ? -(alert & 0xff) : ::SSL_get_verify_result(session);
  if (why != 0) ::SSL_CTX_set_ex_data(::SSL_get_SSL_CTX(session), 0, reinterpret_cast<void*>(why));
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

Result<std::shared_ptr<const TlsTrust>> TlsTrust::from_files(const TlsFiles& given) {
  auto files = given;
  // The default of every flag, which is the same in the help and the manual on every machine.
  if (files.authority == kSystemCaFile) files.authority = find_system_ca_file();
  std::vector<std::string> paths{files.authority, files.certificate, files.key};
  std::erase(paths, "");
  auto context = Renewed<std::shared_ptr<SSL_CTX>>::create(
      std::move(paths), [files] { return load_client_context(files); });
  if (!context) return context.error();
  return std::shared_ptr<const TlsTrust>{new TlsTrust{files, std::move(context).value()}};
}

std::shared_ptr<SSL_CTX> TlsTrust::configure(SSL_CTX* context, const std::string& host) const {
  const auto loaded = *context_.current();
  ::SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  ::SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set1_verify_cert_store(context, ::SSL_CTX_get_cert_store(loaded.get()));
  SSL_CTX_set1_chain_cert_store(context, ::SSL_CTX_get_cert_store(loaded.get()));
  if (has_certificate()) {
    STACK_OF(X509)* chain = nullptr;
    SSL_CTX_get0_chain_certs(loaded.get(), &chain);
    ::SSL_CTX_use_cert_and_key(context, ::SSL_CTX_get0_certificate(loaded.get()),
                               ::SSL_CTX_get0_privatekey(loaded.get()), chain, 1);
  }
  // An idle connection keeps no buffers: 34 KB each.
  ::SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
  ::SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
  ::SSL_CTX_set_keylog_callback(context, nullptr);  // libcurl would obey SSLKEYLOGFILE.
  ::SSL_CTX_set_info_callback(context, note_failure);
  if (!expect_peer(::SSL_CTX_get0_param(context), host, files_.peer_name)) return nullptr;
  ::SSL_CTX_up_ref(context);
  return {context, &::SSL_CTX_free};
}

std::optional<Error> TlsTrust::explain(const SSL_CTX& context, const std::string& endpoint,
                                       const std::string& reason) const {
  const auto error = [](const std::string& text) { return Error{ErrorCode::upstream, text}; };
  const auto why = reinterpret_cast<std::intptr_t>(::SSL_CTX_get_ex_data(&context, 0));
  if (why > 0) {
    auto untrusted =
        error(kCertificateProblem + endpoint + ": " + ::X509_verify_cert_error_string(why) + "; " +
              certificate_advice(why, files_, endpoint));
    untrusted.cause = ErrorCause::untrusted;
    return untrusted;
  }
  if (why < 0) {
    // Worded as OpenSSL words a peer's alert: "tlsv1 alert unknown ca".
    const char* const words =
        ::ERR_reason_error_string(ERR_PACK(ERR_LIB_SSL, 0, SSL_AD_REASON_OFFSET - why));
    const std::string alert = words == nullptr ? "alert " + std::to_string(-why) : words;
    if (!alert.contains("certificate") && !alert.contains("unknown ca") &&
        !alert.contains("decrypt error")) {
      return error("TLS with " + endpoint + " failed: " + alert);
    }
    return error(endpoint +
                 (has_certificate() ? " rejects our client certificate: "
                                    : " requires a client certificate: ") +
                 alert);
  }
  // libcurl quotes OpenSSL's error, as "error:0A00010B:SSL routines::wrong version number".
  const auto quoted = reason.find("routines::");
  if (quoted == std::string::npos) return std::nullopt;
  return error("TLS with " + endpoint + " failed: " + reason.substr(reason.find("::", quoted) + 2));
}

}  // namespace faultline::net
