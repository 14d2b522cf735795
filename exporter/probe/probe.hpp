#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "common/base/log.hpp"
#include "common/poll/poller.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/probe/probe_ledger.hpp"
#include "exporter/probe/probe_table.hpp"
#include "exporter/sources/roster.hpp"
#include "exporter/sources/statement_counts.hpp"
#include "exporter/sql/session_pool.hpp"

namespace faultline::sources {

/// The writes to one part of the table, through all nodes.
struct PartWrites {
  std::optional<WallTime> worked_at;  ///< The last one that did.
  /// The first and the last one since then that was sent and got no good answer. Failures that say
  /// nothing about the cluster do not count.
  std::optional<SteadyTime> failing_since;
  std::optional<WallTime> failed_at;
  SteadyTime::duration failing_for{0};  ///< Between them, however the clock was set meanwhile.
};

/// What the probe knows, once a second.
struct ProbePart {
  WallTime counted_at;
  std::map<NodeId, NodeProbe> nodes;
  std::map<NodeId, StatementCounts> writes;  ///< Since the start.
  std::array<PartWrites, ProbeTable::kParts> parts;
  LedgerCounts ledger;
  bool lost_lately = false;  ///< A loss was found in the last `Probe::kLossIsNews`.
};

struct ProbeOptions {
  double rate = 4;                 ///< Writes per node and second.
  milliseconds timeout{2000};      ///< The deadline of one statement.
  std::string writer;              ///< Names this run in the table: letters, digits and dashes.
  std::size_t open_elsewhere = 0;  ///< So many of `Probe::kOpenMax` are left to other sources.
};

/// A small, steady load on the cluster, as clients cause it: writes through each node, and now and
/// then SELECT 1 and a read of what the other nodes wrote. A statement is sent when it is due, also
/// while others hang; with `kOpenMax` open it waits for its turn, as in an application's pool. It
/// writes, to a database of its own, so it is off unless asked for. One thread serves all
/// connections.
class Probe {
 public:
  /// Statements open through one node. A node without a licence refuses all statements while five
  /// are open, so more would cost us gossip during an outage, and applications their statements.
  static constexpr std::size_t kOpenMax = 3;
  /// So often each part of the table is read back, however many nodes there are.
  static constexpr milliseconds kCheckEvery{2'000};
  static constexpr std::chrono::minutes kLossIsNews{15};

  struct Wiring {
    Roster& roster;             ///< Outlives this, as does the clock.
    sql::AsyncFactory dial;     ///< With a statement timeout below `timeout`; may write.
    sql::AsyncFactory patient;  ///< For CREATE, which takes longer.
    const Clock& clock;
    std::function<void()> on_change;  ///< Something works or fails that did not; hand over only.
  };
  Probe(ProbeOptions options, Wiring wiring, Logger log);

  void start();  ///< At most once.
  void request_stop();

  /// Takes answers, sends what is due, and once a second publishes. Returns when to come again if
  /// no answer arrives earlier. Only the thread, or a test instead of it.
  SteadyTime step();

  /// Returns the last reading. The probe's times are by the machine's clock, so `machine` is needed
  /// to date it. It never blocks long; any thread.
  [[nodiscard]] poll::Reading<ProbePart> latest(MachineOffset machine) const;
  [[nodiscard]] bool has_table() const { return table_.is_there(); }  ///< Any thread.

 private:
  /// Something regular.
  struct Timer {
    SteadyTime due;
    std::chrono::nanoseconds every;
    /// Whether it is time; call it until it is not. After a long pause it does not catch up.
    bool ring(SteadyTime now);
  };
  /// A statement that waits for its turn.
  struct Due {
    ProbeOperation operation;
    SteadyTime since;
  };
  /// One node.
  struct Lane {
    Lane(NodeId node, const std::string& address, const Wiring& wiring, const ProbeOptions& options,
         SteadyTime now);
    NodeId id;
    sql::SessionPool pool;
    sql::SessionPool checks;  ///< For SELECT 1, which then never waits for a range.
    Timer write;
    Timer select;
    Timer read;
    std::deque<Due> waiting;
    std::size_t next_part;
    bool is_reading = false;
    NodeProbe probe;
    StatementCounts writes;
    SteadyTime write_worked_at;
    SteadyTime worked_at;  ///< The last write or read that did.
    /// Whether any worked, and whether any failed, in this second.
    std::array<bool, kProbeOperations> worked{};
    std::array<bool, kProbeOperations> failed{};
  };

  void admit(SteadyTime now);
  void send_due(Lane& lane, SteadyTime now);
  void give_up(Lane& lane, const Due& due);
  void select(Lane& lane);
  void write(Lane& lane);
  void read(Lane& lane);
  void written(Lane& lane, const ProbeWrite& write, const sql::Answer& answer);
  /// The part that was not read back for longest, if it is time and this lane can.
  [[nodiscard]] std::optional<std::size_t> part_to_check(const Lane& lane) const;
  /// Whether another node would show more of a write that this one has missed.
  [[nodiscard]] bool is_for_others(std::size_t part, const Lane& lane) const;
  void check(const ProbeLedger::Read& read, const ProbeLedger::Rows& found);
  void note(Lane& lane, ProbeOperation operation, const sql::Answer& answer);
  void publish(SteadyTime now);
  /// Sums up the last second. Whether the node's clients began to fail, or to be served again.
  bool close_second(Lane& lane, SteadyTime now);
  [[nodiscard]] poll::ReadHealth health() const;
  /// A node that answers; empty: none does.
  [[nodiscard]] std::string gateway() const;
  void wait(SteadyTime until) const;

  const ProbeOptions options_;
  const Wiring wiring_;
  const Logger log_;
  // Only the thread's.
  std::map<NodeId, std::unique_ptr<Lane>> lanes_;
  ProbeTable table_;
  ProbeLedger ledger_;
  std::array<PartWrites, ProbeTable::kParts> parts_{};
  std::array<SteadyTime, ProbeTable::kParts> check_due_{};
  std::optional<SteadyTime> lost_at_;
  Timer second_;
  std::int64_t seconds_ = 0;

  mutable std::mutex mutex_;  // Guards reading_.
  poll::Reading<ProbePart> reading_;
  poll::Wakeup stop_;
  std::jthread thread_;  // Last: it ends before the rest goes.
};

}  // namespace faultline::sources
