// Generated from schema/stream.schema.json by `npm run types`. Do not edit.

/**
 * The frames of faultline-exporter on /ws with subprotocol faultline.v1. Without a subprotocol, each message is a Snapshot. GET /api/v1/state returns a Snapshot. Times named *_ms are milliseconds since the Unix epoch. null means unknown, never zero. Clients must ignore unknown fields.
 */
export type Frame =
  HelloFrame | SnapshotFrame | DeltaFrame | EventFrame | RangesFrame | HeartbeatFrame;
/**
 * How far a node is with its restart. catching_up: it is up, and not known to have the writes that it missed; a node's status has that without a maintenance too.
 */
export type NodeStage = 'none' | 'waiting' | 'reserved' | 'down' | 'catching_up' | 'restarted';
/**
 * The last successful response of the user's Prometheus, with times by the exporter's clock. It is also the response of /api/v1/alerts. null: no alerts are read.
 */
export type Alerts = {
  /**
   * null: there has been no successful response.
   */
  read_at_ms: number | null;
  /**
   * Why the last read failed; empty if it did not.
   */
  error: string;
  /**
   * How far the rules look into the past. Omitted if 0.
   */
  evaluation_delay_ms?: number;
  /**
   * The longest in Prometheus' configuration. It is read during an incident.
   */
  scrape_interval_ms: number | null;
  /**
   * All alerts of this cluster. Its interval is the median, and evaluated_at_ms is the latest.
   */
  all: AlertSelection;
  /**
   * One for each match that a run expects.
   */
  selections: AlertSelection[];
} | null;
/**
 * What the exporter has measured by asking ranges of the user's tables for their leaseholders. null: --collector.tables is off.
 */
export type TableChecks = {
  /**
   * Says how many tables and ranges are measured.
   */
  sentence: string;
  /**
   * Says why tables that should be measured are not. Empty if there is no such table.
   */
  problem: string;
  /**
   * The user's tables. null: unknown.
   */
  tables_total: number | null;
  /**
   * The ranges of the user's tables. null: unknown.
   */
  ranges_total: number | null;
  /**
   * The tables whose state is not unknown. The next counts speak only of these.
   */
  tables_measured: number;
  /**
   * The ranges that are being checked, also while one waits for its turn in an outage.
   */
  ranges_measured: number;
  tables_paused: number;
  tables_silent: number;
  /**
   * Every measured range has the result of a check that was sent at this time or later.
   */
  checked_at_ms: number | null;
  /**
   * By name. There are at most 64, with at least one for each range that is checked. Empty in the summary of a recording.
   */
  tables: CheckedTable[];
  /**
   * Says where measurement and computation have differed for 30 s or more. Empty if they have not.
   */
  disagreement: string;
} | null;
/**
 * The present or else the last period in which a table did not respond. It began between answered_at_ms and since_ms, and ended between failed_at_ms and back_at_ms. null: there was none.
 */
export type TableSilence = {
  /**
   * When the last check before it was sent.
   */
  answered_at_ms: number;
  /**
   * When the first check without a response was sent.
   */
  since_ms: number;
  /**
   * When the latest check without a response was sent.
   */
  failed_at_ms: number;
  /**
   * When the next response came. null until then.
   */
  back_at_ms: number | null;
  /**
   * The nodes through which the table did not respond.
   */
  gateways: number[];
  /**
   * The table has been unresponsive, and not only paused.
   */
  is_outage: boolean;
} | null;
/**
 * The alerts of the user's Prometheus in an incident, compared with its outages. Alerts that were active before it, and those with the severity info or none, do not count.
 */
export type AlertFindings = {
  /**
   * missed: data was unavailable, and no alert fired. quiet: none fired, and no data was seen to be unavailable. open: one may still fire.
   */
  outcome: 'cannot_tell' | 'open' | 'fired' | 'missed' | 'quiet';
  title: string;
  text: string;
  /**
   * From the first outage, or without one from the start of the incident, until the first alert fired.
   */
  delay: TimeSpan | null;
  /**
   * How long data surely was unavailable while no alert fired. null without an outage, or if alerts were not seen meanwhile.
   */
  unalerted_ms: number | null;
  /**
   * When data surely was unavailable. downtime has the bounds.
   */
  outages: TimeSpan[];
  /**
   * At most 20.
   */
  alerts: AlertHistory[];
  /**
   * When Prometheus did not respond, or did not evaluate its rules.
   */
  unseen: TimeSpan[];
  read_until_ms: number | null;
} | null;
/**
 * The bounds of a duration whose start and end were not seen exactly. null: no such time was seen.
 */
export type DurationSpan = {
  at_least_ms: number;
  /**
   * null: it has not ended, or one of its ends has no bound.
   */
  at_most_ms: number | null;
  /**
   * Such as 26 to 31 s, rounded outwards.
   */
  text: string;
} | null;
/**
 * The kind of a step. remove_node and finish_upgrade occur only in recordings of releases before 0.8.0.
 */
export type ActionCode =
  | 'wait'
  | 'start_node'
  | 'check_node'
  | 'mend_network'
  | 'remove_node'
  | 'look_closer'
  | 'restart_node'
  | 'add_node'
  | 'recommission_node'
  | 'heal_fault'
  | 'free_space'
  | 'check_zones'
  | 'finish_upgrade'
  | 'correct_setup';

/**
 * First frame after the upgrade; a snapshot follows as soon as there is one.
 */
export interface HelloFrame {
  v: 1;
  boot: string;
  seq: number;
  type: 'hello';
  /**
   * Program and version.
   */
  server: string;
  /**
   * The longest time between two frames. After twice this time without a frame, the connection is stale.
   */
  heartbeat_ms: number;
}
export interface SnapshotFrame {
  v: 1;
  boot: string;
  seq: number;
  type: 'snapshot';
  snapshot: Snapshot;
}
/**
 * The cluster at one instant. Its most important fields are nodes, ranges_total, ranges_unavailable and timestamp.
 */
export interface Snapshot {
  v: 1;
  boot: string;
  seq: number;
  /**
   * When this snapshot was created, ms since the epoch.
   */
  timestamp: number;
  cluster: Cluster;
  verdict: Verdict;
  /**
   * Ranges in the cluster (crdb_internal.ranges_no_leases). null: never read.
   */
  ranges_total: number | null;
  /**
   * Ranges without quorum: the highest count of all valid counting methods. null: unknown, as it is while the state is settling.
   */
  ranges_unavailable: number | null;
  /**
   * Ranges with fewer replicas than their zone configuration asks for, or with a voter on a node that is not up (computed), or the native sum when that is all there is.
   */
  ranges_underreplicated: number | null;
  /**
   * Ranges whose lease is held by no node that is up, by the nodes' gauges, which are up to 10 s old; once the liveness records of the others have expired, the ranges without quorum. null: unknown.
   */
  ranges_without_lease?: number | null;
  /**
   * Sorted by node_id.
   */
  nodes: Node[];
  connectivity: Connectivity;
  sources: Source[];
  /**
   * Faults that are active or ended in the last minute.
   */
  faults: Fault[];
  /**
   * chaosd's targets, including those without a known node.
   */
  targets: Target[];
  ledger?: Ledger;
  /**
   * Test writes through all nodes, in the last second.
   */
  clients?: ClientLoad;
  /**
   * As clients, but rate and errors only count the nodes that are serving, if any is.
   */
  clients_balanced?: ClientLoad;
  /**
   * The statements of all clients, as the nodes count them.
   */
  traffic?: ClientLoad;
  healing?: Healing;
  /**
   * Experiments that run, or whose last run ended in the last minute.
   */
  experiments?: Experiment[];
  outage?: Outage;
  /**
   * By time; empty without descriptors, and while chaosd does not respond.
   */
  outlook?: Outlook[];
  /**
   * Nodes that somebody is about to stop, oldest first. They count as unavailable for can-i, but not for the cluster state.
   */
  reservations?: Reservation[];
  delayed_stops?: DelayedStop[];
  alerts?: Alerts;
  table_checks?: TableChecks;
  /**
   * Recordings of earlier releases do not have it.
   */
  judgement?: Judgement;
}
export interface Cluster {
  /**
   * crdb_internal.node_build_info ClusterID.
   */
  cluster_id: string | null;
  /**
   * crdb_version of the gateway's session.
   */
  version: string | null;
  /**
   * The nodes run crdbsim.
   */
  simulated: boolean;
  contents?: Contents;
  /**
   * Those that are known; it takes the range descriptors to find them.
   */
  missing_stores?: MissingStore[];
  upgrade?: UpgradeSettings;
  /**
   * The cluster setting server.time_until_store_dead. Omitted or null: it could not be read.
   */
  time_until_store_dead_ms?: number | null;
  /**
   * false until the cluster has listed its nodes. nodes_expected and nodes_up then count the configured addresses, and say nothing about the cluster.
   */
  nodes_known?: boolean;
  /**
   * The nodes that are members.
   */
  nodes_expected: number;
  /**
   * Of these, nodes that count as up (see Node.up); while less than 15 s of doubt would mean a loss of quorum, nodes in doubt are included.
   */
  nodes_up: number;
  /**
   * What the loss of each node, zone and region would do. Empty unless every member is up and the range descriptors were read.
   */
  losses?: PlaceLoss[];
}
/**
 * The user's tables, by the range descriptors.
 */
