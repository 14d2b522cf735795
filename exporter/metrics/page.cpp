#include "exporter/metrics/page.hpp"

#include <algorithm>
#include <iterator>

#include <prometheus/text_serializer.h>

#include "exporter/metrics/catalogue.hpp"
#include "exporter/metrics/to_families.hpp"

namespace faultline::metrics {

namespace {

std::string label_names(std::string_view labels) {
  if (labels.empty()) return "";
  std::string text = "`";
  for (const char c : labels) text += c == ',' ? std::string{"` `"} : std::string{c};
  return text + "`";
}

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

std::string render_documentation() {
  std::string text =
      "# Metrics of faultline-exporter\n\n"
      "Printed from `exporter/metrics/catalogue.hpp`; a test holds this page to it\n"
      "(`FAULTLINE_REWRITE=1` rewrites it). *info*: a gauge that is always 1 and says something\n"
      "in its labels. *states*: one gauge for each state, 1 for the one that holds. What is not\n"
      "known is absent, never 0; Prometheus then marks the series stale.\n\n"
      "`/metrics` has all of them, for the main cluster; `/probe?target=NAME` those of one cluster "
      "of\n"
      "`--targets.file`, without what is about the exporter (`faultline_build_info`,\n"
      "`faultline_stream_…`, `process_…`). What other exporters call `probe_success` is "
      "`faultline_up`.\n\n"
      "| Metric | Kind | Labels | What it says |\n|---|---|---|---|\n";
  for (const auto& metric : kCatalogue) {
    text += "| `" + std::string{metric.name} + "` | " + std::string{to_string(metric.kind)} +
            " | " + label_names(metric.labels) + " | " + std::string{metric.help} + " |\n";
  }
  return text;
}

}  // namespace faultline::metrics
