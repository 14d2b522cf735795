#include "common/metrics/families.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include <prometheus/text_serializer.h>

#include "common/base/utf8.hpp"
#include "common/metrics/registry.hpp"

namespace faultline::metrics {

namespace {

std::string formatted(const Metric& metric, const std::vector<prometheus::ClientMetric>& samples) {
  using Type = prometheus::MetricType;
  const auto type = metric.kind == Kind::counter     ? Type::Counter
                    : metric.kind == Kind::histogram ? Type::Histogram
                                                     : Type::Gauge;
  std::vector<prometheus::MetricFamily> one;
  one.push_back({std::string{metric.name}, std::string{metric.help}, type, samples});
  return prometheus::TextSerializer{}.Serialize(one);
}

}  // namespace

void Families::begin(std::vector<std::string> collect) {
  collect_ = std::move(collect);
  for (auto& [position, family] : families_) family.added = 0;
}

bool Families::is_wanted(const Metric& metric, const Labels& labels) const {
  const auto is_left_out = [this](std::string_view collector) {
    return !collector.empty() && std::ranges::find(collect_, collector) == collect_.end();
  };
  const auto names_other = [&](const auto& label) {
    return label.name == "collector" && is_left_out(label.value);
  };
  return collect_.empty() ||
         (!is_left_out(metric.collector) && std::ranges::none_of(labels, names_other));
}

void Families::add_registry() {
  for (auto& family : registry().Collect()) {
    const auto* metric = std::ranges::find(kCatalogue, family.name, &Metric::name);
    // The registry keeps the series of a family in no order.
    std::ranges::sort(family.metric, std::less{}, &prometheus::ClientMetric::label);
    for (const auto& sample : family.metric) {
      const auto value = metric->kind == Kind::counter ? sample.counter.value : sample.gauge.value;
      put(static_cast<std::size_t>(metric - kCatalogue), sample.label, value, {});
    }
  }
}

void Families::put(std::size_t position, const Labels& labels, double value,
                   const Buckets& buckets) {
  if (!is_wanted(kCatalogue[position], labels)) return;
  auto& family = families_[position];
  const bool is_new = family.added == family.samples.size();
  auto& sample = is_new ? family.samples.emplace_back() : family.samples[family.added];
  family.added += 1;
  const auto count = &prometheus::ClientMetric::Bucket::cumulative_count;
  if (!is_new && sample.gauge.value == value && sample.label == labels &&
      std::ranges::equal(sample.histogram.bucket, buckets, {}, count, count)) {
    return;
  }
  family.text.clear();
  sample.gauge.value = sample.counter.value = value;
  sample.histogram = {buckets.empty() ? 0 : buckets.back().cumulative_count, value, buckets};
  sample.label = labels;
  // The serializer escapes, but it leaves bytes that no reader accepts.
  for (auto& label : sample.label) label.value = valid_utf8(label.value);
}

std::string Families::text() {
  std::erase_if(families_, [](const auto& one) { return one.second.added == 0; });
  std::size_t size = 0;
  for (auto& [position, family] : families_) {
    if (family.text.empty() || family.added < family.samples.size()) {
      family.samples.resize(family.added);
      family.text = formatted(kCatalogue[position], family.samples);
    }
    size += family.text.size();
  }
  std::string all;
  all.reserve(size);
  for (const auto& [position, family] : families_) all += family.text;
  return all;
}

}  // namespace faultline::metrics
