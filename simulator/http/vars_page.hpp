#pragma once

#include <compare>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "simulator/cluster/report.hpp"
#include "simulator/http/gzip_body.hpp"

namespace faultline::sim::http {

/// Identifies the node that a /_status/vars page belongs to, and so determines the page's labels.
struct VarsOwner {
  const cluster::Profile* profile = nullptr;
  cluster::NodeNumber node = 0;
  std::vector<cluster::StoreNumber> stores;
  /// Empty without virtual clusters. Only the tenant "system" shows the key-value layer's metrics.
  std::string tenant = {};
  auto operator<=>(const VarsOwner&) const = default;
};

/// Supplies the values that a node reports. Metrics are looked up by their names with dots.
struct VarsValues {
  std::string address;
  std::string http_address;
  std::string sql_address;
  /// Returns the value of a metric. For a histogram, that is its count.
  std::function<double(const cluster::MetricName&, cluster::StoreNumber)> value;
  std::function<const cluster::Histogram*(const std::string&)> histogram = {};
  std::function<std::vector<cluster::ConnectionValue>(const std::string&)> children = {};
};

/// Returns the metric families that the simulator has no values for. They are 0, or from 25.4 on
/// made-up constants that make the page as large as a real one, both plain and compressed. The call
/// takes about 50 ms, so keep the result.
[[nodiscard]] std::shared_ptr<const FixedText> fixed_families(const VarsOwner& owner);
/// Returns the rest of the page: the metric families that the simulator has values for.
[[nodiscard]] std::string live_families(const VarsOwner& owner, const VarsValues& values);

}  // namespace faultline::sim::http