export interface Contents {
  /**
   * null: not all of their names are known.
   */
  tables: number | null;
  /**
   * Those with tables.
   */
  databases: number | null;
  /**
   * Its name, if there is just one.
   */
  database: string;
  /**
   * Of a range of these tables that is not being moved, voting or not.
   */
  replicas_min: number | null;
  replicas_max: number | null;
}
/**
 * A store that holds replicas, and that no running node has.
 */
export interface MissingStore {
  store_id: number;
  /**
   * null: it is not known whose it was.
   */
  node_id: number | null;
}
/**
 * The cluster settings that decide whether a major upgrade finalizes itself. null: unknown.
 */
export interface UpgradeSettings {
  /**
   * The setting version, such as 25.2.
   */
  active_version: string | null;
  /**
   * cluster.preserve_downgrade_option; empty if it is not set.
   */
  preserve_downgrade_option: string | null;
  /**
   * cluster.auto_upgrade.enabled, from v23.2 on.
   */
  auto_upgrade_enabled: boolean | null;
}
/**
 * Whether every range keeps quorum if one place is lost, computed from the range descriptors.
 */
export interface PlaceLoss {
  level: 'node' | 'zone' | 'region';
  /**
   * Such as n2, eu-b or eu.
   */
  name: string;
  survived: boolean;
  /**
   * What would stop, as a sentence; may be empty.
   */
  effect: string;
}
export interface Verdict {
  /**
   * available: every range has quorum and all replicas; degraded: every range has quorum, but replicas or nodes are missing; settling: quorum depends on nodes that are not proven to be up or down; unavailable: at least one range without quorum; unreachable: no node responds; unknown: the nodes or the replica placement are not known.
   */
  state: 'available' | 'degraded' | 'settling' | 'unavailable' | 'unreachable' | 'unknown';
  /**
   * For the headline, such as "Available, can lose 1 more node".
   */
  sentence: string;
  since_ms: number;
  /**
   * How many more nodes can be lost, whichever they are, without a range losing quorum. null: unknown.
   */
  can_lose_nodes: number | null;
  native: Opinion;
  computed: Opinion;
  probe: Opinion;
  /**
   * While a node is down, at most this many ranges have quorum only with a node that is still catching up. null: unknown.
   */
  ranges_may_stall?: number | null;
  /**
   * Nodes that report stuck writes, tripped circuit breakers, or requests that wait for a lease or are refused, although every range has quorum.
   */
  stuck_nodes?: number[];
  /**
   * The nodes' metrics show ranges that serve no requests although their voters are live, for example because they have no Raft leader. The state is then unavailable, and ranges_unavailable does not count these ranges.
   */
  cannot_serve?: boolean;
  /**
   * What must be found out before data can be called available, or an outage be counted in full. gauges: whether the ranges that the nodes count as unavailable are so; stability: whether nodes that failed repeatedly stay up; liveness: whether nodes are live; placement: where the replicas are; nodes: whether nodes that do not respond are up; faults: whether nodes work in spite of a fault; links: whether nodes reach each other; members: which nodes there are.
   */
  checking?:
    | 'nothing'
    | 'gauges'
    | 'stability'
    | 'liveness'
    | 'placement'
    | 'nodes'
    | 'faults'
    | 'links'
    | 'members'
    | null;
  /**
   * Some ranges have no quorum, and others have it only with nodes that are not confirmed to be up. The count and the list of unavailable tables may then be incomplete.
   */
  at_least?: boolean;
  /**
   * Connections between nodes fail, or the cluster no longer shows that they work. One end of each such link then counts as unknown.
   */
  has_cuts?: boolean;
  /**
   * The ranges without quorum hold only Faultline's own tables, so the state is not unavailable.
   */
  only_own_tables?: boolean;
  /**
   * What the cluster lacks, such as "a third node", if all its nodes are up and it is degraded for no other reason. Otherwise empty.
   */
  lacks?: string;
}
/**
 * One way of counting ranges without quorum. native: sum of the gauge ranges_unavailable over the nodes that report themselves live; computed: cached range descriptors x nodes that are up; probe: whether the range that the probe writes to responds (off by default); it reports 0 only if computed agrees.
 */
export interface Opinion {
  valid: boolean;
  ranges_unavailable: number | null;
  /**
   * Why it is not valid; empty when it is.
   */
  reason: string;
  read_at_ms: number | null;
}
export interface Node {
  node_id: number;
  /**
   * Advertised RPC address, host:port.
   */
  address: string;
  sql_address: string;
  /**
   * host:port at which the exporter connects to the node's SQL port, if that is not sql_address, such as a published port; otherwise null.
   */
  sql_dial_address?: string | null;
  /**
   * host:port of /health and /_status/vars; null when unknown.
   */
  http_address: string | null;
  locality: string;
  /**
   * Build tag of the node.
   */
  version: string;
  started_at_ms: number | null;
  /**
   * Whether the node counts as up. A node that the cluster reports as live is up, whether or not the exporter can connect to it; null while that is in doubt.
   */
  up?: boolean | null;
  /**
   * Whether the cluster reports the node as live (gossip_nodes.is_live). The last value is kept for up to 15 s while no node's gossip can be trusted; null when unknown.
   */
  is_live: boolean | null;
  /**
   * Replicas on the node's stores.
   */
  ranges: number | null;
  /**
   * Ranges whose leaseholder is on this node.
   */
  leader_ranges: number | null;
  container_id: string | null;
  container_state:
    'created' | 'running' | 'paused' | 'restarting' | 'exited' | 'removed' | 'unknown';
  liveness: NodeLiveness;
  process: NodeProcess;
  container: NodeContainer;
  replication: NodeReplication;
  probe?: NodeProbe;
  connectivity: NodeConnectivity;
  /**
   * By store_id, from crdb_internal.kv_store_status (source kv_status); null when unknown, as while the key-value layer does not respond or the node has stopped writing.
   */
  stores: Store[] | null;
  /**
   * Only a member counts in the cluster's figures, state and answers. dead and never_joined: the node holds no replicas, and was not decommissioned. decommissioning: it is down and holds no replicas, and its decommissioning was not finished. Older recordings lack this field; there, every node is a member whose liveness is not decommissioned.
   */
  membership?: 'member' | 'dead' | 'never_joined' | 'decommissioning' | 'decommissioned';
  /**
   * Stores that hold replicas and that the running node does not have; null when unknown.
   */
  stores_missing?: number | null;
  /**
   * A load balancer would send clients to it: it has responded and been ready for 3 s.
   */
  serving?: boolean;
  status?: NodeStatus;
  /**
   * Test writes through this node, in the last second.
   */
  clients?: ClientLoad;
  /**
   * The statements of all clients of this node, from its own metrics (sql_service_latency, sql_failure_count).
   */
  traffic?: ClientLoad;
}
/**
 * The node's liveness record, from the gossip of another node.
 */
