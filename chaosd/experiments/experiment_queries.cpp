// The part of ExperimentRunner that queries the exporter and Prometheus.
#include <string>
#include <variant>
#include <vector>

#include "chaosd/experiments/experiment_runner.hpp"

namespace faultline::chaos {

std::vector<Result<QueryAnswer>> ExperimentRunner::ask_prometheus(
    const std::vector<std::string>& queries) {
  if (queries.empty()) return {};
  if (sources_.prometheus == nullptr) {
    const Error missing{ErrorCode::unavailable, "no Prometheus is configured"};
    return {queries.size(), Result<QueryAnswer>{missing}};
  }
  if (prometheus_silent_) return {queries.size(), Result<QueryAnswer>{*prometheus_silent_}};
  auto answers = sources_.prometheus->ask(queries);
  for (const auto& answer : answers) {
    if (answer) continue;
    // Only these two errors mean that Prometheus is silent; others concern one query. A failed
    // connection is `unavailable`, and may have taken as long as a timeout.
    const ErrorCode code = answer.error().code;
    if (code == ErrorCode::timeout || code == ErrorCode::unavailable) {
      prometheus_silent_ = answer.error();
    }
  }
  return answers;
}

const Result<ClusterState>& ExperimentRunner::cluster() {
  if (!state_) {
    state_ = sources_.exporter != nullptr
                 ? sources_.exporter->state()
                 : Error{ErrorCode::unavailable, "no exporter is configured (--exporter.address)"};
  }
  return *state_;
}

std::vector<Finding> ExperimentRunner::look(const std::vector<AbortCondition>& conditions) {
  std::vector<std::string> queries;
  for (const auto& condition : conditions) {
    const auto* const query = std::get_if<QueryCondition>(&condition.of);
    if (query != nullptr) queries.push_back(query->query);
  }
  const Error unused{ErrorCode::unavailable, ""};
  const auto answers = ask_prometheus(queries);
  auto answer = answers.begin();
  std::vector<Finding> findings;
  findings.reserve(conditions.size());
  for (const auto& condition : conditions) {
    const bool is_query = std::holds_alternative<QueryCondition>(condition.of);
    findings.push_back(is_query ? evaluate(condition, unused, *answer++)
                                : evaluate(condition, cluster(), unused));
  }
  return findings;
}

}  // namespace faultline::chaos
