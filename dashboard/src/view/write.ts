import type { Range, Ranges, Side, Snapshot, WriteOutcomes } from '../stream/types';
import { count, nodeNames } from './format';
import { delayBetween } from './node_card';
import { goneNodes, nodesAt } from './node_state';
import { votersOf } from './tables';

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

/** Says how many replicas answer a write, and what becomes of it. */
export interface Count {
  title: string;
  text: string;
  /** How many of the voters are drawn as answering. */
  answering: number;
  tone: 'good' | 'risk' | 'hurt' | 'plain';
}

/** Returns the count of a write to `table`. `isApart`: it is not under its side, so it names it. */
export function countOf(write: Write, table: string, isApart = false): Count {
  const { side, voters, behind, leaseholder, outcome } = write;
  const reached = write.answering.length;
  // Replicas that are behind are counted only as far as the commit depends on them.
  const needed = Math.min(reached, Math.floor(voters.length / 2) + 1);
  const answering = outcome === 'commits' ? Math.max(reached - behind.length, needed) : reached;
  const share = `${answering} of ${voters.length} ${voters.length === 1 ? 'replica' : 'replicas'}`;
  const title = `${share} ${answering === 1 ? 'responds' : 'respond'}`;
  const through =
    side && isApart ? ` through ${side.majority ? 'the majority side' : side.name}` : '';
  const what = side ? `the write${through}` : `a write to ${table}`;
  if (outcome === 'unsure') {
    const text = `it is not known whether ${what} succeeds`;
    return { title: `${share} may respond`, text, answering, tone: 'plain' };
  }
  if (outcome === 'waits') {
    const isSmall = side?.majority === false && 2 * reached > voters.length;
    const text = `${what} waits${isSmall ? ', because most nodes are unreachable' : ''}`;
    return { title, text, answering, tone: 'hurt' };
  }
  const fate = leaseholder === null ? 'the leaseholder is not known' : `${what} commits`;
  const lag = behind.length > 0 ? `; ${nodeNames(behind)} may still be behind` : '';
  const tone = answering === voters.length && behind.length === 0 ? 'good' : 'risk';
  return { title, text: fate + lag, answering, tone };
}

/** Returns a node's role for the followed range, in full and for a narrow card. */
export function roleOf(id: number, range: Range, writes: Write[]): [text: string, short: string] {
  const write = writes.find((one) => one.reach.includes(id));
  const isGateway = write?.gateway === id;
  if (!range.replicas.includes(id)) return isGateway ? ['gateway', 'gateway'] : ['', ''];
  // A leaseholder has an arrow to this node, which says that it gets no answer.
  const hasArrow = writes.some((one) => one.leaseholder !== null);
  if (!write) return hasArrow ? ['replica', 'no reply'] : ['no response', 'no reply'];
  if (write.leaseholder === id) return ['★ leaseholder', '★ leads'];
  if (!write.voters.includes(id)) return ['non-voter', 'no vote'];
  if (write.outcome === 'waits' && write.answering.length === 1) return ['replica, alone', 'alone'];
  return [isGateway ? 'gateway, replica' : 'replica', 'replica'];
}

/** One arrow of a write on the map. `to` is null if the arrow ends at the cut. */
export interface Hop {
  from: number;
  to: number | null;
  answer: 'yes' | 'none' | 'unsure';
  text: string;
  /** What a fault adds to the round trip, such as "+100 ms"; empty if none does. */
  delay: string;
}

/** Returns a write's arrows. An unanswered arrow to a node in `beyond` ends at the cut. */
export function hopsOf(write: Write, beyond: number[], snapshot: Snapshot): Hop[] {
  const { gateway, leaseholder, voters, answering, behind, outcome } = write;
  if (gateway === null) return [];
  const waits = outcome === 'waits';
  const target = leaseholder ?? (waits ? answering[0] : undefined) ?? gateway;
  const hop = (to: number | null, answer: Hop['answer'], text: string, from = target): Hop => {
    const ms = to === null || answer === 'none' ? 0 : delayBetween(snapshot, from, to);
    return { from, to, answer, text, delay: ms > 0 ? `+${count(ms)} ms` : '' };
  };
  const copyTo = (id: number) => {
    if (leaseholder === null && !waits) return hop(id, 'unsure', 'leads?');
    if (behind.includes(id)) return hop(id, 'unsure', 'may lag');
    return hop(id, outcome === 'unsure' ? 'unsure' : 'yes', 'replicates');
  };
  // Only a leaseholder sends copies, so only it can miss an answer.
  const silent = leaseholder === null ? [] : voters.filter((id) => !answering.includes(id));
  return [
    ...(gateway === target ? [] : [hop(target, 'yes', 'forwards', gateway)]),
    ...answering.filter((id) => id !== target).map(copyTo),
    ...silent.filter((id) => !beyond.includes(id)).map((id) => hop(id, 'none', 'no response')),
    ...(silent.some((id) => beyond.includes(id)) ? [hop(null, 'none', 'no response')] : []),
  ];
}
