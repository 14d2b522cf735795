#pragma once

#include <atomic>
#include <string>
#include <utility>

#include "exporter/questions/clusters.hpp"

namespace faultline::stream {

/// A cluster without nodes: a test publishes on its board.
struct FakeCluster final : Cluster {
  explicit FakeCluster(std::string run = "b-test") : boot_(std::move(run)) {}

  observe::SnapshotBoard& board() override { return board_; }
  questions::Reservations& reservations() override { return reservations_; }
  const Clock& clock() const override { return clock_; }
  const std::string& boot() const override { return boot_; }
  std::string render_metrics(const Collect& collect) const override {
    return (collect.empty() ? "all" : collect.front()) + " of " + boot_;
  }
  bool over_tls(const std::string& /*address*/) const override { return tls; }
  Result<TableLeases> leaseholders(const std::string& table) override {
    return TableLeases{.table = table};
  }
  sources::RangeLeasesPtr range_leases(bool read) override {
    if (read) ++lease_reads;
    return leases;
  }
  void follow_ranges(const sources::FollowedRanges& ranges) override {
    followed = ranges.all.empty() ? 0 : *ranges.all.begin();
  }

  bool tls = false;
  sources::RangeLeasesPtr leases;
  std::atomic<int> lease_reads{0};
  std::atomic<std::int64_t> followed{0};

 private:
  observe::SnapshotBoard board_;
  std::string boot_;
  SystemClock clock_;
  questions::Reservations reservations_{nullptr, clock_, make_logger("test")};
};

}  // namespace faultline::stream
