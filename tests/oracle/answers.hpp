#pragma once

#include <map>
#include <string>

#include "common/poll/source.hpp"
#include "exporter/sources/node_metrics.hpp"
#include "exporter/sources/process.hpp"
#include "exporter/sources/roster.hpp"
#include "exporter/sql/sql_session.hpp"
#include "tests/oracle/way.hpp"

namespace faultline::oracle {

// What the nodes answer the exporter's sources. The simulator's own servers wait on sockets and in
// real time, so these take the same values from its nodes. A read cannot wait either: it gets its
// answers at once, and adds the time that it would have taken to its clock.

/// A source's time, and how long its statements of the current read have hung. That only delays the
/// reading, whose time stays that of its answers.
struct ReadTime {
  MachineClock clock;
  milliseconds hung{0};
};

/// Sessions that know the statements of gossip, placement and kv_status; any other fails the test.
/// `hung` grows by `patience` with each statement that gets no answer. The references outlive them.
[[nodiscard]] sql::SessionFactory sessions_over(Way& way, ReadTime& time, milliseconds patience);

/// In place of ProcessSource.
class HealthChecks final : public poll::Source<sources::ProcessPart> {
 public:
  /// All outlive this.
  HealthChecks(Way& way, const sources::Roster& roster, MachineClock& clock)
      : way_(way), roster_(roster), clock_(clock) {}
  [[nodiscard]] Result<sources::ProcessPart> read(Deadline deadline) override;

 private:
  Way& way_;
  const sources::Roster& roster_;
  MachineClock& clock_;
};

/// In place of MetricsSource.
class GaugeReads final : public poll::Source<sources::MetricsPart> {
 public:
  /// All outlive this.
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
  std::map<std::string, Known> known_;  ///< By SQL address.
};

}  // namespace faultline::oracle
