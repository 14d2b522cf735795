#include "chaosd/experiments/metric_query.hpp"

#include <utility>

#include "common/base/encodings.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

constexpr std::size_t kAnswerMost = 4U << 20U;

}  // namespace

Result<QueryAnswer> read_query_answer(int status, std::string_view body) {
  if (status == 401) {
    return Error{ErrorCode::upstream,
                 "Prometheus answered 401; check --prometheus.user and --prometheus.password-file"};
  }
  const Error no_answer{ErrorCode::upstream, "Prometheus answered " + std::to_string(status) +
                                                 " without the result of a query"};
  const auto document = wire::parse_json(body);
  if (!document || !document->is_object()) return no_answer;
  wire::ObjectReader reader{*document, ""};
  const std::string outcome = reader.text("status");
  if (outcome == "error") {
    const std::string said = reader.text_or("error", "no reason given");
    // 400 and 422: the query is wrong. Otherwise Prometheus has a problem.
    const bool query_is_wrong = status == 400 || status == 422;
    return Error{query_is_wrong ? ErrorCode::invalid : ErrorCode::upstream,
                 "Prometheus says: " + said};
  }
  const auto& given_type = wire::at(*document, "data/resultType");
  if (status != 200 || outcome != "success" || !given_type.is_string()) return no_answer;
  const auto type = given_type.get<std::string>();
  if (type != "vector") {
    return Error{ErrorCode::invalid, "the query returns a " + type +
                                         "; write it like the expression of an alert rule, which "
                                         "returns a vector that is empty while all is well"};
  }
  const auto& result = wire::at(*document, "data/result");
  if (!result.is_array()) return no_answer;
  return QueryAnswer{std::ssize(result)};
}

std::vector<Result<QueryAnswer>> PrometheusQueries::ask(const std::vector<std::string>& queries) {
  std::vector<net::HttpRequest> requests;
  for (const auto& query : queries) {
    auto request = service_.request("/api/v1/query?query=" + percent_encoded(query));
    request.response_limit = kAnswerMost;
    requests.push_back(std::move(request));
  }
  std::vector<Result<QueryAnswer>> answers;
  for (const auto& answer : client_.call_all(requests, clock_.now().steady + kLimit)) {
    if (answer) {
      answers.push_back(read_query_answer(answer->status, answer->body));
    } else {
      answers.emplace_back(
          Error{answer.error().code, "Prometheus does not answer: " + answer.error().message});
    }
  }
  return answers;
}

}  // namespace faultline::chaos
