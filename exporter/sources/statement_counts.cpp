#include "exporter/sources/statement_counts.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace faultline::sources {

namespace {

constexpr double kLeastMs = 0.1;  // The end of the first bucket.
constexpr double kGrowth = 1.1;

}  // namespace

void Latencies::add(double ms, std::int64_t count) {
  const double at = std::ceil(std::log(std::max(ms, kLeastMs) / kLeastMs) / std::log(kGrowth));
  counts_.at(static_cast<std::size_t>(std::min(at, static_cast<double>(kBuckets - 1)))) += count;
}

Latencies& Latencies::operator+=(const Latencies& other) {
  for (std::size_t i = 0; i < kBuckets; ++i) counts_.at(i) += other.counts_.at(i);
  return *this;
}

std::optional<Latencies> Latencies::since(const Latencies& before) const {
  Latencies found = *this;
  for (std::size_t i = 0; i < kBuckets; ++i) {
    found.counts_.at(i) -= before.counts_.at(i);
    if (found.counts_.at(i) < 0) return std::nullopt;
  }
  return found;
}

std::optional<double> Latencies::quantile(double share) const {
  const auto all = std::accumulate(counts_.begin(), counts_.end(), std::int64_t{0});
  if (all == 0) return std::nullopt;
  const auto wanted = std::max(1.0, std::ceil(share * static_cast<double>(all)));
  std::int64_t seen = 0;
  std::size_t at = 0;
  while (static_cast<double>(seen += counts_.at(at)) < wanted) ++at;
  // The middle of the bucket.
  return kLeastMs * std::pow(kGrowth, static_cast<double>(at) - 0.5);
}

std::optional<StatementCounts> StatementCounts::since(const StatementCounts& before) const {
  const auto took = latencies.since(before.latencies);
  if (!took || tried < before.tried || failed < before.failed) return std::nullopt;
  return StatementCounts{tried - before.tried, failed - before.failed, *took};
}

}  // namespace faultline::sources
