#include "simulator/client/cert.hpp"

#include <fcntl.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>
#include "common/base/text.hpp"

namespace faultline::sim::client {
namespace {

constexpr long kDay = 86'400;
constexpr long kAuthorityDays = 3660, kOthersDays = 1830;  // As `cockroach cert` has them.

template <auto Free>
struct Freed {
  template <class T>
  void operator()(T* each) const {
    Free(each);
  }
};
using Key = std::unique_ptr<EVP_PKEY, Freed<::EVP_PKEY_free>>;
using Certificate = std::unique_ptr<X509, Freed<::X509_free>>;

struct CertOptions {
  std::string certs_dir, ca_key;
  std::vector<std::string> names;  ///< Hosts of a node, or one user.
};

Error invalid(const std::string& field, const std::string& what) {
  return {ErrorCode::invalid, what, field};
}

Result<CertOptions> parse(const std::vector<std::string>& arguments) {
  CertOptions options;
  for (std::size_t i = 1; i < arguments.size(); ++i) {
    const std::string& each = arguments[i];
    if (!each.starts_with("-")) {
      options.names.push_back(each);
      continue;
    }
    const auto equals = each.find('=');
    const std::string flag = each.substr(0, equals);
    if (flag != "--certs-dir" && flag != "--ca-key") {
      return invalid(flag, "unknown flag; use --certs-dir and --ca-key");
    }
    if (equals == std::string::npos && i + 1 == arguments.size()) {
      return invalid(flag, "needs a value");
    }
    (flag == "--ca-key" ? options.ca_key : options.certs_dir) =
        equals == std::string::npos ? arguments[++i] : each.substr(equals + 1);
  }
  if (options.certs_dir.empty()) return invalid("--certs-dir", "must be the directory to write to");
  if (options.ca_key.empty()) return invalid("--ca-key", "must be the file of the CA's key");
  return options;
}

/// `write` gets a new file. Other users cannot read a key.
template <class Write>
Status save(const std::string& path, mode_t mode, const Write& write) {
  const int descriptor = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (descriptor < 0) return invalid(path, std::strerror(errno));
  std::FILE* const file = ::fdopen(descriptor, "w");
  const bool written = file != nullptr && write(file) == 1;
  const bool closed = file != nullptr ? std::fclose(file) == 0 : ::close(descriptor) == 0;
  return written && closed ? Status{kDone} : Status{invalid(path, "cannot be written")};
}

Status save_key(const std::string& path, EVP_PKEY* key) {
  return save(path, 0600, [key](std::FILE* file) {
    return ::PEM_write_PrivateKey(file, key, nullptr, nullptr, 0, nullptr, nullptr);
  });
}

Status save_certificate(const std::string& path, X509* certificate) {
  return save(path, 0644,
              [certificate](std::FILE* file) { return ::PEM_write_X509(file, certificate); });
}

template <class Owner, class Read>
Result<Owner> load(const std::string& path, const Read& read) {
  std::FILE* const file = std::fopen(path.c_str(), "re");
  if (file == nullptr) return invalid(path, std::strerror(errno));
  Owner found{read(file, nullptr, nullptr, nullptr)};
  std::fclose(file);
  if (!found) return invalid(path, "not a PEM file");
  return found;
}

void extend(X509* certificate, X509* issuer, int kind, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  ::X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  X509_EXTENSION* const extension = ::X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str());
  FAULTLINE_ENSURE(extension != nullptr, "the names were checked");
  ::X509_add_ext(certificate, extension, -1);
  ::X509_EXTENSION_free(extension);
}

/// Not yet signed.
Certificate draft(const std::string& name, EVP_PKEY* key, long days) {
  Certificate made{::X509_new()};
  ::X509_set_version(made.get(), X509_VERSION_3);
  std::uint64_t serial = 0;
  ::RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial);
  ::ASN1_INTEGER_set_uint64(::X509_get_serialNumber(made.get()), serial >> 1U);
  ::X509_gmtime_adj(::X509_getm_notBefore(made.get()), -kDay);  // For clocks that are behind.
  ::X509_gmtime_adj(::X509_getm_notAfter(made.get()), days * kDay);
  ::X509_set_pubkey(made.get(), key);
  X509_NAME* const subject = ::X509_get_subject_name(made.get());
  for (const auto& [part, text] : {std::pair("O", std::string("Cockroach")), {"CN", name}}) {
    ::X509_NAME_add_entry_by_txt(subject, part, MBSTRING_UTF8,
                                 reinterpret_cast<const unsigned char*>(text.c_str()), -1, -1, 0);
  }
  return made;
}

