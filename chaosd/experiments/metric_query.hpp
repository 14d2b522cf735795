#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "chaosd/runtime/chaos_clock.hpp"
#include "common/base/result.hpp"
#include "common/client/prometheus_client.hpp"

namespace faultline::chaos {

/// An instant vector: how many series are in it, whatever their values.
struct QueryAnswer {
  std::int64_t series = 0;
};

/// Evaluates PromQL. May block, for a bounded time. The other implementation is in the tests.
class QuerySource {
 public:
  virtual ~QuerySource() = default;
  /// All at once; the answers in the order of the queries.
  [[nodiscard]] virtual std::vector<Result<QueryAnswer>> ask(
      const std::vector<std::string>& queries) = 0;
};

/// Asks Prometheus. Any thread.
class PrometheusQueries final : public QuerySource {
 public:
  /// `client` and `clock` outlive this.
  PrometheusQueries(net::HttpService service, net::HttpClient& client, const ChaosClock& clock)
      : client_(std::move(service), client), clock_(clock) {}

  [[nodiscard]] std::vector<Result<QueryAnswer>> ask(
      const std::vector<std::string>& queries) override;

  static constexpr milliseconds kLimit{1000};

 private:
  const client::PrometheusClient client_;
  const ChaosClock& clock_;
};

}  // namespace faultline::chaos