export interface NodeLiveness {
  state:
    'live' | 'suspect' | 'draining' | 'dead' | 'decommissioning' | 'decommissioned' | 'unknown';
  reason: string;
  since_ms: number | null;
  /**
   * The next state if nothing changes, such as dead. decommissioned has no time: it follows when the node has no replicas left.
   */
  next_state: string | null;
  next_at_ms: number | null;
  epoch: number | null;
  expires_at_ms: number | null;
  /**
   * The node that reported it.
   */
  witness_node_id: number | null;
  read_at_ms: number | null;
  /**
   * What the two gateways that are asked say of it, when it is not the same, such as "n1 reports live, n2 reports suspect"; else empty. The state is the worse one.
   */
  disagreement: string;
  disagreement_since_ms: number | null;
}
/**
 * Whether the process responds to the exporter (TCP to the SQL port, GET /health, GET /health?ready=1).
 */
export interface NodeProcess {
  /**
   * unresponsive: connections are accepted but get no response (paused, stalled); unreachable: connections fail.
   */
  state: 'reachable' | 'unresponsive' | 'unreachable' | 'unknown';
  reason: string;
  /**
   * GET /health?ready=1 returned 200.
   */
  ready: boolean | null;
  since_ms: number | null;
  read_at_ms: number | null;
  /**
   * The certificate of its HTTP port is not trusted, as reason says.
   */
  untrusted?: boolean;
}
export interface NodeContainer {
  state: 'created' | 'running' | 'paused' | 'restarting' | 'exited' | 'removed' | 'unknown';
  /**
   * Name of chaosd's target; null: no target for this node.
   */
  name: string | null;
  since_ms: number | null;
  read_at_ms: number | null;
}
/**
 * The node's own gauges (/_status/vars). When valid is false the numbers are the last ones reported, and must not be shown as current. Gauges are up to 10 s old: while they do not add up to the cluster's numbers, ranges_unavailable and ranges_underreplicated are null.
 */
export interface NodeReplication {
  valid: boolean;
  reason: string;
  /**
   * liveness_livenodes; 0 when the node does not count itself as live.
   */
  live_nodes: number | null;
  /**
   * Metric ranges: the ranges that this node counts.
   */
  ranges_counted: number | null;
  ranges_unavailable: number | null;
  ranges_underreplicated: number | null;
  read_at_ms: number | null;
}
/**
 * Results of the probe through this node: writes at a steady rate, and once a second SELECT 1 and a read, in the probe's own table. Off by default (--collector.probe).
 */
export interface NodeProbe {
  /**
   * Probed in the last seconds.
   */
  valid: boolean;
  /**
   * Why it is not valid, or the last error; otherwise empty.
   */
  reason: string;
  /**
   * The last SELECT 1 succeeded; null: never tried.
   */
  select_ok: boolean | null;
  /**
   * Some of the last writes succeeded; clients.errors shows how many did not.
   */
  write_ok: boolean | null;
  read_ok: boolean | null;
  /**
   * The duration of the last successful one.
   */
  select_ms: number | null;
  write_ms: number | null;
  read_ms: number | null;
  /**
   * null while all three succeed.
   */
  failing_since_ms: number | null;
  read_at_ms: number | null;
  /**
   * As in Ledger, of the reads through this node.
   */
  reads_checked?: number;
  stale_reads?: number;
}
/**
 * The node's connections to its peers, from its metrics (rpc_heartbeats_*, rpc_connection_*) and from kv_node_status.activity.
 */
export interface NodeConnectivity {
  /**
   * The number of peers without a working connection; null when unknown.
   */
  peers_lost: number | null;
  /**
   * By node_id; in clusters of more than 16 nodes only the peers that are not connected.
   */
  peers: PeerLink[];
  /**
   * The metrics that were used; empty: none.
   */
  source: string;
  read_at_ms: number | null;
}
export interface PeerLink {
  node_id: number;
  /**
   * cut: both respond to the exporter but cannot connect to each other; down: the peer does not run; unknown: the gauges do not show which peer it is.
   */
  state: 'connected' | 'cut' | 'down' | 'unknown';
  latency_ms: number | null;
}
export interface Store {
  store_id: number;
  /**
   * Replicas on the store.
   */
  ranges: number;
  leases: number;
  capacity_bytes: number;
  available_bytes: number;
  used_bytes: number;
}
/**
 * One word for a node, and what it means for its replicas.
 */
export interface NodeStatus {
  /**
   * back: it serves, and gets no leases yet; leaving: it is being decommissioned; silent: it accepts connections but does not respond.
   */
  code:
    | 'live'
    | 'back'
    | 'starting'
    | 'restarting'
    | 'draining'
    | 'leaving'
    | 'silent'
    | 'paused'
    | 'down'
    | 'cut_off'
    | 'suspect'
    | 'dead'
    | 'decommissioned'
    | 'unknown';
  /**
   * Its replicas do not count.
   */
  gone: boolean;
  /**
   * It does not respond, and the cluster has not decided that it is down.
   */
  unsure: boolean;
  /**
   * A fault is active on it, and explains its state.
   */
  ours: boolean;
  stage?: NodeStage;
  clients?: ClientsOfNode;
  clients_now?: ClientsOfNode;
  /**
   * When the node became unavailable. Omitted if that is not known.
   */
  gone_since_ms?: number;
}
/**
 * What the clients of one node experienced in the last 4 seconds, from the same source as the judgement's clients. As clients_now: their part of the judgement's all_clients, in its period.
 */
export interface ClientsOfNode {
  /**
   * wait: the node does not respond; idle: no statement has ended.
   */
  code: 'succeed' | 'some_fail' | 'all_fail' | 'wait' | 'not_connected' | 'idle' | 'unknown';
  /**
   * From 0 to 1.
   */
  failed_share: number | null;
  /**
   * They are affected, but the judgement's clients do not count them, because a load balancer would avoid the node.
   */
  left_out: boolean;
}
/**
 * Statements of SQL clients during one period. When valid is false, the numbers are null.
 */
export interface ClientLoad {
  valid: boolean;
  /**
   * Why it is not valid; empty when it is.
   */
  reason: string;
  /**
   * The end of the period.
   */
  at_ms: number | null;
  period_ms: number | null;
  /**
   * Statements per second, including those that failed.
   */
  rate: number | null;
  /**
   * Statements per second that failed.
   */
  errors: number | null;
  /**
   * Latency of those that succeeded; null if none did.
   */
  p50_ms: number | null;
  p99_ms: number | null;
}
/**
 * Nodes that cannot connect to each other although the exporter can connect to each: a partial partition, which no other metric shows.
 */