Status create_authority(const CertOptions& options) {
  std::error_code ignored;  // The files say what is wrong.
  std::filesystem::create_directories(options.certs_dir, ignored);
  const Key key{::EVP_EC_gen("P-256")};
  const auto made = draft("Cockroach CA", key.get(), kAuthorityDays);
  ::X509_set_issuer_name(made.get(), ::X509_get_subject_name(made.get()));
  extend(made.get(), made.get(), NID_basic_constraints, "critical,CA:TRUE");
  extend(made.get(), made.get(), NID_key_usage, "critical,keyCertSign,digitalSignature");
  ::X509_sign(made.get(), key.get(), ::EVP_sha256());
  if (const auto saved = save_key(options.ca_key, key.get()); !saved) return saved;
  return save_certificate(options.certs_dir + "/ca.crt", made.get());
}

bool is_name(const std::string& text) {
  return !text.empty() && text.find_first_of(",:\n ") == std::string::npos;
}

/// `file` is node or client.USER.
Status create_signed(const CertOptions& options, const std::string& file, const std::string& name,
                     const std::string& usage) {
  const auto ca_key = load<Key>(options.ca_key, ::PEM_read_PrivateKey);
  if (!ca_key) return ca_key.error();
  const auto ca = load<Certificate>(options.certs_dir + "/ca.crt", ::PEM_read_X509);
  if (!ca) return ca.error();
  std::string alternatives;
  for (const auto& each : options.names) {
    const bool number = each.find_first_not_of("0123456789.") == std::string::npos;
    add_item(alternatives, ",", std::string(number ? "IP:" : "DNS:") + each);
  }
  const Key key{::EVP_EC_gen("P-256")};
  const auto made = draft(name, key.get(), kOthersDays);
  ::X509_set_issuer_name(made.get(), ::X509_get_subject_name(ca->get()));
  extend(made.get(), ca->get(), NID_ext_key_usage, usage);
  extend(made.get(), ca->get(), NID_subject_alt_name, alternatives);
  ::X509_sign(made.get(), ca_key->get(), ::EVP_sha256());
  const std::string path = options.certs_dir + "/" + file;
  if (const auto saved = save_key(path + ".key", key.get()); !saved) return saved;
  return save_certificate(path + ".crt", made.get());
}

}  // namespace

Status run_cert(const std::vector<std::string>& arguments) {
  const std::string what = arguments.empty() ? "" : arguments.front();
  const auto options = parse(arguments);
  if (what == "create-ca") return options ? create_authority(*options) : Status{options.error()};
  if (what != "create-node" && what != "create-client") {
    return invalid("cert " + what, "use create-ca, create-node or create-client");
  }
  if (!options) return options.error();
  const auto& names = options->names;
  for (const auto& name : names) {
    if (!is_name(name)) return invalid(name, "must be a host name, an IPv4 address or a user");
  }
  if (what == "create-node") {
    if (names.empty())
      return invalid("cert create-node", "needs the names of the node, such as n1");
    return create_signed(*options, "node", "node", "serverAuth,clientAuth");
  }
  if (names.size() != 1) return invalid("cert create-client", "needs one user, such as root");
  return create_signed(*options, "client." + names.front(), names.front(), "clientAuth");
}

}  // namespace faultline::sim::client
