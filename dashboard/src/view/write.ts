import type { Range, Ranges, Side, Snapshot, WriteOutcomes } from '../stream/types';
import { nodeNames } from './format';
import { goneNodes, nodesAt } from './node_state';
import { votersOf } from './tables';
import type { Tone } from './words';

/**
 * Describes one write to a range, from one side of a partition or else from the whole cluster. It
 * is an explanation, not a trace. The exporter decides whether the write commits; the page only
 * counts the replicas that answer.
 */
export interface Write {
  side: Side | null;
  /** The nodes that the write can reach. */
  reach: number[];
  voters: number[];
  answering: number[];
  /** The answering followers that are catching up, so that their answer may come late. */
  behind: number[];
  /** Null if there is no leaseholder, or it is not known. */
  leaseholder: number | null;
  gateway: number | null;
  outcome: WriteOutcomes['with_quorum'];
}

/** Returns whether the range agrees with the snapshot. Ranges arrive separately and can lag. */
function isCurrent(range: Range, ranges: Ranges, snapshot: Snapshot, reached: number): boolean {
  const voters = votersOf(range).length;
  if (range.state === 'unavailable') return 2 * reached <= voters;
  const agrees = reached === voters || range.state === 'underreplicated';
  return agrees && ranges.reason === '' && !snapshot.outage?.tables.includes(range.table);
}

/** Returns one write for each side of a partition, or else one. `order` is the map's node order. */
export function writesOf(
  snapshot: Snapshot,
  ranges: Ranges,
  range: Range,
  order: number[],
): Write[] {
  const gone = goneNodes(snapshot);
  const reconnecting = snapshot.nodes
    .filter((node) => node.status?.code === 'cut_off')
    .map((node) => node.node_id);
  const voters = order.filter((id) => votersOf(range).includes(id));
  const sides = snapshot.judgement?.partition?.sides ?? [null];
  const reaches = sides.map((side) =>
    order.filter((id) => (side ? side.nodes.includes(id) : !gone.has(id))),
  );
  const reached = voters.filter((id) => reaches[0]?.includes(id)).length;
  const column = range.state === 'unavailable' ? 'without_quorum' : 'with_quorum';
  const writes = sides.map((side, index): Write => {
    const up = reaches[index] ?? [];
    const entries = side ? up : up.filter((id) => !reconnecting.includes(id));
    // A node that is still shown as cut off is counted only if the write depends on it.
    const areEnough = 2 * voters.filter((id) => entries.includes(id)).length > voters.length;
    const reach = areEnough && entries.includes(range.leaseholder ?? 0) ? entries : up;
    const answering = voters.filter((id) => reach.includes(id));
    const judged = snapshot.judgement?.writes?.[index];
    // If the outcome is the same with and without quorum, the age of the ranges does not matter.
    const holds =
      judged?.with_quorum === judged?.without_quorum || isCurrent(range, ranges, snapshot, reached);
    const outcome = judged && holds ? judged[column] : 'unsure';
    const leaseholder =
      outcome === 'waits' ? null : (answering.find((id) => id === range.leaseholder) ?? null);
    const gateway =
      entries.find((id) => !range.replicas.includes(id)) ??
      entries.find((id) => id !== leaseholder) ??
      leaseholder;
    const behind = nodesAt('catching_up', snapshot).filter(
      (id) => id !== leaseholder && answering.includes(id),
    );
    return { side, reach, voters, answering, behind, leaseholder, gateway, outcome };
  });
  const place = ({ reach: [first = 0] }: Write) => order.indexOf(first);
  return writes.sort((a, b) => place(a) - place(b));
}

/** Says in words how many replicas answer a write, and whether that commits it. */
export function countOf(write: Write): { title: string; why: string; tone: Tone } {
  const { side, voters, answering, behind, leaseholder, outcome } = write;
  const share = `${answering.length} of ${voters.length}`;
  if (outcome === 'waits') {
    const isSmall = side?.majority === false && answering.length > 1;
    const why = isSmall ? 'Most nodes are out of reach.' : 'No majority, so it times out.';
    return { title: `${share}: the write waits`, why, tone: 'hurt' };
  }
  if (outcome === 'unsure')
    return { title: `${share} may answer`, why: 'Whether it commits is not known.', tone: 'none' };
  if (behind.length > 0) {
    // Replicas that are behind are counted only as far as the commit depends on them.
    const counted = Math.max(answering.length - behind.length, Math.floor(voters.length / 2) + 1);
    const title = `${counted} of ${voters.length} replicas answer${leaseholder === null ? '' : ': committed'}`;
    return { title, why: `${nodeNames(behind)} may still be behind.`, tone: 'risk' };
  }
  const isWhole = answering.length === voters.length;
  const tone = isWhole ? 'none' : 'risk';
  if (leaseholder === null)
    return { title: `${share} replicas answer`, why: 'Which one leads is not known.', tone };
  const why = isWhole ? 'A majority of them is enough.' : 'That is still a majority.';
  return { title: `${share} replicas answer: committed`, why, tone };
}

/** One arrow of a write on the map. `to` is null if the arrow ends at the cut. */
export interface Hop {
  from: number;
  to: number | null;
  mark: '2' | '3' | '✕' | '?';
  text: string;
  hurt: boolean;
}

/** Returns a write's arrows. An unanswered arrow to a node in `beyond` ends at the cut. */
export function hopsOf(write: Write, beyond: number[]): Hop[] {
  const { gateway, leaseholder, voters, answering, behind, outcome } = write;
  if (gateway === null) return [];
  const hurt = outcome === 'waits';
  const target = leaseholder ?? (hurt ? answering[0] : undefined) ?? gateway;
  const hop = (to: number | null, mark: Hop['mark'], text: string): Hop => {
    return { from: target, to, mark, text, hurt: hurt && mark !== '✕' };
  };
  const copy = outcome === 'commits' ? 'copy ✓' : 'copy';
  const mark = outcome === 'unsure' ? '?' : '3';
  const copyTo = (id: number) =>
    behind.includes(id) ? hop(id, '?', 'may lag') : hop(id, mark, copy);
  // Where the sides are interleaved on the map, the arrows of the larger side are enough.
  const isTold = write.side?.majority === false && beyond.length === 0;
  const silent = isTold ? [] : voters.filter((id) => !answering.includes(id));
  return [
    ...(gateway === target ? [] : [{ ...hop(target, '2', 'pass on'), from: gateway }]),
    ...answering
      .filter((id) => id !== target)
      .map((id) => (leaseholder !== null || hurt ? copyTo(id) : hop(id, '?', 'leads?'))),
    ...silent.filter((id) => !beyond.includes(id)).map((id) => hop(id, '✕', 'no answer')),
    ...(silent.some((id) => beyond.includes(id)) ? [hop(null, '✕', '')] : []),
  ];
}
