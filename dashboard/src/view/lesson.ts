// The lesson's chapters. Each page follows from the state of the cluster, whoever has caused it.
import type { Fault, Range, Ranges, Snapshot } from '../stream/types';
import { entryOf } from './catalogue';
import { nodeNames } from './format';
import { afterCut, duringCut } from './lesson_cap';
import { kStep, type Offer, type Page, type Seen } from './lesson_page';
import type { Region } from './map';
import { goneNodes, membersOf } from './node_state';
import { isCounted } from './operate';
import type { Place } from './places';
import { votersOf, worstRange } from './tables';
import { capital, isOpen } from './words';

const kNumbers = 'no one two three four five six seven eight nine'.split(' ');

function isCut({ kind }: Fault): boolean {
  return kind === 'net.partition' || kind === 'net.isolate';
}

/** Returns the chapter that explains the newest fault made by hand since `step` was opened. */
export function stepAfter(step: number, openedMs: number, snapshot: Snapshot): number {
  if (snapshot.judgement?.maintenance?.ended_at_ms === null) return step;
  const [newest] = snapshot.faults
    .filter((one) => isOpen(one) && !one.experiment && one.created_at_ms > openedMs)
    .filter((one) => isCut(one) || (entryOf(one.kind).stopsNode && one.kind !== 'restart'))
    .sort((a, b) => b.created_at_ms - a.created_at_ms);
  if (!newest) return step;
  if (isCut(newest)) return kStep.cut;
  return step === kStep.rebuild ? step : kStep.lose;
}

/** Returns the first of the tables with the fewest replicas left while `down` are stopped. */
export function weakestOf(tables: string[], ranges: Ranges | null, down: number[]): string | null {
  const left = (name: string) => {
    const range = worstRange(ranges, name);
    return range ? votersOf(range).filter((id) => !down.includes(id)).length : Infinity;
  };
  const counts = tables.map(left);
  return tables[counts.indexOf(Math.min(...counts))] ?? null;
}

/**
 * Returns what to cut off: a small region, or else a node, with a minority of `voters`. The system
 * ranges must keep their quorum without it, or no side would work.
 */
export function placeToCut(
  regions: Region[],
  voters: number[],
  ranges: Range[],
): Place | undefined {
  const all = regions.flatMap(({ nodes }) => nodes);
  const groups = [all, voters, ...ranges.filter(({ table }) => !table.includes('.')).map(votersOf)];
  const spares = (nodes: number[]) =>
    groups.every((ids) => 2 * ids.filter((id) => nodes.includes(id)).length < ids.length);
  return [
    ...all.map((id) => ({ name: `n${id}`, nodes: [id] })),
    ...regions.map(({ name, nodes }) => ({ name: `region ${name}`, nodes })),
  ].findLast(({ nodes }) => nodes.some((id) => voters.includes(id)) && spares(nodes));
}

/** Returns the banner of the first screen. `replicas` has the number of each table's replicas. */
export function invitationOf(nodes: number, replicas: number[]): { title?: string; text: string } {
  const [text, [each = 0]] = ['Break one and watch it heal.', replicas];
  if (each < 2 || replicas.some((one) => one !== each)) return { text };
  const [many, some] = [nodes, each].map((one) => kNumbers[one] ?? String(one));
  return { title: capital(`${many} CockroachDB nodes keep ${some} replicas of every table`), text };
}

function start(nodes: number[]): Offer {
  return { button: `Start ${nodeNames(nodes)}`, action: { does: 'start', nodes } };
}

/** Returns the button that ends a partition, or null if there is none. */
function healing({ snapshot }: Seen): Offer | null {
  const faults = snapshot.faults.filter((one) => isOpen(one) && isCut(one));
  if (faults.some(({ state }) => state !== 'reverting'))
    return { button: 'Heal the partition', action: { does: 'end', faults } };
  const isLeft = faults.length > 0 || snapshot.judgement?.partition;
  return isLeft ? { button: 'Waiting for the network…', action: null } : null;
}

/** Returns the button that leads to a cluster with all its nodes, or null if it has them. */
function repair(seen: Seen): Offer | null {
  const { snapshot, down } = seen;
  if (down.length > 0) return start(down);
  const [heal, faults] = [healing(seen), snapshot.faults.filter(isOpen)];
  const away = snapshot.nodes.filter((node) => isCounted(node) && node.status?.gone);
  if (heal || away.length === 0) return heal;
  if (faults.some(({ state }) => state === 'active'))
    return { button: 'End all faults', action: { does: 'end', faults } };
  return { button: `Waiting for ${nodeNames(away.map((one) => one.node_id))}…`, action: null };
}

/** Returns the button that injects the first fault of a chapter, or null if none can be chosen. */
function firstFault(step: number, { write, place }: Seen): Offer | null {
  if (step === kStep.cut)
    return place ? { button: `Isolate ${place.name}`, action: { does: 'cut', step, place } } : null;
  const id = write?.leaseholder ?? write?.voters[0];
  if (id === undefined) return null;
  const button = `Kill n${id}${step === kStep.rebuild ? ' and leave it down' : ''}`;
  return { button, action: { does: 'kill', step, nodes: [id] } };
}

