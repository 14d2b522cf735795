#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/alerts.hpp"
#include "common/cluster/downtime.hpp"
#include "common/cluster/maintenance.hpp"
#include "common/cluster/names.hpp"
#include "common/cluster/rebuild.hpp"
#include "common/cluster/yes_no.hpp"

namespace faultline {

// These types say what the facts of a snapshot mean. judge/ writes them; the web UI, the
// command line and chaosd show them or act on them. schema/stream.schema.json documents each field.
// An empty optional means unknown, never zero.

FAULTLINE_ENUM(NodeCode, live, back, starting, restarting, draining, leaving, silent, paused, down,
               cut_off, suspect, dead, decommissioned, unknown);

/// Says whether the requests of a node's clients succeed. `wait`: the node does not answer. `idle`:
/// no statement has ended.
FAULTLINE_ENUM(ClientsCode, succeed, some_fail, all_fail, wait, not_connected, idle, unknown);

/// Describes what the clients of one node experienced in the last seconds.
struct ClientsOfNode {
  ClientsCode code = ClientsCode::unknown;
  std::optional<double> failed_share;
  bool left_out = false;  ///< These clients suffer, but the cluster's figures exclude them.
  FAULTLINE_FIELDS(code, failed_share, left_out);
};

/// Holds the judged state of one node.
struct NodeStatus {
  NodeCode code = NodeCode::unknown;
  bool gone = false;   ///< The node's replicas do not count.
  bool unsure = true;  ///< The node does not answer, but the cluster has not declared it down.
  bool ours = false;   ///< A fault is open on the node, and explains its state.
  std::optional<ClientsOfNode> clients = {};
  std::optional<ClientsOfNode> clients_now = {};  ///< This node's part of Judgement::all_clients.
  NodeStage stage = NodeStage::none;        ///< Outside a maintenance: `none` or `catching_up`.
  std::optional<WallTime> gone_since = {};  ///< When a node that is gone went, if that is known.
  FAULTLINE_FIELDS(code, gone, unsure, ours, kOnlyIfSet, clients, clients_now, stage, gone_since);
};

/// Says how to highlight a text. `did`: a fault or its end. `risk`: one step from an outage.
/// `hurt`: clients suffer.
FAULTLINE_ENUM(Tone, none, did, risk, hurt);

/// The states that a headline can report, from the best to the worst.
FAULTLINE_ENUM(HeadlineCode, all_well, node_leaving, running, fault_open, not_known,
               replicas_missing, node_down, leases_moving, clients_fail, stale_reads,
               quorum_suspected, quorum_lost, unreachable, writes_lost);

/// States the worst condition of the cluster in the last seconds. Its texts contain no number that
/// changes merely because time passes.
struct Headline {
  HeadlineCode code = HeadlineCode::not_known;
  Tone tone = Tone::none;
  bool unsure = true;  ///< The headline may change soon, or the state is not known.
  std::string title = "Not known yet";
  std::string text;
  std::vector<NodeId> nodes;  ///< The nodes that the title names.
  FAULTLINE_FIELDS(code, tone, unsure, title, text, nodes);
};

FAULTLINE_ENUM(LineCode, fault_began, fault_ended, fault_failed, fault_overdue, node_gone,
               node_back, cut, cut_mended, quorum_lost, quorum_back, replicas_missing,
               replicas_back, clients_fail, clients_back, writes_lost, writes_proven, unseen,
               stale_reads, node_dead, copying, rebuilt, no_free_node, clients_slow, alert_pending,
               alert_firing, alert_resolved, tables_silent, tables_back, tables_paused);

/// One line in the timeline of an incident, or one event that is expected next.
struct StoryLine {
  WallTime at;
  LineCode code = LineCode::fault_began;
  Tone tone = Tone::none;
  std::string sentence;
  std::vector<NodeId> nodes = {};
  std::vector<FaultId> faults = {};
  std::optional<std::int64_t> count = {};  ///< Ranges, writes or percent, as in the sentence.
  FAULTLINE_FIELDS(at, code, tone, sentence, nodes, faults, count);
};

/// Says where client figures come from: the probe's writes, or the statements that the nodes count.
FAULTLINE_ENUM(ClientSource, probe, cluster, none);

/// Holds the figures of the clients for the last period that was measured.
struct ClientsNow {
  ClientSource source = ClientSource::none;
  std::optional<double> failed_share;  ///< The share that failed or was not served, from 0 to 1.
  std::optional<double> rate;          ///< Successes per second.
  std::optional<double> p99_ms;
  FAULTLINE_FIELDS(source, failed_share, rate, p99_ms);
};

/// Like ClientsNow, but includes clients of cut-off nodes, whom no load balancer can move.
struct AllClientsNow {
  std::optional<double> failed_share;
  std::string where;  ///< "all in region us", "except n2", or empty.
  FAULTLINE_FIELDS(failed_share, where);
};

/// Sums up all clients over the same few seconds as each node's `NodeStatus::clients`.
struct RecentClients {
  std::optional<double> failed_share;
  bool in_outage = false;  ///< Data is unavailable, so successes do not show that clients are well.
  FAULTLINE_FIELDS(failed_share, in_outage);
};

/// Says how long the clients on one side of a partition failed, over the whole incident.
struct SideAffected {
  std::vector<NodeId> nodes;
  std::string where;  ///< "in region us", "on n5", "in the majority".
  milliseconds affected{0};
  FAULTLINE_FIELDS(nodes, where, affected);
};

/// Sums up `AllClientsNow` over an incident with a partition.
struct AllClients {
  milliseconds affected{0};  ///< How long at least some clients failed.
  double failed_share = 0;   ///< The median share during `affected`.
  double failed_share_max = 0;
  std::vector<SideAffected> sides;  ///< The side that was affected longest comes first.
  std::string sentence;             ///< "28 s in region us, 5 s in region eu".
  FAULTLINE_FIELDS(affected, failed_share, failed_share_max, sides, sentence);
};

/// Says whether all, some or none of the probe's writes succeed through the nodes of a side.
FAULTLINE_ENUM(SideState, serves, partly, refuses, unknown);

/// A group of nodes that reach only each other. The counts are the probe's, since the cut began.
struct Side {
  std::vector<NodeId> nodes;
  std::string name;       ///< "region us", "n4 and n5".
  bool majority = false;  ///< The side has more than half of the cluster's nodes.
  SideState state = SideState::unknown;
  ClientsNow clients;
  std::optional<std::int64_t> writes_succeeded;
  std::optional<std::int64_t> writes_failed;
  std::optional<std::int64_t> reads_checked;
  std::optional<std::int64_t> stale_reads;
  std::string sentence;
  FAULTLINE_FIELDS(nodes, name, majority, state, clients, writes_succeeded, writes_failed,
                   reads_checked, stale_reads, sentence);
};

/// Describes how the running nodes are split into sides that cannot reach each other.
struct Partition {
  WallTime since;
  std::optional<WallTime> until;  ///< Set once it has ended; the other fields are as last seen.
  std::vector<Side> sides;        ///< Two or more, the largest first.
  std::optional<std::int64_t> reads_checked;
  std::optional<std::int64_t> stale_reads;
  std::string sentence;  ///< What the sides do; has no number that changes with the clock.
  std::string evidence;  ///< "0 of 1,204 reads were stale"; empty if no read was checked.
  FAULTLINE_FIELDS(since, until, sides, reads_checked, stale_reads, sentence, evidence);
};

FAULTLINE_ENUM(WriteOutcome, commits, waits, unsure);

/// Says what happens to a write through one side of a partition, or through the whole cluster,
/// depending on whether `Ranges` shows a quorum for its range.
struct WriteOutcomes {
  WriteOutcome with_quorum = WriteOutcome::unsure;
  WriteOutcome without_quorum = WriteOutcome::unsure;
  FAULTLINE_FIELDS(with_quorum, without_quorum);
};

/// Says whether a table is available. `one_side`: only through the majority side of a partition.
FAULTLINE_ENUM(Availability, available, one_side, unknown);

FAULTLINE_ENUM(UnseenPart, everything, quorum, clients, writes);

/// A period of an incident for which some data is missing.
struct UnseenPeriod {
  WallTime from;
  WallTime to;
  UnseenPart what = UnseenPart::everything;
  std::string sentence;  ///< "nothing was recorded from +3 s to +24 s: the exporter was restarted".
  FAULTLINE_FIELDS(from, to, what, sentence);
};

/// Compares one expectation of a scenario with what was measured.
struct Expectation {
  std::string name;  ///< As in Expectations of stream.schema.json.
  std::int64_t expected = 0;
  std::optional<double> actual;
  std::optional<bool> met;  ///< Empty if still open or unknown; `sentence` says why.
  std::string sentence;
  std::optional<YesNo> state = {};            ///< Empty in reports of earlier releases.
  std::optional<WallTime> due = {};           ///< The deadline for meeting it, if that is known.
  std::optional<double> expected_exact = {};  ///< Set if fractional; `expected` is rounded up.
  std::optional<bool> met_so_far = {};  ///< Set while it is open, once what it waits for was seen.
  std::string title = {};               ///< What is expected, if `name` alone does not say it.
  static constexpr auto kYesNo = kExpectationWords;
  FAULTLINE_FIELDS(name, expected, actual, met, sentence, kOnlyIfSet, state, due, expected_exact,
                   met_so_far, title);
};

FAULTLINE_ENUM(PhaseCode, noticed, clients_back, node_back, caught_up, trusted_again);
/// Says whether a phase of recovery was reached. `not_needed`: there was nothing to recover from.
/// `not_reached`: the report ends before the phase.
FAULTLINE_ENUM(PhaseState, reached, not_needed, not_yet, not_reached, not_seen);

/// A step of the recovery from an incident.
struct RecoveryPhase {
  PhaseCode code = PhaseCode::noticed;
  PhaseState state = PhaseState::not_seen;
  std::optional<milliseconds> after;  ///< Time since the incident began; set only if reached.
  std::string name;                   ///< "Clients back".
  std::string text;                   ///< "+4.2 s", "not seen".
  std::string meaning;                ///< What the phase means, or why it has no time.
  FAULTLINE_FIELDS(code, state, after, name, text, meaning);
};

/// Describes an incident: faults that overlap in time and what followed, or trouble without a
/// fault. The numbers are the same as in the incident's report.
struct IncidentView {
  std::string id;
  bool has_report = false;  ///< False only in what earlier releases have recorded.
  WallTime started_at;
  std::optional<WallTime> healed_at;
  std::optional<WallTime> closed_at;  ///< After this time the incident no longer changes.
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
  YesNo result = YesNo::open;
  std::vector<Expectation> expectations;
  std::vector<UnseenPeriod> unseen;
  std::vector<StoryLine> story;  ///< Lines are only appended.
  std::optional<std::int64_t> reads_checked = {};
  std::optional<std::int64_t> stale_reads = {};     ///< Also empty until a read has been checked.
  std::optional<std::int64_t> writes_checked = {};  ///< Acknowledged writes, once all are reread.
  std::optional<std::vector<RecoveryPhase>> phases = {};
  std::optional<AllClients> all_clients = {};  ///< Empty if there was no partition.
  std::optional<AlertFindings> alerts = {};    ///< Empty if the exporter reads no alerts.
  std::optional<Downtime> downtime = {};
  std::string result_note = {};  ///< Says what the expectations do not explain of the result.
  std::optional<std::vector<AlertProgress>> alert_progress = {};
  std::optional<bool> unplanned = {};  ///< Set if no fault or run is part of it.
  std::optional<bool> of_run = {};     ///< Set if a run is part of it.
  static constexpr auto kYesNo = kResultWords;
  FAULTLINE_FIELDS(id, has_report, started_at, healed_at, closed_at, title, summary,
                   clients_affected, clients_back, failed_share_max, p99_before_ms, without_quorum,
                   without_quorum_max, writes_lost, at_least, result, expectations, unseen, story,
                   reads_checked, stale_reads, writes_checked, kOnlyIfSet, all_clients, phases,
                   alerts, downtime, result_note, alert_progress, unplanned, of_run);
};

/// Holds a short statement, and a sentence or two that explain it. Both may be empty.
struct Remark {
  std::string title;
  std::string text = {};

