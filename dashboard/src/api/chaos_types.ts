// Generated from schema/chaos-api.yaml by `npm run types`. Do not edit.

export type ChaosDocument =
  | Acceptance
  | Capabilities
  | ExperimentList
  | ExperimentRecord
  | ExperimentPlan
  | FaultRecord
  | Lesson
  | LessonOrder
  | PlanNotAccepted;
/**
 * net.*: affects the ports that the running nodes listen on, advertise and join, in the target's own network, but not loopback, the console
 * or Faultline's own containers. Rules follow containers that get another address. partition: blocks traffic between the
 * target and its peers. isolate: blocks traffic with everyone. loss: drops a percentage of packets. latency (see path) and
 * bandwidth: affect what the target sends.
 * cpu.throttle, memory.pressure: lower the container's limits.
 * disk.fill: fills the volume of the store. If the node stops meanwhile, it is started again.
 * disk.slow, disk.stall: limit the container's I/O on the disk of its store; stall blocks it. CockroachDB exits when a
 * sync takes 20 s. The fault then stays active until its deadline, and the node is started again.
 * client.*: hit only the SQL clients of the node. reset: resets their open connections. silence: drops the packets of those.
 * ambiguous: loses the replies to some commits that took effect; it is refused on a node that offers TLS.
 *
 */
export type FaultKind =
  | 'stop'
  | 'kill'
  | 'pause'
  | 'restart'
  | 'net.partition'
  | 'net.isolate'
  | 'net.loss'
  | 'net.latency'
  | 'net.bandwidth'
  | 'cpu.throttle'
  | 'memory.pressure'
  | 'disk.fill'
  | 'disk.slow'
  | 'disk.stall'
  | 'client.reset'
  | 'client.silence'
  | 'client.ambiguous';
/**
 * scheduled: waits for the next run. stopping: its faults are being reverted. stopped: on request. aborted: ended early, see the
 * reason. refused: did not start, see the reason. An experiment with a schedule is done when the schedule ends, whatever the
 * results of its runs.
 *
 */
export type ExperimentState =
  'scheduled' | 'running' | 'stopping' | 'done' | 'stopped' | 'aborted' | 'refused';
export type ExperimentRecord = Experiment & {
  /**
   * Of the current or last run; before the first one, as they were planned.
   */
  steps?: ExpandedStep[];
  /**
   * The hash of each step's accepted plan. Null: no acceptance was needed.
   */
  accepted_plans: (string | null)[];
  /**
   * The last 20, oldest first.
   */
  runs: (ExperimentRun & {
    /**
     * One per step and target.
     */
    records: Fault[];
  })[];
  /**
   * The request, without accept_plan and client. Null: not readable by this version of chaosd.
   */
  definition: ExperimentOrder | null;
};
/**
 * active: its effect is proven. failed: it had no effect, or was reverted at once. reverting: also while its node is awaited.
 * revert_failed: chaosd keeps trying to revert it, or its node has not come back.
 *
 */
export type FaultState =
  'queued' | 'injecting' | 'active' | 'reverting' | 'reverted' | 'failed' | 'revert_failed';
export type FaultRecord = Fault & {
  /**
   * Of the plan under which it was injected. Null: no forecast was recorded.
   */
  forecast: KeptForecast | null;
  /**
   * The state of the cluster during the fault and once after it, as reported by the exporter. Null: no report yet, or no
   * exporter.
   *
   */
  outcome: Outcome | null;
  /**
   * The grade of the forecast in the exporter's report. Begins with "as forecast", "better", "worse" or "unknown"
   * (no forecast, no grade, or no reports from the exporter for more than five seconds); "so far" while it is active. Null:
   * the fault is not in effect.
   *
   */
  score: string | null;
};
/**
 * The problem with the code `plan_not_accepted`.
 */
export type PlanNotAccepted = Problem & {
  plan?: Plan;
  /**
   * Of an experiment: covers the plans of all steps.
   */
  plan_hash?: string;
  /**
   * Of an experiment: one for each step with faults.
   */
  plans?: Plan[];
};

