import { rangesWithoutQuorum } from '../stream/history';
import { loadOf } from '../stream/load';
import type { Fault, Node, Snapshot } from '../stream/types';
import { count, countdown, list, offset, percent, plural } from './format';
import { isLive, stateOf } from './node_state';
import { faultNameIn, placeNames } from './places';
import { comesBackUnaided, forecast } from './quorum';
import { isRunning } from './run';
import { failingNow, isActive, isWatchOnly, openFaults, type Scene } from './scene';
import { capital, endOf, groupsOf, isOne, lower, type Tone } from './words';

/** So long after an outage the nodes may still report ranges without quorum. */
const kGaugesLagMs = 20_000;

/** The one sentence of the page. */
export interface Headline {
  tone: Tone;
  /** Stands beside the sentence, so that the colour is never alone. */
  sign: string;
  title: string;
  text: string;
  /** It may change soon, or is not known. */
  unsure?: boolean;
}

/** Of the worst thing that is true. All is well only if every number below the sentence says so. */
export function headlineOf(scene: Scene): Headline {
  const rules = [
    lostWrites,
    withoutAnswer,
    withoutQuorum,
    undecided,
    clientsFail,
    running,
    missingReplicas,
    unknown,
    harmlessSoFar,
  ];
  for (const rule of rules) {
    const headline = rule(scene);
    if (headline) return headline;
  }
  return allIsWell(scene);
}

/** The same for a moment of the past. */
export function pastHeadline(scene: Scene): Headline {
  const headline = headlineOf(scene);
  const since = isActive(scene) && scene.incident ? scene.now - scene.incident.start : null;
  return {
    ...headline,
    sign: '▶',
    title: since === null ? headline.title : `At ${offset(since)}: ${headline.title}`,
  };
}

function lostWrites({ snapshot }: Scene): Headline | null {
  const lost = snapshot.ledger?.lost ?? 0;
  if (lost === 0) return null;
  return {
    tone: 'hurt',
    sign: '✕',
    title: `${plural(lost, 'acknowledged write was', 'acknowledged writes were')} lost`,
    text: 'The database confirmed them, and a later read did not find them.',
  };
}

function withoutAnswer({ snapshot }: Scene): Headline | null {
  if (snapshot.verdict.state !== 'unreachable') return null;
  return {
    tone: 'hurt',
    sign: '✕',
    title: 'No node answers',
    text: stop(snapshot.verdict.sentence),
  };
}

function withoutQuorum(scene: Scene): Headline | null {
  const { snapshot } = scene;
  const lost = rangesWithoutQuorum(snapshot) ?? 0;
  if (lost === 0 && snapshot.verdict.state !== 'unavailable') return null;
  const total = snapshot.ranges_total;
  const ranges =
    total === null ? plural(lost, 'range') : `${count(lost)} of ${count(total)} ranges`;
  const title =
    lost === 0 ? snapshot.verdict.sentence : `${ranges} ${lost === 1 ? 'has' : 'have'} lost quorum`;
  const failing = failingNow(scene);
  const down = downNow(snapshot);
  const effect = failing
    ? `${percent(failing)} of ${subject(snapshot)} fail`
    : `${down ? 't' : 'T'}heir clients wait`;
  // They may have a majority there, but most clients cannot reach it.
  if (lost > 0 && isPartitioned(snapshot)) {
    const why = `${capital(ranges)} ${lost === 1 ? 'has' : 'have'} most replicas there`;
    const left = (openFaults(scene).at(-1)?.expires_at_ms ?? 0) - scene.now;
    const text = `${why}: ${effect}${left > 0 ? ` for ${countdown(left)} more` : ''}.`;
    return { tone: 'hurt', sign: '✕', title: `${capital(down)} from the rest`, text };
  }
  const text = `${down && `${capital(down)}: `}${effect}${untilQuorum(scene)}.`;
  return { tone: 'hurt', sign: '✕', title, text };
}

