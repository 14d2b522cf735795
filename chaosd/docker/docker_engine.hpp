#pragma once

#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "chaosd/docker/host_gate.hpp"
#include "chaosd/runtime/hosts.hpp"
#include "common/net/http_call.hpp"

namespace faultline::chaos {

/// Success if the Engine answered with one of these statuses. `not_found` on 404, `conflict` on
/// 409, `upstream` on any other.
[[nodiscard]] Status expect(const Result<net::HttpResponse>& answer,
                            std::initializer_list<int> statuses);
/// The id without its host, as the Engine knows it. `not_found` if it is no id: ids come from the
/// journal, and nothing else may become part of a path.
[[nodiscard]] Result<std::string> container_id(const std::string& id);

/// How one of several Docker hosts is called, and who may ask it.
struct HostAccess {
  std::string name = {};     ///< After the @ of its ids; empty if there is only one host.
  HostGate* gate = nullptr;  ///< Shared by all who ask this host; null if there is only one.
  bool always = false;       ///< For the watch, which asks even while the gate is closed.
};

/// The Engines that behave differently behind the same API.
enum class EngineKind : unsigned char { docker, podman, rootless_podman };

/// Requests to one Docker Engine. Paths get the API version that the Engine reports as its own.
/// One caller at a time.
class DockerEngine {
 public:
  /// `book` outlives this. `tls`: null for plain HTTP.
  DockerEngine(std::string endpoint, net::AddressBook& book,
               std::shared_ptr<const net::TlsTrust> tls = {}, HostAccess access = {})
      : endpoint_(std::move(endpoint)),
        tls_(std::move(tls)),
        access_(std::move(access)),
        http_(book) {}

  [[nodiscard]] const std::string& host() const { return access_.name; }
  /// The error with the name of the host.
  [[nodiscard]] Error named(const Error& error) const;

  /// GET /_ping, which tells the API version. The first call() does this by itself.
  [[nodiscard]] Result<net::HttpResponse> ping(Deadline deadline);
  /// With the version of the last ping.
  [[nodiscard]] net::HttpRequest request(std::string method, const std::string& target) const;
  /// Any status is an answer. An error means that the Engine did not answer.
  [[nodiscard]] Result<net::HttpResponse> call(std::string method, const std::string& target,
                                               Deadline deadline, const nlohmann::json& body = {});
  [[nodiscard]] std::vector<Result<net::HttpResponse>> call_all(
      const std::vector<net::HttpRequest>& requests, Deadline deadline);
  /// The body of a GET; `not_found` on 404.
  [[nodiscard]] Result<std::string> page(const std::string& target, Deadline deadline);
  /// The same as JSON.
  [[nodiscard]] Result<nlohmann::json> get(const std::string& target, Deadline deadline);
  /// Nothing else than a list.
  [[nodiscard]] Result<nlohmann::json> list(const std::string& target, Deadline deadline);
  /// GET /containers/{id}/json.
  [[nodiscard]] Result<nlohmann::json> inspect(const std::string& id, Deadline deadline);
  /// Returns which Engine this is. It is asked only once after each ping.
  [[nodiscard]] Result<EngineKind> kind(Deadline deadline);

 private:
  /// Through the gate, if there is one.
  [[nodiscard]] Result<net::HttpResponse> send(const net::HttpRequest& request, Deadline deadline);
  [[nodiscard]] Result<net::HttpResponse> checked(Result<net::HttpResponse> answer) const;

  std::string endpoint_;
  std::shared_ptr<const net::TlsTrust> tls_;
  HostAccess access_;
  net::HttpClient http_;
  std::optional<std::string> prefix_;  ///< "/v1.41"; "" if the Engine reports no version.
  std::optional<EngineKind> kind_;
};

}  // namespace faultline::chaos
