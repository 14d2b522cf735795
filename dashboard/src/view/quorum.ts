import type { Fault, Range, Ranges, Snapshot } from '../stream/types';
import { goneNodes, stateOf } from './node_state';
import type { Scene } from './scene';
import { isOpen } from './words';

/** Whether the range would have lost its quorum without these nodes. */
export function losesQuorum(range: Range, gone: ReadonlySet<number>): boolean {
  const left = range.replicas.filter((id) => !gone.has(id)).length;
  return left * 2 <= range.replicas.length;
}

/**
 * The ranges that have quorum now and would lose it without `more`. Empty if it is not known where
 * the ranges are, one by one.
 */
export function wouldLose(ranges: Ranges | null, snapshot: Snapshot, more: number[]): Range[] {
  if (!ranges || more.length === 0) return [];
  const now = goneNodes(snapshot);
  const then = new Set([...now, ...more]);
  return ranges.ranges.filter((range) => losesQuorum(range, then) && !losesQuorum(range, now));
}

/** What is expected when a fault ends as planned. */
export interface Step {
  at: number;
  fault: Fault;
  unavailable: number;
  underreplicated: number;
}

let last: { snapshot: Snapshot; ranges: Ranges; steps: Step[] } | null = null;

/**
 * The planned ends of the open faults, with the ranges that are then still affected. Asked for
 * several times for each snapshot.
 */
export function forecast(snapshot: Snapshot, ranges: Ranges | null): Step[] | null {
  if (!ranges || ranges.ranges.length === 0) return null;
  if (last?.snapshot !== snapshot || last.ranges !== ranges)
    last = { snapshot, ranges, steps: stepsOf(snapshot, ranges) };
  return last.steps;
}

/**
 * Without a majority no node can renew its liveness record, so the survivors are suspect as well.
 * They are back as soon as the others are, and so are nodes that are starting.
 */
function stayingDown(snapshot: Snapshot): Set<number> {
  const gone = new Set(goneNodes(snapshot));
  const hasMajority = gone.size * 2 < snapshot.cluster.nodes_expected;
  for (const node of snapshot.nodes) {
    const { ours, word } = stateOf(node, snapshot);
    const waits = !hasMajority && node.process.state === 'reachable';
    if (!ours && (waits || word === 'Starting')) gone.delete(node.node_id);
  }
  return gone;
}

/** Quorum returns with the nodes that are starting, without the end of another fault. */
export function comesBackUnaided(snapshot: Snapshot, ranges: Ranges | null): boolean {
  if (!ranges?.ranges.length) return false;
  if (!snapshot.nodes.some((node) => stateOf(node, snapshot).word === 'Starting')) return false;
  const gone = stayingDown(snapshot);
  return !ranges.ranges.some((range) => losesQuorum(range, gone));
}

function stepsOf(snapshot: Snapshot, ranges: Ranges): Step[] {
  const gone = stayingDown(snapshot);
  const faults = snapshot.faults
    .filter((fault) => isOpen(fault) && fault.node_id !== null)
    .sort((a, b) => a.expires_at_ms - b.expires_at_ms);
  return faults.map((fault, index) => {
    const { node_id: id } = fault;
    if (!faults.slice(index + 1).some((later) => later.node_id === id)) gone.delete(id as number);
    const unavailable = ranges.ranges.filter((range) => losesQuorum(range, gone)).length;
    const missing = ranges.ranges.filter((range) => range.replicas.some((id) => gone.has(id)));
    return {
      at: fault.expires_at_ms,
      fault,
      unavailable,
      underreplicated: missing.length - unavailable,
    };
  });
}

/** Numbers of ranges that are expected from a moment on; `gradual`: they fall until then. */
export interface Expected {
  at: number;
  values: Record<string, number>;
  gradual?: boolean;
}

/** What the charts show after now: faults end, and replicas are copied. */
export function expectedOf({ snapshot, ranges, now }: Scene): Expected[] {
  const steps = forecast(snapshot, ranges) ?? [];
  const { healing } = snapshot;
  const healed = (healing?.state !== 'healed' && healing?.done_at_ms) || Infinity;
  const expected: Expected[] = steps
    // Of faults that end together, only the last step counts.
    .filter(({ at }, index) => (steps[index + 1]?.at ?? Infinity) - at > 1_000)
    .map(({ at, unavailable, underreplicated }) => {
      return { at, values: { unavailable, underreplicated: at < healed ? underreplicated : 0 } };
    });
  if (healed > now && healed < Infinity)
    expected.push({
      at: healed,
      values: { underreplicated: 0 },
      gradual: healing?.state === 'copying',
    });
  return expected.sort((a, b) => a.at - b.at);
}