export interface Acceptance {
  /**
   * plan_hash of the accepted plan.
   */
  accept_plan?: string | null;
  /**
   * The holder on whose behalf its reserved nodes may be broken.
   */
  reserved_by?: string | null;
}
export interface Capabilities {
  mode: 'normal' | 'heal-only' | 'read-only';
  guard: 'off' | 'warn' | 'enforce';
  /**
   * Says that the disk of the journal is full, or that the last write has failed. Faults that cannot be recorded are refused. Left out if all is well.
   */
  disk_problem?: string;
  /**
   * Without one, chaosd knows no node id and no impact.
   */
  has_exporter?: boolean;
  /**
   * The cluster whose nodes the targets are. Left out while no target has a node id.
   */
  cluster_id?: string;
  /**
   * New faults are refused.
   */
  lever_engaged: boolean;
  /**
   * The caller's role.
   */
  role?: 'viewer' | 'operator' | 'admin';
  runtime: 'docker' | 'process' | 'kubernetes' | 'systemd';
  runtime_ok: boolean;
  /**
   * Its version, or why it does not respond.
   */
  runtime_detail: string;
  /**
   * Docker hosts with names. runtime_ok is true while at least one of them responds.
   */
  hosts: {
    name: string;
    ok: boolean;
    /**
     * Its version, or why it does not respond.
     */
    detail: string;
  }[];
  max_duration_s: number;
  faults: {
    kind: FaultKind;
    support: 'supported' | 'degraded' | 'unsupported';
    reason: string;
    /**
     * True: it is possible on simulated nodes only, which act as if they had it. Otherwise omitted.
     */
    simulated?: boolean;
    /**
     * net.latency, if degraded: the values of path that are not possible here.
     */
    paths_unsupported?: ('all' | 'sql')[];
  }[];
}
export interface ExperimentList {
  experiments: Experiment[];
}
export interface Experiment {
  id: string;
  name: string;
  /**
   * The requested state.
   */
  desired: 'on' | 'off';
  state: ExperimentState;
  reason: string;
  created_at_ms: number;
  ended_at_ms: number | null;
  next_run_at_ms: number | null;
  runs_total: number;
  /**
   * Runs that were skipped because they were late.
   */
  runs_missed: number;
  /**
   * With for_each expanded, as is the step of a run.
   */
  steps_total: number;
  expect: Expectations;
  last_run: ExperimentRun | null;
  /**
   * The request, without accept_plan and client. Null: not readable by this version of chaosd.
   */
  definition?: ExperimentOrder | null;
  /**
   * Left out if its client has declared none.
   */
  checks?: RunCheck[];
}
/**
 * What every run must meet. The exporter's report of the run evaluates it. Null: not expected.
 */
export interface Expectations {
  /**
   * The number of ranges that may be without quorum at any one time.
   */
  ranges_without_quorum?: number | null;
  /**
   * The number of acknowledged test writes that may be lost.
   */
  writes_lost?: number | null;
  /**
   * The number of the probe's reads that may miss a write which another node had acknowledged.
   */
  stale_reads?: number | null;
  /**
   * The time from the first fault until clients are back at 80 percent of their earlier rate.
   */
  clients_back_within_s?: number | null;
  /**
   * The longest time for which a table may be unavailable, in an outage or while a lease moves. That time is measured as a range, and its upper bound must be within the limit.
   */
  tables_back_within_s?: number | null;
  /**
   * After the last fault has ended, all nodes are up, and all ranges have the replicas that the cluster is large enough for. That includes the 30 s in which a node that has returned is suspect.
   */
  healed_within_s?: number | null;
  /**
   * The time from the first fault until the replicas of the dead nodes are re-replicated to other nodes. It includes the time until the cluster declares them dead.
   */
  rebuilt_within_s?: number | null;
  /**
   * The p99 latency of successful test writes, in the worst second from the first fault to the end of the report.
   */
  p99_ms?: number | null;
  /**
   * The share of test writes that may fail from the first fault to the end of the report. Only nodes that a load balancer would use count.
   */
  writes_failed_percent?: number | null;
  /**
   * What the alerts of your Prometheus must do. The exporter needs --prometheus.address.
   *
   * @minItems 1
   * @maxItems 16
   */
  alerts?: AlertExpectation[] | null;
}
/**
 * It needs either silent, or one or both of the time limits.
 */
