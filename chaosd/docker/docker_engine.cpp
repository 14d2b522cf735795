#include "chaosd/docker/docker_engine.hpp"

#include <algorithm>
#include <utility>

#include "chaosd/docker/docker_json.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

Status expect(const Result<net::HttpResponse>& answer, std::initializer_list<int> statuses) {
  if (!answer) return answer.error();
  if (std::find(statuses.begin(), statuses.end(), answer->status) != statuses.end()) return kDone;
  const std::string message = read_message(answer->body);
  if (answer->status == 404) return Error{ErrorCode::not_found, message};
  if (answer->status == 409) {
    return Error{ErrorCode::conflict, "the Docker Engine refuses it: " + message};
  }
  return Error{ErrorCode::upstream,
               "the Docker Engine returned " + std::to_string(answer->status) + ": " + message};
}

Result<std::string> container_id(const std::string& id) {
  auto plain = split_host(id).first;
  const bool is_id = !plain.empty() && plain.size() <= 128 &&
                     plain.find_first_not_of("0123456789abcdef") == std::string::npos;
  if (is_id) return plain;
  return Error{ErrorCode::not_found, "\"" + id.substr(0, 80) + "\" is not the id of a container"};
}

Error DockerEngine::named(const Error& error) const {
  const std::string who = host().empty() ? "Docker Engine" : "Docker host " + host();
  return {error.code, who + ": " + error.message};
}

Result<net::HttpResponse> DockerEngine::send(const net::HttpRequest& request, Deadline deadline) {
  HostGate* const gate = access_.gate;
  auto entry = HostGate::Entry::free;
  if (gate != nullptr && !access_.always) {
    const auto entered = gate->enter(deadline);
    if (!entered) return named(entered.error());
    entry = *entered;
  }
  auto answer = http_.call(request, deadline);
  if (gate != nullptr) gate->leave(entry, answer ? Status{kDone} : answer.error());
  return checked(std::move(answer));
}

/// An Engine's 404 has a JSON message. That of anything else, such as a proxy, does not mean that a
/// container is gone: chaosd would leave a fault behind.
Result<net::HttpResponse> DockerEngine::checked(Result<net::HttpResponse> answer) const {
  if (!answer) return named(answer.error());
  if (answer->status != 404 || !engine_error(answer->body).empty()) return answer;
  return named({ErrorCode::upstream, "its 404 response is not from a Docker Engine"});
}

Result<net::HttpResponse> DockerEngine::ping(Deadline deadline) {
  auto answer = send({.endpoint = endpoint_, .target = "/_ping", .tls = tls_}, deadline);
  if (!answer || answer->status != 200) return answer;
  const auto version = answer->headers.find("api-version");
  const bool is_usable = version != answer->headers.end() && check_engine(version->second, "");
  prefix_ = is_usable ? "/v" + version->second : "";
  kind_.reset();
  return answer;
}

net::HttpRequest DockerEngine::request(std::string method, const std::string& target) const {
  return {.endpoint = endpoint_,
          .method = std::move(method),
          .target = prefix_.value_or("") + target,
          .tls = tls_};
}

Result<net::HttpResponse> DockerEngine::call(std::string method, const std::string& target,
                                             Deadline deadline, const nlohmann::json& body) {
  if (!prefix_) {
    if (const auto pinged = ping(deadline); !pinged) return pinged.error();
  }
  auto message = request(std::move(method), target);
  if (!body.is_null()) {
    message.headers.emplace_back("Content-Type", "application/json");
    message.body = body.dump();
  }
  auto answer = send(message, deadline);
  if (!answer || answer->status != 400) return answer;
  // After an upgrade or a downgrade, the Engine may refuse the version. It has then done nothing.
  const auto before = prefix_;
  if (!ping(deadline) || prefix_ == before) return answer;
  message.target = prefix_.value_or("") + target;
  return send(message, deadline);
}

std::vector<Result<net::HttpResponse>> DockerEngine::call_all(
    const std::vector<net::HttpRequest>& requests, Deadline deadline) {
  auto answers = http_.call_all(requests, deadline);
  for (auto& answer : answers) answer = checked(std::move(answer));
  return answers;
}

Result<std::string> DockerEngine::page(const std::string& target, Deadline deadline) {
  auto answer = call("GET", target, deadline);
  if (auto done = expect(answer, {200}); !done) return done.error();
  return std::move(answer->body);
}

Result<nlohmann::json> DockerEngine::get(const std::string& target, Deadline deadline) {
  const auto body = page(target, deadline);
  if (!body) return body.error();
  auto document = wire::parse_json(*body);
  if (!document) return unreadable(document.error().message);
  return document;
}

Result<nlohmann::json> DockerEngine::list(const std::string& target, Deadline deadline) {
  auto items = get(target, deadline);
  if (items && !items->is_array()) return unreadable("it is not a list");
  return items;
}

Result<nlohmann::json> DockerEngine::inspect(const std::string& id, Deadline deadline) {
  const auto plain = container_id(id);
  if (!plain) return plain.error();
  return get("/containers/" + *plain + "/json", deadline);
}

Result<EngineKind> DockerEngine::kind(Deadline deadline) {
  if (kind_) return *kind_;
  const auto info = get("/info", deadline);
  if (!info) return info.error();
  // Only Podman has this field.
  if (!info->contains("Rootless")) return kind_.emplace(EngineKind::docker);
  return kind_.emplace(wire::is_true_at(*info, "Rootless") ? EngineKind::rootless_podman
                                                           : EngineKind::podman);
}

}  // namespace faultline::chaos
