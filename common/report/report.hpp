#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/cluster/fault.hpp"
#include "common/cluster/judgement.hpp"
#include "common/cluster/losses.hpp"
#include "common/cluster/states.hpp"

namespace faultline::report {

// What a failure, a fault, or several that overlap in time did to a cluster: plain data, made from
// a recording and nothing else. schema/report.schema.json documents each field; an empty optional
// is null there and means unknown, or that it did not happen. formats.hpp writes it.

/// `running`: not over where the recording ends. `incomplete`: it never healed within the limit, or
/// the next fault began before it had.
FAULTLINE_ENUM(State, running, complete, incomplete);
using faultline::CheckKind;
using faultline::CheckSpan;
using faultline::ClientSource;
using faultline::Expectation;

struct Cluster {
  bool operator==(const Cluster&) const = default;
  std::optional<std::string> cluster_id;
  std::optional<std::string> version;
  bool simulated = false;
  std::int64_t nodes = 0;
  FAULTLINE_FIELDS(cluster_id, version, simulated, nodes);
};

/// A run is `running` while chaosd carries out its steps, and `healing` until the cluster has
/// healed. It is `checking` until the test writes are read back and its checks have reported.
FAULTLINE_ENUM(Stage, running, healing, checking, judged);

/// The run of an experiment that injected the faults.
struct Run {
  std::string id;
  std::string name;
  std::int64_t run = 0;
  std::string state;
  std::string reason;
  std::optional<Stage> stage = {};
  std::optional<RawJson> scenario = {};  ///< The request with which chaosd runs it again.
  FAULTLINE_FIELDS(id, name, run, state, reason, kOnlyIfSet, stage, scenario);
};

/// Ranges without quorum: by the fault's plan, and until it ended or the next fault began.
struct Forecast {
  std::optional<std::int64_t> expected;
  std::optional<std::int64_t> actual;
  std::string result = "unknown";  ///< Or "as forecast", "better", "worse".
  FAULTLINE_FIELDS(expected, actual, result);
};

struct Fault {
  std::string id;
  FaultKind kind = FaultKind::stop;
  std::string target;
  std::optional<NodeId> node_id;
  WallTime started_at;
  WallTime planned_end;
  std::optional<WallTime> ended_at;  ///< Empty: open, or the recording does not show its end.
  FaultState state = FaultState::queued;
  std::string reason;
  std::string effect;  ///< On clients and ranges until the next fault began, as text.
  Forecast forecast;
  std::optional<bool> simulated = {};
  std::string doubt = {};  ///< Why it says nothing about the cluster; empty: it had its effect.
  std::optional<ClientHits> hits = {};
  std::optional<bool> foreign = {};  ///< Set if the report's run did not inject it.
  // With these it can be injected again.
  std::optional<WallTime> active_at = {};
  std::optional<std::vector<std::string>> peers = {};
  std::optional<RawJson> parameters = {};
  FAULTLINE_FIELDS(id, kind, target, node_id, started_at, planned_end, ended_at, state, reason,
                   effect, forecast, kOnlyIfSet, simulated, doubt, hits, foreign, active_at, peers,
                   parameters);
};

/// After the start of the first fault; 0: it never was otherwise.
struct Times {
  std::optional<milliseconds> detected;
  std::optional<milliseconds> clients_back;  ///< After the start or end of the fault before it.
  std::optional<milliseconds> quorum;
  std::optional<milliseconds> replicated;
  FAULTLINE_FIELDS(detected, clients_back, quorum, replicated);
};

/// Of the statements through one node, from the first fault on.
struct NodeClients {
  NodeId node_id;
  std::optional<std::int64_t> errors;
  std::optional<milliseconds> longest_gap;  ///< Without one that succeeded.
  std::optional<double> p99_before_ms;
  std::optional<double> p99_during_ms;
  std::optional<double> p99_ratio;
  std::optional<double> p99_worst_ms = {};  ///< In the worst second, which `p99_during_ms` omits.
  FAULTLINE_FIELDS(node_id, errors, longest_gap, p99_before_ms, p99_during_ms, p99_ratio,
                   kOnlyIfSet, p99_worst_ms);
};

struct Clients {
  ClientSource source = ClientSource::none;
  std::optional<double> failed_share;      ///< Of all statements while some failed.
  std::optional<double> failed_share_max;  ///< In the worst second.
  std::optional<milliseconds> affected;    ///< How long some failed.
  std::optional<double> rate_before;
  std::optional<double> p99_before_ms;
  std::optional<double> p99_max_ms;
  std::vector<NodeClients> nodes;
  std::optional<AllClients> all = {};  ///< Empty: there was no partition.
  FAULTLINE_FIELDS(source, failed_share, failed_share_max, affected, rate_before, p99_before_ms,
                   p99_max_ms, nodes, kOnlyIfSet, all);
};

struct Ranges {
  std::optional<std::int64_t> total;
  std::optional<std::int64_t> without_quorum_max;
  std::optional<std::int64_t> underreplicated_max;
  std::optional<milliseconds> without_quorum = {};  ///< How long some had none.
  std::vector<std::string> tables = {};             ///< The user's that were unavailable.
  std::vector<std::string> system = {};             ///< What the system's ranges stopped.
  FAULTLINE_FIELDS(total, without_quorum_max, underreplicated_max, kOnlyIfSet, without_quorum,
                   tables, system);
};

/// What became of the probe's writes in the time that the report covers.
struct Writes {
  std::int64_t acknowledged = 0;
  std::int64_t lost = 0;
  std::int64_t phantom = 0;
  std::int64_t ambiguous = 0;
  std::optional<bool> read_back = {};  ///< All that were acknowledged have been looked for.
  FAULTLINE_FIELDS(acknowledged, lost, phantom, ambiguous, kOnlyIfSet, read_back);
};

/// The probe's reads of what another node had acknowledged, from the first fault on.
struct Reads {
  std::int64_t checked = 0;
  std::int64_t stale = 0;
  FAULTLINE_FIELDS(checked, stale);
};

/// A value holds until the next point; an empty one: unknown from here on.
struct Point {
  WallTime at;
  std::optional<double> value;
  static constexpr bool kIsRow = true;  ///< In JSON [at, value].
  FAULTLINE_FIELDS(at, value);
};
struct Series {
  std::string name;
  std::string unit;
  std::vector<Point> points;
  FAULTLINE_FIELDS(name, unit, points);
};

struct Event {
  WallTime at;
  std::string kind;
  std::optional<NodeId> node_id;
  std::string sentence;
  std::string cause;
  FAULTLINE_FIELDS(at, kind, node_id, sentence, cause);
};

/// The workload of a scenario, or one of its checks. Only `faultline run` knows what they printed,
/// and adds that with `add_checks`.
struct Check {
  std::string name;
  CheckKind kind = CheckKind::command;
  YesNo state = YesNo::cannot_tell;
  std::string sentence = {};
  std::string output = {};  ///< Its end: printable lines without passwords.
  std::vector<CheckSpan> spans = {};
  std::optional<milliseconds> longest_gap = {};
  static constexpr auto kYesNo = kCheckWords;
  FAULTLINE_FIELDS(name, kind, state, sentence, output, spans, longest_gap);
};

/// Holds the checks that `faultline run` sends to the exporter.
struct CheckList {
  std::vector<Check> checks;
  FAULTLINE_FIELDS(checks);
};

struct LayoutNode {
  NodeId node_id;
  std::string locality;
  std::optional<std::int64_t> replicas;
  bool up = true;
  std::optional<bool> failed = {};  ///< Set if it failed during the test, but not by a fault.
  FAULTLINE_FIELDS(node_id, locality, replicas, up, kOnlyIfSet, failed);
};

/// The cluster as it was before the first fault.
struct Layout {
  std::vector<LayoutNode> nodes;       ///< Its members.
  std::vector<PlaceLoss> losses = {};  ///< Empty: they were not computed.
  std::string other_causes = {};       ///< What no fault explains, such as "n1 was down".
  std::optional<std::int64_t> replicas_min = {};  ///< Of a range of the user's tables.
  std::optional<std::int64_t> replicas_max = {};
  FAULTLINE_FIELDS(nodes, losses, other_causes, kOnlyIfSet, replicas_min, replicas_max);
};

/// A time in which a node was seen to be out of service, in an unplanned incident.
struct Absence {
  NodeId node_id;
  std::string state;  ///< A word such as "down" or "isolated".
  WallTime from;
  std::optional<WallTime> to = {};  ///< Empty: it was not seen to end.
  FAULTLINE_FIELDS(node_id, state, from, to);
};

struct Report {
  std::string id;
  std::string title;
  std::string summary;
  State state = State::running;
  std::string reason;                       ///< Why it is not complete.
  std::optional<std::string> outcome = {};  ///< Only stored reports have it; read `result_of`.
  Cluster cluster;
  WallTime from;
  WallTime to;
  WallTime started_at;  ///< Of the first fault, or when a failure was first seen.
  std::optional<WallTime> healed_at;
  std::optional<Run> experiment;
  std::vector<Fault> faults;  ///< By their start.
  Times times;
  Clients clients;
  Ranges ranges;
  std::optional<Writes> writes;  ///< Empty: the probe was off.
  std::vector<Expectation> expectations;
  std::vector<Series> series;
  std::vector<Event> events;
  std::vector<std::string> notes;  ///< What the recording lacks.
  // Reports of earlier releases do not have these.
  std::optional<YesNo> result;        ///< See `result_of`.
  std::optional<WallTime> closed_at;  ///< After `to`: the writes until then have been read back.
  std::vector<UnseenPeriod> unseen;
  std::vector<StoryLine> story;
  std::optional<Reads> reads;         ///< Empty: none was checked.
  std::vector<Partition> partitions;  ///< By their start.
  std::optional<std::vector<Check>> checks = {};
  std::optional<std::vector<RecoveryPhase>> phases = {};
  std::optional<Layout> layout = {};
  std::optional<AlertFindings> alerts = {};  ///< Empty if the exporter read no alerts.
  std::optional<Downtime> downtime = {};
  std::optional<std::vector<Absence>> absences = {};  ///< By their start.
  static constexpr int kVersion = 1;
  static constexpr auto kYesNo = kResultWords;
  FAULTLINE_FIELDS(id, title, summary, state, reason, cluster, from, to, started_at, healed_at,
                   experiment, faults, times, clients, ranges, writes, expectations, series, events,
                   notes, kOnlyIfSet, outcome, result, closed_at, unseen, story, reads, partitions,
                   checks, phases, layout, alerts, downtime, absences);
};

/// Returns whether the report is of a failure that no fault or run has caused.
[[nodiscard]] inline bool is_unplanned(const Report& report) {
  return report.faults.empty() && !report.experiment;
}

/// Returns whether the run ended before its last step, or its end was not seen.
[[nodiscard]] inline bool is_cut_short(const Report& report) {
  const auto& run = report.experiment;
  if (!run || run->state == "done") return false;
  return report.state != State::running || (run->state != "running" && run->state != "stopping");
}

/// Also of a report of an earlier release, which only has `outcome`.
[[nodiscard]] inline YesNo result_of(const Report& report) {
  if (report.result) return *report.result;
  for (const auto& expectation : report.expectations) {
    if (expectation.met == false) return YesNo::no;
  }
  if (report.outcome == "met") return YesNo::yes;
  if (report.state == State::running) return YesNo::open;
  return report.expectations.empty() ? YesNo::nothing_checked : YesNo::cannot_tell;
}

/// Returns how long data was unavailable, or may have been while quorum was not seen. Returns null
/// if neither happened, or the report has no such span.
[[nodiscard]] inline const DurationSpan* outage_span(const Report& report) {
  return report.downtime && report.downtime->unavailable ? &*report.downtime->unavailable : nullptr;
}

/// Returns whether data was seen to be unavailable, in a report of any release.
[[nodiscard]] inline bool has_outage(const Report& report) {
  return report.ranges.without_quorum_max > 0 ||
         (report.downtime && !report.downtime->periods.empty());
}

/// Whether `id` is that of the report, or of one of its faults.
[[nodiscard]] inline bool is_about(const Report& report, std::string_view id) {
  return report.id == id || std::any_of(report.faults.begin(), report.faults.end(),
                                        [&](const Fault& fault) { return fault.id == id; });
}

}  // namespace faultline::report