export interface AlertExpectation {
  /**
   * Labels that the alert must have, such as alertname and severity. A value may list several, separated by vertical bars. Without any label, it is every alert whose severity is not info or none.
   */
  match?: {
    [k: string]: string;
  } | null;
  /**
   * If true, the expectation applies to paging alerts. Without match, Faultline chooses them by their severity. Alerts that are already firing are left out.
   */
  pages?: boolean | null;
  /**
   * The time from the first fault until such an alert fires.
   */
  fires_within_s?: number | null;
  /**
   * The time from the end of the last fault until none of them fires any more. One must have fired.
   */
  resolves_within_s?: number | null;
  /**
   * True: no such alert may fire.
   */
  silent?: boolean | null;
  /**
   * Limits the expectation to the faults of this step, and to the time until the next step with faults. The first step is 1.
   */
  step?: number | null;
}
export interface ExperimentRun {
  /**
   * Starts at 1.
   */
  number: number;
  state: ExperimentState;
  /**
   * Why it has ended early; while it runs, what its step waits for.
   */
  reason: string;
  started_at_ms: number;
  ended_at_ms: number | null;
  /**
   * The current or last step, from 1.
   */
  step: number;
}
/**
 * The faults and pauses of one run can take at most 24 hours. It can have at most 1000 faults.
 */
export interface ExperimentOrder {
  name: string;
  /**
   * The expected result.
   */
  hypothesis?: string | null;
  /**
   * @minItems 1
   * @maxItems 16
   */
  steps: ExperimentStep[];
  /**
   * The default is one run, now.
   */
  schedule?: Schedule | null;
  /**
   * @minItems 1
   * @maxItems 8
   */
  abort?: AbortCondition[] | null;
  steady_state?: SteadyState | null;
  expect?: Expectations | null;
  /**
   * plan_hash of the accepted plans.
   */
  accept_plan?: string | null;
  /**
   * With this, a fault begins only within 1 s of a heartbeat, and the run is aborted after 10 s without one. It cannot pass until its checks have. Not with a schedule.
   */
  client?: Heartbeat | null;
}
/**
 * Its faults, then wait_s, then until. It needs at least one of the three.
 */
export interface ExperimentStep {
  /**
   * Repeats the step for every node or zone of the cluster, one after the other. Its faults then name no target. Needs the exporter.
   */
  for_each?: 'node' | 'zone' | null;
  /**
   * @minItems 1
   * @maxItems 16
   */
  faults?: FaultRequest[] | null;
  /**
   * Reverts the step's faults before duration_s is over. rebuilt: 5 s after the replicas of its nodes are re-replicated to other nodes. alerts_decided: once the expected alerts that name this step have been evaluated; the next step then waits for Prometheus. Needs the exporter.
   */
  revert_when?: 'rebuilt' | 'alerts_decided' | null;
  /**
   * The pause after the last fault of the step has ended. Abort conditions still apply. The default is 0.
   */
  wait_s?: number | null;
  /**
   * After the faults and the pause, the step lasts until the cluster has been healed for 10 s. Needs the exporter.
   */
  until?: 'healed' | null;
  /**
   * For until. The run is aborted if the cluster has not healed in this time. The default is 600.
   */
  timeout_s?: number | null;
}
/**
 * Exactly one of target, node_id and select is required, except in a step with for_each. A plan and an injection refuse the same
 * faults, with the field /kind: one that may stop the node (stop, kill, restart, memory.pressure, disk.*) if its data would be lost, as
 * with --rm or a store in memory (409); a limit that would change nothing (409); and what the target cannot have (501), such as
 * net.* in a shared network, or disk.* without a volume.
 *
 */
