#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/maintenance.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

// What the facts of a snapshot mean. Only judge writes these; the page, the command line and
// chaosd show them or act on them. schema/stream.schema.json documents each field. An empty
// optional means unknown, never zero.

FAULTLINE_ENUM(NodeCode, live, back, starting, restarting, draining, leaving, silent, paused, down,
               cut_off, suspect, dead, decommissioned, unknown);

/// `wait`: the node does not answer. `idle`: no statement has ended.
FAULTLINE_ENUM(ClientsCode, succeed, some_fail, all_fail, wait, not_connected, idle, unknown);

/// What the clients of one node went through in the last seconds.
struct ClientsOfNode {
  ClientsCode code = ClientsCode::unknown;
  std::optional<double> failed_share;
  bool left_out = false;  ///< They suffer, and the figures of the cluster do not count them.
  FAULTLINE_FIELDS(code, failed_share, left_out);
  bool operator==(const ClientsOfNode&) const = default;
};

struct NodeStatus {
  NodeCode code = NodeCode::unknown;
  bool gone = false;   ///< Its replicas do not count.
  bool unsure = true;  ///< It does not answer, and the cluster has not decided that it is down.
  bool ours = false;   ///< A fault is open on it.
  std::optional<ClientsOfNode> clients = {};
  std::optional<ClientsOfNode> clients_now = {};  ///< Their part of the judgement's `all_clients`.
  NodeStage stage = NodeStage::none;  ///< Without a maintenance, it can only be `catching_up`.
  static constexpr std::array kLeftOutIfEmpty{"clients", "clients_now", "stage"};
  FAULTLINE_FIELDS(code, gone, unsure, ours, clients, clients_now, stage);
  bool operator==(const NodeStatus&) const = default;
};

/// `did`: a fault or its end. `risk`: one step from an outage. `hurt`: clients suffer.
FAULTLINE_ENUM(Tone, none, did, risk, hurt);

/// From the best to the worst.
FAULTLINE_ENUM(HeadlineCode, all_well, node_leaving, running, fault_open, not_known,
               replicas_missing, node_down, leases_moving, clients_fail, stale_reads,
               quorum_suspected, quorum_lost, unreachable, writes_lost);

/// The worst that was true in the last seconds. It has no number that moves with the clock.
struct Headline {
  HeadlineCode code = HeadlineCode::not_known;
  Tone tone = Tone::none;
  bool unsure = true;  ///< It may change soon, or is not known.
  std::string title = "Not known yet";
  std::string text;
  std::vector<NodeId> nodes;  ///< That the title names.
  FAULTLINE_FIELDS(code, tone, unsure, title, text, nodes);
  bool operator==(const Headline&) const = default;
};

FAULTLINE_ENUM(LineCode, fault_began, fault_ended, fault_failed, fault_overdue, node_gone,
               node_back, cut, cut_mended, quorum_lost, quorum_back, replicas_missing,
               replicas_back, clients_fail, clients_back, writes_lost, writes_proven, unseen,
               stale_reads);

/// A line of a story, or of what is expected next.
struct StoryLine {
  WallTime at;
  LineCode code = LineCode::fault_began;
  Tone tone = Tone::none;
  std::string sentence;
  std::vector<NodeId> nodes = {};
  std::vector<FaultId> faults = {};
  std::optional<std::int64_t> count = {};  ///< Ranges, writes or percent, as in the sentence.
  FAULTLINE_FIELDS(at, code, tone, sentence, nodes, faults, count);
  bool operator==(const StoryLine&) const = default;
};

/// Whose figures the clients' are: the probe's writes, or the statements that the nodes count.
FAULTLINE_ENUM(ClientSource, probe, cluster, none);

/// Clients in the last period that was measured.
struct ClientsNow {
  ClientSource source = ClientSource::none;
  std::optional<double> failed_share;  ///< Failed or not served, from 0 to 1.
  std::optional<double> rate;          ///< Succeeded per second.
  std::optional<double> p99_ms;
  FAULTLINE_FIELDS(source, failed_share, rate, p99_ms);
  bool operator==(const ClientsNow&) const = default;
};

/// The same period with the clients of nodes that are cut off, whom no load balancer can move.
struct AllClientsNow {
  std::optional<double> failed_share;
  std::string where;  ///< "all in region us", "except n2", or empty.
  FAULTLINE_FIELDS(failed_share, where);
  bool operator==(const AllClientsNow&) const = default;
};

