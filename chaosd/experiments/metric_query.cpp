#include "chaosd/experiments/metric_query.hpp"

namespace faultline::chaos {

std::vector<Result<QueryAnswer>> PrometheusQueries::ask(const std::vector<std::string>& queries) {
  std::vector<Result<QueryAnswer>> answers;
  for (const auto& series : client_.count_series(queries, clock_.now().steady + kLimit))
    answers.push_back(series ? Result{QueryAnswer{*series}} : series.error());
  return answers;
}

}  // namespace faultline::chaos
