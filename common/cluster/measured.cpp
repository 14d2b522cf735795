#include "common/cluster/measured.hpp"

#include <algorithm>
#include <array>

#include "common/cluster/snapshot.hpp"

namespace faultline {

namespace {

template <auto Member>
bool is_expected(const Expectations& expect) {
  return (expect.*Member).has_value();
}

constexpr auto kNoProbeWrites = "there are no test writes";
constexpr auto kProbeNotMeasured =
    "test writes were not measured; enable them with --collector.probe";

constexpr std::array<ExpectationNeed, 5> kExpectationNeeds{{
    {"writes_lost", is_expected<&Expectations::writes_lost>, &Measured::ledger,
     "test writes are not recorded",
     "test writes are not recorded; enable the probe with --collector.probe"},
    {"stale_reads", is_expected<&Expectations::stale_reads>, &Measured::ledger, kNoProbeWrites,
     "no read is checked; enable the probe with --collector.probe"},
    {"p99_ms", is_expected<&Expectations::p99>, &Measured::probe_writes, kNoProbeWrites,
     kProbeNotMeasured},
    {"writes_failed_percent", is_expected<&Expectations::writes_failed_percent>,
     &Measured::probe_writes, kNoProbeWrites, kProbeNotMeasured},
    {"clients_back_within_s", is_expected<&Expectations::clients_back_within>, &Measured::clients,
     "there are no client measurements",
     "there are no client measurements; enable the probe with --collector.probe"},
}};

}  // namespace

Measured measured_in(const ClusterSnapshot& snapshot) {
  const auto has_source = [&](std::string_view name) {
    return std::ranges::contains(snapshot.sources, name, &SourceHealth::name);
  };
  const bool writes = snapshot.ledger.has_value();
  return {.ledger = writes,
          .probe_writes = writes,
          .clients =
              writes || snapshot.clients.valid || snapshot.traffic.valid || has_source("metrics"),
          .probe_enabled = writes || has_source("probe")};
}

const ExpectationNeed* unmet_need(const Expectations& expect, const Measured& measured) {
  for (const auto& need : kExpectationNeeds) {
    if (need.is_asked(expect) && !(measured.*need.needs)) return &need;
  }
  return nullptr;
}

const ExpectationNeed* unmet_need(std::string_view name, const Measured& measured) {
  for (const auto& need : kExpectationNeeds) {
    if (need.name == name && !(measured.*need.needs)) return &need;
  }
  return nullptr;
}

}  // namespace faultline
