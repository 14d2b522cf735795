// The page of each of the lesson's states.
import type { Range, Ranges, Snapshot } from '../stream/types';
import { kNoChoices, orderOf } from './catalogue';
import { nodeNames } from './format';
import { leaveDeadOf } from './leave_dead';
import { afterCut, duringCut } from './lesson_cap';
import type { Injection, Offer, Page, Seen } from './lesson_page';
import { isCut, kStep, type State } from './lesson_state';
import type { Region } from './map';
import { goneNodes, membersOf } from './node_state';
import { isCounted } from './operate';
import type { Place } from './places';
import { kChecking, obstacleOf, type Planned } from './plan';
import { votersOf, worstRange } from './tables';
import { capital, isOpen } from './words';

const kNumbers = 'no one two three four five six seven eight nine'.split(' ');
/** The partition lasts for a guess and five statements. */
const kCutS = 1_200;
/** A doubt that outlasts the healing by this time will not go away, so the reader must decide. */
const kDoubtMsMax = 30_000;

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

/** Returns the action that isolates `place` in the chapter of the partition, or else kills it. */
function injection(step: number, { name, nodes }: Place, { snapshot, maxS }: Seen): Injection {
  const [kind, verb, durationS] =
    step === kStep.cut
      ? (['net.partition', 'Isolate', Math.min(kCutS, maxS)] as const)
      : (['kill', 'Kill', leaveDeadOf(snapshot, nodes, maxS).durationS] as const);
  const all = membersOf(snapshot.nodes).map((node) => node.node_id);
  const order = orderOf({ ...kNoChoices, kind, nodes, durationS }, all);
  return { does: 'inject', step, title: `${verb} ${name}`, order };
}

/** Returns the button that injects the first fault of a chapter, or null if none can be chosen. */
function firstFault(step: number, seen: Seen): Offer | null {
  const id = seen.write?.leaseholder ?? seen.write?.voters[0];
  const place = step === kStep.cut ? seen.place : id && { name: `n${id}`, nodes: [id] };
  if (!place) return null;
  const action = injection(step, place, seen);
  return { button: action.title + (step === kStep.rebuild ? ' and leave it down' : ''), action };
}

