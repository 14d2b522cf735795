#include "common/metrics/registry.hpp"

#include <string>

namespace faultline::metrics {

namespace {

std::string text_of(MetricName name) { return std::string{kCatalogue[name.position].name}; }

}  // namespace

// It is never destroyed, because a thread may still count while the program ends.
prometheus::Registry& registry() {
  static auto* const kRegistry = new prometheus::Registry;
  return *kRegistry;
}

prometheus::Counter& counter(NameOf<Kind::counter> name, const prometheus::Labels& labels) {
  return prometheus::BuildCounter().Name(text_of(name)).Register(registry()).Add(labels);
}

prometheus::Gauge& gauge(NameOf<Kind::gauge> name) {
  return prometheus::BuildGauge().Name(text_of(name)).Register(registry()).Add({});
}

}  // namespace faultline::metrics
