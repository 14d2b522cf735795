#pragma once

#include <chrono>
#include <cstdint>
#include <memory>

#include <gtest/gtest.h>

#include "exporter/observe/quorum/opinions.hpp"
#include "exporter/probe/probe.hpp"
#include "tests/unit/exporter/good_reading.hpp"
#include "tests/unit/exporter/probe/probed_database.hpp"

namespace faultline::sources::probed {

/// Runs a probe of two nodes against the fake database, in virtual time.
struct ProbeTest : testing::Test {
  explicit ProbeTest(double rate = 4)
      : probe{{rate, milliseconds{2'000}, "b-1"},
              {roster, database.factory(), database.factory(), clock, [this] { ++changes; }},
              make_logger("test")} {
    roster.set(
        {{NodeId{1}, "a:1", {}, Answering::ready}, {NodeId{2}, "b:1", {}, Answering::ready}});
  }
  void run(milliseconds time) {
    for (const auto end = clock.passed + time; clock.passed < end;) {
      clock.passed += milliseconds{5};
      probe.step();
    }
  }
  /// Runs the probe until the table exists and every node has written.
  void warm_up() { run(std::chrono::seconds{3}); }
  /// Returns the probe's opinion. By default, the range descriptors say that all is available.
  Opinion opinion(const Opinion& computed = {true, 0, "", {}}) {
    observe::Readings readings;
    readings.probe = probe.latest({});
    return observe::probe_opinion(readings, computed, test::observed(clock.wall()));
  }
  std::shared_ptr<const ProbePart> part() { return probe.latest({}).part; }
  const OperationStats& stats(std::int64_t node, ProbeOperation operation) {
    kept = part();
    return kept->nodes.at(NodeId{node}).of(operation);
  }
  StatementCounts writes(std::int64_t node) { return part()->writes.at(NodeId{node}); }
  LedgerCounts ledger() { return part()->ledger; }
  [[nodiscard]] std::int64_t rows_held() const {
    std::int64_t count = 0;
    for (const auto& [ring, slots] : database.rows) count += std::ssize(slots);
    return count;
  }

  HandClock clock;
  ProbedDatabase database{clock};
  Roster roster{{}, {}};
  int changes = 0;
  std::shared_ptr<const ProbePart> kept;
  Probe probe;
};

struct FastProbeTest : ProbeTest {
  FastProbeTest() : ProbeTest(100) {}
};

}  // namespace faultline::sources::probed