  FAULTLINE_FIELDS(title, text);
};

FAULTLINE_ENUM(ActionCode, wait, start_node, check_node, mend_network, remove_node, look_closer,
               restart_node, add_node, recommission_node, heal_fault, free_space, check_zones,
               finish_upgrade, correct_setup);

/// Holds one thing for an operator to do, and the nodes that it is about.
struct ActionStep {
  ActionCode code = ActionCode::wait;
  Remark step = {};
  std::vector<NodeId> nodes = {};

  FAULTLINE_FIELDS(code, step, nodes);
};

/// Tells an operator what to do while something is wrong, and why.
struct NextAction {
  ActionCode code = ActionCode::wait;
  Remark step = {};
  std::vector<NodeId> nodes = {};      ///< The nodes that the step is about.
  bool unplanned = false;              ///< No fault and no routine work explains the trouble.
  std::optional<WallTime> since = {};  ///< When the trouble began, if that is known.
  Remark risk = {};
  Remark outlook = {};  ///< What happens if nobody acts.
  std::optional<WallTime> outlook_at = {};
  /// All steps, the most urgent first. The first three fields repeat that one.
  std::optional<std::vector<ActionStep>> steps = {};
  std::optional<std::vector<NodeId>> survivors = {};  ///< In an outage, these must keep running.
  std::optional<Remark> leave_alone = {};             ///< Says that in words.