/** Nodes are missing, and all of them are only cut off. */
export function isPartitioned(snapshot: Snapshot): boolean {
  const states = snapshot.nodes.map((node) => stateOf(node, snapshot));
  const missing = states.filter(({ gone, word }) => gone && word !== 'Decommissioned');
  return missing.length > 0 && missing.every(({ word }) => word === 'Cut off');
}

/** Nodes that do not answer, while the others have not yet taken over their ranges. */
function undecided(scene: Scene): Headline | null {
  const { snapshot } = scene;
  const silent = snapshot.nodes.filter((node) => {
    const { unsure, gone } = stateOf(node, snapshot);
    return unsure || (gone && isLive(node));
  });
  const { failing } = loadOf(snapshot);
  if (silent.length === 0)
    return snapshot.verdict.state === 'settling' && !failing ? settlingHeadline(scene) : null;
  const names = placeNames(
    snapshot.nodes,
    silent.map((node) => node.node_id),
  );
  const one = isOne(names);
  const word = wordOf(silent, snapshot);
  const waits = one ? 'Its ranges wait until it answers.' : 'Their ranges wait until they answer.';
  const text =
    word !== 'starting' && othersCanTakeOver(silent, snapshot)
      ? `The other nodes take over ${one ? 'its' : 'their'} ranges${expiry(silent, scene)}.`
      : `${waits} ${nextEnd(scene)}`.trim();
  return {
    tone: failing ? 'hurt' : 'risk',
    sign: '?',
    unsure: true,
    title: `${names} ${one ? 'is' : 'are'} ${word}${failing ? `: ${percent(failing)} of ${subject(snapshot)} fail` : ''}`,
    text,
  };
}

/** It takes a majority of the nodes. */
function othersCanTakeOver(silent: Node[], snapshot: Snapshot): boolean {
  const others = snapshot.nodes.filter(
    (node) => !silent.includes(node) && !stateOf(node, snapshot).gone,
  );
  return others.length * 2 > snapshot.cluster.nodes_expected;
}

/** When the last of the nodes loses its leases. */
function expiry(silent: Node[], { now }: Scene): string {
  const expires = Math.max(...silent.map((node) => node.liveness.expires_at_ms ?? 0));
  return expires > now ? ` in ${countdown(expires - now)}` : ' in a moment';
}

function wordOf(nodes: Node[], snapshot: Snapshot): string {
  const words = new Set(nodes.map((node) => stateOf(node, snapshot).word.toLowerCase()));
  const [word] = words;
  const plain: Record<string, string> = {
    silent: 'silent',
    restarts: 'restarting',
    unknown: 'silent',
  };
  return words.size > 1 || !word ? 'not answering' : (plain[word] ?? word);
}

function settlingHeadline(scene: Scene): Headline {
  const { snapshot } = scene;
  const sentence = snapshot.verdict.sentence.replace(/^Settling: /, '');
  const down = downNow(snapshot);
  const { computed } = snapshot.verdict;
  const wasLost = scene.history.highest('unavailable', scene.now - kGaugesLagMs, scene.now) > 0;
  const isOver = wasLost && computed.valid && computed.ranges_unavailable === 0;
  const why = isOver ? 'The nodes’ own metrics take some seconds to confirm it' : sentence;
  return {
    tone: down ? 'risk' : 'none',
    sign: '?',
    unsure: true,
    title: down
      ? `${capital(down)}, checking quorum`
      : isOver
        ? 'Quorum seems to be back, checking'
        : 'Something has changed, checking',
    text: [stop(capital(why)), nextEnd(scene)].filter(Boolean).join(' '),
  };
}