export interface FaultRequest {
  kind: FaultKind;
  /**
   * Name of the target, or any name of its node: id (n3), container, pod, host or host:port. An ambiguous name is refused.
   */
  target?: string | null;
  /**
   * CockroachDB's node id. Needs the exporter.
   */
  node_id?: number | null;
  select?: Selector | null;
  /**
   * The fault is reverted after this time, which chaosd's --fault.max-duration limits. For a restart, the node must run again by then.
   */
  duration_s: number;
  /**
   * Only in a step. The fault begins this long after the step, or a few seconds later if its plan waits for evidence. The default is 0.
   */
  after_s?: number | null;
  /**
   * Only for stop and restart. The time from SIGTERM to SIGKILL, less than duration_s. The default is 30 or half of duration_s, whichever is less.
   */
  grace_s?: number | null;
  /**
   * Names of targets, or node ids. net.partition requires them, except with `select`, where the default is all targets that
   * are not selected. net.loss, net.latency and net.bandwidth affect all peers by default. Not for other kinds.
   *
   *
   * @minItems 1
   */
  peers?: (string | number)[] | null;
  /**
   * in: what the target receives; out: what it sends. The default is both for net.partition and net.isolate, and in for
   * net.loss. net.latency and net.bandwidth only support out.
   *
   */
  direction?: 'both' | 'in' | 'out' | null;
  /**
   * net.loss: 1 to 100 percent of the packets. cpu.throttle: percent of one CPU, at least 1. client.ambiguous: up to 100 percent of the commits.
   */
  percent?: number | null;
  /**
   * client.reset: the time between resets. By default there is one, at the start.
   */
  every_s?: number | null;
  /**
   * client.ambiguous: what the client gets in place of the reply. close (default): its connection ends. error: error 40003.
   */
  reply?: 'close' | 'error' | null;
  /**
   * net.latency: added to a round trip. With path sql at most 5000, including jitter_ms.
   */
  latency_ms?: number | null;
  /**
   * net.latency. The default is 0, and netem allows at most 2147. In Docker, packets keep their order, so a busy link's delay is near the upper end.
   */
  jitter_ms?: number | null;
  /**
   * Only for net.latency. all (default): everything that the target sends, or only to `peers`. Needs a kernel with netem.
   * sql: new connections of SQL clients, through a relay in the target's network. Works on any kernel. Clients are all except
   * other targets and Faultline's own containers. CockroachDB then sees the target's own address as the client's. Existing
   * connections are not delayed. Relayed connections are closed when the fault ends.
   *
   */
  path?: 'all' | 'sql' | null;
  /**
   * net.bandwidth, in 1000 bits per second.
   */
  rate_kbit?: number | null;
  /**
   * memory.pressure. The memory that the target can use in addition to its use at the start. Above it, the kernel may kill the node.
   */
  headroom_mb?: number | null;
  /**
   * disk.fill. What the node can still write, in 1024 * 1024 bytes. At least 10240 if the
   * volume is on the Docker Engine's own disk or is only a folder of a disk.
   *
   */
  leave_mb?: number | null;
  /**
   * disk.slow, in 1024 bytes per second. At least one of the three limits is required.
   */
  read_kb_s?: number | null;
  /**
   * disk.slow, in 1024 bytes per second.
   */
  write_kb_s?: number | null;
  /**
   * disk.slow, reads per second, and the same number of writes.
   */
  iops?: number | null;
  /**
   * For net.*, disk.slow and disk.stall, when the target restarts. end (default): the fault ends. reapply: it is injected
   * again. ignore: it stays active without an effect.
   *
   */
  on_restart?: 'end' | 'reapply' | 'ignore' | null;
}
/**
 * Targets that match all given criteria. At least one of names, node_ids, labels, locality and role is required, except in mode random and for client.*.
 * No match is an error. The same seed selects the same of these targets.
 *
 */
export interface Selector {
  /**
   * The names of the targets.
   *
   * @minItems 1
   * @maxItems 256
   */
  names?: string[] | null;
  /**
   * CockroachDB's node ids.
   *
   * @minItems 1
   * @maxItems 256
   */
  node_ids?: number[] | null;
  /**
   * Labels of the container with their exact values.
   */
  labels?: {
    [k: string]: string;
  } | null;
  /**
   * Locality tiers that the node must have, as a list or separated by commas.
   */
  locality?: string | string[] | null;
  /**
   * most_leases: the match with the most leases. gateway: the node that the exporter currently reads from. leaseholder: nodes
   * with leases of `table`; mode one selects the one with the most, then the lowest node id. quorum: just enough nodes for
   * a range to lose quorum, in any mode; they are chosen again when the fault begins. If the exporter does not know, the
   * fault is refused (409).
   *
   */
  role?: 'most_leases' | 'gateway' | 'leaseholder' | 'quorum' | null;
  /**
   * For the role leaseholder: database.table or database.schema.table with at most 1000 ranges. Quote names that contain dots.
   */
  table?: string | null;
  /**
   * How many of the matching targets to select. Except for `all`, only running targets are selected.
   */
  mode: 'one' | 'all' | 'random' | 'percent';
  /**
   * For mode random.
   */
  count?: number | null;
  /**
   * For mode percent, rounded up.
   */
  percent?: number | null;
  /**
   * The same seed repeats a random choice.
   */
  seed?: number | null;
}
/**
 * The first run starts at once, or as soon as `not_before_ms` and `window` allow. The next one follows after `every_s`, or when the
 * window opens. A run only starts if it can end within the window and before `not_after_ms`. A run that is more than 30 seconds
 * late is counted as missed and skipped.
 *
 */
