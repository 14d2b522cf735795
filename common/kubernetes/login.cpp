#include "common/kubernetes/login.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <utility>
#include <vector>

#include <openssl/evp.h>
#include <sys/mman.h>
#include <unistd.h>

#include "common/base/descriptor.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/input/secret.hpp"
#include "common/input/text.hpp"
#include "common/input/yaml.hpp"
#include "common/net/address_book.hpp"
#include "common/net/http_service.hpp"

namespace faultline::kube {

namespace {

constexpr const char* kAccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";
constexpr const char* kTokenInstead =
    "; use a token instead, for example that of `kubectl create token NAME --duration=24h`";

/// Thrown within this file only.
struct BadLogin {
  std::string sentence;
};

/// TlsTrust reads files. This one is in memory, so that no key gets on a disk.
class MemoryFile {
 public:
  explicit MemoryFile(const std::string& content) : file_(::memfd_create("pem", MFD_CLOEXEC)) {
    const auto size = static_cast<ssize_t>(content.size());
    if (::write(file_.get(), content.data(), content.size()) != size) {
      throw BadLogin{"there is no memory for a certificate"};
    }
  }
  [[nodiscard]] std::string path() const { return "/proc/self/fd/" + std::to_string(file_.get()); }

 private:
  Descriptor file_;
};

std::string decoded(const std::string& field, std::string text) {
  std::erase_if(text, [](char c) { return c == '\n' || c == '\r'; });  // As `base64` breaks lines.
  std::string out(text.size() / 4 * 3, '\0');
  const int size = EVP_DecodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                                   reinterpret_cast<const unsigned char*>(text.data()),
                                   static_cast<int>(text.size()));
  if (size < 0) throw BadLogin{field + " is not base64"};
  out.resize(static_cast<std::size_t>(size));  // Padding becomes NULs, which PEM readers skip.
  return out;
}

/// Reads one kubeconfig.
class Reader {
 public:
  Reader(const input::Yaml& document, const std::string& file, const WatchFile& watch)
      : document_(document), folder_(std::filesystem::path{file}.parent_path()), watch_(watch) {
    login_.source = file;
  }

  Login read() {
    const std::string chosen = text(document_, "current-context");
    if (chosen.empty()) throw BadLogin{"it has no current-context; set one with kubectl"};
    const input::Yaml context = named("contexts", chosen, "context");
    login_.space = text(context, "namespace");
    const input::Yaml cluster = named("clusters", text(context, "cluster"), "cluster");
    const input::Yaml user = named("users", text(context, "user"), "user");
    refuse_unknown(cluster, user);
    read_token(user);
    read_server(cluster, user);
    return std::move(login_);
  }

 private:
  static std::string text(const input::Yaml& node, const char* name) { return node[name].text(); }

  /// Some programs write all fields, also those without a value.
  static bool has(const input::Yaml& node, const char* name) {
    const input::Yaml value = node[name];
    return value && !value.is_null() && !(value.is_text() && value.text().empty());
  }

  [[nodiscard]] input::Yaml named(const char* list, const std::string& name,
                                  const char* what) const {
    const input::Yaml all = document_[list];
    input::Yaml found;
    for (const auto& one : all.items()) {
      if (text(one, "name") != name || !one[what].is_map()) continue;
      if (found) throw BadLogin{"it has the " + std::string{what} + " \"" + name + "\" twice"};
      found = one[what];
    }
    if (found) return found;
    throw BadLogin{"it has no " + std::string{what} + " \"" + name + "\" in " + list};
  }

  static void refuse_unknown(const input::Yaml& cluster, const input::Yaml& user) {
    for (const char* program : {"exec", "auth-provider"}) {
      if (!has(user, program)) continue;
      throw BadLogin{"its user gets a token from another program (" + std::string{program} +
                     "), which Faultline does not run" + kTokenInstead};
    }
    if (has(user, "username")) {
      throw BadLogin{std::string{"passwords are not supported"} + kTokenInstead};
    }
    for (const char* key : {"as", "as-uid", "as-groups", "as-user-extra"}) {
      if (!has(user, key)) continue;
      throw BadLogin{"its user acts as another one (" + std::string{key} +
                     "), which is not supported" + kTokenInstead};
    }
    if (cluster["insecure-skip-tls-verify"].truth().value_or(false)) {
      throw BadLogin{"insecure-skip-tls-verify is not supported; set certificate-authority"};
    }
    for (const char* key : {"proxy-url", "tls-server-name"}) {
      if (has(cluster, key)) throw BadLogin{std::string{key} + " is not supported; leave it out"};
    }
  }

  void read_token(const input::Yaml& user) {
    login_.token = text(user, "token");
    if (const auto file = path_of(text(user, "tokenFile")); !file.empty()) {
      const auto token = input::read_secret(file, input::SecretKind::token);
      if (!token) throw BadLogin{"its tokenFile " + file + " " + token.error().message};
      login_.token = token->reveal();
      login_.source = file;
    }
    if (std::ranges::any_of(login_.token, [](unsigned char c) { return c <= ' ' || c > '~'; })) {
      throw BadLogin{"its token has a blank or a line break"};
    }
  }

