#pragma once

#include <array>
#include <cstdint>
#include <optional>

namespace faultline::sources {

/// How long statements took, in buckets that are 10 % wide.
class Latencies {
 public:
  void add(double ms, std::int64_t count = 1);
  Latencies& operator+=(const Latencies& other);
  /// Those since an earlier state; empty if `before` is not one, as after a restart.
  [[nodiscard]] std::optional<Latencies> since(const Latencies& before) const;
  /// The milliseconds that this share of them did not exceed, within 5 %. Empty: there are none.
  [[nodiscard]] std::optional<double> quantile(double share) const;

 private:
  static constexpr std::size_t kBuckets = 160;  ///< 0.1 ms to 380 s; those of v26.4 end at 300 s.
  std::array<std::int64_t, kBuckets> counts_{};
};

/// Statements since a start: of the probe, or of all clients as their node counts them.
struct StatementCounts {
  std::int64_t tried = 0;
  std::int64_t failed = 0;
  Latencies latencies;  ///< Of those that succeeded.

  /// Those since an earlier state; empty if `before` is not one, as after a restart.
  [[nodiscard]] std::optional<StatementCounts> since(const StatementCounts& before) const;
};

}  // namespace faultline::sources