export interface Schedule {
  /**
   * At least the duration of one run.
   */
  every_s: number;
  /**
   * The number of runs, including refused ones. The default is no limit.
   */
  times?: number | null;
  not_before_ms?: number | null;
  not_after_ms?: number | null;
  window?: /**
   * In UTC. Can span midnight; `days` are then the days on which it starts.
   */
  {
    from: string;
    to: string;
    /**
     * The default is every day.
     *
     * @minItems 1
     */
    days?: ('mon' | 'tue' | 'wed' | 'thu' | 'fri' | 'sat' | 'sun')[] | null;
  } | null;
}
/**
 * Exactly one of verdict, ranges_unavailable and promql. The run is aborted when the condition is met for `for_s`.
 */
export interface AbortCondition {
  /**
   * The cluster state is this or worse. The state settling is ignored.
   */
  verdict?: 'degraded' | 'unavailable' | 'unreachable' | null;
  /**
   * At least this number of ranges without quorum, by the exporter's highest valid count.
   */
  ranges_unavailable?: number | null;
  /**
   * Needs --prometheus.address. Works like the expression of an alert rule: the condition is met if the result has any series.
   * Use absent() to detect missing series.
   *
   */
  promql?: string | null;
  /**
   * How long the condition must be true before the run is aborted. The default is 0.
   */
  for_s?: number | null;
}
/**
 * What the exporter must report before a run begins. Without it, or with null, nothing is checked. An experiment without a
 * schedule is refused with 409 while it is not met; a scheduled run is then recorded as `refused`.
 *
 */
export interface SteadyState {
  /**
   * At least this many nodes are up.
   */
  nodes_up?: number | null;
  /**
   * At least this number of nodes can fail without a loss of quorum.
   */
  can_lose_nodes?: number | null;
  /**
   * At most this many ranges have no quorum.
   */
  ranges_without_quorum?: number | null;
  /**
   * At most this many ranges are under-replicated.
   */
  ranges_underreplicated?: number | null;
}
export interface Heartbeat {
  /**
   * @minItems 1
   * @maxItems 100
   */
  checks?: RunCheck[];
}
/**
 * The workload or a check of the client. It is open until the client reports it, and cannot tell if the client has gone.
 */
export interface RunCheck {
  name: string;
  kind: 'workload' | 'sql' | 'http' | 'command';
  state?: 'open' | 'passed' | 'failed' | 'cannot_tell';
  longest_gap_ms?: number | null;
  /**
   * Attempts in a row that ended alike.
   *
   * @maxItems 500
   */
  spans?: {
    from_ms: number;
    to_ms: number;
    state: 'open' | 'passed' | 'failed' | 'cannot_tell';
  }[];
}
/**
 * A step as it runs. One with for_each becomes one of these for each node or zone.
 */
