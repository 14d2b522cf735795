#include "common/net/server_tls.hpp"

#include <string_view>
#include <tuple>

#include <boost/asio/ssl/context.hpp>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/input/secret.hpp"

namespace faultline::net {

namespace ssl = boost::asio::ssl;
using boost::system::error_code;

namespace {

constexpr std::string_view kSessions = "faultline-exporter";  // Whose sessions may be resumed.

Error unusable(const TlsSettings& config, const std::string& field, const std::string& file,
               const error_code& error) {
  return {ErrorCode::invalid,
          config.source + field + " " + file +
              " cannot be used: " + input::pem_problem(file, error.message()),
          config.flag};
}

/// Asks clients for a certificate, and believes those that this CA signed.
Status ask_for_certificates(ssl::context& context, const TlsSettings& config) {
  error_code error;
  std::ignore = context.load_verify_file(config.client_ca_file, error);
  if (error) return unusable(config, "client_ca_file", config.client_ca_file, error);
  // So that a client with several certificates knows which one.
  SSL_CTX_set_client_CA_list(context.native_handle(),
                             SSL_load_client_CA_file(config.client_ca_file.c_str()));
  SSL_CTX_set_session_id_context(context.native_handle(),
                                 reinterpret_cast<const unsigned char*>(kSessions.data()),
                                 static_cast<unsigned int>(kSessions.size()));
  std::ignore = context.set_verify_mode(
      ssl::verify_peer | (config.client_must_have_cert ? ssl::verify_fail_if_no_peer_cert : 0),
      error);
  if (error) return unusable(config, "client_auth_type", config.client_ca_file, error);
  return kDone;
}

/// Limits the suites and the curves to those of the config. TLS 1.3 has suites of its own, which
/// all stay unless the config names one. If it names no other, only TLS 1.3 remains.
Status limit_algorithms(SSL_CTX* context, const TlsSettings& config) {
  const auto wrong = [&](const std::string& why) {
    ERR_clear_error();
    return Error{ErrorCode::invalid, config.source + why, config.flag};
  };
  std::string of_12;
  std::string of_13;
  for (const auto& suite : config.cipher_suites) {
    const std::string name = OPENSSL_cipher_name(suite.c_str());
    if (name == "(NONE)" || suite.contains("NULL") || suite.contains("_anon_")) {
      return wrong("cipher_suites has \"" + printable(suite) +
                   "\", which is unknown or insecure; use names such as "
                   "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");
    }
    add_item(suite.contains("_WITH_") ? of_12 : of_13, ":", name);
  }
  if (of_12.empty() && !of_13.empty()) {
    if (config.max_version == "TLS12") return wrong("cipher_suites has no suite of TLS 1.2");
    SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  }
  std::string curves;
  for (const auto& curve : config.curves) add_item(curves, ":", curve);
  const bool is_set = (of_12.empty() || SSL_CTX_set_cipher_list(context, of_12.c_str()) == 1) &&
                      (of_13.empty() || SSL_CTX_set_ciphersuites(context, of_13.c_str()) == 1) &&
                      (curves.empty() || SSL_CTX_set1_groups_list(context, curves.data()) == 1);
  if (is_set) return kDone;
  return wrong("cipher_suites or curve_preferences has nothing that this OpenSSL supports");
}

}  // namespace

Result<TlsContext> make_tls_context(const TlsSettings& config) {
  auto context = std::make_shared<ssl::context>(ssl::context::tls_server);
  const int least = config.min_version == "TLS13" ? TLS1_3_VERSION : TLS1_2_VERSION;
  SSL_CTX_set_min_proto_version(context->native_handle(), least);
  const int most = config.max_version == "TLS12" ? TLS1_2_VERSION : TLS1_3_VERSION;
  SSL_CTX_set_max_proto_version(context->native_handle(), most);
  SSL_CTX_set_options(context->native_handle(), SSL_OP_NO_RENEGOTIATION);
  if (auto set = limit_algorithms(context->native_handle(), config); !set) return set.error();
  // Without a callback OpenSSL would prompt for a passphrase on the terminal.
  SSL_CTX_set_default_passwd_cb(context->native_handle(), [](char*, int, int, void*) { return 0; });
  error_code error;
  std::ignore = context->use_certificate_chain_file(config.cert_file, error);
  if (error) return unusable(config, "cert_file", config.cert_file, error);
  std::ignore = context->use_private_key_file(config.key_file, ssl::context::pem, error);
  if (error) return unusable(config, "key_file", config.key_file, error);
  if (SSL_CTX_check_private_key(context->native_handle()) != 1) {
    ERR_clear_error();
    return Error{
        ErrorCode::invalid,
        config.source + "key_file " + config.key_file + " is not the key of " + config.cert_file,
        config.flag};
  }
  if (config.client_ca_file.empty()) return context;
  if (const auto asked = ask_for_certificates(*context, config); !asked) return asked.error();
  return context;
}

}  // namespace faultline::net
