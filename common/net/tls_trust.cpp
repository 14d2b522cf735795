#include "common/net/tls_trust.hpp"

#include <cstring>
#include <vector>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "common/input/pem.hpp"
#include "common/net/http_service.hpp"
#include "common/net/system_ca.hpp"

namespace faultline::net {

namespace {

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
  ::SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
  ::SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  // An idle connection keeps no buffers: 34 KB each.
  ::SSL_CTX_set_mode(context.get(), SSL_MODE_RELEASE_BUFFERS);
  if (::SSL_CTX_load_verify_locations(context.get(), files.authority.c_str(), nullptr) != 1) {
    return unusable(files.authority, "a PEM file with the certificate of a CA");
  }
  if (!files.certificate.empty()) {
    if (auto loaded = load_identity(context.get(), files); !loaded) return loaded.error();
  }
  return context;
}

}  // namespace

std::string take_tls_error(const std::string& when_none) {
  const unsigned long code = ::ERR_get_error();
  ::ERR_clear_error();
  if (ERR_SYSTEM_ERROR(code)) return std::strerror(ERR_GET_REASON(code));
  const char* const reason = code == 0 ? nullptr : ::ERR_reason_error_string(code);
  return reason == nullptr ? when_none : reason;
}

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

}  // namespace faultline::net