function clientsFail(scene: Scene): Headline | null {
  const { failing } = loadOf(scene.snapshot);
  if (!failing) return null;
  const cause = downNow(scene.snapshot) || faultWords(scene);
  const { ranges_without_lease: unled, ranges_unavailable: lost } = scene.snapshot;
  // That ends the errors, long before the fault does.
  const moving =
    unled && lost === 0 ? `Other nodes are taking over ${plural(unled, 'lease')}.` : '';
  const ends = moving || nextEnd(scene);
  return {
    tone: 'hurt',
    sign: '✕',
    title: `${percent(failing)} of ${subject(scene.snapshot)} fail${cause && `: ${cause}`}`,
    text: `${stop(capital(quorumWords(scene.snapshot)))}${ends && ` ${ends}`}`,
  };
}

function running({ snapshot }: Scene): Headline | null {
  const one = snapshot.experiments?.find(isRunning);
  if (!one) return null;
  const { failing } = loadOf(snapshot);
  const clients = failing === null ? '' : ' No client has errors.';
  const down = downNow(snapshot);
  return {
    tone: 'did',
    sign: String(one.step),
    title: `${one.name}, step ${one.step} of ${one.steps_total}`,
    text: `${down ? `${capital(down)}.` : 'Waiting for the next step.'}${clients}`,
  };
}

/** Where no range is known to have lost it. */
function quorumWords(snapshot: Snapshot): string {
  return rangesWithoutQuorum(snapshot) === 0 ? 'every range has quorum' : 'quorum is not known now';
}

function missingReplicas(scene: Scene): Headline | null {
  const { snapshot, now } = scene;
  const missing = snapshot.ranges_underreplicated ?? 0;
  const down = downNow(snapshot);
  if (missing === 0 && !down && snapshot.verdict.state !== 'degraded') return null;
  const { failing } = loadOf(snapshot);
  const fine = failing === 0 ? 'clients are fine' : quorumWords(snapshot);
  const { healing } = snapshot;
  const done = healing?.done_at_ms ?? null;
  const copying = healing?.state === 'copying' && done !== null && done > now;
  const title = copying
    ? `All replicas again in ${countdown(done - now)}`
    : down || missing === 0
      ? `${capital(down || 'no node may fail now')}, ${fine}`
      : `${plural(missing, 'range misses', 'ranges miss')} a replica, ${fine}`;
  const risk = snapshot.verdict.sentence.replace(/^Available(, but |: |, )?/, '');
  const waits = nextEnd(scene) || stop(capital(healing?.sentence ?? ''));
  // "n2 is starting" is said once.
  const more = waits && !copying && !title.startsWith(healing?.sentence || '-') ? ` ${waits}` : '';
  return {
    tone: 'risk',
    sign: copying ? '↻' : '!',
    title,
    text: `${copying ? `${capital(fine)}. ` : ''}${stop(capital(risk))}${more}`,
  };
}

function unknown({ snapshot }: Scene): Headline | null {
  const { state, sentence, can_lose_nodes: margin } = snapshot.verdict;
  const known = snapshot.ranges_unavailable !== null && margin !== null;
  if (state === 'available' && known) return null;
  const title = state === 'unknown' ? 'Not known yet' : 'Available, as far as is known';
  return { tone: 'none', sign: '?', unsure: true, title, text: stop(sentence) };
}

function harmlessSoFar(scene: Scene): Headline | null {
  const faults = faultWords(scene);
  if (!faults) return null;
  const fine = loadOf(scene.snapshot).failing === 0 ? 'no errors so far' : 'every range has quorum';
  return { tone: 'did', sign: '!', title: `${capital(faults)}: ${fine}`, text: nextEnd(scene) };
}

function allIsWell(scene: Scene): Headline {
  const { snapshot } = scene;
  const verb = isWatchOnly(snapshot) ? 'be stopped' : 'fail';
  const margin = snapshot.verdict.can_lose_nodes ?? 0;
  const title =
    margin === 0
      ? 'All is well, but no node can fail'
      : `All is well: any ${margin === 1 ? 'one node' : `${count(margin)} nodes`} can ${verb}`;
  const replicas = `All ${count(snapshot.ranges_total)} ranges have all their replicas.`;
  const text = [nothingLost(snapshot) ?? replicas, ...remarks(snapshot)].join(' ');
  return { tone: 'none', sign: '✓', title, text };
}

