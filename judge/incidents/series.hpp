#pragma once

#include <optional>
#include <vector>

#include "judge/clients/clients.hpp"

namespace faultline::judge {

/// Collects the time series for the charts of a report.
class Charts {
 public:
  void add(const Sample& sample, bool after_gap);
  void add(const ClientRow& row);
  [[nodiscard]] std::vector<report::Series> series() const;

 private:
  /// Builds one series, in which each value holds until the next.
  struct Line {
    report::Series series;
    WallTime until = {};  ///< The last value is known to hold until this time.

    void add(WallTime from, WallTime to, std::optional<double> value, bool after_gap);
    void put(WallTime at, std::optional<double> value);
  };

  Line failed_{{"failed", "%", {}}};
  Line failed_all_{{"failed_all", "%", {}}};
  Line rate_{{"rate", "per second", {}}};
  Line latency_{{"p99", "ms", {}}};
  Line quorum_{{"ranges_without_quorum", "ranges", {}}};
  Line replicas_{{"ranges_underreplicated", "ranges", {}}};
  Line nodes_{{"nodes_not_live", "nodes", {}}};
  Count judged_;
  bool had_sides_ = false;
};

}  // namespace faultline::judge
