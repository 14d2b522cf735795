// The page of each of the lesson's states.
import type { Fault, Range, Ranges, Snapshot } from '../stream/types';
import { entryOf, kNoChoices, orderOf } from './catalogue';
import { nodeNames } from './format';
import { leaveDeadOf } from './leave_dead';
import { afterCut, duringCut } from './lesson_cap';
import { afterEffect, type Injection, type Offer, type Page, type Seen } from './lesson_page';
import { isCut, isTaught, kStep, type State } from './lesson_state';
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
const kRecovers = 'the cluster recovers';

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

/** Returns the button that ends these faults, or one that waits for their end. */
function end(open: Fault[], button: string, awaited: string): Offer {
  const faults = open.filter(({ state }) => state !== 'reverting');
  return faults.length > 0
    ? { button, action: { does: 'end', faults } }
    : { button: `Waiting for ${awaited}…`, action: null };
}

/** Returns the button that ends a partition, or null if there is none. */
function healing({ snapshot }: Seen): Offer | null {
  const faults = snapshot.faults.filter((one) => isOpen(one) && isCut(one));
  const isLeft = faults.length > 0 || snapshot.judgement?.partition;
  return isLeft ? end(faults, 'Heal the partition', 'the network') : null;
}

/** Returns the button that leads to a cluster with all its nodes, or null if it has them. */
function repair(seen: Seen): Offer | null {
  const { snapshot, down } = seen;
  if (down.length > 0) return start(down);
  const [heal, faults] = [healing(seen), snapshot.faults.filter(isOpen)];
  const away = snapshot.nodes.filter((node) => isCounted(node) && node.status?.gone);
  if (heal || away.length + faults.length === 0) return heal;
  const awaited = away.length > 0 ? nodeNames(away.map((one) => one.node_id)) : 'the cluster';
  return end(faults, 'End all faults', awaited);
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

/**
 * Returns what a fault must wait for, or nothing if its plan shows that the cluster is ready. A plan
 * for a cluster that still recovers is soon outdated, so its objections are not told.
 */
export function awaitedBy(action: Injection, planned: Planned | null, snapshot: Snapshot): string {
  const { healed, incident, not_healed: missing } = snapshot.judgement ?? {};
  const isEarly = snapshot.faults.some(
    ({ ended_at_ms: at }) => snapshot.timestamp - (at ?? 0) < kDoubtMsMax,
  );
  const orRecovery = (objection: string) =>
    action.isRisky || !missing ? objection : isEarly ? kRecovers : missing;
  if (planned?.state === 'refused') return orRecovery(planned.sentence);
  if (planned?.state !== 'ready' || planned.plan.checking) return orRecovery(kChecking);
  const isLasting = healed && snapshot.timestamp - (incident?.healed_at_ms ?? 0) > kDoubtMsMax;
  const isReady = planned.plan.answer === 'yes' || action.isRisky || isLasting;
  const objection = obstacleOf(planned.plan) || (isReady ? '' : kRecovers);
  return objection && orRecovery(objection);
}

/** Returns the button that leads on from the chapter before `step`. */
function next(step: number, seen: Seen): Offer {
  if (step > kStep.rebuild) return finish(seen);
  const offer = repair(seen) ? null : firstFault(step, seen);
  if (!offer) return { button: 'Next chapter', action: { does: 'open', step } };
  return { ...offer, button: `Next: ${offer.button.replace(/^./, (one) => one.toLowerCase())}` };
}

/** Returns the button that ends the lesson, and leaves no fault behind. */
function finish({ down: nodes, snapshot }: Seen): Offer {
  const button = nodes.length > 0 ? `Start ${nodeNames(nodes)} and finish` : 'Finish';
  const faults = snapshot.faults.filter((one) => isOpen(one) && !nodes.includes(one.node_id ?? 0));
  return { button, action: { does: 'finish', nodes, faults } };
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
  if (heal || counter === null || isWritten) return { text, ...(heal ?? next(kStep.lose, seen)) };
  if (!counter || !node) {
    const skip: Offer = { button: 'Next chapter', action: { does: 'open', step: kStep.lose } };
    return { text, button: 'Waiting for the counter…', action: null, skip };
  }
  return { text, button: 'Add 1', action: { does: 'press', node, action: 'add' } };
}

/** Returns the nodes whose loss would take the quorum of the followed range; none if it is lost. */
export function lastOfQuorum({ down, write }: Seen): number[] {
  const voters = write?.voters ?? [];
  return voters.filter((id) => !down.includes(id)).slice(Math.floor(voters.length / 2));
}

/** Returns whether the exporter has seen some range without quorum since the last fault. */
function hasLostQuorum({ story, brokenAtMs }: Seen): boolean {
  const last = story.findLast(({ code }) => code === 'quorum_lost' || code === 'quorum_back');
  return last !== undefined && (last.code === 'quorum_lost' || last.at_ms >= brokenAtMs);
}

/** Returns the page while nodes are down, with or without a quorum. */
function nodesDown(seen: Seen): Page {
  const { down, write, snapshot } = seen;
  const names = `${nodeNames(down)} ${down.length > 1 ? 'are' : 'is'} down.`;
  const [voters, nodes] = [write?.voters ?? [], lastOfQuorum(seen)];
  const rule =
    'A minority cannot know whether its data is current, so the range *stops responding*.';
  if (nodes.length === 0) {
    const offer = hasLostQuorum(seen) ? start(down) : afterEffect(seen, 'the outage', start(down));
    return { text: [write ? `${names} ${rule}` : names], ...offer };
  }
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
  // For a moment, the judge may still speak of nodes that were down before.
  const { rebuild } = snapshot.judgement ?? {};
  const stage = rebuild?.nodes.some((id) => down.includes(id)) ? rebuild.stage : 'unknown';
  const text = texts[stage] ?? waits;
  if (stage === 'no_quorum') return { text, ...start(down.slice(-1)) };
  const isOver = /rebuilt|partly|nowhere/.test(stage) || (!leaveDead.fits && stage !== 'copying');
  if (isOver) return { text, ...finish(seen) };
  const button = stage === 'copying' ? 'Re-replicating…' : 'Waiting for re-replication…';
  return { text, button, action: null, skip: finish(seen) };
}

function ending(text: string[], step: number, seen: Seen): Page {
  return { text, ...((step <= kStep.rebuild && repair(seen)) || next(step, seen)) };
}

/** Returns the page of a chapter whose nodes were back too soon. Its button begins it again. */
function missed(why: string, step: keyof typeof kQuestions, seen: Seen): Page {
  const skip: Offer =
    step === kStep.rebuild
      ? finish(seen)
      : { button: 'Next chapter', action: { does: 'open', step: step + 1 } };
  return { ...opening(step, seen), text: [why, kQuestions[step]], skip };
}

function quorumBack(seen: Seen): Page {
  const text = 'As soon as most of its replicas are back, a range has its *quorum* again.';
  if (hasLostQuorum(seen)) return ending([text], kStep.cut, seen);
  return missed('While those nodes were down, no range was seen to lose quorum.', kStep.lose, seen);
}

function returned(seen: Seen): Page {
  const text = 'A node that returns *catches up* from the other replicas.';
  if (
    seen.story.some(
      ({ code, at_ms: at }) => /node_dead|copying/.test(code) && at >= seen.brokenAtMs,
    )
  )
    return ending([text], kStep.finished, seen);
  return missed('The node was started before the cluster declared it dead.', kStep.rebuild, seen);
}

/** The page of each state; null where no chapter is open. */
const kPages: Record<State, (seen: Seen) => Page | null> = {
  start: () => null,
  write: (seen) => followWrite(seen, false),
  written: (seen) => followWrite(seen, true),
  before_loss: (seen) => opening(kStep.lose, seen),
  one_down: nodesDown,
  no_quorum: nodesDown,
  quorum_back: quorumBack,
  before_cut: (seen) => opening(kStep.cut, seen),
  cut: (seen) => duringCut(seen, healing(seen) ?? next(kStep.rebuild, seen)),
  healed: (seen) => ending(afterCut(seen), kStep.rebuild, seen),
  before_rebuild: (seen) => opening(kStep.rebuild, seen),
  rebuilding,
  returned,
  finished: () => null,
};

/** Returns the page of a state. A fault that no chapter explains would spoil it, and must end first. */
export function pageOf(state: State, seen: Seen): Page | null {
  const page = kPages[state](seen);
  const others = seen.snapshot.faults.filter((one) => isOpen(one) && !isTaught(one));
  const [first] = others;
  if (!page || !first) return page;
  const name = `${entryOf(first.kind).word} ${first.node_id ? `n${first.node_id}` : first.target}`;
  const [subject, object] =
    others.length > 1 ? [`*${others.length} faults* are`, 'them'] : [`*${name}* is`, 'that fault'];
  return {
    text: [`${subject} not part of this chapter, and would change what it shows.`],
    ...end(others, `End ${object}`, 'the cluster'),
  };
}

export const kChapters = [
  { step: kStep.write, title: 'Follow a write' },
  { step: kStep.lose, title: 'Lose a node, then quorum' },
  { step: kStep.cut, title: 'Partition the network (CAP)' },
  { step: kStep.rebuild, title: 'Watch it re-replicate' },
];
