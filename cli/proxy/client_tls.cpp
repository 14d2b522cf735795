#include "cli/proxy/client_tls.hpp"

#include <random>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>

#include "cli/proxy/url_options.hpp"

namespace faultline::cli::proxy {

namespace {

/// An encrypted connection from a client. It does not own the socket.
class ClientSession final : public TlsSession {
 public:
  ClientSession(SSL_CTX* context, int socket) : TlsSession(socket) {
    tls_ = ::SSL_new(context);
    BIO* const writer = ::BIO_new(writer_method());
    ::BIO_set_data(writer, &socket_);
    ::BIO_set_init(writer, 1);
    ::SSL_set_bio(tls_, ::BIO_new_socket(socket, BIO_NOCLOSE), writer);
  }
  ~ClientSession() override { ::SSL_free(tls_); }

 private:
  /// OpenSSL's own way to write raises SIGPIPE once the client has left, which ends Faultline.
  static const BIO_METHOD* writer_method() {
    static const BIO_METHOD* const kMethod = [] {
      BIO_METHOD* const made = ::BIO_meth_new(BIO_TYPE_SOURCE_SINK, "socket without SIGPIPE");
      ::BIO_meth_set_ctrl(
          made, [](BIO*, int order, long, void*) { return order == BIO_CTRL_FLUSH ? 1L : 0L; });
      ::BIO_meth_set_write(made, [](BIO* writer, const char* bytes, int size) {
        const auto sent = Session{*static_cast<int*>(::BIO_get_data(writer))}.write(
            {bytes, static_cast<std::size_t>(size)});
        BIO_clear_retry_flags(writer);
        if (sent == 0U) BIO_set_retry_write(writer);
        return sent > 0U ? static_cast<int>(*sent) : -1;
      });
      return made;
    }();
    return kMethod;
  }
};

/// Makes a certificate that cannot sign others, so a program that trusts it trusts only the proxy.
bool fill_certificate(X509* certificate, EVP_PKEY* key) {
  constexpr long kDay = 86'400;
  constexpr long kDaysValid = 365;
  ::X509_set_version(certificate, X509_VERSION_3);
  ::ASN1_INTEGER_set_uint64(::X509_get_serialNumber(certificate), std::random_device{}() | 1U);
  ::X509_gmtime_adj(::X509_getm_notBefore(certificate), -kDay);
  ::X509_gmtime_adj(::X509_getm_notAfter(certificate), kDaysValid * kDay);
  ::X509_set_pubkey(certificate, key);
  X509_NAME* const name = ::X509_get_subject_name(certificate);
  ::X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC,
                               reinterpret_cast<const unsigned char*>("faultline proxy"), -1, -1,
                               0);
  ::X509_set_issuer_name(certificate, name);
  for (const auto& [kind, value] : {std::pair{NID_subject_alt_name, "IP:127.0.0.1,DNS:localhost"},
                                    {NID_basic_constraints, "critical,CA:FALSE"},
                                    {NID_ext_key_usage, "serverAuth"}}) {
    X509_EXTENSION* const extension = ::X509V3_EXT_conf_nid(nullptr, nullptr, kind, value);
    ::X509_add_ext(certificate, extension, -1);
    ::X509_EXTENSION_free(extension);
  }
  return ::X509_sign(certificate, key, ::EVP_sha256()) > 0;
}

template <class Object>
std::string as_pem(int (*write)(BIO*, const Object*), const Object* object) {
  const std::unique_ptr<BIO, int (*)(BIO*)> pem{::BIO_new(::BIO_s_mem()), ::BIO_free};
  char* text = nullptr;
  const auto size = write(pem.get(), object) == 1 ? BIO_get_mem_data(pem.get(), &text) : 0;
  return {text, text + size};
}

std::string empty_revocation_list(const X509* certificate, EVP_PKEY* key) {
  const std::unique_ptr<X509_CRL, void (*)(X509_CRL*)> list{::X509_CRL_new(), ::X509_CRL_free};
  ::X509_CRL_set_issuer_name(list.get(), ::X509_get_subject_name(certificate));
  ::X509_CRL_set1_lastUpdate(list.get(), ::X509_get0_notBefore(certificate));
  ::X509_CRL_sign(list.get(), key, ::EVP_sha256());
  return as_pem(::PEM_write_bio_X509_CRL, list.get());
}

/// A client that begins with the handshake requires that the server names its protocol.
int choose_protocol(SSL*, const unsigned char** name, unsigned char* size, const unsigned char*,
                    unsigned, void*) {
  *size = kAlpn.front();
  *name = &kAlpn.at(1);
  return SSL_TLSEXT_ERR_OK;
}

}  // namespace

Result<ClientTls> ClientTls::create() {
  const Error failed{ErrorCode::unavailable, "cannot make a certificate for the proxy's clients"};
  // This kind of key is made in a millisecond, and every driver takes it.
  const std::unique_ptr<EVP_PKEY, void (*)(EVP_PKEY*)> key{EVP_EC_gen("P-256"), ::EVP_PKEY_free};
  const std::unique_ptr<X509, void (*)(X509*)> certificate{::X509_new(), ::X509_free};
  ClientTls made;
  made.context_.reset(::SSL_CTX_new(::TLS_server_method()), ::SSL_CTX_free);
  SSL_CTX* const context = made.context_.get();
  if (!key || context == nullptr || !fill_certificate(certificate.get(), key.get()) ||
      ::SSL_CTX_use_certificate(context, certificate.get()) != 1 ||
      ::SSL_CTX_use_PrivateKey(context, key.get()) != 1)
    return failed;
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                                SSL_MODE_RELEASE_BUFFERS);
  ::SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF | SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  ::SSL_CTX_set_num_tickets(context, 0);
  ::SSL_CTX_set_alpn_select_cb(context, choose_protocol, nullptr);
  // A client may insist that it is asked for its certificate. Any will do.
  if (option_of({}, "sslcertmode") == "require")
    ::SSL_CTX_set_verify(context, SSL_VERIFY_PEER, [](int, X509_STORE_CTX*) { return 1; });
  made.certificate_ = as_pem(::PEM_write_bio_X509, certificate.get());
  made.revocation_list_ = empty_revocation_list(certificate.get(), key.get());
  return made;
}

std::shared_ptr<relay::Session> ClientTls::accept(const Peer& caller) const {
  auto session = std::make_shared<ClientSession>(context_.get(), caller.socket.get());
  while (true) {
    ::ERR_clear_error();
    const int why = ::SSL_get_error(session->tls(), ::SSL_accept(session->tls()));
    if (why == SSL_ERROR_NONE) return session;
    if ((why != SSL_ERROR_WANT_READ && why != SSL_ERROR_WANT_WRITE) ||
        !caller.await(why == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT))
      return nullptr;
  }
}

}  // namespace faultline::cli::proxy
