#include "exporter/http/web_config.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "common/input/text.hpp"
#include "common/input/yaml.hpp"

namespace faultline::stream {

namespace {

struct Unsupported {
  std::string_view key;
  std::string_view instead;
};

/// What exporter-toolkit has and this server has not: left aside it would be weaker than it says.
constexpr std::array kUnsupportedTls{
    Unsupported{"cert", "use cert_file"}, Unsupported{"key", "use key_file"},
    Unsupported{"client_ca", "use client_ca_file"}, Unsupported{"client_cas", "use client_ca_file"},
    Unsupported{"client_allowed_sans", "use a separate CA for the clients that may connect"}};

std::string unsupported_key(const input::Yaml& map) {
  for (const auto& [key, instead] : kUnsupportedTls) {
    if (!map[key]) continue;
    return "tls_server_config." + std::string{key} + " is not supported here; " +
           std::string{instead};
  }
  return "";
}

/// Empty, or what is wrong: a key that is misspelt would silently protect nothing.
std::string unknown_key(const input::Yaml& map, const std::string& where,
                        std::initializer_list<std::string_view> known) {
  for (const auto& item : map.entries()) {
    const auto& key = item.first.text();
    if (std::find(known.begin(), known.end(), key) != known.end()) continue;
    std::string text = "line " + std::to_string(item.first.line()) + ": " + where;
    text.append(input::shown_key(key)).append(" is unknown; use");
    for (const auto name : known) text.append(" ").append(name);
    return text;
  }
  return "";
}

/// Empty, or what is wrong: a list or a map where a text belongs would be taken for no value.
std::string value_without_text(const input::Yaml& map, const std::string& where) {
  for (const auto& [key, value] : map.entries()) {
    const bool takes_list = key.text() == "cipher_suites" || key.text() == "curve_preferences";
    if (value.is_text() || value.is_null() || takes_list) continue;
    return "line " + std::to_string(key.line()) + ": " + where + input::shown_key(key.text()) +
           " must be one text";
  }
  return "";
}

/// "$2y$10$" and 53 characters.
bool is_bcrypt(const std::string& hash) {
  constexpr std::size_t kSize = 60;
  const bool kind =
      hash.starts_with("$2a$") || hash.starts_with("$2b$") || hash.starts_with("$2y$");
  const auto digit = [&](std::size_t at) { return hash[at] >= '0' && hash[at] <= '9'; };
  return kind && hash.size() == kSize && digit(4) && digit(5) && hash[6] == '$';
}

std::string read_versions(const input::Yaml& map, WebConfig::Tls& to) {
  for (const auto& [name, field] :
       {std::pair{"min_version", &to.min_version}, std::pair{"max_version", &to.max_version}}) {
    if (map[name]) *field = map[name].text();
    if (*field != "TLS12" && *field != "TLS13") {
      return std::string{"tls_server_config."} + name + " is \"" + *field +
             "\"; use TLS12 or TLS13";
    }
  }
  return to.min_version > to.max_version ? "tls_server_config.max_version is below min_version"
                                         : "";
}

std::string read_client_auth(const input::Yaml& map, const std::filesystem::path& folder,
                             WebConfig::Tls& to) {
  const std::string field = "tls_server_config.client_auth_type";
  const auto type = map["client_auth_type"] ? map["client_auth_type"].text() : "NoClientCert";
  const auto file = map["client_ca_file"].text();
  to.client_must_have_cert = type == "RequireAndVerifyClientCert";
  if (type == "RequestClientCert" || type == "RequireAnyClientCert") {
    return field + " " + type + " checks nothing and is not supported here; use " +
           "RequireAndVerifyClientCert";
  }
  if (type != "NoClientCert" && type != "VerifyClientCertIfGiven" && !to.client_must_have_cert) {
    return field + " is \"" + type + "\"; use NoClientCert, VerifyClientCertIfGiven or " +
           "RequireAndVerifyClientCert";
  }
  if (type == "NoClientCert" && !file.empty()) {
    return "tls_server_config.client_ca_file does nothing without client_auth_type; use " +
           std::string{"RequireAndVerifyClientCert"};
  }
  if (type != "NoClientCert" && file.empty()) {
    return field + " " + type + " needs client_ca_file, the CA that signs clients' certificates";
  }
  if (!file.empty()) to.client_ca_file = input::path_from(folder, file);
  return "";
}

/// exporter-toolkit takes a section without content for one that is left out.
bool has_content(const input::Yaml& section) {
  return section && !section.is_null() && !(section.is_map() && section.entries().empty());
}

std::string read_algorithms(const input::Yaml& map, WebConfig::Tls& to) {
  for (const auto& [name, field] : {std::pair{"cipher_suites", &to.cipher_suites},
                                    std::pair{"curve_preferences", &to.curves}}) {
    const auto list = map[name];
    if (!list || list.is_null()) continue;
    if (!list.is_list()) return std::string{"tls_server_config."} + name + " must be a list";
    for (const auto& item : list.items()) field->push_back(item.text());
  }
  for (auto& curve : to.curves) {
    if (curve == "CurveP256" || curve == "CurveP384" || curve == "CurveP521") {
      curve.replace(0, std::string_view{"CurveP"}.size(), "P-");
    } else if (curve != "X25519") {
      return "tls_server_config.curve_preferences has \"" + input::shown_key(curve) +
             "\"; use X25519, CurveP256, CurveP384 or CurveP521";
    }
  }
  return "";
}

std::string read_tls(const input::Yaml& map, const std::filesystem::path& folder, WebConfig& to) {
  if (!map.is_map()) return "tls_server_config must be a map with cert_file and key_file";
  auto text = unsupported_key(map);
  if (text.empty()) {
    text = unknown_key(
        map, "tls_server_config.",
        {"cert_file", "key_file", "min_version", "max_version", "client_auth_type",
         "client_ca_file", "cipher_suites", "curve_preferences", "prefer_server_cipher_suites"});
  }
  if (text.empty()) text = value_without_text(map, "tls_server_config.");
  if (!text.empty()) return text;
  WebConfig::Tls tls{.source = "--web.config.file: tls_server_config.",
                     .flag = "--web.config.file"};
  for (const auto& [name, field] :
       {std::pair{"cert_file", &tls.cert_file}, std::pair{"key_file", &tls.key_file}}) {
    const auto file = map[name].text();
    if (file.empty()) return std::string{"tls_server_config."} + name + " is missing";
    *field = input::path_from(folder, file);
  }
  text = read_versions(map, tls);
  if (text.empty()) text = read_client_auth(map, folder, tls);
  if (text.empty()) text = read_algorithms(map, tls);
  to.tls = tls;
  return text;
}

/// Empty, or what a browser would not take this header for.
std::string header_complaint(const std::string& name, const std::string& value) {
  const auto is = [&](std::string_view one) { return value == one; };
  if (name == "X-Frame-Options" && !is("deny") && !is("sameorigin")) {
    return "use deny or sameorigin";
  }
  if (name == "X-Content-Type-Options" && !is("nosniff")) return "use nosniff";
  const bool one_line = std::none_of(value.begin(), value.end(), [](char c) {
    return static_cast<unsigned char>(c) < ' ' || c == '\x7f';
  });
  return one_line ? "" : "use one line of text";
}

std::string read_http(const input::Yaml& map, WebConfig& to) {
  if (!map.is_map()) return "http_server_config must be a map with http2 and headers";
  auto text = unknown_key(map, "http_server_config.", {"http2", "headers"});
  if (!text.empty()) return text;
  if (const auto http2 = map["http2"]; http2 && !http2.truth()) {  // Either way it is HTTP/1.1.
    return "line " + std::to_string(http2.line()) + ": http2 must be true or false";
  }
  const auto headers = map["headers"];
  if (!headers || headers.is_null()) return "";
  if (!headers.is_map()) return "http_server_config.headers must be a map of names to values";
  text = unknown_key(headers, "http_server_config.headers.",
                     {"Content-Security-Policy", "X-Frame-Options", "X-Content-Type-Options",
                      "X-XSS-Protection", "Strict-Transport-Security"});
  if (text.empty()) text = value_without_text(headers, "http_server_config.headers.");
  if (!text.empty()) return text;
  for (const auto& item : headers.entries()) {
    const auto& name = item.first.text();
    const auto& value = item.second.text();
    if (value.empty()) continue;  // As if it were not there.
    if (auto wrong = header_complaint(name, value); !wrong.empty()) {
      return "http_server_config.headers." + name + " cannot be sent; " + wrong;
    }
    to.headers.insert_or_assign(name, value);
  }
  return "";
}

std::string read_users(const input::Yaml& map, WebConfig& to) {
  if (!map.is_map()) {
    return "basic_auth_users must be a map of names to bcrypt hashes; leave it out for no login";
  }
  for (const auto& item : map.entries()) {
    const auto& name = item.first.text();
    if (name.empty() || name.find(':') != std::string::npos) {
      return "basic_auth_users has a name that is empty or contains a colon";
    }
    const std::string hash{input::without_blanks_around(item.second.text())};
    if (!is_bcrypt(hash)) {
      const auto shown = input::shown_key(name);
      return "line " + std::to_string(item.first.line()) + ": basic_auth_users." + shown +
             " is not a bcrypt hash; create one with htpasswd -nBC 10 " + shown;
    }
    to.users.insert_or_assign(name, hash);
  }
  return "";
}

/// Returns whether the file says nothing, as when a template or a secret was not filled in.
bool is_empty(const input::Yaml& root) {
  const auto has_section = [](const auto& entry) { return has_content(entry.second); };
  return !root["basic_auth_users"].is_map() && std::ranges::none_of(root.entries(), has_section);
}

Result<WebConfig> read_root(const input::Yaml& root, const std::filesystem::path& folder) {
  WebConfig config;
  if (!root.is_null() && !root.is_map()) return Error{ErrorCode::invalid, "must be a map"};
  if (root["rate_limit"]) {
    return Error{ErrorCode::invalid, "rate_limit is not supported here; a proxy can have one"};
  }
  auto text =
      unknown_key(root, "", {"tls_server_config", "http_server_config", "basic_auth_users"});
  if (text.empty() && has_content(root["tls_server_config"])) {
    text = read_tls(root["tls_server_config"], folder, config);
  }
  if (text.empty() && has_content(root["http_server_config"]))
    text = read_http(root["http_server_config"], config);
  if (text.empty() && has_content(root["basic_auth_users"])) {
    text = read_users(root["basic_auth_users"], config);
  }
  if (text.empty() && is_empty(root)) {
    text =
        "it is empty, and so protects nothing; add tls_server_config or basic_auth_users, or "
        "write \"basic_auth_users: {}\" to serve without them";
  }
  if (!text.empty()) return Error{ErrorCode::invalid, text};
  return config;
}

}  // namespace

Result<WebConfig> read_web_config(const std::string& path) {
  return input::read_yaml_file("--web.config.file", path, read_root);
}

}  // namespace faultline::stream