  FAULTLINE_FIELDS(code, step, nodes, unplanned, since, risk, outlook, outlook_at, kOnlyIfSet,
                   steps, survivors, leave_alone);
};

/// The cluster must stay healthy for this long to end an incident, or a step that waits for
/// healing. This is also the interval at which the nodes refresh their gauges.
inline constexpr std::chrono::seconds kWellFor{10};

/// Holds the conclusions about the whole cluster that are drawn from one snapshot.
struct Judgement {
  Headline headline;
  ClientsNow clients;
  std::optional<std::int64_t> ranges_without_quorum;  ///< Also empty while not judged yet.
  bool at_least = false;                              ///< `ranges_without_quorum` is a lower bound.
  bool partitioned = false;                 ///< Nodes are gone, and all of them are only cut off.
  std::vector<StoryLine> next;              ///< The events that are expected, in order of time.
  std::optional<IncidentView> incident;     ///< The current incident, or else the last one.
  std::optional<Partition> partition = {};  ///< Empty if there is none, or its sides are unknown.
  std::optional<bool> healed = {};          ///< By the latest readings; empty if not judged.
  std::string not_healed = {};              ///< Says what is still missing, or not known.
  /// Has one entry for each side of `partition`, or a single entry if there is no partition.
  std::optional<std::vector<WriteOutcomes>> writes = {};
  std::optional<Availability> tables_with_quorum = {};  ///< All other tables are unavailable.
  std::optional<AllClientsNow> all_clients = {};
  std::optional<MaintenanceView> maintenance = {};
  std::optional<Rebuild> rebuild = {};    ///< Empty while no node that held replicas is down.
  std::optional<NextAction> action = {};  ///< Empty while nothing is wrong.
  std::optional<RecentClients> recent_clients = {};
  FAULTLINE_FIELDS(headline, clients, ranges_without_quorum, at_least, partitioned, next, incident,
                   partition, kOnlyIfSet, healed, not_healed, writes, tables_with_quorum,
                   all_clients, maintenance, rebuild, action, recent_clients);
};

}  // namespace faultline