/** Returns the button that leads on from the chapter before `step`. */
function next(step: number, seen: Seen): Offer {
  if (step > kStep.rebuild) return finish(seen);
  const offer = repair(seen) ? null : firstFault(step, seen);
  if (!offer) return { button: 'Next chapter', action: { does: 'open', step } };
  return { ...offer, button: `Next: ${offer.button.replace(/^./, (one) => one.toLowerCase())}` };
}

function finish({ down: nodes }: Seen): Offer {
  const button = nodes.length > 0 ? `Start ${nodeNames(nodes)} and finish` : 'Finish';
  return { button, action: { does: 'finish', nodes } };
}

/** Returns the page of a chapter before its fault. */
function opening(step: number, seen: Seen, question: string): Page {
  const [needed, offer] = [repair(seen), firstFault(step, seen)];
  if (needed) return { text: [question, 'This chapter needs all nodes to be up.'], ...needed };
  if (offer) return { text: [question], ...offer };
  const why =
    step === kStep.cut && seen.write
      ? 'No part of this cluster can be isolated without stopping the rest.'
      : 'The location of the replicas is not known.';
  return { text: [why], ...next(step + 1, seen) };
}

function followWrite(seen: Seen): Page {
  const { counter, added, write } = seen;
  const text = [
    ...(counter === null ? [] : ['Each disc is a replica of the counter.']),
    'The *gateway* forwards your write to the *leaseholder*, which replicates it to the followers.',
    'It commits as soon as a *quorum*, a majority of the replicas, has it.',
  ];
  const [heal, node] = [healing(seen), write?.gateway];
  if (heal || counter === null || added || !node)
    return { text, ...(heal ?? next(kStep.lose, seen)) };
  return { text, button: 'Add 1', action: { does: 'press', node, action: 'add' } };
}

function loseNodes(seen: Seen): Page {
  const { down, write, isDone } = seen;
  if (down.length === 0 && isDone) {
    const needed = repair(seen);
    const text = ['As soon as a second replica is back, a range has its *quorum* again.'];
    return { text, ...(needed ?? next(kStep.cut, seen)) };
  }
  if (down.length === 0 || !write || healing(seen))
    return opening(kStep.lose, seen, 'What if *a node fails*? You can also stop one on its card.');
  const names = `${nodeNames(down)} ${down.length > 1 ? 'are' : 'is'} down.`;
  const left = write.voters.filter((id) => !down.includes(id));
  const nodes = left.slice(Math.floor(write.voters.length / 2));
  if (nodes.length === 0) {
    const rule =
      'A minority cannot know whether its data is current, so the range *stops responding*.';
    return { text: [`${names} ${rule}`], ...start(down), isDone: true };
  }
  return {
    text: [
      `${names} Writes wait a few seconds, until other replicas *take over the leases*.`,
      `${left.length} of ${write.voters.length} replicas are still a quorum. What if that is lost?`,
    ],
    button: `Kill ${nodeNames(nodes)} too`,
    action: { does: 'kill', step: kStep.lose, nodes },
  };
}

function cutNetwork(seen: Seen): Page {
  const heal = healing(seen);
  if (heal?.action || (heal && !seen.isDone)) return { ...duringCut(seen, heal), isDone: true };
  if (seen.isDone) return { text: afterCut(seen), ...(repair(seen) ?? next(kStep.rebuild, seen)) };
  return opening(kStep.cut, seen, 'What if all nodes are up, but some *cannot reach the others*?');
}

function watchRebuild(seen: Seen): Page {
  const { snapshot, down, isDone, leaveDead } = seen;
  if (down.length === 0 && isDone)
    return { text: ['A node that returns *catches up* from the other replicas.'], ...finish(seen) };
  if (down.length === 0 || healing(seen))
    return opening(
      kStep.rebuild,
      seen,
      'What does the cluster do about *a node that never returns*?',
    );
  const names = nodeNames(down);
  const waits = [
    leaveDead.fits
      ? `The cluster waits, in case ${names} ${down.length > 1 ? 'return' : 'returns'}.`
      : leaveDead.caveat,
    'Then it *re-replicates*: it creates a new replica on another node for each missing one.',
  ];
  const isFull = membersOf(snapshot.nodes).length - goneNodes(snapshot).size < 3;
  const texts = {
    waiting: waits,
    copying: waits,
    returned: waits,
    unknown: waits,
    rebuilt: [
      `Other nodes now hold every replica that ${names} had, and *no operator had to step in*.`,
    ],
    partly: ['Some replicas are re-replicated, but *no node has taken the rest*.'],
    nowhere: [
      isFull
        ? 'A node never holds two replicas of one range, so re-replication *needs a fourth node*.'
        : 'A new replica needs a node that can accept it, and *this cluster has none*.',
    ],
    no_quorum: ['A range without quorum *cannot be re-replicated*. It waits until a node returns.'],
  };
  const stage = snapshot.judgement?.rebuild?.stage ?? 'unknown';
  const offer = stage === 'no_quorum' ? start(down.slice(-1)) : finish(seen);
  return { text: texts[stage], ...offer, isDone: true };
}

export const kChapters = [
  { step: kStep.write, title: 'Follow a write', pageOf: followWrite },
  { step: kStep.lose, title: 'Lose a node, then quorum', pageOf: loseNodes },
  { step: kStep.cut, title: 'Partition the network (CAP)', pageOf: cutNetwork },
  { step: kStep.rebuild, title: 'Watch it re-replicate', pageOf: watchRebuild },
];