  void read_server(const input::Yaml& cluster, const input::Yaml& user) {
    const auto url = parse_http_url(text(cluster, "server"));
    if (!url || !url->user.empty() || url->rest.contains("@"))
      throw BadLogin{"its server is not valid; use https://host:port"};
    login_.path = url->rest.substr(0, url->rest.find_last_not_of('/') + 1);
    login_.endpoint = url->endpoint;
    const auto endpoint = net::parse_endpoint(login_.endpoint);
    if (!endpoint) throw BadLogin{"its server: " + endpoint.error().message};
    if (url->is_https) return read_certificates(cluster, user);
    if (endpoint->is_loopback()) return;
    throw BadLogin{"its server has no TLS, and the token would be sent in the clear; use https://"};
  }

  void read_certificates(const input::Yaml& cluster, const input::Yaml& user) {
    net::TlsFiles files;
    files.authority = pem(cluster, "certificate-authority");
    if (files.authority.empty()) files.authority = net::kSystemCaFile;
    files.certificate = pem(user, "client-certificate");
    files.key = pem(user, "client-key");
    if (files.certificate.empty() != files.key.empty()) {
      throw BadLogin{"client-certificate and client-key belong together; set both"};
    }
    if (files.certificate.empty() && login_.token.empty()) {
      throw BadLogin{"its user has neither a token nor a client certificate"};
    }
    auto trust = net::TlsTrust::from_files(files);
    if (!trust) throw BadLogin{in_words(trust.error().message)};
    // The files in memory last as long as what was made of them, which looks at them again.
    const auto both = std::make_shared<std::pair<decltype(login_.tls), decltype(memory_)>>(
        std::move(trust).value(), std::move(memory_));
    login_.tls = {both, both->first.get()};
  }

  /// The file at `name`, or one with the content of `name`-data.
  std::string pem(const input::Yaml& node, const std::string& name) {
    const std::string field = name + "-data";
    if (const std::string data = text(node, field.c_str()); !data.empty()) {
      memory_.push_back({field, std::make_unique<MemoryFile>(decoded(field, data))});
      return memory_.back().second->path();
    }
    return path_of(text(node, name.c_str()));
  }

  std::string path_of(const std::string& file) {
    if (file.empty()) return file;
    std::string path = (folder_ / file).string();
    watch_(path);
    return path;
  }

  /// With the name of the field instead of a file in memory.
  [[nodiscard]] std::string in_words(std::string message) const {
    for (const auto& [field, file] : memory_) {
      for (auto found = message.find(file->path()); found != std::string::npos;
           found = message.find(file->path())) {
        message.replace(found, file->path().size(), field);
      }
    }
    return message;
  }

  const input::Yaml& document_;
  const std::filesystem::path folder_;
  const WatchFile& watch_;
  Login login_;
  std::vector<std::pair<std::string, std::unique_ptr<MemoryFile>>> memory_;
};

Error wrong_config(const std::string& why) {
  return {ErrorCode::invalid, "--kubernetes.config " + why, "--kubernetes.config"};
}

}  // namespace

Result<Login> read_service_account(const std::string& folder, const std::string& host,
                                   const std::string& port, const WatchFile& watch) {
  Login login;
  const bool is_ipv6 = host.find(':') != std::string::npos;
  login.endpoint = (is_ipv6 ? "[" + host + "]" : host) + ":" + port;
  login.source = folder + "/token";
  watch(login.source);
  watch(folder + "/ca.crt");
  const auto token = input::read_secret(login.source, input::SecretKind::token);
  if (!token) return Error{ErrorCode::unavailable, login.source + " " + token.error().message};
  login.token = token->reveal();
  const auto space = input::read_text_file(folder + "/namespace");
  login.space = space ? input::without_blanks_around(*space) : "default";
  auto trust = net::TlsTrust::from_file(folder + "/ca.crt");
  if (!trust) return trust.error();
  login.tls = std::move(trust).value();
  return login;
}

Result<Login> read_login(const std::string& config, const WatchFile& watch) {
  if (config.empty()) {
    const char* const host = std::getenv("KUBERNETES_SERVICE_HOST");
    const char* const port = std::getenv("KUBERNETES_SERVICE_PORT");
    if (host != nullptr) {
      return read_service_account(kAccountFolder, host, port ? port : "443", watch);
    }
    return wrong_config("is missing; outside of Kubernetes, give it a kubeconfig");
  }
  watch(config);
  const auto document = input::read_yaml(config);
  if (!document) return wrong_config(config + ": " + document.error().message);
  try {
    return Reader{*document, config, watch}.read();
  } catch (const BadLogin& wrong) {
    return wrong_config(config + " cannot be used: " + wrong.sentence);
  }
}

Result<Renewed<Login>> watch_login(const std::string& config) {
  return Renewed<Login>::create(
      [config](const WatchFile& watch) { return read_login(config, watch); });
}

std::string namespace_of(const Login& login) {
  return login.space.empty() ? "default" : login.space;
}

}  // namespace faultline::kube
