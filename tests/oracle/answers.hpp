#pragma once

#include <map>
#include <string>

#include "common/poll/poller.hpp"
#include "exporter/sources/node_metrics.hpp"
#include "exporter/sources/process.hpp"
#include "exporter/sources/roster.hpp"
#include "exporter/sql/sql_session.hpp"
#include "tests/oracle/way.hpp"

namespace faultline::oracle {

// This file answers the exporter's sources with values from the simulator's nodes. It bypasses the
// simulator's servers, which wait on sockets and in real time. A read cannot wait either: it gets
// its answers at once, and adds the time that it would have taken to its clock.

/// Holds a source's clock, and how long the statements of its current read have hung. Hanging only
/// delays the reading, which keeps the timestamp of its answers.
struct ReadTime {
  MachineClock clock;
  milliseconds hung{0};
};

/// Returns a factory of SQL sessions that answer the statements of the gossip, placement and
/// kv_status sources. Any other statement fails the test. Each statement that gets no answer adds
/// `patience` to `time.hung`. `way` and `time` must outlive the sessions.
[[nodiscard]] sql::SessionFactory sessions_over(Way& way, ReadTime& time, milliseconds patience);

/// Replaces ProcessSource: checks the health of the simulated nodes without sockets.
class HealthChecks final : public poll::Source<sources::ProcessPart> {
 public:
  /// All arguments must outlive this object.
  HealthChecks(Way& way, const sources::Roster& roster, MachineClock& clock)
      : way_(way), roster_(roster), clock_(clock) {}
  [[nodiscard]] Result<sources::ProcessPart> read(Deadline deadline) override;

 private:
  Way& way_;
  const sources::Roster& roster_;
  MachineClock& clock_;
};

/// Replaces MetricsSource: reads the gauges of the simulated nodes without sockets.
class GaugeReads final : public poll::Source<sources::MetricsPart> {
 public:
  /// All arguments must outlive this object.
  GaugeReads(Way& way, const sources::Roster& roster, MachineClock& clock)
      : way_(way), roster_(roster), clock_(clock) {}
  [[nodiscard]] Result<sources::MetricsPart> read(Deadline deadline) override;

 private:
  struct Known {
    Way::Connection connection;
    sources::NodeIdentity identity;
  };
  Way& way_;
  const sources::Roster& roster_;
  MachineClock& clock_;
  const ObserverClock observer_clock_{clock_};
  std::map<std::string, Known> known_;  ///< By SQL address.
};

}  // namespace faultline::oracle