/// How long clients of the nodes on one side of a partition failed, in the whole incident.
struct SideAffected {
  std::vector<NodeId> nodes;
  std::string where;  ///< "in region us", "on n5", "in the majority".
  milliseconds affected{0};
  FAULTLINE_FIELDS(nodes, where, affected);
  bool operator==(const SideAffected&) const = default;
};

/// `AllClientsNow` over an incident with a partition.
struct AllClients {
  milliseconds affected{0};  ///< How long some failed.
  double failed_share = 0;   ///< The median of that time.
  double failed_share_max = 0;
  std::vector<SideAffected> sides;  ///< The longest first.
  std::string sentence;             ///< "28 s in region us, 5 s in region eu".
  FAULTLINE_FIELDS(affected, failed_share, failed_share_max, sides, sentence);
  bool operator==(const AllClients&) const = default;
};

/// What becomes of the probe's writes through the nodes of a side: all, some or none succeed.
FAULTLINE_ENUM(SideState, serves, partly, refuses, unknown);

/// Nodes that reach each other, and no other node. The counts are the probe's, since the cut.
struct Side {
  std::vector<NodeId> nodes;
  std::string name;       ///< "region us", "n4 and n5".
  bool majority = false;  ///< More than half of the cluster's nodes.
  SideState state = SideState::unknown;
  ClientsNow clients;
  std::optional<std::int64_t> writes_succeeded;
  std::optional<std::int64_t> writes_failed;
  std::optional<std::int64_t> reads_checked;
  std::optional<std::int64_t> stale_reads;
  std::string sentence;
  FAULTLINE_FIELDS(nodes, name, majority, state, clients, writes_succeeded, writes_failed,
                   reads_checked, stale_reads, sentence);
  bool operator==(const Side&) const = default;
};

/// The nodes that run are split into sides.
struct Partition {
  WallTime since;
  std::optional<WallTime> until;  ///< It has ended; the rest is as it was last seen.
  std::vector<Side> sides;        ///< Two or more, the largest first.
  std::optional<std::int64_t> reads_checked;
  std::optional<std::int64_t> stale_reads;
  std::string sentence;  ///< What the sides do. It has no number that moves with the clock.
  std::string evidence;  ///< "0 of 1,204 reads were stale"; empty: none was checked.
  FAULTLINE_FIELDS(since, until, sides, reads_checked, stale_reads, sentence, evidence);
  bool operator==(const Partition&) const = default;
};

FAULTLINE_ENUM(WriteOutcome, commits, waits, unsure);

/// What becomes of a write through the nodes of a side, or of the whole cluster, by the state of
/// its range in `Ranges`.
struct WriteOutcomes {
  WriteOutcome with_quorum = WriteOutcome::unsure;
  WriteOutcome without_quorum = WriteOutcome::unsure;
  FAULTLINE_FIELDS(with_quorum, without_quorum);
  bool operator==(const WriteOutcomes&) const = default;
};

/// `one_side`: only through the majority of a partition.
FAULTLINE_ENUM(Availability, available, one_side, unknown);

FAULTLINE_ENUM(UnseenPart, everything, quorum, clients, writes);

/// Seconds of an incident of which something is not known.
struct UnseenPeriod {
  WallTime from;
  WallTime to;
  UnseenPart what = UnseenPart::everything;
  std::string sentence;  ///< "nothing was recorded from +3 s to +24 s: the exporter was restarted".
  FAULTLINE_FIELDS(from, to, what, sentence);
  bool operator==(const UnseenPeriod&) const = default;
};

/// `open`: not broken so far, and not over.
FAULTLINE_ENUM(ExpectationState, open, met, not_met, cannot_tell);

struct Expectation {
  std::string name;  ///< As in Expectations of stream.schema.json.
  std::int64_t expected = 0;
  std::optional<double> actual;
  std::optional<bool> met;  ///< Empty: open, or cannot tell; `sentence` says why.
  std::string sentence;
  std::optional<ExpectationState> state = {};  ///< Empty in reports of earlier releases.
  std::optional<WallTime> due = {};            ///< By when it must be true, if that is known.
  std::optional<double> expected_exact = {};   ///< If it is not whole; `expected` is rounded up.
  static constexpr std::array kLeftOutIfEmpty{"state", "due_ms", "expected_exact"};
  FAULTLINE_FIELDS(name, expected, actual, met, sentence, state, due, expected_exact);
  bool operator==(const Expectation&) const = default;
};

