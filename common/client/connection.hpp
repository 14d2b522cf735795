#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "common/api/codec.hpp"
#include "common/api/problem.hpp"
#include "common/base/clock.hpp"
#include "common/base/renewed.hpp"
#include "common/base/result.hpp"
#include "common/net/http_service.hpp"

namespace faultline::client {

/// Holds a daemon's answer both as a struct and as the original JSON. Use the JSON only to pass it
/// on, as `--output json` does: it also has the fields that this release does not know.
template <class Document>
struct Received : Document {
  nlohmann::json document;
};

/// Decodes a JSON answer into a Received<Document>, or passes its error on.
template <class Document>
[[nodiscard]] Result<Received<Document>> received(Result<nlohmann::json> answer,
                                                  wire::Texts texts = wire::Texts::printable) {
  if (!answer) return answer.error();
  return Received<Document>{api::decode<Document>(*answer, texts), std::move(*answer)};
}

/// Says why a call failed, for callers that act on the cause or write their own message.
struct Failure {
  std::optional<Error> no_answer = {};  ///< The network's error.
  int status = 0;                       ///< The HTTP status; 0 if there was no answer.
  Received<api::Problem> problem = {};  ///< Empty if the answer had no problem document.
};

/// Names a JSON member that an answer has in every release of a daemon.
struct Member {
  const char* name;
  nlohmann::json::value_t type;
};
inline constexpr auto kList = nlohmann::json::value_t::array;
inline constexpr auto kObject = nlohmann::json::value_t::object;
inline constexpr auto kString = nlohmann::json::value_t::string;
/// Lists the members by which a call recognises its answer. Documents are read leniently, so
/// without this check the JSON of any other program would pass for an empty answer.
using RequiredMembers = std::initializer_list<Member>;

/// Makes the HTTP calls to one daemon. Each call ends within its `limit`. Use it from one thread.
class Connection {
 public:
  /// The default timeout. It allows for a proxy that waits 2 s for a daemon that is down.
  static constexpr milliseconds kPatience{5000};

  /// `name` and `flag` appear in errors: "the exporter", "--exporter". `book` must outlive this.
  Connection(std::string name, std::string flag, net::HttpService service, net::AddressBook& book)
      : name_(std::move(name)),
        flag_(std::move(flag)),
        service_(std::move(service)),
        client_(book) {}
  /// Makes a second connection to the same daemon, for another thread.
  Connection(const Connection& other)
      : name_(other.name_),
        flag_(other.flag_),
        service_(other.service_),
        client_(other.client_.book()),
        token_(other.token_),
        token_is_for_changes_(other.token_is_for_changes_),
        proxy_wants_login_(other.proxy_wants_login_) {}
  Connection& operator=(const Connection&) = delete;

  /// Sets the token for all requests. A request carries the token or the login, never both. It
  /// carries the login only if a proxy asks for it; Caddy then adds its own token.
  void use_token(RenewedSecret token) { token_ = std::move(token); }
  /// Sets a token for the exporter: only requests other than GET carry it, along with the login.
  void use_token_for_changes(RenewedSecret token) {
    token_ = std::move(token);
    token_is_for_changes_ = true;
  }

  /// Sends a GET and returns the JSON answer. An error is one sentence that says what to do; its
  /// `field` is the JSON pointer of the wrong field, if the daemon names one.
  [[nodiscard]] Result<nlohmann::json> get(const std::string& path, RequiredMembers shape,
                                           milliseconds limit = kPatience) {
    return call("GET", path, "", shape, limit);
  }
  /// The call also ends as soon as the descriptor `stop` is readable.
  [[nodiscard]] Result<nlohmann::json> post(const std::string& path, const nlohmann::json& body,
                                            RequiredMembers shape, milliseconds limit = kPatience,
                                            int stop = -1);
  [[nodiscard]] Result<nlohmann::json> remove(const std::string& path, RequiredMembers shape) {
    return call("DELETE", path, "", shape, kPatience);
  }
  /// Sends a GET and returns the body as text, up to 256 MiB. The body need not be a JSON object.
  [[nodiscard]] Result<std::string> get_text(const std::string& path, milliseconds limit);
  /// Returns the daemon's URL without its login.
  [[nodiscard]] const std::string& url() const { return service_.shown; }
  /// Returns why the last call failed. The result is empty if the HTTP status was 2xx.
  [[nodiscard]] const Failure& last_failure() const { return last_failure_; }
  /// Returns the error for an answer from another program. `detail` is "" or starts with a space.
  [[nodiscard]] Error another_program(const std::string& detail = {}) const;

 private:
  [[nodiscard]] Result<nlohmann::json> call(const std::string& method, const std::string& path,
                                            std::string body, RequiredMembers shape,
                                            milliseconds limit, int stop = -1);
  /// Sends a request, and returns the body if the status is 2xx.
  [[nodiscard]] Result<std::string> send(const std::string& method, const std::string& path,
                                         std::string body, milliseconds limit, int stop = -1);
  [[nodiscard]] Error no_answer(const Error& cause) const;
  [[nodiscard]] Error login_problem() const;
  [[nodiscard]] Error problem(const net::HttpResponse& response);

  std::string name_;
  std::string flag_;
  net::HttpService service_;
  net::HttpClient client_;
  RenewedSecret token_;
  bool token_is_for_changes_ = false;
  bool proxy_wants_login_ = false;
  Failure last_failure_;
};

}  // namespace faultline::client
