#include "common/kubernetes/api_server.hpp"

#include <algorithm>
#include <chrono>
#include <stop_token>

#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/poll/wakeup.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::kube {

namespace {

using wire::text_at;

constexpr int kItemsPerPage = 250;  // A pod takes some 10 KB, and an answer may have 16 MB.
constexpr std::int64_t kRetryAfterSecondsMost = 60;

std::chrono::seconds retry_after(const net::HttpResponse& answer) {
  const auto header = answer.headers.find("retry-after");
  const auto seconds =
      header == answer.headers.end() ? 1 : parse_integer(header->second).value_or(1);
  return std::chrono::seconds{std::clamp<std::int64_t>(seconds, 1, kRetryAfterSecondsMost)};
}

/// Empty: this is the last page.
std::string continue_token(const std::string& page) {
  if (!page.contains("\"continue\"")) return {};
  const auto document = wire::parse_json(page);
  return document ? text_at(*document, "metadata/continue") : std::string{};
}

/// The status object that every refusal of an API server is.
nlohmann::json status_in(const std::string& body) {
  const auto document = wire::parse_json(body);
  const bool is_status = document && text_at(*document, "kind") == "Status";
  return is_status ? *document : nlohmann::json{};
}

}  // namespace

bool is_object_name(std::string_view text) {
  return !text.empty() && text.front() != '.' && text.size() <= 253 &&
         std::all_of(text.begin(), text.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.';
         });
}

net::HttpRequest ApiServer::request(const std::string& method, const std::string& target) {
  if (auto present = logins_.current(); present != login_) {
    login_ = std::move(present);
    http_.emplace(book_);
  }
  net::HttpRequest request{.endpoint = login_->endpoint,
                           .method = method,
                           .target = login_->path + target,
                           .headers = {{"Accept", "application/json"}},
                           .tls = login_->tls};
  if (!login_->token.empty()) {
    request.headers.emplace_back("Authorization", "Bearer " + login_->token);
  }
  return request;
}

Status ApiServer::wait_for_turn(Deadline deadline) const {
  if (not_before_ <= std::chrono::steady_clock::now()) return kDone;
  if (not_before_ >= deadline) {
    return Error{
        ErrorCode::unavailable,
        "the Kubernetes API server has too many requests (429), and asks for a longer wait "
        "than there is time for"};
  }
  poll::Wakeup pause;  // Never rung.
  (void)pause.wait(std::stop_token{}, not_before_);
  return kDone;
}

bool ApiServer::is_renewed_by(Deadline deadline) const {
  const auto settled = std::chrono::steady_clock::now() + 2 * kFileSettles;
  if (settled >= deadline) return false;
  poll::Wakeup pause;  // Never rung.
  (void)pause.wait(std::stop_token{}, settled);
  return logins_.current() != login_;
}

Result<net::HttpResponse> ApiServer::send(const std::string& method, const std::string& target,
                                          Deadline deadline, const std::string& body) {
  for (;;) {
    if (auto turn = wait_for_turn(deadline); !turn) return turn.error();
    auto asked = request(method, target);
    if (!body.empty()) asked.headers.emplace_back("Content-Type", "application/json");
    asked.body = body;
    asked.keep_open = method == "GET";
    auto answer = http_->call(asked, deadline);
    if (!answer) {
      std::string why = answer.error().message;
      // A CA within the kubeconfig is read from memory.
      if (const auto at = why.find("/proc/self/fd/"); at != std::string::npos) {
        why.replace(at, std::string::npos, login_->source);
      }
      return Error{answer.error().code, "the Kubernetes API server does not respond: " + why};
    }
    if (answer->status == 401 && is_renewed_by(deadline)) continue;
    if (answer->status != 429) return answer;
    not_before_ = std::chrono::steady_clock::now() + retry_after(*answer);
  }
}

Result<std::string> ApiServer::read(Result<net::HttpResponse> answer) const {
  if (!answer) return answer.error();
  if (answer->status >= 200 && answer->status < 300) return std::move(answer->body);
  const auto status = status_in(answer->body);
  const std::string message = text_at(status, "message");
  if (answer->status == 401) {
    return Error{ErrorCode::upstream,
                 "the Kubernetes API server does not accept the login, which may have expired; "
                 "renew it in " +
                     login_->source};
  }
  if (answer->status == 403) {
    // In the words of RBAC. Chaos Mesh and quotas refuse with the same status.
    const bool is_role = message.find(" cannot ") != std::string::npos;
    return Error{ErrorCode::forbidden,
                 is_role ? message + "; give this account the role that the Helm chart has for it"
                         : "the Kubernetes API server refuses it: " + message};
  }
  // That of a proxy does not mean that anything is gone.
  if (answer->status == 404 && text_at(status, "reason") == "NotFound") {
    return Error{ErrorCode::not_found, message};
  }
  const auto code = answer->status == 409                            ? ErrorCode::conflict
                    : answer->status == 400 || answer->status == 422 ? ErrorCode::invalid
                                                                     : ErrorCode::upstream;
  return Error{code, "the Kubernetes API server returned " + std::to_string(answer->status) +
                         (message.empty() ? "" : ": " + message)};
}

Result<std::string> ApiServer::call(const std::string& method, const std::string& target,
                                    Deadline deadline, const std::string& body) {
  return read(send(method, target, deadline, body));
}

Result<std::vector<std::string>> ApiServer::list(const std::string& target, Deadline deadline,
                                                 Need need) {
  const std::string first =
      target + (target.contains("?") ? "&" : "?") + "limit=" + std::to_string(kItemsPerPage);
  std::vector<std::string> pages;
  for (std::string next = first;;) {
    auto answer = send("GET", next, deadline);
    const int status = answer ? answer->status : 0;
    if (need == Need::optional && pages.empty() && (status == 403 || status == 404)) return pages;
    if (status == 410 && !pages.empty()) {  // The token has expired.
      pages.clear();
      next = first;
      continue;
    }
    auto page = read(std::move(answer));
    if (!page) return page.error();
    const std::string token = continue_token(*page);
    pages.push_back(std::move(page).value());
    if (token.empty()) return pages;
    next = first + "&continue=" + percent_encoded(token);
  }
}

Result<std::unique_ptr<net::HttpLineStream>> ApiServer::open(const std::string& target,
                                                             Deadline deadline,
                                                             const std::stop_token& stop) {
  if (auto turn = wait_for_turn(deadline); !turn) return turn.error();
  return net::HttpLineStream::open(book_, request("GET", target), deadline, stop);
}

}  // namespace faultline::kube
