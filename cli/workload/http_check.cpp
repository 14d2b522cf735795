#include "cli/workload/http_check.hpp"

#include <algorithm>

#include "cli/workload/output.hpp"
#include "common/base/base64.hpp"
#include "common/base/percent_encode.hpp"
#include "common/net/http_service.hpp"
#include "common/net/system_ca.hpp"
#include "common/report/sentences.hpp"

namespace faultline::cli::workload {

Result<net::HttpRequest> request_of(const Check& check) {
  const std::string_view url = check.url;
  const auto path = std::min(url.find_first_of("/?#", url.find("://") + 3), url.size());
  const auto service =
      net::HttpService::from_url(url.substr(0, path), "http://localhost:3000/health");
  if (!service) return Error{ErrorCode::invalid, "http is not valid; " + service.error().message};
  net::HttpRequest request{service->endpoint, "GET", "", {{"Accept", "*/*"}}};
  for (const char c : url.substr(path, url.find('#') - path)) {
    request.target += c > ' ' && c <= '~' ? std::string{c} : percent_encoded({&c, 1});
  }
  if (!request.target.starts_with('/')) request.target.insert(0, 1, '/');
  if (!service->user.empty()) {
    const auto login = service->user + ":" + service->password.current().reveal();
    request.headers.emplace_back("Authorization", "Basic " + base64(login));
  }
  if (!service->is_https) return request;
  const auto trust =
      net::TlsTrust::from_file(check.ca_file.empty() ? net::find_system_ca_file() : check.ca_file);
  if (!trust) return trust.error();
  request.tls = *trust;
  return request;
}

Attempt attempt_http(const Check& check, net::HttpClient& client, milliseconds timeout) {
  const auto request = request_of(check);
  if (!request) return {Attempt::End::unknown, "could not be made: " + request.error().message};
  const auto response = client.call(*request, std::chrono::steady_clock::now() + timeout);
  if (!response) {
    return {Attempt::End::failed, response.error().code == ErrorCode::timeout
                                      ? "got no answer within " + report::duration(timeout)
                                      : "got no answer: " + response.error().message};
  }
  const int status = response->status;
  const bool passed = check.status ? status == *check.status : status >= 200 && status <= 299;
  Attempt attempt{passed ? Attempt::End::passed : Attempt::End::failed,
                  "got status " + std::to_string(status)};
  if (!passed && check.status) attempt.sentence += ", not " + std::to_string(*check.status);
  keep_end(attempt.output, response->body);
  return attempt;
}

}  // namespace faultline::cli::workload