/** The proof of the probe: of the confirmed writes that it has looked for, it has found all. */
export function nothingLost({ ledger }: Snapshot): string | null {
  if (!ledger?.on || !ledger.acknowledged || ledger.lost !== 0) return null;
  // Older recordings do not have the count.
  if (ledger.read_back === undefined) return 'No acknowledged write was lost.';
  if (!ledger.read_back) return null;
  const found = count(ledger.read_back);
  return `No acknowledged write was lost: ${found} of ${found} read back.`;
}

/** What the verdict says in addition, such as that nodes cannot be reached from here. */
function remarks({ verdict }: Snapshot): string[] {
  return verdict.sentence
    .split('; ')
    .slice(1)
    .map((remark) => stop(capital(remark)));
}

/** "n2 is down", "n2 and n3 are down, n4 is paused"; empty if no node is. */
export function downNow(snapshot: Snapshot): string {
  const byWord = new Map<string, number[]>();
  for (const node of snapshot.nodes) {
    const { gone, word } = stateOf(node, snapshot);
    if (!gone || word === 'Decommissioned') continue;
    const name = word === 'Restarts' ? 'restarting' : word.toLowerCase();
    byWord.set(name, [...(byWord.get(name) ?? []), node.node_id]);
  }
  // Nodes become suspect because of what happened to them or to others, so they come last.
  return [...byWord]
    .sort(([a], [b]) => Number(a === 'suspect') - Number(b === 'suspect'))
    .map(([word, ids]) => {
      const names = placeNames(snapshot.nodes, ids);
      return `${names} ${isOne(names) ? 'is' : 'are'} ${word}`;
    })
    .join(', ');
}

/** "latency on n2 and packet loss on n3". */
function faultWords(scene: Scene): string {
  const names = groupsOf(openFaults(scene)).map((group) =>
    faultNameIn(scene.snapshot.nodes, group),
  );
  return list(names.map(lower));
}

/** " until n3 starts again, in 16 s"; empty if no end is known. */
function untilQuorum(scene: Scene): string {
  const { snapshot, ranges, now } = scene;
  if (comesBackUnaided(snapshot, ranges)) return ' for a moment longer';
  const steps = forecast(snapshot, ranges);
  const fault = steps
    ? steps.find((step) => step.unavailable === 0)?.fault
    : openFaults(scene).at(-1);
  if (!fault) return '';
  const left = fault.expires_at_ms - now;
  return ` until ${endWith(fault, scene)}${left > 0 ? `, in ${countdown(left)}` : ''}`;
}

/** "n2 and n3 start again", if their faults end together. */
function endWith(fault: Fault, scene: Scene): string {
  const together = groupsOf(openFaults(scene)).find((group) => group.includes(fault)) ?? [fault];
  return endOfAll(together, scene.snapshot);
}

export function endOfAll(faults: Fault[], { nodes }: Snapshot): string {
  const ids = faults.flatMap((fault) => fault.node_id ?? []);
  return endOf(faults, ids.length === faults.length ? placeNames(nodes, ids) : undefined);
}

/** "n2 starts again in 16 s." */
function nextEnd(scene: Scene): string {
  const [next] = openFaults(scene);
  const left = next ? next.expires_at_ms - scene.now : 0;
  return next && left > 0 ? `${capital(endWith(next, scene))} in ${countdown(left)}.` : '';
}

/** Who has errors: the probe only writes, the nodes count all statements. */
export function subject(snapshot: Snapshot): 'writes' | 'statements' {
  return loadOf(snapshot).source === 'cluster' ? 'statements' : 'writes';
}

function stop(sentence: string): string {
  return sentence === '' || sentence.endsWith('.') ? sentence : `${sentence}.`;
}