/// What the expectations of a run come to. `open`: it is not over.
FAULTLINE_ENUM(RunResult, open, passed, failed, cannot_tell, nothing_checked);

FAULTLINE_ENUM(PhaseCode, noticed, clients_back, node_back, caught_up, trusted_again);
/// `not_needed`: there was nothing to recover from. `not_reached`: the report ends before it.
FAULTLINE_ENUM(PhaseState, reached, not_needed, not_yet, not_reached, not_seen);

/// A step of the recovery from an incident.
struct RecoveryPhase {
  PhaseCode code = PhaseCode::noticed;
  PhaseState state = PhaseState::not_seen;
  std::optional<milliseconds> after;  ///< The start of the incident; only if it is reached.
  std::string name;                   ///< "Clients back".
  std::string text;                   ///< "+4.2 s", "not seen".
  std::string meaning;                ///< What it stands for, or why it has no time.
  FAULTLINE_FIELDS(code, state, after, name, text, meaning);
  bool operator==(const RecoveryPhase&) const = default;
};

/// Faults that overlap in time and what followed, or trouble without a fault. The numbers are those
/// of its report.
struct IncidentView {
  std::string id;
  bool has_report = false;  ///< False: no fault or run is part of it.
  WallTime started_at;
  std::optional<WallTime> healed_at;
  std::optional<WallTime> closed_at;  ///< Nothing of it changes any more.
  std::string title;
  std::string summary;
  std::optional<milliseconds> clients_affected;
  std::optional<milliseconds> clients_back;
  std::optional<double> failed_share_max;
  std::optional<double> p99_before_ms;
  std::optional<milliseconds> without_quorum;
  std::optional<std::int64_t> without_quorum_max;
  std::optional<std::int64_t> writes_lost;
  bool at_least = false;  ///< Something was not seen, so the numbers are lower bounds.
  RunResult result = RunResult::open;
  std::vector<Expectation> expectations;
  std::vector<UnseenPeriod> unseen;
  std::vector<StoryLine> story;  ///< Lines are only appended.
  std::optional<std::int64_t> reads_checked = {};
  std::optional<std::int64_t> stale_reads = {};     ///< Empty also while no read has been checked.
  std::optional<std::int64_t> writes_checked = {};  ///< Acknowledged, once all were read back.
  std::optional<std::vector<RecoveryPhase>> phases = {};
  std::optional<AllClients> all_clients = {};  ///< Empty: there was no partition.
  static constexpr std::array kLeftOutIfEmpty{"phases", "all_clients"};
  FAULTLINE_FIELDS(id, has_report, started_at, healed_at, closed_at, title, summary,
                   clients_affected, clients_back, failed_share_max, p99_before_ms, without_quorum,
                   without_quorum_max, writes_lost, at_least, result, expectations, unseen, story,
                   reads_checked, stale_reads, writes_checked, all_clients, phases);
  bool operator==(const IncidentView&) const = default;
};

/// All must be well for so long to end an incident, or a step that waits until it has healed. The
/// nodes refresh their gauges as often.
inline constexpr std::chrono::seconds kWellFor{10};

struct Judgement {
  Headline headline;
  ClientsNow clients;
  std::optional<std::int64_t> ranges_without_quorum;  ///< Empty also while that is not judged yet.
  bool at_least = false;                              ///< That number is a lower bound.
  bool partitioned = false;                 ///< Nodes are gone, and all of them are only cut off.
  std::vector<StoryLine> next;              ///< What is expected, by its time.
  std::optional<IncidentView> incident;     ///< The current one, or else the last.
  std::optional<Partition> partition = {};  ///< Empty: there is none, or its sides are not known.
  std::optional<bool> healed = {};          ///< By the last readings. Empty: not judged.
  std::string not_healed = {};              ///< What is missing, or not known.
  /// One for each side of `partition`, or else one.
  std::optional<std::vector<WriteOutcomes>> writes = {};
  std::optional<Availability> tables_with_quorum = {};  ///< The others are unavailable.
  std::optional<AllClientsNow> all_clients = {};
  std::optional<MaintenanceView> maintenance = {};
  static constexpr std::array kLeftOutIfEmpty{
      "healed", "not_healed", "writes", "tables_with_quorum", "all_clients", "maintenance"};
  FAULTLINE_FIELDS(headline, clients, ranges_without_quorum, at_least, partitioned, next, incident,
                   partition, healed, not_healed, writes, tables_with_quorum, all_clients,
                   maintenance);
  bool operator==(const Judgement&) const = default;
};

}  // namespace faultline