export interface Connectivity {
  /**
   * Every node that responds reports its connections, and the reports are consistent.
   */
  valid: boolean;
  /**
   * Why it is not valid; empty when it is.
   */
  reason: string;
  /**
   * The pairs whose connections are counted as failed, for whatever reason. links says which of these links have really failed.
   */
  cuts: Cut[];
  /**
   * The links between running nodes that have failed and were not seen to work since. The others are healthy if valid is true.
   */
  links?: LinkRecord[] | null;
  /**
   * Connections that have been lost for at least 10 s, as text, such as "n2 and n4 cannot reach each other"; else empty.
   */
  sentence: string;
}
export interface Cut {
  nodes: [number, number];
  since_ms: number;
}
export interface LinkRecord {
  nodes: [number, number];
  /**
   * A link that fails is suspected, and cut after 10 s. It is reconnecting if one of its nodes has just returned, or its fault has just ended. It is unknown if the counts are missing, or may mean another link.
   */
  state: 'whole' | 'suspected' | 'cut' | 'reconnecting' | 'unknown';
  /**
   * When its connections began to fail.
   */
  since_ms: number;
  /**
   * The latest counts show that its connections fail.
   */
  fails: boolean;
  /**
   * They have failed for at least 10 s.
   */
  has_lasted: boolean;
}
export interface Source {
  name:
    | 'process'
    | 'metrics'
    | 'gossip'
    | 'placement'
    | 'zones'
    | 'containers'
    | 'kv_status'
    | 'cluster_log'
    | 'probe'
    | 'alerts'
    | 'tables';
  /**
   * The last read succeeded.
   */
  ok: boolean;
  /**
   * The error; empty when ok.
   */
  error: string;
  /**
   * The node that was read last.
   */
  gateway: string | null;
  /**
   * Last good read.
   */
  read_at_ms: number | null;
  took_ms: number | null;
  /**
   * The last good read is older than the source's limit.
   */
  stale: boolean;
  /**
   * Why the source is off, for example because the cluster is too large or the KV layer does not respond; empty when it is on.
   */
  off: string;
  /**
   * Set if a grant would end the error.
   */
  grant?: MissingGrant | null;
}
/**
 * A privilege that the exporter's SQL user lacks.
 */
export interface MissingGrant {
  /**
   * Says what the user may not do.
   */
  refused: string;
  /**
   * Such as SYSTEM VIEWCLUSTERMETADATA.
   */
  privilege: string;
  /**
   * The user's name, quoted as SQL needs it.
   */
  user: string;
}
/**
 * As in chaos-api.yaml.
 */
