import type { ExperimentOrder } from '../src/api/chaos_api';
import { History } from '../src/stream/history';
import type { CheckedTable, Fault, Incident, Judgement, Ranges, Snapshot, StoryLine } from '../src/stream/types';
import { sceneOf as sceneAt, type Scene } from '../src/view/scene';
import { healthySnapshot, killFault, node } from './fixtures';

/** The start of everything in these tests. */
export const kZero = healthySnapshot().timestamp;

type Judged = Snapshot & { judgement: Judgement };

/** A healthy cluster of three with clients, `seconds` after kZero, with changes. */
export function at(seconds: number, change: (snapshot: Judged) => void = () => {}): Snapshot {
  const snapshot = healthySnapshot() as Judged;
  snapshot.seq += Math.round(seconds * 10);
  snapshot.timestamp = kZero + seconds * 1_000;
  change(snapshot);
  return snapshot;
}

export function kill(id: number, from: number, to: number, isOver = false): Fault {
  return {
    ...killFault(),
    id: `f-${id}`,
    node_id: id,
    target: `crdb-${id}`,
    state: isOver ? 'reverted' : 'active',
    created_at_ms: kZero + from * 1_000,
    active_at_ms: kZero + from * 1_000,
    expires_at_ms: kZero + to * 1_000,
    ended_at_ms: isOver ? kZero + to * 1_000 : null,
  };
}

export function down(snapshot: Snapshot, id: number): void {
  node(snapshot, id).status = { code: 'down', gone: true, unsure: false, ours: true };
}

export function line(seconds: number, code: StoryLine['code'], sentence: string): StoryLine {
  const faults = code === 'fault_began' ? ['f-2'] : [];
  return {
    at_ms: kZero + seconds * 1_000,
    code,
    tone: 'none',
    sentence,
    nodes: [],
    faults,
    count: null,
  };
}

/** One that began at kZero and is not over. */
export function incident(more: Partial<Incident> = {}): Incident {
  return {
    id: 'f-2',
    has_report: true,
    started_at_ms: kZero,
    healed_at_ms: null,
    closed_at_ms: null,
    title: 'Killing n2',
    summary: '',
    clients_affected_ms: 5_000,
    clients_back_ms: null,
    failed_share_max: 0.2,
    p99_before_ms: 21,
    without_quorum_ms: 0,
    without_quorum_max: 0,
    writes_lost: null,
    at_least: false,
    result: 'open',
    expectations: [],
    unseen: [],
    story: [line(0, 'fault_began', 'Kill n2')],
    ...more,
  };
}

/** Ranges with the replicas given as text: "123" is on n1, n2 and n3. */
export function rangesOn(...replicas: string[]): Ranges {
  const ranges = replicas.map((text, index) => ({
    id: index + 1,
    table: 'bank.accounts',
    replicas: [...text].map(Number),
    leaseholder: Number(text[0]),
    state: 'healthy' as const,
  }));
  const sums = { underreplicated: 0, unavailable: 0, replicas: {}, leases: null };
  const tables = [{ name: 'bank.accounts', ranges: ranges.length, ...sums }];
  const total = ranges.length;
  return { total, read_at_ms: kZero, leases_read_at_ms: kZero, reason: '', tables, ranges };
}

/** The scene at the last snapshot, after all of them. */
export function sceneOf(
  snapshots: Snapshot[],
  ranges: Ranges | null = null,
  definition: ExperimentOrder | null = null,
): Scene {
  const history = new History();
  for (const snapshot of snapshots) history.add(snapshot);
  const snapshot = snapshots.at(-1) as Snapshot;
  return sceneAt({ snapshot, ranges, history, now: snapshot.timestamp, past: false }, definition);
}

/** n2 was killed at 0 s, for a minute. */
export function outage(seconds: number, change: (snapshot: Judged) => void = () => {}): Snapshot {
  return at(seconds, (it) => {
    it.faults = [kill(2, 0, 60)];
    down(it, 2);
    it.ranges_underreplicated = 65;
    it.verdict.can_lose_nodes = 0;
    Object.assign(it.judgement.headline, { code: 'node_down', tone: 'risk', title: 'n2 is down' });
    Object.assign(it.judgement.clients, { failed_share: 0.2, p99_ms: 48 });
    it.judgement.next = [line(60, 'fault_ended', 'n2 starts again')];
    it.judgement.incident = incident();
    change(it);
  });
}

/** The tables bank.t0, bank.t1 and so on are measured to be in these states, of 4 in all. */
export function measured(seconds: number, ...states: CheckedTable['state'][]): Snapshot {
  const having = (state: string) => states.filter((one) => one === state).length;
  const times = { answered_at_ms: kZero, since_ms: kZero, failed_at_ms: kZero, back_at_ms: null };
  return at(seconds, (it) => {
    it.table_checks = {
      sentence: `${states.length} of 4 tables are measured`, problem: '', disagreement: '',
      tables_total: 4, ranges_total: 4, tables_measured: states.length, ranges_measured: states.length,
      tables_paused: having('paused'), tables_silent: having('silent'), checked_at_ms: it.timestamp,
      tables: states.map((state, index) => ({
        name: `bank.t${index}`, state, ranges: 1, ranges_asked: 1, has_quorum: true,
        silence: state === 'answers' ? null : { ...times, gateways: [1, 2], is_outage: state === 'silent' },
      })),
    };
  });
}