/** Returns what a fault must wait for, or nothing if its plan shows that the cluster is ready. */
export function awaitedBy(action: Injection, planned: Planned | null, snapshot: Snapshot): string {
  if (planned?.state === 'refused') return planned.sentence;
  if (planned?.state !== 'ready' || planned.plan.checking) return kChecking;
  const { healed, incident, not_healed: missing } = snapshot.judgement ?? {};
  const isLasting = healed && snapshot.timestamp - (incident?.healed_at_ms ?? 0) > kDoubtMsMax;
  const isReady = planned.plan.answer === 'yes' || action.isRisky || isLasting;
  const risk = planned.plan.risks.find((one) => one.needs_acceptance)?.sentence;
  return obstacleOf(planned.plan) || (isReady ? '' : missing || risk || 'the cluster recovers');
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

const kQuestions = {
  [kStep.lose]: 'What if *a node fails*? You can also stop one on its card.',
  [kStep.cut]: 'What if all nodes are up, but some *cannot reach the others*?',
  [kStep.rebuild]: 'What does the cluster do about *a node that never returns*?',
};

/** Returns the page of a chapter before its fault. */
function opening(step: keyof typeof kQuestions, seen: Seen): Page {
  const question = kQuestions[step];
  const [needed, offer] = [repair(seen), firstFault(step, seen)];
  if (needed) return { text: [question, 'This chapter needs all nodes to be up.'], ...needed };
  if (offer) return { text: [question], ...offer };
  const why =
    step === kStep.cut && seen.write
      ? 'No part of this cluster can be isolated without stopping the rest.'
      : 'The location of the replicas is not known.';
  return { text: [why], ...next(step + 1, seen) };
}

function followWrite(seen: Seen, isWritten: boolean): Page {
  const { counter, write } = seen;
  const text = [
    ...(counter === null ? [] : ['Each disc is a replica of the counter.']),
    'The *gateway* forwards your write to the *leaseholder*, which replicates it to the followers.',
    'It commits as soon as a *quorum*, a majority of the replicas, has it.',
  ];
  const [heal, node] = [healing(seen), write?.gateway];
  if (heal || counter === null || isWritten || !node)
    return { text, ...(heal ?? next(kStep.lose, seen)) };
  return { text, button: 'Add 1', action: { does: 'press', node, action: 'add' } };
}

/** Returns the nodes whose loss would take the quorum of the followed range; none if it is lost. */
export function lastOfQuorum({ down, write }: Seen): number[] {
  const voters = write?.voters ?? [];
  return voters.filter((id) => !down.includes(id)).slice(Math.floor(voters.length / 2));
}

/** Returns the page while nodes are down, with or without a quorum. */
function nodesDown(seen: Seen): Page {
  const { down, write, snapshot } = seen;
  const names = `${nodeNames(down)} ${down.length > 1 ? 'are' : 'is'} down.`;
  const [voters, nodes] = [write?.voters ?? [], lastOfQuorum(seen)];
  const rule =
    'A minority cannot know whether its data is current, so the range *stops responding*.';
  if (nodes.length === 0) return { text: [write ? `${names} ${rule}` : names], ...start(down) };
  const left = voters.filter((id) => !down.includes(id));
  const effect = /copying|rebuilt|partly/.test(snapshot.judgement?.rebuild?.stage ?? '')
    ? 'That has lasted so long that the cluster *re-replicates* on other nodes.'
    : 'Writes wait a few seconds, until other replicas *take over the leases*.';
  const question = `${left.length} of ${voters.length} replicas are still a quorum. What if that is lost?`;
  const action = {
    ...injection(kStep.lose, { name: nodeNames(nodes), nodes }, seen),
    isRisky: true,
  };
  return { text: [`${names} ${effect}`, question], button: `${action.title} too`, action };
}

function rebuilding(seen: Seen): Page {
  const { snapshot, down } = seen;
  const [names, leaveDead] = [nodeNames(down), leaveDeadOf(snapshot, down, seen.maxS)];
  const waits = [
    leaveDead.fits
      ? `The cluster waits, in case ${names} ${down.length > 1 ? 'return' : 'returns'}.`
      : leaveDead.caveat,
    'Then it *re-replicates*: it creates a new replica on another node for each missing one.',
  ];
  const isFull = membersOf(snapshot.nodes).length - goneNodes(snapshot).size < 3;
  const texts: Record<string, string[]> = {
    copying: [`The cluster has stopped waiting, and *re-replicates* what ${names} had.`],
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
  return { text: texts[stage] ?? waits, ...offer };
}

function ending(text: string[], step: number, seen: Seen): Page {
  return { text, ...((step <= kStep.rebuild && repair(seen)) || next(step, seen)) };
}

const kQuorumBack = 'As soon as a second replica is back, a range has its *quorum* again.';
const kReturned = 'A node that returns *catches up* from the other replicas.';

/** The page of each state; null where no chapter is open. */
export const kPages: Record<State, (seen: Seen) => Page | null> = {
  start: () => null,
  write: (seen) => followWrite(seen, false),
  written: (seen) => followWrite(seen, true),
  before_loss: (seen) => opening(kStep.lose, seen),
  one_down: nodesDown,
  no_quorum: nodesDown,
  quorum_back: (seen) => ending([kQuorumBack], kStep.cut, seen),
  before_cut: (seen) => opening(kStep.cut, seen),
  cut: (seen) => duringCut(seen, healing(seen) ?? next(kStep.rebuild, seen)),
  healed: (seen) => ending(afterCut(seen), kStep.rebuild, seen),
  before_rebuild: (seen) => opening(kStep.rebuild, seen),
  rebuilding,
  returned: (seen) => ending([kReturned], kStep.finished, seen),
  finished: () => null,
};

export const kChapters = [
  { step: kStep.write, title: 'Follow a write' },
  { step: kStep.lose, title: 'Lose a node, then quorum' },
  { step: kStep.cut, title: 'Partition the network (CAP)' },
  { step: kStep.rebuild, title: 'Watch it re-replicate' },
];
