#include "cli/containers/engine.hpp"

#include <filesystem>

#include "chaosd/store/digest.hpp"
#include "cli/launch/folders.hpp"
#include "common/base/files.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::cli {

namespace {

/// Returns a text field of a JSON file, or "" if the file cannot be read.
std::string text_in_json_file(const std::string& path, std::string_view field) {
  const auto text = read_file(path);
  const auto document = text ? wire::parse_json(*text) : text.error();
  return document ? wire::text_at(*document, field) : "";
}

std::string endpoint_of_engine(const std::string& address) {
  return address.starts_with(chaos::kTcp) ? address.substr(chaos::kTcp.size()) : address;
}

struct ChosenEngine {
  std::string address;
  std::string tls_folder = {};  ///< The certificates of the Docker context, if it has any.
};

/// Chooses the Engine as `docker` does. Docker Desktop and rootless Docker use a context.
Result<ChosenEngine> chosen_engine(const Variables& variables, const std::string& folder) {
  if (const auto host = variables("DOCKER_HOST"); !host.empty()) return ChosenEngine{host};
  std::string context = variables("DOCKER_CONTEXT");
  if (context.empty()) context = text_in_json_file(folder + "/config.json", "currentContext");
  if (context.empty() || context == "default") return ChosenEngine{"unix:///var/run/docker.sock"};
  const std::string id = chaos::sha256_hex(context);
  const auto address =
      text_in_json_file(folder + "/contexts/meta/" + id + "/meta.json", "Endpoints/docker/Host");
  const std::string certificates = folder + "/contexts/tls/" + id + "/docker";
  std::error_code ignored;
  if (!address.empty()) {
    return ChosenEngine{address,
                        std::filesystem::exists(certificates, ignored) ? certificates : ""};
  }
  return Error{ErrorCode::invalid,
               "Docker's context " + context + " cannot be read; set DOCKER_HOST"};
}

}  // namespace

chaos::DockerEngine EngineAddress::client(net::AddressBook& book) const {
  return {endpoint_of_engine(host.address), book, host.tls};
}

std::string EngineAddress::machine() const {
  const auto endpoint = net::parse_endpoint(endpoint_of_engine(host.address));
  return endpoint && !endpoint->is_unix() ? endpoint->host : "127.0.0.1";
}

std::vector<std::string> EngineAddress::chaosd_arguments() const {
  std::vector<std::string> arguments{"--runtime=docker", "--docker.host=" + host.address};
  if (!tls_folder.empty()) arguments.push_back("--docker.tls-dir=" + tls_folder);
  return arguments;
}

Result<EngineAddress> engine_address(const Variables& variables) {
  std::string folder = variables("DOCKER_CONFIG");
  if (folder.empty()) folder = variables("HOME") + "/.docker";
  auto chosen = chosen_engine(variables, folder);
  if (!chosen) return chosen.error();
  if (chosen->tls_folder.empty() && !variables("DOCKER_TLS_VERIFY").empty()) {
    chosen->tls_folder = variables("DOCKER_CERT_PATH");
    if (chosen->tls_folder.empty()) chosen->tls_folder = folder;
  }
  EngineAddress engine;
  chaos::DockerHostFlags flags{{chosen->address}, {}, false};
  if (chosen->address.starts_with(chaos::kTcp) && !chosen->tls_folder.empty()) {
    std::error_code ignored;  // The next start may run in another working directory.
    engine.tls_folder = std::filesystem::absolute(chosen->tls_folder, ignored).string();
    flags.tls_folders = {engine.tls_folder};
  }
  const auto hosts = chaos::read_docker_hosts(flags);
  if (!hosts) {
    return Error{ErrorCode::invalid,
                 "the Docker Engine at " + chosen->address +
                     " cannot be used; set DOCKER_HOST to unix:///PATH, or to tcp://HOST:PORT with "
                     "DOCKER_TLS_VERIFY=1 and ca.pem, cert.pem and key.pem in DOCKER_CERT_PATH"};
  }
  engine.host = hosts->front();
  return engine;
}

Result<EngineAddress> find_engine(net::AddressBook& book) {
  auto engine =
      engine_address([](const char* name) { return launch::own_variable(name).value_or(""); });
  if (!engine) return engine;
  const auto pinged = chaos::expect(engine->client(book).ping(engine_deadline()), {200});
  if (pinged) return engine;
  const bool is_denied = pinged.error().cause == ErrorCause::socket_denied;
  return Error{ErrorCode::unavailable,
               pinged.error().message + (is_denied ? "; run this as a user in the group docker"
                                                   : "; start Docker, or set DOCKER_HOST")};
}

Deadline engine_deadline() { return std::chrono::steady_clock::now() + std::chrono::seconds{20}; }

}  // namespace faultline::cli
