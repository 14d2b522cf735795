import type {
  Range,
  Ranges,
  Rebuild,
  Replacement,
  Side,
  Snapshot,
  StoryLine,
} from '../src/stream/types';
import { node } from './fixtures';
import { at, down, kZero, rangesOn } from './scenes';

/** n1 to n3 in region eu, n4 and n5 in region us. */
export function five(change: (snapshot: Snapshot) => void = () => {}, seconds = 0): Snapshot {
  return at(seconds, (it) => {
    it.nodes = ['eu-a', 'eu-b', 'eu-c', 'us-a', 'us-b'].map((place, index) => ({
      ...structuredClone(node(it, 1)),
      node_id: index + 1,
      locality: `region=${place.slice(0, 2)},zone=${place.slice(3)}`,
      connectivity: { peers_lost: 0, peers: [], source: '', read_at_ms: null },
    }));
    delete it.outage;
    change(it);
  });
}

/** bank.accounts on n2, n3 and n4. */
export function accounts(change: Partial<Ranges['ranges'][number]> = {}): Ranges {
  const all = rangesOn('234');
  const tables = all.tables.map((table) => ({
    ...table,
    replicas: { 2: 1, 3: 1, 4: 1 },
    unavailable: change.state === 'unavailable' ? 1 : 0,
    underreplicated: change.state ? 1 : 0,
  }));
  return { ...all, tables, ranges: all.ranges.map((range) => ({ ...range, ...change })) };
}

/** The probe's tables on a real cluster: the counter lies in the ledger's last range, on `voters`. */
export function probeOnly(voters: number[]): Ranges {
  const all = rangesOn('234', '234', voters.join(''));
  const name = 'faultline_probe.ledger';
  const ranges = all.ranges.map((range) => ({ ...range, table: name }));
  const none = { ranges: 0, underreplicated: 0, unavailable: 0, replicas: {}, leases: null };
  const counter = { ...none, name: 'faultline_probe.counter', shared_range: ranges[2] as Range };
  return { ...all, ranges, tables: [{ ...none, name, ranges: 3, replicas: { 4: 1 } }, counter] };
}

export function side(name: string, nodes: number[], state: Side['state']): Side {
  const clients = { source: 'probe', failed_share: null, rate: null, p99_ms: null } as const;
  const counts = { writes_succeeded: 0, writes_failed: 0, reads_checked: 0, stale_reads: 0 };
  return { name, nodes, state, majority: nodes.length > 2, clients, sentence: '', ...counts };
}

/** Region us is cut off. */
export function split(snapshot: Snapshot, state: Side['state'] = 'refuses'): void {
  const sides = [side('region eu', [1, 2, 3], 'serves'), side('region us', [4, 5], state)];
  const counts = { reads_checked: 1_204, stale_reads: 0, sentence: 'One goes on', evidence: '' };
  if (snapshot.judgement) {
    snapshot.judgement.partition = { since_ms: 0, until_ms: null, sides, ...counts };
    snapshot.judgement.tables_with_quorum = 'one_side';
    snapshot.judgement.writes = [
      { with_quorum: 'commits', without_quorum: 'waits' },
      { with_quorum: 'waits', without_quorum: state === 'refuses' ? 'waits' : 'unsure' },
    ];
  }
  for (const id of [4, 5])
    node(snapshot, id).status = { code: 'cut_off', gone: true, unsure: false, ours: true };
}

/** n2 is down, and `rebuilt` of its 66 replicas are rebuilt on n5. It is declared dead at 45 s. */
export function rebuilding(
  stage: Rebuild['stage'],
  rebuilt = 0,
  more: Partial<Rebuild & Replacement> = {},
): Snapshot {
  return five((it) => {
    down(it, 2);
    it.cluster.time_until_store_dead_ms = 45_000;
    const deadAt = kZero + 45_000;
    const replacement: Replacement = {
      counted_by: 'descriptors',
      lost: [{ node_id: 2, replicas: 66, left: 66 - rebuilt, dead_at_ms: deadAt }],
      gained: [{ node_id: 5, replicas: rebuilt }],
      total: 66,
      rebuilt,
      without_free_node: 0,
      without_quorum: 0,
      not_taken: 0,
      nodes_needed: 0,
      done_at_ms: null,
      ...more,
    };
    it.healing = { state: 'copying', sentence: '', ranges: 66, done_at_ms: null, replacement };
    const words = { outlook: '', advice: '', evidence: '' };
    const rebuild = { stage, nodes: [2], stays_down: true, dead_at_ms: deadAt, ...words, ...more };
    const next = stage === 'waiting' && rebuilt === 0 ? [startOfCopying(2, deadAt - 12_000)] : [];
    Object.assign(it.judgement ?? {}, { rebuild, next });
  });
}

export function startOfCopying(id: number, at: number): StoryLine {
  const sentence = `Re-replication of n${id} expected`;
  return {
    at_ms: at,
    code: 'copying',
    tone: 'none',
    sentence,
    nodes: [id],
    faults: [],
    count: null,
  };
}
