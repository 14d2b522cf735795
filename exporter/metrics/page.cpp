#include "exporter/metrics/page.hpp"

#include <algorithm>
#include <iterator>

#include <prometheus/text_serializer.h>

#include "exporter/metrics/catalogue.hpp"
#include "exporter/metrics/to_families.hpp"

namespace faultline::metrics {

namespace {

/// Without what comes from other collectors than those; none given: everything.
std::vector<prometheus::MetricFamily> only_of(std::vector<prometheus::MetricFamily> families,
                                              const std::vector<std::string>& collect) {
  if (collect.empty()) return families;
  const auto unwanted = [&](std::string_view collector) {
    return std::find(collect.begin(), collect.end(), collector) == collect.end();
  };
  for (auto& family : families) {
    const auto metric = std::find_if(std::begin(kCatalogue), std::end(kCatalogue),
                                     [&](const Metric& item) { return item.name == family.name; });
    if (!metric->collector.empty() && unwanted(metric->collector)) family.metric.clear();
    std::erase_if(family.metric, [&](const prometheus::ClientMetric& series) {
      return std::any_of(series.label.begin(), series.label.end(), [&](const auto& label) {
        return label.name == "collector" && unwanted(label.value);
      });
    });
  }
  std::erase_if(families, [](const auto& family) { return family.metric.empty(); });
  return families;
}

}  // namespace

std::string render_cluster(const ClusterSnapshot* snapshot, const observe::EventCounts& events,
                           WallTime now, const std::vector<std::string>& collect,
                           const std::vector<DatabaseSurvival>& survival) {
  return prometheus::TextSerializer{}.Serialize(
      only_of(cluster_families(snapshot, events, now, survival), collect));
}

std::string render_exporter(const SelfStats& self) {
  return prometheus::TextSerializer{}.Serialize(exporter_families(self));
}

}  // namespace faultline::metrics
