#pragma once

#include <utility>

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/labels.h>
#include <prometheus/registry.h>

#include "common/metrics/catalogue.hpp"

namespace faultline::metrics {

/// The name of a metric of one kind. The name of any other does not compile.
template <Kind kind>
struct NameOf : MetricName {
  consteval NameOf(const char* name) : MetricName{name} {
    if (kCatalogue[position].kind != kind) std::unreachable();
  }
};

/// Holds what this process counts and sets about itself. Any thread, as are the two below.
[[nodiscard]] prometheus::Registry& registry();

/// These return a series of the registry. It begins at 0, and is served from the first call on.
prometheus::Counter& counter(NameOf<Kind::counter> name, const prometheus::Labels& labels = {});
prometheus::Gauge& gauge(NameOf<Kind::gauge> name);

}  // namespace faultline::metrics