export interface ExpandedStep {
  /**
   * The step of the request that it comes from, from 1.
   */
  written_as: number;
  /**
   * The node (n3) or the zone (region=eu,zone=a) of for_each; else empty.
   */
  turn: string;
  /**
   * With their targets. Empty if the step only waits.
   */
  faults: FaultRequest[];
  /**
   * Omitted if the faults last until their deadline.
   */
  revert_when?: 'rebuilt' | 'alerts_decided';
  wait_s: number;
  until: 'healed' | null;
  timeout_s: number | null;
  /**
   * Its longest fault, wait_s and timeout_s together.
   */
  longest_s: number;
}
export interface Fault {
  id: string;
  kind: FaultKind;
  state: FaultState;
  target: string;
  /**
   * The parameters as text. Omitted if there are none.
   */
  detail?: string;
  node_id: number | null;
  /**
   * The reason for the state. Starts with "injected_unverified" if the fault was injected but had no effect, or only a part of it. Ends with
   * ": undone" if it was reverted because another node failed and both together would lose quorum.
   *
   */
  reason: string;
  created_at_ms: number;
  active_at_ms: number | null;
  expires_at_ms: number;
  ended_at_ms: number | null;
  /**
   * More than two seconds past its deadline and not reverted.
   */
  overdue: boolean;
  /**
   * The part of the fault that this machine cannot inject. Omitted if the fault is injected completely.
   */
  degraded?: string;
  /**
   * The targets that a network fault names. Omitted if it names none.
   */
  peers?: string[];
  /**
   * The parameters with which a request would repeat the fault, apart from its peers. Left out if there are none.
   */
  parameters?: {
    [k: string]: string | number;
  };
  /**
   * The delay that a net.latency adds between nodes. Omitted for the path sql, and for other kinds.
   */
  delay_ms?: number;
  /**
   * True: the simulator acts as if it had this fault. Otherwise omitted.
   */
  simulated?: boolean;
  /**
   * True: the node should have drained, and was killed. `degraded` says why. Otherwise omitted.
   */
  killed?: boolean;
  /**
   * What the database has not confirmed of its end, and why. With the state revert_failed or failed, the node has not come back. Omitted if nothing is in doubt.
   */
  unconfirmed?: string;
  /**
   * What a fault of clients has hit so far, renewed every 5 seconds and at its end. Omitted if nothing was counted.
   */
  hits?: {
    connections: number;
    /**
     * They took effect, and their replies were lost.
     */
    commits: number;
    /**
     * Those connections that had sent nothing for 5 seconds, and whose client did not connect again. Omitted if 0.
     */
    idle?: number;
    /**
     * Connections of clients that reached the node past the relay of client.ambiguous. They are reset, so that their clients connect again. Omitted if there are none.
     */
    bypassed?: number;
    /**
     * Connections whose application could not be read. If they may be Faultline's own, or passed with TLS, they do not count as hit. Omitted if 0.
     */
    unread?: number;
    /**
     * Each application_name that was hit, up to 16. Omitted if none is known.
     */
    applications?: string[];
  };
  experiment?: ExperimentMark;
  /**
   * What its plan expected. Omitted if there was none.
   */
  forecast?: FaultForecast | null;
}
/**
 * The experiment that injected it. Runs and steps count from 1.
 */
export interface ExperimentMark {
  id: string;
  run: number;
  step: number;
}
/**
 * The number of ranges that lose quorum, their lease or a replica. Null: unknown.
 */
