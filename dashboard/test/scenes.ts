import type { ExperimentOrder } from '../src/api/chaos_api';
import { History } from '../src/stream/history';
import type { ClientLoad, Fault, Ranges, Snapshot } from '../src/stream/types';
import { sceneOf as sceneAt, type Scene } from '../src/view/scene';
import { healthySnapshot, killFault, node } from './fixtures';

/** The start of everything in these tests. */
export const kZero = healthySnapshot().timestamp;

export function load(failing: number, p99 = 21): ClientLoad {
  return {
    valid: true,
    reason: '',
    at_ms: kZero,
    period_ms: 1_000,
    rate: 100,
    errors: failing,
    p50_ms: 3,
    p99_ms: p99,
  };
}

/** A healthy cluster of three with clients, `seconds` after kZero, with changes. */
export function at(seconds: number, change: (snapshot: Snapshot) => void = () => {}): Snapshot {
  const snapshot = healthySnapshot();
  snapshot.clients = load(0);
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
  const gone = node(snapshot, id);
  gone.container_state = gone.container.state = 'exited';
  gone.process.state = 'unreachable';
  gone.liveness.state = 'suspect';
  gone.up = gone.is_live = false;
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

/** n2 is killed at 0 s, some writes fail for 5 s, and it is down until 60 s. */
export function outage(until: number): Snapshot[] {
  const fault = (now: number) => kill(2, 0, 60, now >= 60);
  return Array.from({ length: until + 31 }, (_, index) => index - 30).map((second) =>
    at(second, (it) => {
      if (second < 0) return;
      it.faults = [fault(second)];
      if (second >= 60) return;
      down(it, 2);
      it.clients = load(second < 5 ? 20 : 0, 48);
      it.ranges_underreplicated = 65;
      it.verdict = {
        ...it.verdict,
        state: 'degraded',
        sentence: 'Available, but one more node lost would take quorum from 65 ranges',
        can_lose_nodes: 0,
      };
    }),
  );
}