export interface Fault {
  id: string;
  kind:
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
  state: 'queued' | 'injecting' | 'active' | 'reverting' | 'reverted' | 'failed' | 'revert_failed';
  /**
   * Name of the container or process.
   */
  target: string;
  /**
   * The parameters as text. Omitted if there are none.
   */
  detail?: string;
  node_id: number | null;
  /**
   * The reason for the state.
   */
  reason: string;
  created_at_ms: number;
  active_at_ms: number | null;
  expires_at_ms: number;
  ended_at_ms: number | null;
  /**
   * Past its deadline and not reverted.
   */
  overdue: boolean;
  /**
   * The part of the fault that this machine cannot inject; left out if the fault is injected completely.
   */
  degraded?: string;
  /**
   * The targets that a network fault names; left out if it names none.
   */
  peers?: string[];
  /**
   * The delay that a net.latency adds between nodes; left out for the path sql, and for other kinds.
   */
  delay_ms?: number;
  /**
   * true: the simulator acts as if it had this fault; the machine's network and disk are not touched. Otherwise left out.
   */
  simulated?: boolean;
  /**
   * True: the node should have drained, and was killed. `degraded` says why. Otherwise omitted.
   */
  killed?: boolean;
  /**
   * As a request for the same fault has them.
   */
  parameters?: {
    [k: string]: unknown;
  };
  /**
   * What a fault of clients has hit so far, renewed every 5 seconds and at its end. Omitted if nothing was counted.
   */
  hits?: {
    connections: number;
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
  /**
   * What the database has not confirmed of its end, and why. With the state revert_failed or failed, the node has not come back. Omitted if nothing is in doubt.
   */
  unconfirmed?: string;
  /**
   * The experiment that injected it. Omitted for single faults. Runs and steps count from 1.
   */
  experiment?: {
    id: string;
    run: number;
    step: number;
  };
  /**
   * What its plan expected. Omitted if there was none.
   */
  forecast?: {
    quorum_lost: number;
    lease_lost: number | null;
    under_replicated: number | null;
  };
}
export interface Target {
  name: string;
  container_id: string;
  runtime: 'docker' | 'process' | 'kubernetes' | 'systemd';
  state: 'created' | 'running' | 'paused' | 'restarting' | 'exited' | 'removed' | 'unknown';
  state_since_ms: number | null;
  /**
   * host or host:port that the node may advertise.
   */
  addresses: string[];
  node_id: number | null;
  /**
   * Why the state is unknown; left out otherwise.
   */
  reason?: string;
}
/**
 * The results of the test writes since the exporter started; all null while the probe is off.
 */
export interface Ledger {
  on: boolean;
  /**
   * The database acknowledged them.
   */
  acknowledged: number | null;
  /**
   * Acknowledged, and found by a later read. The newest writes have not been read yet.
   */
  read_back?: number | null;
  /**
   * The database refused them.
   */
  refused: number | null;
  /**
   * The result is unknown (57014, 40003, 58C00, a broken connection): landed + absent + unresolved, and those that are not read back (more than 8 of one node and range at once, or in a dropped table).
   */
  ambiguous: number | null;
  /**
   * Found by a later read.
   */
  landed: number | null;
  /**
   * Not found within two minutes.
   */
  absent: number | null;
  unresolved: number | null;
  /**
   * Acknowledged, but not found by a later read. Must be 0.
   */
  lost: number | null;
  /**
   * Refused, but found by a later read.
   */
  phantom: number | null;
  /**
   * Every write that was acknowledged from then until checked_until_ms has been verified, by a read that began at checked_until_ms or later.
   */
  checked_from_ms?: number | null;
  /**
   * null: there was no such read yet.
   */
  checked_until_ms?: number | null;
  /**
   * Reads that succeeded, of a row whose write another node had acknowledged before the read began.
   */
  reads_checked?: number | null;
  /**
   * Those of them that returned an older value. Must be 0.
   */
  stale_reads?: number | null;
  /**
   * When the last stale read was found.
   */
  stale_at_ms?: number | null;
  /**
   * Writes that are due per node and second: --probe.rate.
   */
  rate?: number | null;
}
/**
 * When all ranges will be fully replicated again, and what that waits for.
 */
export interface Healing {
  /**
   * healed: nothing is missing; waiting: until a node is declared dead, returns or has caught up; copying: new replicas are being made; blocked: it does not heal unless a node returns or is added.
   */
  state: 'healed' | 'waiting' | 'copying' | 'blocked' | 'unknown';
  /**
   * Such as "n2 is declared dead in 3:10, then 53 ranges are re-replicated"; empty when nothing is missing.
   */
  sentence: string;
  /**
   * Ranges that are missing a replica.
   */
  ranges: number | null;
  /**
   * The forecast. null: unknown, or never by itself.
   */
  done_at_ms: number | null;
  catch_up?: CatchUp;
  /**
   * Omitted or null: no node that held replicas is down, or the range descriptors are not known.
   */
  replacement?: Replacement | null;
}
/**
 * Whether the replicas on live nodes have the writes that they missed, by the Raft metrics of the leaders.
 */
export interface CatchUp {
  /**
   * caught_up: the gauges show no more than ordinary load; checking: a node is back, and the gauges do not show yet how far behind it is; behind: followers cannot acknowledge writes; unknown: some gauges cannot be read, and no node is waited for.
   */
  state: 'caught_up' | 'checking' | 'behind' | 'unknown';
  /**
   * The nodes that are waited for. Empty also if it is not known which they are.
   */
  nodes: number[];
  /**
   * What is waited for, with its progress; empty when nothing is.
   */
  sentence: string;
  /**
   * Raft snapshots that followers wait for, without those of rebalancing. null: unknown, or nothing is waited for.
   */
  snapshots: number | null;
  /**
   * Raft log entries that all followers together are behind. null: unknown, or nothing is waited for.
   */
  entries_behind: number | null;
}
/**
 * Counts the replicas of nodes that are down: those that the cluster has replaced, and those that it cannot replace. It stays for 15 s after the last of these nodes has returned, if any replica was replaced.
 */
export interface Replacement {
  /**
   * gauges: the cluster has over 2,000 ranges, so the progress comes from the nodes' own counts.
   */
  counted_by: 'descriptors' | 'gauges';
  /**
   * By node_id.
   */
  lost: LostNode[];
  /**
   * The nodes that have taken new replicas, by node_id.
   */
  gained: GainedReplicas[];
  /**
   * The replicas of all lost nodes. It grows if one of their ranges is split.
   */
  total: number;
  /**
   * Those that have a new replica in their place.
   */
  rebuilt: number;
  /**
   * Those that no node can take.
   */
  without_free_node: number;
  /**
   * Those that cannot be replaced because their range, or the meta or liveness range, has no quorum.
   */
  without_quorum: number;
  /**
   * Of those still to be replaced: a zone configuration that the exporter cannot see may rule out the free nodes, so there is no forecast. Absent if there are none.
   */
  in_doubt?: number;
  /**
   * Those that another node could take, although the cluster has re-replicated nothing for 90 s.
   */
  not_taken: number;
  /**
   * How many more nodes are needed to re-replicate every replica.
   */
  nodes_needed: number;
  /**
   * Where those nodes are needed, such as "region eu"; empty if they can be anywhere.
   */
  needed_in?: string;
  /**
   * All replicas that no node can take belong to system ranges.
   */
  only_system_ranges?: boolean;
  /**
   * The range descriptors show all that rebuilt counts.
   */
  confirmed?: boolean;
  /**
   * When all replicas that another node can take are expected to be re-replicated. null until a rate was measured, and when nothing is being re-replicated.
   */
  done_at_ms: number | null;
}
/**
 * A node that is down and held replicas, or that has just returned.
 */
export interface LostNode {
  node_id: number;
  /**
   * Its replicas that were replaced, plus left.
   */
  replicas: number;
  /**
   * Its replicas that are still to be replaced.
   */
  left: number;
  /**
   * The end of its liveness record plus server.time_until_store_dead. Re-replication can begin up to 19 s earlier. null: unknown.
   */
  dead_at_ms: number | null;
  /**
   * When the exporter first saw it down.
   */
  down_since_ms?: number;
  /**
   * When it was seen up again; null while it is down.
   */
  back_at_ms?: number | null;
}
/**
 * Counts the new replicas that one node has taken.
 */
export interface GainedReplicas {
  node_id: number;
  replicas: number;
}
/**
 * An experiment of chaosd and its last run.
 */
export interface Experiment {
  id: string;
  name: string;
  state: 'scheduled' | 'running' | 'stopping' | 'done' | 'stopped' | 'aborted' | 'refused';
  reason: string;
  run: number;
  /**
   * The current or last step, from 1.
   */
  step: number;
  steps_total: number;
  started_at_ms: number | null;
  ended_at_ms: number | null;
  expect: Expectations;
  /**
   * The checks of its client, as RunCheck in chaos-api.yaml.
   */
  checks?: {
    [k: string]: unknown;
  }[];
  /**
   * The request with which chaosd runs it again.
   */
  scenario?: {
    [k: string]: unknown;
  };
}
/**
 * What the run must meet to pass. null: not asked for.
 */
export interface Expectations {
  /**
   * At most, at any time.
   */
  ranges_without_quorum: number | null;
  /**
   * At most.
   */
  writes_lost: number | null;
  /**
   * Clients have 80 % of their earlier rate again within this time after each fault.
   */
  clients_back_within_s: number | null;
  /**
   * The cluster has healed within this time after the last fault has ended.
   */
  healed_within_s: number | null;
  /**
   * At most. Omitted if it is not asked for.
   */
  stale_reads?: number | null;
  /**
   * At most, in every second. Omitted if it is not asked for.
   */
  p99_ms?: number | null;
  /**
   * At most, of test writes in the entire run. Omitted if it is not asked for.
   */
  writes_failed_percent?: number | null;
  /**
   * Omitted if none is asked for.
   */
  alerts?: AlertExpectation[];
  /**
   * The longest time for which a table may be unavailable, in an outage or while a lease moves. That time is measured as a range, and its upper bound must be within the limit. Omitted if it is not asked for.
   */
  tables_back_within_s?: number | null;
  /**
   * All replicas of the nodes that the run took down are re-replicated to other nodes within this time after the first fault. Omitted if it is not asked for.
   */
  rebuilt_within_s?: number | null;
}
/**
 * As in chaos-api.yaml. What is not asked for is omitted.
 */
export interface AlertExpectation {
  match: {
    [k: string]: string;
  };
  fires_within_s?: number;
  resolves_within_s?: number;
  silent?: boolean;
  pages?: boolean;
  step?: number;
}
/**
 * What is unavailable: the tables that are silent in table_checks, and what the ranges without quorum belong to by the descriptors.
 */
export interface Outage {
  /**
   * The user's tables; the probe's is none of them. null: unknown.
   */
  tables_total: number | null;
  tables_unavailable: number;
  /**
   * The first 20 of those, by name.
   */
  tables: string[];
  /**
   * What the system's ranges among them stop.
   */
  system: string[];
  /**
   * A range to which the probe writes has no quorum.
   */
  probe_table: boolean;
}
/**
 * The ranges that are still affected when faults have ended as planned.
 */
export interface Outlook {
  at_ms: number;
  /**
   * That end then.
   */
  faults: string[];
  ranges_unavailable: number;
  /**
   * With a voter missing, quorum or not.
   */
  ranges_underreplicated: number;
}
/**
 * An approval to stop nodes, which is kept for its holder.
 */
export interface Reservation {
  id: string;
  /**
   * Empty: it was stored and cannot be read, so no stop is approved until it ends.
   */
  nodes: number[];
  /**
   * As the client gave it; no proof of identity.
   */
  holder: string;
  since_ms: number;
  /**
   * It ends earlier if its holder has restarted the nodes, or if it is released.
   */
  until_ms: number;
  run?: RestartRun;
  /**
   * Why its nodes are not safe to stop any more. Absent while nothing objects.
   */
  unsafe?: string;
}
/**
 * What a rolling restart says of itself, in the parameters run_nodes, run_started_before_ms and run_pause_ms of its reservation. No answer depends on it.
 */
export interface RestartRun {
  /**
   * All that it has chosen.
   */
  nodes: number[];
  /**
   * A node that has started since then needs no restart.
   */
  started_before_ms: number;
  /**
   * It waits at least this long between two batches.
   */
  pause_ms: number;
}
/**
 * A pod that Kubernetes wants to stop, and that the gate does not let go yet.
 */
export interface DelayedStop {
  /**
   * null: the exporter's own pod, or its node is not known.
   */
  node_id: number | null;
  pod: string;
  /**
   * Who wants to stop it.
   */
  holder: string;
  since_ms: number;
  reason: string;
  /**
   * false: the gate only warns. It has let the pod go, and lists it for a minute.
   */
  enforced: boolean;
}
/**
 * The alerts that have some labels, and the health of the rules that can produce them.
 */
export interface AlertSelection {
  match: {
    [k: string]: string;
  };
  rules: number;
  /**
   * Says which rules were treated as paging alerts. Omitted unless match has the label __pages__.
   */
  pages?: string;
  /**
   * The rules whose selectors have no series. Omitted if none is known.
   */
  blind?: {
    /**
     * Those that lack series in every operand of `or`.
     */
    count: number;
    /**
     * With series, none of them would fire for a shorter fault.
     */
    needs_ms: number;
    /**
     * With series, none of them would fire sooner after a fault began.
     */
    fires_after_ms?: number;
    sentence: string;
  };
  /**
   * The rules whose series were not looked up, which happens only in incidents. Omitted if 0.
   */
  unchecked?: number;
  /**
   * How long its firing alerts may outlast their cause, by keep_firing_for and the window of their expression. Omitted if 0 or over 10 minutes.
   */
  keeps_firing_ms?: number;
  /**
   * Names the rules that compare a count of nodes with a number, also those outside of match. Omitted if none is known.
   */
  node_counts?: string;
  /**
   * A label of match that none of the rules is known to give.
   */
  unsure_label: string;
  /**
   * Changes when the definition of one of the rules does.
   */
  digest: string;
  /**
   * Each rule has been evaluated since this time.
   */
  evaluated_at_ms: number | null;
  interval_ms: number;
  /**
   * Names a rule that fails, with its error.
   */
  failure: string;
  /**
   * Names a rule that is not being evaluated.
   */
  stall: string;
  /**
   * The newest first.
   */
  active: ActiveAlert[];
  /**
   * Alerts that became active at this time or before may be left out.
   */
  cut_at_ms: number | null;
}
/**
 * The alerts of one rule that became active in the same evaluation.
 */
export interface ActiveAlert {
  name: string;
  severity: string;
  summary: string;
  state: 'pending' | 'firing';
  active_at_ms: number;
  /**
   * The first evaluation after hold_ms. It may lie in the future.
   */
  fires_at_ms: number;
  /**
   * The rule's `for`.
   */
  hold_ms: number;
}
/**
 * What was measured of one table.
 */
export interface CheckedTable {
  /**
   * database.table
   */
  name: string;
  /**
   * paused: it does not respond, but a lease may only be moving. silent: that has lasted too long, so it is an outage. unknown: it was not checked recently or since an outage began, its checks are refused, or it has never responded.
   */
  state: 'unknown' | 'answers' | 'paused' | 'silent';
  ranges: number;
  ranges_asked: number;
  /**
   * Computed for the ranges that are checked. null: unknown.
   */
  has_quorum: boolean | null;
  silence: TableSilence;
}
/**
 * What the facts of the snapshot mean. Clients show it and decide nothing themselves.
 */
export interface Judgement {
  headline: Headline;
  clients: ClientsNow;
  /**
   * null also while that is not evaluated yet.
   */
  ranges_without_quorum: number | null;
  /**
   * That number is a lower bound.
   */
  at_least: boolean;
  /**
   * Nodes are unavailable, but all of them are only isolated.
   */
  partitioned: boolean;
  /**
   * What is expected, by its time.
   */
  next: StoryLine[];
  /**
   * The current one, or else the last.
   */
  incident: Incident | null;
  /**
   * null: there is none, or the link failures do not form sides.
   */
  partition?: Partition | null;
  /**
   * By the last readings no fault is active, every range is fully replicated, and every node is live and no longer suspect.
   */
  healed?: boolean;
  /**
   * What is missing for that, or not known. Omitted or empty if it has healed.
   */
  not_healed?: string;
  /**
   * One for each side of partition, in their order; without sides, one for the entire cluster.
   */
  writes?: WriteOutcomes[];
  recent_clients?: RecentClients;
  all_clients?: AllClientsNow;
  /**
   * Omitted or null: there has been none in the last 15 minutes.
   */
  maintenance?: Maintenance | null;
  /**
   * Omitted or null whenever healing.replacement is.
   */
  rebuild?: Rebuild | null;
  /**
   * The availability of each table that has no range without quorum. one_side: only through the majority of a partition, also until the other nodes are back after its end.
   */
  tables_with_quorum?: 'available' | 'one_side' | 'unknown';
  /**
   * Omitted or null while nothing is wrong.
   */
  action?: NextAction | null;
}
/**
 * The worst that was true in the last 3 seconds. It has no number that moves with the clock.
 */
export interface Headline {
  /**
   * From the best to the worst.
   */
  code:
    | 'all_well'
    | 'node_leaving'
    | 'running'
    | 'fault_open'
    | 'not_known'
    | 'replicas_missing'
    | 'node_down'
    | 'leases_moving'
    | 'clients_fail'
    | 'stale_reads'
    | 'quorum_suspected'
    | 'quorum_lost'
    | 'unreachable'
    | 'writes_lost';
  /**
   * did: a fault or its end; risk: one step from an outage; hurt: clients are affected.
   */
  tone: 'none' | 'did' | 'risk' | 'hurt';
  /**
   * It may change soon, or is not known.
   */
  unsure: boolean;
  title: string;
  text: string;
  /**
   * That the title names.
   */
  nodes: number[];
}
/**
 * Clients in the last period that was measured.
 */
export interface ClientsNow {
  /**
   * probe: test writes through the nodes that a load balancer would use; cluster: all statements, as the nodes count them.
   */
  source: 'probe' | 'cluster' | 'none';
  /**
   * Failed or not served, from 0 to 1.
   */
  failed_share: number | null;
  /**
   * Succeeded per second.
   */
  rate: number | null;
  p99_ms: number | null;
}
/**
 * A line of a timeline, or of what is expected next.
 */
export interface StoryLine {
  at_ms: number;
  code:
    | 'fault_began'
    | 'fault_ended'
    | 'fault_failed'
    | 'fault_overdue'
    | 'node_gone'
    | 'node_back'
    | 'cut'
    | 'cut_mended'
    | 'quorum_lost'
    | 'quorum_back'
    | 'replicas_missing'
    | 'replicas_back'
    | 'clients_fail'
    | 'clients_back'
    | 'writes_lost'
    | 'writes_proven'
    | 'unseen'
    | 'stale_reads'
    | 'node_dead'
    | 'copying'
    | 'rebuilt'
    | 'no_free_node'
    | 'clients_slow'
    | 'alert_pending'
    | 'alert_firing'
    | 'alert_resolved'
    | 'tables_silent'
    | 'tables_back'
    | 'tables_paused';
  /**
   * did: a fault or its end; risk: one step from an outage; hurt: clients are affected.
   */
  tone: 'none' | 'did' | 'risk' | 'hurt';
  sentence: string;
  nodes: number[];
  /**
   * Ids.
   */
  faults: string[];
  /**
   * Ranges, writes or percent, as in the sentence.
   */
  count: number | null;
}
/**
 * Faults that overlap in time and what followed, or trouble without a fault. The numbers are those of its report.
 */
export interface Incident {
  id: string;
  /**
   * false only in recordings of releases before 0.9.0.
   */
  has_report: boolean;
  /**
   * true if no fault or run is part of it. Such an incident opens again if one of its nodes fails again within 2 minutes.
   */
  unplanned?: boolean;
  /**
   * true if a run is part of it.
   */
  of_run?: boolean;
  started_at_ms: number;
  /**
   * Since when the cluster has been healthy; it can become null again until the incident is closed.
   */
  healed_at_ms: number | null;
  /**
   * Nothing of it changes any more, unless it is unplanned and recurs.
   */
  closed_at_ms: number | null;
  title: string;
  summary: string;
  /**
   * How long some statements failed.
   */
  clients_affected_ms: number | null;
  clients_back_ms: number | null;
  failed_share_max: number | null;
  p99_before_ms: number | null;
  /**
   * How long some range was counted to have no quorum. It lacks the time until that was noticed, which downtime includes.
   */
  without_quorum_ms: number | null;
  without_quorum_max: number | null;
  writes_lost: number | null;
  /**
   * Something was not seen, so the numbers are lower bounds.
   */
  at_least: boolean;
  /**
   * Of the expectations. open: it is not over; cannot_tell: none is broken, and one could not be checked; nothing_checked: there are none.
   */
  result: 'open' | 'passed' | 'failed' | 'cannot_tell' | 'nothing_checked';
  expectations: Check[];
  unseen: Unseen[];
  alerts?: AlertFindings;
  downtime?: Downtime;
  /**
   * For chaosd: how far each expectation of alerts is decided that names the current step. Omitted without one.
   */
  alert_progress?: {
    /**
     * The id of the run's report.
     */
    run: string;
    step: number;
    /**
     * The result may still depend on how long the faults last.
     */
    needs_faults: boolean;
    /**
     * The next step would disturb the result, or inherit an alert.
     */
    needs_time: boolean;
  }[];
  /**
   * Explains a pass in spite of an outage. Omitted otherwise.
   */
  result_note?: string;
  /**
   * Always the same five. Absent without a fault, and in what earlier releases stored.
   */
  phases?: RecoveryPhase[];
  /**
   * Lines are only appended, at most 200.
   */
  story: StoryLine[];
  /**
   * As in Ledger, from the first fault on.
   */
  reads_checked?: number | null;
  /**
   * null also while no read has been checked.
   */
  stale_reads?: number | null;
  /**
   * Missing or null: there was no partition.
   */
  all_clients?: AllClients | null;
  /**
   * Acknowledged test writes; null until all of them have been read back.
   */
  writes_checked?: number | null;
}
/**
 * An expectation of the run, and how it stands.
 */
export interface Check {
  name:
    | 'ranges_without_quorum'
    | 'writes_lost'
    | 'clients_back_within_s'
    | 'healed_within_s'
    | 'stale_reads'
    | 'p99_ms'
    | 'writes_failed_percent'
    | 'rebuilt_within_s'
    | 'tables_back_within_s'
    | 'alerts.fires_within_s'
    | 'alerts.resolves_within_s'
    | 'alerts.silent';
  /**
   * What is expected, in words. Only expectations of alerts have it.
   */
  title?: string;
  expected: number;
  /**
   * Only if the limit is not a whole number; expected is then rounded up.
   */
  expected_exact?: number;
  actual: number | null;
  met: boolean | null;
  sentence: string;
  /**
   * open: not broken so far, and not over. met needs that its whole window was observed.
   */
  state: 'open' | 'met' | 'not_met' | 'cannot_tell';
  /**
   * By when it must be true, if that is known.
   */
  due_ms?: number;
  /**
   * true while the state is open, once what it waits for has been seen in time. A later fault of the run can still break it.
   */
  met_so_far?: boolean;
}
/**
 * Seconds of an incident of which something is not known.
 */
export interface Unseen {
  from_ms: number;
  to_ms: number;
  what: 'everything' | 'quorum' | 'clients' | 'writes';
  sentence: string;
}
/**
 * A span of time.
 */
export interface TimeSpan {
  from_ms: number;
  to_ms: number;
}
/**
 * What the alerts of one name and severity did.
 */
export interface AlertHistory {
  name: string;
  severity: string;
  summary: string;
  /**
   * The rule's `for`.
   */
  hold_ms: number;
  spans: AlertSpan[];
  sentence: string;
}
/**
 * A time in which an alert was pending or firing.
 */
export interface AlertSpan {
  state: 'pending' | 'firing';
  from_ms: number;
  /**
   * null: it lasted until read_until_ms.
   */
  to_ms: number | null;
}
/**
 * The outages and pauses of an incident. Data is unavailable while a range is computed to have no quorum, or a table is measured to be unresponsive. paused is the longest time for which a table did not respond without that being an outage. Releases before 0.6.0 omit it.
 */
export interface Downtime {
  unavailable: DurationSpan;
  paused: DurationSpan;
  /**
   * States both times; empty if there is neither.
   */
  sentence: string;
  /**
   * Says how much was measured, and what was computed.
   */
  basis: string;
  /**
   * Says where measurement and computation differed for long; else empty.
   */
  disagreement: string;
  /**
   * The outages that were seen, in order. Omitted if there is none: unavailable is then only the time for which data may have been unavailable while quorum was not seen.
   */
  periods?: OutagePeriod[];
  /**
   * The affected tables that are known by name. Only reports have it.
   */
  tables?: TableDowntime[];
}
/**
 * An outage that began between began_after_ms and from_ms, and ended between to_ms and ended_by_ms. null is unknown.
 */
export interface OutagePeriod {
  began_after_ms: number | null;
  from_ms: number;
  to_ms: number;
  ended_by_ms: number | null;
}
/**
 * How long one table did not serve, and how that is known. unavailable is the sum of its outages, and paused its longest pause.
 */
export interface TableDowntime {
  name: string;
  unavailable: DurationSpan;
  paused: DurationSpan;
  /**
   * Its checks got no response.
   */
  measured: boolean;
  /**
   * One of its ranges had no quorum by the range descriptors.
   */
  computed: boolean;
}
/**
 * A step of the recovery. noticed is the first time that it happened, the others are the last.
 */
export interface RecoveryPhase {
  code: 'noticed' | 'clients_back' | 'node_back' | 'caught_up' | 'trusted_again';
  /**
   * not_needed: there was nothing to recover from; not_reached: the report ends before it.
   */
  state: 'reached' | 'not_needed' | 'not_yet' | 'not_reached' | 'not_seen';
  /**
   * After started_at_ms; null unless it is reached.
   */
  after_ms: number | null;
  name: string;
  /**
   * The time, or the state in words.
   */
  text: string;
  /**
   * What it stands for, or why it has no time.
   */
  meaning: string;
}
/**
 * Test writes on all sides, in an incident with a partition. The other figures of clients leave out nodes that a load balancer would avoid.
 */
export interface AllClients {
  /**
   * How long some failed.
   */
  affected_ms: number;
  /**
   * The median of that time, from 0 to 1.
   */
  failed_share: number;
  failed_share_max: number;
  /**
   * The longest first; at most 20.
   */
  sides: SideAffected[];
  /**
   * Such as "28 s in region us, 5 s in region eu".
   */
  sentence: string;
}
/**
 * How long writes through the nodes of one side failed, in the entire incident.
 */
export interface SideAffected {
  nodes: number[];
  /**
   * Such as "in region us" or "on n5".
   */
  where: string;
  affected_ms: number;
}
/**
 * The nodes that run are split into sides. The counts are the probe's, since since_ms; null while it is off.
 */
export interface Partition {
  since_ms: number;
  /**
   * In a report: when it ended. The rest is as it was last seen.
   */
  until_ms: number | null;
  /**
   * Two or more, the largest first. A node that is down is on no side.
   */
  sides: Side[];
  reads_checked: number | null;
  stale_reads: number | null;
  /**
   * What the sides do. It has no number that moves with the clock.
   */
  sentence: string;
  /**
   * Such as "0 of 1,204 reads were stale"; empty if none was checked.
   */
  evidence: string;
}
/**
 * Nodes that reach each other, and no other node.
 */
export interface Side {
  nodes: number[];
  /**
   * Such as "region us" or "n4 and n5".
   */
  name: string;
  /**
   * More than half of the cluster's nodes.
   */
  majority: boolean;
  /**
   * All, some or none of the test writes through its nodes succeeded in the last seconds.
   */
  state: 'serves' | 'partly' | 'refuses' | 'unknown';
  clients: ClientsNow;
  writes_succeeded: number | null;
  writes_failed: number | null;
  /**
   * The reads that its nodes responded to.
   */
  reads_checked: number | null;
  stale_reads: number | null;
  sentence: string;
}
/**
 * What becomes of a write through these nodes, by the state of its range in Ranges.
 */
export interface WriteOutcomes {
  /**
   * To a range that is not listed as unavailable.
   */
  with_quorum: 'commits' | 'waits' | 'unsure';
  /**
   * To a range that is listed as unavailable.
   */
  without_quorum: 'commits' | 'waits' | 'unsure';
}
/**
 * All clients in the last 4 seconds, which are also those of each node's status.clients.
 */
export interface RecentClients {
  /**
   * The mean of all_clients.failed_share; null while that is.
   */
  failed_share: number | null;
  /**
   * Some data is unavailable, or the headline still says so. Statements that succeed then do not show that clients are unaffected.
   */
  in_outage: boolean;
}
/**
 * The period of clients, with test writes on every side of a partition: no load balancer moves clients across it.
 */
export interface AllClientsNow {
  /**
   * Failed or not served, from 0 to 1.
   */
  failed_share: number | null;
  /**
   * Such as "all in region us"; may be empty.
   */
  where: string;
}
/**
 * Restarts that belong together, from reservations and delayed pods.
 */
export interface Maintenance {
  started_at_ms: number;
  /**
   * It is done, or nothing shows that it continues. It becomes null again if it resumes.
   */
  ended_at_ms: number | null;
  /**
   * Who restarts, and how far it is.
   */
  title: string;
  /**
   * What it waits for.
   */
  text: string;
  /**
   * false: the incident is about something else, or has done harm.
   */
  is_main_story: boolean;
  /**
   * In the order of their turns.
   */
  nodes: MaintenanceNode[];
}
/**
 * One node's part in a maintenance. A time is null unless it was seen.
 */
export interface MaintenanceNode {
  node_id: number;
  stage: NodeStage;
  /**
   * It was reserved, or the gate let it go.
   */
  began_at_ms: number | null;
  down_at_ms: number | null;
  back_at_ms: number | null;
  /**
   * The wait for it to catch up ended.
   */
  caught_up_at_ms: number | null;
  /**
   * The stage and its durations in words.
   */
  text: string;
}
/**
 * What the counts of healing.replacement mean.
 */
export interface Rebuild {
  /**
   * waiting: no node is dead yet, and other nodes can take some replicas. copying: they are being re-replicated. rebuilt: the range descriptors show that all are. partly: some are re-replicated, and no node can take the rest. nowhere: no node can take any. no_quorum: the rest wait for quorum. returned: the nodes came back after some replicas were re-replicated. unknown: it is not known which nodes are up.
   */
  stage:
    'unknown' | 'waiting' | 'copying' | 'rebuilt' | 'partly' | 'nowhere' | 'no_quorum' | 'returned';
  /**
   * The nodes whose replicas these are.
   */
  nodes: number[];
  /**
   * One of them is dead, or is not expected back before it is declared dead.
   */
  stays_down: boolean;
  /**
   * When the first of them is, or was, declared dead. null: unknown.
   */
  dead_at_ms: number | null;
  /**
   * A few words on what follows, such as "waits until n2 returns or a node is added"; may be empty.
   */
  outlook: string;
  /**
   * Says which replicas no node can take, and what would help; empty if there are none.
   */
  advice: string;
  /**
   * Such as "0 of 412 acknowledged writes were lost"; empty until the probe has verified its writes after re-replication.
   */
  evidence: string;
}
/**
 * Tells an operator what to do while something is wrong, and why.
 */
export interface NextAction {
  code: ActionCode;
  /**
   * What to do.
   */
  step: Remark;
  /**
   * The nodes that the step is about.
   */
  nodes: number[];
  /**
   * No fault and no routine work explains the trouble.
   */
  unplanned: boolean;
  /**
   * When the trouble began.
   */
  since_ms: number | null;
  /**
   * What is at risk.
   */
  risk: Remark;
  /**
   * What happens if nobody acts.
   */
  outlook: Remark;
  /**
   * When that happens.
   */
  outlook_at_ms: number | null;
  /**
   * All steps, the most urgent first. code, step and nodes repeat that one.
   */
  steps?: ActionStep[];
  /**
   * In an outage, the nodes that must keep running.
   */
  survivors?: number[];
  /**
   * Says in words that the survivors must keep running.
   */
  leave_alone?: Remark;
}
/**
 * A short statement, and a sentence or two that explain it. Both may be empty.
 */
export interface Remark {
  title: string;
  text: string;
}
/**
 * One thing for an operator to do.
 */
export interface ActionStep {
  code: ActionCode;
  /**
   * What to do.
   */
  step: Remark;
  /**
   * The nodes that the step is about.
   */
  nodes: number[];
}
/**
 * Turns the snapshot with seq == base_seq into the one with seq: `set` and each entry of `nodes` are merge patches (as RFC 7396, except that null is a value, unknown, and never removes a member) of the top level and of the node with that id; nodes in `removed_nodes` are removed. A client whose snapshot is not base_seq sends {"type":"resync"} and gets a snapshot.
 */
export interface DeltaFrame {
  v: 1;
  boot: string;
  seq: number;
  type: 'delta';
  base_seq: number;
  /**
   * Merge patch of the top level, without nodes. Arrays are replaced completely.
   */
  set: {
    [k: string]: unknown;
  };
  /**
   * node_id as text -> merge patch of that node; an unknown id is a new node.
   */
  nodes: {
    [k: string]: {
      [k: string]: unknown;
    };
  };
  removed_nodes: number[];
}
export interface EventFrame {
  v: 1;
  boot: string;
  seq: number;
  type: 'event';
  event: Event;
}
export interface Event {
  /**
   * Unique within one boot.
   */
  id: number;
  at_ms: number;
  /**
   * replica_change, range_change (system.rangelog) and node_log (system.eventlog) are the cluster's own log entries, with its timestamps. They can arrive later than newer events. range_change is also: ranges lose quorum or replicas, or have them again. disagreement: two gateways report different states of a node. connectivity: nodes that cannot connect to each other. delayed_stop: the gate begins to delay a pod (code delayed), or only warns (would_delay).
   */
  kind:
    | 'container_state'
    | 'process_state'
    | 'liveness_state'
    | 'leases_moved'
    | 'verdict'
    | 'fault'
    | 'source'
    | 'node_joined'
    | 'node_removed'
    | 'replica_change'
    | 'range_change'
    | 'node_log'
    | 'disagreement'
    | 'connectivity'
    | 'delayed_stop';
  severity: 'info' | 'warning' | 'critical';
  node_id: number | null;
  /**
   * The fault that caused it.
   */
  fault_id: string | null;
  /**
   * The event as text, such as "n2 container exited".
   */
  sentence: string;
  /**
   * The cause as text, such as "kill of crdb-2" or "n2 container exited"; empty when unknown.
   */
  cause: string;
  /**
   * Id of the earlier event that caused it.
   */
  cause_id: number | null;
  /**
   * What happened, within its kind: the state that was reached, or back, quorum_lost, quorum_back, replicas_missing, replicas_back, overdue, stale, fresh, cut, mended, disagree, agree.
   */
  code?: string;
  /**
   * The number of ranges or leases in the sentence.
   */
  count?: number;
}
/**
 * Where the ranges are. Sent to clients that have sent {"type":"subscribe","ranges":true}: first the complete list, then what has changed.
 */
export interface RangesFrame {
  v: 1;
  boot: string;
  seq: number;
  type: 'ranges';
  /**
   * true: replaces everything. false: `ranges` are new or changed, `removed` no longer exist; the other fields are always complete.
   */
  whole: boolean;
  removed: number[];
  ranges: Ranges;
}
/**
 * The response of GET /api/v1/ranges.
 */
export interface Ranges {
  /**
   * null: never read.
   */
  total: number | null;
  /**
   * When the replicas were read.
   */
  read_at_ms: number | null;
  /**
   * When the leaseholders were read; null: never.
   */
  leases_read_at_ms: number | null;
  /**
   * Why there is nothing, or why it is old; otherwise empty.
   */
  reason: string;
  /**
   * In key order; system contains all ranges that belong to no table of a user.
   */
  tables: TableRanges[];
  /**
   * In key order. Empty above 2,000 ranges: `tables` has the sums.
   */
  ranges: Range[];
}
export interface TableRanges {
  /**
   * database.table, or system.
   */
  name: string;
  /**
   * Those that begin in the table. The other counts are of these, too.
   */
  ranges: number;
  /**
   * The range that begins before the table and contains its first rows, or all of them. Left out if there is none.
   */
  shared_range?: Range;
  underreplicated: number;
  /**
   * Without quorum.
   */
  unavailable: number;
  /**
   * node_id as text -> replicas.
   */
  replicas: {
    [k: string]: number;
  };
  /**
   * node_id as text -> leases; null: unknown.
   */
  leases: {
    [k: string]: number;
  } | null;
}
export interface Range {
  id: number;
  /**
   * As in `tables`.
   */
  table: string;
  /**
   * Node ids, sorted.
   */
  replicas: number[];
  /**
   * Those of the replicas that count for quorum, sorted.
   */
  voters?: number[];
  /**
   * Those of the replicas that were made in place of a node that is still down, sorted. Omitted if there are none.
   */
  rebuilt_on?: number[];
  /**
   * null: unknown, or none.
   */
  leaseholder: number | null;
  /**
   * unavailable: without quorum; moving: a replica is being added or removed.
   */
  state: 'healthy' | 'underreplicated' | 'unavailable' | 'moving';
}
export interface HeartbeatFrame {
  v: 1;
  boot: string;
  seq: number;
  type: 'heartbeat';
  at_ms: number;
}