export interface FaultForecast {
  quorum_lost: number;
  lease_lost: number | null;
  under_replicated: number | null;
}
export interface ExperimentPlan {
  /**
   * Hash over all plans. Send it as accept_plan.
   */
  plan_hash: string;
  steps: (ExpandedStep & {
    /**
     * Null: the step only waits.
     */
    plan: Plan | null;
  })[];
}
export interface Plan {
  /**
   * Covers the kinds, targets, broken nodes and the risks that must be accepted.
   */
  plan_hash: string;
  /**
   * Whether the plan is safe, whatever the guard's mode is; `guard` says whether it is allowed. It is yes only with a forecast and without a risk that needs acceptance.
   */
  answer?: 'yes' | 'no' | 'cannot_tell';
  /**
   * Only with `wait=false`. The forecast is there, and the answer may still become yes.
   */
  checking?: boolean;
  /**
   * Where a fault does not do quite what its name says, such as clients that it cannot reach, or where a time may be too short for re-replication. They need no acceptance.
   */
  caveats?: string[];
  /**
   * The conditions of the exporter's answer, as in impact.schema.json. Empty if it gave none.
   */
  conditions?: {
    name: string;
    claim: string;
    state: 'holds' | 'assumed' | 'fails' | 'unknown';
    evidence: string;
    age_ms: number | null;
    /**
     * false if the answer was decided without this condition.
     */
    checked?: boolean;
  }[];
  targets: {
    kind: FaultKind;
    target: string;
    container_id: string;
    node_id: number | null;
    state: string;
    /**
     * Why the fault is not possible now. Empty if it is.
     */
    obstacle: string;
    /**
     * In Kubernetes: the objects of Chaos Mesh that chaosd would create.
     */
    manifests?: {
      [k: string]: unknown;
    }[];
  }[];
  risks: {
    kind:
      | 'lease_loss'
      | 'under_replication'
      | 'quorum_loss'
      | 'majority_of_nodes'
      | 'unknown_impact'
      | 'other_containers'
      | 'machine';
    ranges: number | null;
    sentence: string;
    /**
     * Whether a guard that enforces asks for acceptance because of this risk.
     */
    needs_acceptance?: boolean;
  }[];
  guard: {
    mode: 'off' | 'warn' | 'enforce';
    verdict: 'allow' | 'needs_acceptance' | 'refuse';
    reasons: string[];
  };
  /**
   * The exporter's forecast for these nodes together with those that are already down. Null: unknown.
   */
  forecast: Forecast | null;
}
export interface Forecast {
  ranges_total: number;
  /**
   * Null: unknown for some node.
   */
  lease_lost: number | null;
  /**
   * Ranges that would lose quorum.
   */
  quorum_lost: number;
  /**
   * Present if running nodes count as unavailable. quorum_lost is then an upper bound, and this is the lower one.
   */
  quorum_lost_min?: number;
  quorum_lost_already: number;
  under_replicated: number;
  system_ranges: string[];
  can_lose_nodes_after: number | null;
  sentence: string;
  /**
   * Replicas of these nodes that no other node could take if they stayed down. Null: unknown.
   */
  without_free_node?: number | null;
  /**
   * After this time the cluster declares a node dead and re-replicates its data. Null: unknown.
   */
  time_until_store_dead_ms?: number | null;
  /**
   * One sentence on what happens if these nodes stay down. Empty: unknown.
   */
  rebuild?: string;
}
export interface KeptForecast {
  lease_lost: number | null;
  quorum_lost: number;
  quorum_lost_already: number | null;
  under_replicated: number | null;
  can_lose_nodes_after: number | null;
  sentence: string;
}
/**
 * For the entire cluster, whatever the cause, as the exporter reports it. Null means unknown, not zero.
 */
export interface Outcome {
  /**
   * The fault's forecast.actual in the exporter's report.
   */
  ranges_unavailable: number | null;
  /**
   * The maximum in that report.
   */
  under_replicated: number | null;
  /**
   * The minimum.
   */
  can_lose_nodes: number | null;
  /**
   * All cluster states that occurred, in the order of their first occurrence.
   */
  verdicts: ('available' | 'degraded' | 'settling' | 'unavailable' | 'unreachable' | 'unknown')[];
  watched_ms: number;
  /**
   * The time in effect that the report does not cover.
   */
  unwatched_ms: number;
  /**
   * Why the last report was not valid. Empty if it was.
   */
  blind: string;
  /**
   * Faults that were active at the same time.
   */
  together_with: string[];
}
export interface Lesson {
  /**
   * It grows with each change.
   */
  revision: number;
  /**
   * From 1 to 5, and 6 once the lesson is over.
   */
  step: number;
  /**
   * The table that the lesson follows, or an empty text.
   */
  table: string;
  /**
   * The nodes whose faults belong to this step.
   */
  nodes: number[];
  changed_at_ms: number | null;
}
export interface LessonOrder {
  /**
   * The revision that the caller has read.
   */
  revision: number;
  step: number;
  table?: string;
  /**
   * @maxItems 64
   */
  nodes?: number[];
  duration_s: number;
}
/**
 * RFC 9457.
 */
export interface Problem {
  /**
   * As in X-Request-Id, the log and the audit log.
   */
  request_id?: string;
  type: string;
  title: string;
  status: number;
  detail: string;
  code:
    | 'malformed'
    | 'invalid'
    | 'unauthorized'
    | 'forbidden'
    | 'not_found'
    | 'method_not_allowed'
    | 'conflict'
    | 'plan_not_accepted'
    | 'too_large'
    | 'unsupported_media_type'
    | 'unsupported'
    | 'unavailable'
    | 'timeout'
    | 'upstream'
    | 'internal';
  errors?: {
    /**
     * JSON pointer into the body, or / and the name of a parameter.
     */
    pointer: string;
    detail: string;
  }[];
}
